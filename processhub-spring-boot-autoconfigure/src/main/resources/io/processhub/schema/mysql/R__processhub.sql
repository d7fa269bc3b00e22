-- Creates all ProcessHub tables, or adds what an earlier version lacks. It can be run repeatedly.
-- It uses session variables, so run it on one connection.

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

set @processhub_ddl = concat('create table if not exists PROCESSHUB_ENTITY (
    hub_id varchar(255) not null,
    child_key varchar(512) not null,
    epoch bigint not null,
    version bigint not null,
    content longblob,
    alarm_at bigint,
    last_error longtext,
    written_at bigint,
    primary key (hub_id, child_key),
    index alarm (hub_id, alarm_at)
) character set utf8mb4 collate ', @processhub_collation);
prepare processhub_ddl from @processhub_ddl;
execute processhub_ddl;
deallocate prepare processhub_ddl;

set @processhub_ddl = concat('create table if not exists PROCESSHUB_KEY (
    id varchar(64) not null,
    hub_id varchar(255) not null,
    arguments bigint not null,
    reply longblob,
    received_at bigint not null,
    primary key (id),
    index expiry (hub_id, received_at)
) character set utf8mb4 collate ', @processhub_collation);
prepare processhub_ddl from @processhub_ddl;
execute processhub_ddl;
deallocate prepare processhub_ddl;

set @processhub_ddl = concat('create table if not exists PROCESSHUB_MESSAGE (
    slot varchar(36) not null,
    seq bigint not null auto_increment,
    id varchar(36) not null,
    hub_id varchar(255) not null,
    sender varchar(512) not null,
    receiver varchar(512) not null,
    method longtext not null,
    args longtext not null,
    compensation longtext,
    context longtext not null,
    status varchar(16) not null,
    attempts int not null,
    last_error longtext,
    sent_at bigint not null,
    queue varchar(32) not null,
    ready_at bigint not null,
    inbox varchar(32),
    due_at bigint not null,
    retry_inbox varchar(32),
    retry_at bigint not null,
    poll_queue varchar(32),
    poll_at bigint not null,
    last_attempt longtext,
    primary key (slot),
    index queue (queue, ready_at, seq),
    index inbox (inbox, due_at, seq),
    index retry (retry_inbox, retry_at),
    index poll (poll_queue, poll_at),
    index seq (seq),
    index failed (receiver, status, ready_at)
) character set utf8mb4 collate ', @processhub_collation);
prepare processhub_ddl from @processhub_ddl;
execute processhub_ddl;
deallocate prepare processhub_ddl;

-- Only the tables of an earlier version need the following changes. All statements on a table queue behind a change, so it
-- waits only briefly. A script cannot replace the error message, but tools report the name of the statement that has failed.
set @processhub_lock_wait = @@session.lock_wait_timeout, session lock_wait_timeout = 1;

set @processhub_ddl = if(exists(select 1 from information_schema.columns where column_name = 'written_at'
        and table_name = substring_index('PROCESSHUB_ENTITY', '.', -1)
        and table_schema = if(locate('.', 'PROCESSHUB_ENTITY') > 0, substring_index('PROCESSHUB_ENTITY', '.', 1), database())),
    'do 0', 'alter table PROCESSHUB_ENTITY add column last_error longtext, add column written_at bigint');
prepare processhub_on_timeout_rerun_after_backups_and_long_transactions from @processhub_ddl;
execute processhub_on_timeout_rerun_after_backups_and_long_transactions;

-- One statement that added both the index and the column would copy the table.
set @processhub_ddl = if(exists(select 1 from information_schema.statistics where index_name = 'failed'
        and table_name = substring_index('PROCESSHUB_MESSAGE', '.', -1)
        and table_schema = if(locate('.', 'PROCESSHUB_MESSAGE') > 0, substring_index('PROCESSHUB_MESSAGE', '.', 1), database())),
    'do 0', 'alter table PROCESSHUB_MESSAGE add index failed (receiver, status, ready_at)');
prepare processhub_on_timeout_rerun_after_backups_and_long_transactions from @processhub_ddl;
execute processhub_on_timeout_rerun_after_backups_and_long_transactions;

set @processhub_ddl = if(exists(select 1 from information_schema.columns where column_name = 'last_attempt'
        and table_name = substring_index('PROCESSHUB_MESSAGE', '.', -1)
        and table_schema = if(locate('.', 'PROCESSHUB_MESSAGE') > 0, substring_index('PROCESSHUB_MESSAGE', '.', 1), database())),
    'do 0', 'alter table PROCESSHUB_MESSAGE add column last_attempt longtext');
prepare processhub_on_timeout_rerun_after_backups_and_long_transactions from @processhub_ddl;
execute processhub_on_timeout_rerun_after_backups_and_long_transactions;

set session lock_wait_timeout = @processhub_lock_wait, @processhub_lock_wait = null;
deallocate prepare processhub_on_timeout_rerun_after_backups_and_long_transactions;

-- Members check only tables and columns. This table comes last, so that an interrupted first run is not taken for complete.
create table if not exists PROCESSHUB_MEMBER (
    member_id varchar(36) not null,
    cluster_name varchar(255) not null,
    address varchar(255) not null,
    node_id varchar(36) not null,
    call_only boolean not null,
    certificates varchar(4000) not null,
    seen_at bigint not null,
    primary key (cluster_name, member_id)
) character set utf8mb4 collate utf8mb4_bin;
