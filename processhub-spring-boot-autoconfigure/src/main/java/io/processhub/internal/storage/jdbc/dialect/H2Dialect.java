package io.processhub.internal.storage.jdbc.dialect;

import java.util.List;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.DatabasePopulator;

/** H2, in in-memory, file or server mode. */
final class H2Dialect implements Dialect {

    @Override
    public boolean endsIdleTransactions() {
        return false;
    }

    @Override
    public String product() {
        return "H2";
    }

    @Override
    public List<Driver> drivers() {
        return List.of(new Driver("org.h2.jdbc.JdbcConnection", null, "org.h2.jdbcx.JdbcDataSource"));
    }

    @Override
    public boolean reports(SqlFailure kind, String state, int code) {
        return switch (kind) {
            // Lock timeout and concurrent update.
            case CONFLICT -> state.equals("HYT00") || state.equals("90131");
            case FORBIDDEN -> state.equals("90096");
            case SUSPENDED -> code == 90135;
            default -> false;
        };
    }

    @Override
    public boolean isInMemory(String url) {
        return url.startsWith("jdbc:h2:mem:");
    }

    @Override
    public String isPrimary() {
        return "not readonly()";
    }

    @Override
    public String identityQuery() {
        return "select concat_ws(' ', 'H2', SERVER), coalesce(database_path(), database()), " + isPrimary()
                + " from INFORMATION_SCHEMA.SESSIONS where SESSION_ID = session_id()";
    }

    @Override
    public @Nullable SessionQueries sessionQueries() {
        return null;
    }

    @Override
    public DatabasePopulator protect(DatabasePopulator script, boolean addsColumns) {
        return addsColumns ? new H2ExclusiveScript(script) : script;
    }

    @Override
    public Sql schemaOf(String table) {
        return new Sql("select quote_ident(current_schema)");
    }

    @Override
    public List<?> findAlarmIndexes(JdbcTemplate jdbc, String table) {
        int dot = table.indexOf('.');
        return jdbc.queryForList("select 1 from INFORMATION_SCHEMA.INDEX_COLUMNS where upper(COLUMN_NAME) = 'ALARM_AT'"
                + " and upper(TABLE_NAME) = upper(?) and upper(TABLE_SCHEMA) = upper(coalesce(nullif(?, ''), current_schema))",
                table.substring(dot + 1), table.substring(0, Math.max(dot, 0)));
    }

    @Override
    public String millis() {
        return "cast(extract(epoch from current_timestamp) * 1000 as bigint)";
    }

    /** H2 cannot look up a list of values in the second column of an index. */
    @Override
    public int maxRows() {
        return 1;
    }

    @Override
    public Sql upsert(String table, List<String> columns, List<List<Object>> rows) {
        return new Sql("merge into " + table + " (" + String.join(", ", columns) + ") key (" + columns.getFirst() + ")")
            .values(rows);
    }

    @Override
    public Sql replace(Columns columns, List<List<Object>> rows) {
        String same = columns.keys().stream().map("t.%1$s = s.%1$s"::formatted).collect(Collectors.joining(" and "));
        return new Sql("merge into " + columns.table() + " t using (values ")
            .each(rows, "(" + columns.each("cast(? as %2$s)") + ")", ", ", (row) -> row)
            .add(") s (" + columns.each("%1$s") + ") on " + same)
            .add("\nwhen matched and " + columns.notNewer("t.%s", "s.%s") + " then update set "
                    + columns.others("%1$s = s.%1$s"))
            .add("\nwhen not matched then insert (" + columns.each("%1$s") + ") values (" + columns.each("s.%1$s")
                    + ")");
    }

    /** H2 compares UTF-16 units instead of code points. */
    @Override
    public String afterPrefix(String prefix) {
        return prefix + "\uffff\uffff";
    }

}
