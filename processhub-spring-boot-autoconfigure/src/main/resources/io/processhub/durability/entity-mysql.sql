-- IDs must be compared exactly. MySQL and MariaDB have different names for that collation.
set @processhub_collation = if(version() like '%MariaDB%', 'utf8mb4_nopad_bin', 'utf8mb4_0900_bin');

set @processhub_ddl = concat('create table if not exists PROCESSHUB_ENTITY (
    hub_id varchar(255) not null,
    child_key varchar(512) not null,
    epoch bigint not null,
    version bigint not null,
    content longblob,
    alarm_at bigint,
    primary key (hub_id, child_key),
    index alarm (hub_id, alarm_at)
) character set utf8mb4 collate ', @processhub_collation);
prepare processhub_ddl from @processhub_ddl;
execute processhub_ddl;
deallocate prepare processhub_ddl;
