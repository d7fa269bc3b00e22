-- Flyway does not hold its lock during a callback, and several members may start at once.
do get_lock('processhub_schema', 60);
-- An existing table causes a note, which Flyway would log as a warning.
set @processhub_notes = @@session.sql_notes, session sql_notes = 0;

