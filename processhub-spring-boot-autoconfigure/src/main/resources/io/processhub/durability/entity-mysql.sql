create table if not exists PROCESSHUB_ENTITY (
    hub_id varchar(255) not null,
    child_key varchar(512) not null,
    epoch bigint not null,
    version bigint not null,
    content longblob,
    alarm_at bigint,
    primary key (hub_id, child_key),
    index alarm (hub_id, alarm_at)
) character set utf8mb4 /*!80017 collate utf8mb4_0900_bin */ /*M!100200 collate utf8mb4_nopad_bin */;
