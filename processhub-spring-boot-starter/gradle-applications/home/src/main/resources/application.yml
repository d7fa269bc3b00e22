spring.application.name: home
spring.reactor.context-propagation: auto
processhub:
  preset: database
  durability.initialize-schema: always
  calls: {problem-details: true, propagate-authentication: true}
