create table if not exists PROCESSHUB_ENTITY (
    hub_id varchar(255) not null,
    child_key varchar(512) not null,
    epoch bigint not null,
    version bigint not null,
    content binary large object,
    alarm_at bigint,
    last_error varchar,
    written_at bigint,
    primary key (hub_id, child_key)
);

create index if not exists PROCESSHUB_ENTITY_ALARM on PROCESSHUB_ENTITY (hub_id, alarm_at);
