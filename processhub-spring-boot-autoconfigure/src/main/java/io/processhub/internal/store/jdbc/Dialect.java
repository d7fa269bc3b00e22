package io.processhub.internal.store.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.processhub.durability.UnsupportedDatabaseException;

import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;

/**
 * The supported databases. They differ mainly in the syntax for inserting or replacing a
 * row (upsert).
 */
public enum Dialect {

    /** H2, in in-memory, file or server mode. */
    H2("H2", "cast(extract(epoch from current_timestamp) * 1000 as bigint)", """
            merge into ${table} t using (values ${rows}) s (${columns})
               on ${same}
            when matched and ${newer} then update set ${updates}
            when not matched then insert (${columns}) values (${columns-of-s})"""),

    /** PostgreSQL 12 or later, and databases that report that product name. */
    POSTGRESQL("PostgreSQL", "cast(extract(epoch from clock_timestamp()) * 1000 as bigint)", """
            insert into ${table} as t (${columns}) values ${rows}
            on conflict (${keys}) do update set ${updates} where ${newer}"""),

    /** MySQL 8 or later. */
    MYSQL("MySQL", Dialect.MICROSECONDS + " div 1000", Dialect.UNLESS_NEWER),

    /** MariaDB 10.6 or later. */
    MARIADB("MariaDB", Dialect.MICROSECONDS + " div 1000", Dialect.UNLESS_NEWER);

    private static final String MICROSECONDS = "timestampdiff(microsecond, '1970-01-01 00:00:00', utc_timestamp(6))";

    /**
     * The upsert for MySQL and MariaDB, which leaves a row unchanged if it is newer than
     * the one being written. It must be a single statement: under READ COMMITTED, a
     * preceding query could not lock a row that does not exist yet. The parameters go
     * directly into {@code values}, because server-side prepared statements in MySQL
     * truncate the parameters of a derived table to 65,535 bytes.
     */
    private static final String UNLESS_NEWER = """
            insert into ${table} (${columns}) values ${rows}
            on duplicate key update
            child_key = if(cast(child_key as binary) = cast(values(child_key) as binary), child_key, ~0 + length(child_key)),
            ${conditional-updates}""";

    /**
     * The error code of a numeric overflow. {@link #UNLESS_NEWER} causes one, which is an
     * error in every SQL mode, rather than overwrite the row of another ID in a table
     * with the wrong collation.
     */
    static final int KEY_COLLISION = 1690;

    private final String product;

    private final String millis;

    private final String replace;

    Dialect(String product, String millis, String replace) {
        this.product = product;
        this.millis = millis;
        this.replace = replace;
    }

    /**
     * Detect the dialect of a database.
     * @throws UnsupportedDatabaseException if the database is not supported
     * @throws IllegalStateException if the database cannot be reached
     */
    public static Dialect of(DataSource database) {
        try {
            String product = JdbcUtils.extractDatabaseMetaData(database, (about) -> about.getDatabaseProductName());
            return of(product);
        }
        catch (MetaDataAccessException ex) {
            throw new IllegalStateException(ex.getMessage(), ex);
        }
    }

    /**
     * Return the dialect for a JDBC product name.
     * @throws UnsupportedDatabaseException if there is none
     */
    static Dialect of(String product) {
        return Arrays.stream(values())
            .filter((dialect) -> dialect.product.equalsIgnoreCase(product))
            .findFirst()
            .orElseThrow(() -> new UnsupportedDatabaseException(product, supported()));
    }

    static Dialect of(Connection connection) throws SQLException {
        return of(connection.getMetaData().getDatabaseProductName());
    }

    private static String supported() {
        return Arrays.stream(values()).map((dialect) -> dialect.product).collect(Collectors.joining(" or "));
    }

    /** Return the SQL expression for the database's time, in milliseconds since 1970. */
    String millis() {
        return this.millis;
    }

    /** Return the SQL condition that the server is not a replica, which may lag. */
    String isPrimary() {
        return switch (this) {
            case H2 -> "not readonly()";
            case POSTGRESQL -> "not pg_is_in_recovery()";
            case MYSQL, MARIADB ->
                "concat(@@global.read_only) in ('0', 'OFF') and concat(@@global.innodb_read_only) in ('0', 'OFF')";
        };
    }

