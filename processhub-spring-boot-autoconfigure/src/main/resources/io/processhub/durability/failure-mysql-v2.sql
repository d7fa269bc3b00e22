-- Run transaction-mysql.sql first.
-- One statement that added both the index and the column would copy the table.
set @processhub_ddl = if(exists(select 1 from information_schema.statistics where index_name = 'failed'
        and table_name = substring_index('PROCESSHUB_MESSAGE', '.', -1)
        and table_schema = if(locate('.', 'PROCESSHUB_MESSAGE') > 0, substring_index('PROCESSHUB_MESSAGE', '.', 1), database())),
    'do 0', 'alter table PROCESSHUB_MESSAGE add index failed (receiver, status, ready_at)');

-- All statements on the table queue behind these, so they wait only briefly. A script cannot replace the error message, but
-- tools report the name of the statement that has failed.
prepare processhub_on_timeout_rerun_after_backups_and_long_transactions from @processhub_ddl;
set @processhub_lock_wait = @@session.lock_wait_timeout, session lock_wait_timeout = 1;
execute processhub_on_timeout_rerun_after_backups_and_long_transactions;

-- Running members begin to use the index when the column exists.
set @processhub_ddl = if(exists(select 1 from information_schema.columns where column_name = 'last_attempt'
        and table_name = substring_index('PROCESSHUB_MESSAGE', '.', -1)
        and table_schema = if(locate('.', 'PROCESSHUB_MESSAGE') > 0, substring_index('PROCESSHUB_MESSAGE', '.', 1), database())),
    'do 0', 'alter table PROCESSHUB_MESSAGE add column last_attempt longtext');
prepare processhub_on_timeout_rerun_after_backups_and_long_transactions from @processhub_ddl;
execute processhub_on_timeout_rerun_after_backups_and_long_transactions;
set session lock_wait_timeout = @processhub_lock_wait, @processhub_lock_wait = null;
deallocate prepare processhub_on_timeout_rerun_after_backups_and_long_transactions;
