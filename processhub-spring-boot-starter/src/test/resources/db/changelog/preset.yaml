databaseChangeLog:
  - changeSet:
      id: processhub
      author: application
      runOnChange: true
      changes:
        - sqlFile:
            path: io/processhub/schema/${vendor}/R__processhub.sql