    public boolean isMySqlFamily() {
        return this == MYSQL || this == MARIADB;
    }

    /**
     * Return a reference to a table whose rows are looked up by their keys. MySQL would
     * scan a small table, and meet the locks on other rows.
     */
    public String byPrimaryKey(String table) {
        return isMySqlFamily() ? table + " force index (primary)" : table;
    }

    /** Return the beginning of a statement that deletes rows by their keys. */
    public Sql deleteFrom(String table) {
        return new Sql(isMySqlFamily() ? "delete " + table + " from " + byPrimaryKey(table) : "delete from " + table);
    }

    /** Return the name of the script that creates the tables for children and state. */
    public String script() {
        return "schema-" + family() + ".sql";
    }

    /** Return the name of the script that creates the arbiter's table. */
    public String arbiterScript() {
        return "arbiter-" + family() + ".sql";
    }

    /** Return the name of the script that creates the entity table. */
    public String entityScript() {
        return "entity-" + family() + ".sql";
    }

    /** Return the name of the script that adds what transactions and messages need. */
    public String transactionScript() {
        return "transaction-" + family() + ".sql";
    }

    /**
     * Return the statement that inserts rows, or overwrites those with the same value in
     * the first column.
     */
    Sql upsert(String table, List<String> columns, List<List<Object>> rows) {
        String target = table + " (" + String.join(", ", columns) + ")";
        Sql sql = new Sql(
                (this == H2) ? "merge into " + target + " key (" + columns.getFirst() + ")" : "insert into " + target)
            .add(" values ")
            .each(rows, "(?" + ", ?".repeat(columns.size() - 1) + ")", ", ", (row) -> row);
        String updates = columns.stream()
            .skip(1)
            .map((column) -> column + (isMySqlFamily() ? " = values(" + column + ")" : " = excluded." + column))
            .collect(Collectors.joining(", "));
        return switch (this) {
            case H2 -> sql;
            case POSTGRESQL -> sql.add(" on conflict (" + columns.getFirst() + ") do update set " + updates);
            case MYSQL, MARIADB -> sql.add(" on duplicate key update " + updates);
        };
    }

    private String family() {
        return ((this == MARIADB) ? MYSQL : this).name().toLowerCase(Locale.ROOT);
    }

    /**
     * Return the statement that inserts each row, or replaces the row with the same key
     * unless that row is newer.
     * @param rows the values of each row, in column order
     */
    public Sql replace(Columns columns, List<List<Object>> rows) {
        String newest = (this == POSTGRESQL) ? "excluded" : "s";
        String row = "(" + columns.each((this == H2) ? "cast(? as %2$s)" : "?") + ")";
        String text = this.replace.replace("${table}", columns.table())
            .replace("${rows}", String.join(", ", Collections.nCopies(rows.size(), row)))
            .replace("${columns}", columns.each("%1$s"))
            .replace("${columns-of-s}", columns.each("s.%1$s"))
            .replace("${keys}", String.join(", ", columns.keys()))
            .replace("${same}",
                    columns.keys()
                        .stream()
                        .map((key) -> "t." + key + " = s." + key)
                        .collect(Collectors.joining(" and ")))
            .replace("${updates}", columns.others("%1$s = " + newest + ".%1$s"))
            .replace("${conditional-updates}", conditionalUpdates(columns))
            .replace("${newer}", columns.notNewer("t.%s", newest + ".%s"));
        return new Sql(text, rows.stream().flatMap(List::stream).toArray());
    }

    /**
     * Return the assignments for MySQL's upsert, each of which applies only if the stored
     * row may be replaced. MySQL evaluates assignments from left to right, and each one
     * sees the results of those before it. The version is therefore assigned first: once
     * it equals the new version, the condition stays true for the remaining columns.
     */
    private static String conditionalUpdates(Columns columns) {
        String condition = columns.notNewer("%s", "values(%s)");
        return columns.types()
            .keySet()
            .stream()
            .filter((column) -> !columns.keys().contains(column))
            .sorted(Comparator.comparing((column) -> !column.equals("version")))
            .map((column) -> "%1$s = if(%2$s, values(%1$s), %1$s)".formatted(column, condition))
            .collect(Collectors.joining(", "));
    }

}
