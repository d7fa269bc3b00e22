create table if not exists PROCESSHUB_MEMBER (
    member_id varchar(36) not null,
    cluster_name varchar(255) not null,
    address varchar(255) not null,
    node_id varchar(36) not null,
    call_only boolean not null,
    certificates varchar(4000) not null,
    seen_at bigint not null,
    primary key (cluster_name, member_id)
);
