databaseChangeLog:
  - changeSet:
      id: complete
      author: application
      runOnChange: true
      changes:
        - sqlFile:
            path: io/processhub/schema/mysql/R__processhub.sql
  - changeSet:
      id: part
      author: application
      changes:
        - sqlFile:
            path: io/processhub/durability/failure-mysql.sql
