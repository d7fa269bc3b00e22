create extension pg_stat_statements;

-- The columns that db-scheduler requires. Its index for priorities is left out, because they are not used.
create table scheduled_tasks (
    task_name text, task_instance text, task_data bytea, version bigint not null, priority smallint,
    execution_time timestamptz not null, picked boolean not null, picked_by text, last_heartbeat timestamptz,
    last_success timestamptz, last_failure timestamptz, consecutive_failures int,
    primary key (task_name, task_instance)
);
create index on scheduled_tasks (execution_time);
create index on scheduled_tasks (last_heartbeat);
