runscript from 'classpath:io/processhub/schema/h2/R__processhub.sql';
