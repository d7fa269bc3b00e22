-- IDs must be compared exactly. MySQL and MariaDB have different names for that collation.
set @processhub_collation = if(version() like '%MariaDB%', 'utf8mb4_nopad_bin', 'utf8mb4_0900_bin');

set @processhub_ddl = concat('create table if not exists PROCESSHUB_CHILD (
    hub_id varchar(255) not null,
    bucket int not null,
    child_key varchar(512) not null,
    child_type varchar(255) not null,
    args longtext,
    options longtext not null,
    epoch bigint not null,
    version bigint not null,
    start_id bigint not null,
    removed_at bigint not null,
    primary key (hub_id, bucket, child_key)
) character set utf8mb4 collate ', @processhub_collation);
prepare processhub_ddl from @processhub_ddl;
execute processhub_ddl;
deallocate prepare processhub_ddl;

set @processhub_ddl = concat('create table if not exists PROCESSHUB_STATE (
    hub_id varchar(255) not null,
    child_key varchar(512) not null,
    start_id bigint not null,
    epoch bigint not null,
    version bigint not null,
    content longblob not null,
    primary key (hub_id, child_key)
) character set utf8mb4 collate ', @processhub_collation);
prepare processhub_ddl from @processhub_ddl;
execute processhub_ddl;
deallocate prepare processhub_ddl;
