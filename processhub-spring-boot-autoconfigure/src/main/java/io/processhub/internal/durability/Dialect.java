package io.processhub.internal.durability;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.processhub.durability.UnsupportedDatabaseException;

import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;
import org.springframework.transaction.TransactionDefinition;

/**
 * The supported databases. They differ mainly in the syntax for inserting or replacing a
 * row (upsert).
 */
public enum Dialect {

    /** H2, in in-memory, file or server mode. */
    H2("H2", "cast(extract(epoch from current_timestamp) * 1000 as bigint)", """
            merge into ${table} t using (values (${casts})) s (${columns})
               on ${same}
            when matched and ${newer} then update set ${updates}
            when not matched then insert (${columns}) values (${columns-of-s})"""),

    /**
     * PostgreSQL 9.5 or later, and databases that report that product name. The statement
     * uses {@code select} instead of {@code values}: a driver that is configured to
     * rewrite batches could otherwise merge the statements, and the update counts would
     * no longer show which rows were rejected.
     */
    POSTGRESQL("PostgreSQL", "cast(extract(epoch from clock_timestamp()) * 1000 as bigint)", """
            insert into ${table} as t (${columns}) select ${marks}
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
            insert into ${table} (${columns}) values (${marks})
            on duplicate key update ${conditional-updates}""";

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

    private static String supported() {
        return Arrays.stream(values()).map((dialect) -> dialect.product).collect(Collectors.joining(" or "));
    }

    /** Return the SQL expression for the database's time, in milliseconds since 1970. */
    String millis() {
        return this.millis;
    }

    /**
     * Return whether an update count of zero identifies a row that {@link #replace}
     * rejected. In MySQL and MariaDB the count depends on driver options, and does not
     * distinguish a rejected row from an identical one.
     */
    public boolean countsRejectedRows() {
        return this != MYSQL && this != MARIADB;
    }

    /**
     * Return the transaction isolation level. MySQL and MariaDB use READ COMMITTED,
     * because their default level would lock more than the written rows. Other databases
     * keep their default, because setting a level would cost an extra query in every
     * PostgreSQL transaction.
     */
    int isolation() {
        return (this == MYSQL || this == MARIADB) ? TransactionDefinition.ISOLATION_READ_COMMITTED
                : TransactionDefinition.ISOLATION_DEFAULT;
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

    private String family() {
        return ((this == MARIADB) ? MYSQL : this).name().toLowerCase(Locale.ROOT);
    }

    /**
     * Return the statement that inserts a row, or replaces the row with the same key
     * unless that row is newer. Its parameters are the columns, in column order.
     */
    public String replace(Columns columns) {
        String newest = (this == POSTGRESQL) ? "excluded" : "s";
        return this.replace.replace("${table}", columns.table())
            .replace("${casts}", columns.each("cast(? as %2$s)"))
            .replace("${marks}", columns.each("?"))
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
