-- IDs must be compared exactly. MySQL and MariaDB have different names for that collation.
set @processhub_collation = if(version() like '%MariaDB%', 'utf8mb4_nopad_bin', 'utf8mb4_0900_bin');

set @processhub_ddl = concat('create table if not exists PROCESSHUB_RULING (
    hub_id varchar(255) not null,
    ruling bigint not null,
    voters text not null,
    epoch_floor bigint not null,
    seen int not null,
    confirmed_at bigint not null,
    primary key (hub_id)
) character set utf8mb4 collate ', @processhub_collation);
prepare processhub_ddl from @processhub_ddl;
execute processhub_ddl;
deallocate prepare processhub_ddl;
