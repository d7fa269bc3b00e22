-- Run transaction-postgresql.sql first.
-- All statements on the table queue behind these, so they run only if needed, and wait only briefly.
do '
declare
    original_timeout text := current_setting(''lock_timeout'');
begin
    set local lock_timeout = 250;
    -- Running members begin to use the index when the column is committed.
    if not exists (select from pg_attribute where attrelid = ''PROCESSHUB_MESSAGE''::regclass and attname = ''last_attempt'') then
        alter table PROCESSHUB_MESSAGE add column if not exists last_attempt text;
    end if;
    if not exists (select from pg_index where indrelid = ''PROCESSHUB_MESSAGE''::regclass and indexrelid = to_regclass(''PROCESSHUB_MESSAGE_FAILED'')) then
        create index if not exists PROCESSHUB_MESSAGE_FAILED on PROCESSHUB_MESSAGE (receiver, status, ready_at) where status in (''DEAD'', ''COMPENSATED'');
    end if;
    perform set_config(''lock_timeout'', original_timeout, true);
exception when lock_not_available then
    raise lock_not_available using message = ''The ProcessHub tables were not changed, because another session has locked one. ''
        || ''Run the script again when no backup, VACUUM or long transaction is using them.'';
end';
