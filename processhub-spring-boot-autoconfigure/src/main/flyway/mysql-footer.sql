
set session sql_notes = @processhub_notes, @processhub_notes = null;
do release_lock('processhub_schema');
