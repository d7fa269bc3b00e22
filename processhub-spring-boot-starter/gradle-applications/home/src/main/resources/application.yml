spring.application.name: home
processhub:
  preset: database
  durability.initialize-schema: always
  calls.problem-details: true
