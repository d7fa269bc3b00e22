databaseChangeLog:
  - changeSet:
      id: children
      author: application
      changes:
        - sqlFile:
            path: io/processhub/schema/h2/R__processhub.sql
