package io.processhub.internal.storage.jdbc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.internal.Values;
import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.dialect.SqlFailure;

import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.PermissionDeniedDataAccessException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.DatabasePopulator;
import org.springframework.jdbc.datasource.init.DatabasePopulatorUtils;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.datasource.init.ScriptException;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Names, creates and checks the hub's tables. They are always created together, by one
 * script for each vendor.
 */
public final class DurableTables {

    /** The default table prefix. */
    public static final String PREFIX = "PROCESSHUB_";

    /** Enough for a collision on each statement of a script. */
    private static final int MAX_ATTEMPTS = 20;

    private static final List<String> TABLES = List.of("CHILD", "STATE", "RULING", "MEMBER", "ENTITY", "KEY",
            "MESSAGE");

    /** The column that the script adds last to each table of an earlier version. */
    private static final Map<String, String> ADDED_COLUMNS = Map.of("ENTITY", "written_at", "MESSAGE", "last_attempt");

    private static final Pattern NAME = Pattern.compile("([A-Za-z_][A-Za-z0-9_]*\\.)?[A-Za-z_][A-Za-z0-9_]*");

    /** Matches the start of a name in a script. An index name must not have a schema. */
    private static final Pattern PREFIXED_NAME = Pattern.compile("(index if not exists )?" + PREFIX);

    private final String prefix;

    /**
     * Create the table names for a prefix.
     * @param prefix the prefix of the table names, optionally qualified with a schema
     * @throws IllegalArgumentException if the prefix is not a plain SQL identifier
     */
    public DurableTables(String prefix) {
        Values.check(NAME.matcher(prefix).matches(), "table-prefix", prefix,
                "letters, digits and _, optionally preceded by a schema name and a dot");
        this.prefix = prefix;
    }

    public String prefix() {
        return this.prefix;
    }

    String children() {
        return this.prefix + "CHILD";
    }

    String states() {
        return this.prefix + "STATE";
    }

    /**
     * Return the name of the arbiter's table.
     * @return the table name, including the prefix
     */
    public String arbiterTable() {
        return this.prefix + "RULING";
    }

    /**
     * Return whether the database is an in-memory H2 database, whose data ends with this
     * JVM.
     * @param database the database to check
     * @return {@code true} if it is in memory, {@code false} if it is not or is
     * unreachable
     */
    public static boolean isEmbedded(DataSource database) {
        try {
            return Dialects.isInMemory(JdbcUtils.extractDatabaseMetaData(database, (about) -> about.getURL()));
        }
        catch (MetaDataAccessException ex) {
            return false;
        }
    }

    /**
     * Return the name of the entity table.
     * @return the table name, including the prefix
     */
    public String entityTable() {
        return this.prefix + "ENTITY";
    }

    /**
     * Run the script, unless the schema is complete. The user may lack the privileges for
     * DDL, which may also lock existing tables. Several members may call this method
     * concurrently.
     * @throws ScriptException if the database rejects the script
     * @see #isComplete
     */
    public void create(DataSource database) {
        for (int attempt = 1; !isComplete(database); attempt++) {
            try {
                DatabasePopulatorUtils.execute(populator(database), database);
                return;
            }
            catch (ScriptException ex) {
                // Even "if not exists" can fail if another member creates the same object
                // concurrently. Each further wait for a lock would delay running members.
                if (attempt == MAX_ATTEMPTS
                        || Stream.of(SqlFailure.LOCK_TIMEOUT, SqlFailure.TIMEOUT, SqlFailure.FORBIDDEN)
                            .anyMatch((kind) -> kind.isCauseOf(ex))) {
                    throw ex;
                }
            }
        }
    }

    private DatabasePopulator populator(DataSource database) {
        Dialect dialect = SchemaCheck.dialectOf(database);
        DatabasePopulator script = new ResourceDatabasePopulator(
                new ByteArrayResource(script(dialect).getBytes(StandardCharsets.UTF_8)));
        List<String> tables = TABLES.stream().map(this.prefix::concat).toList();
        return dialect.protect(script, !tables.containsAll(findMissing(database)));
    }

    private String script(Dialect dialect) {
        try {
            String unqualified = this.prefix.substring(this.prefix.indexOf('.') + 1);
            return PREFIXED_NAME
                .matcher(new ClassPathResource(dialect.script(), DurableTables.class.getClassLoader())
                    .getContentAsString(StandardCharsets.UTF_8))
                .replaceAll((found) -> (found.group(1) != null) ? found.group(1) + unqualified : this.prefix);
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Return whether the database has all tables and columns.
     * @throws UnsupportedDatabaseException if the database is not supported
     * @throws PermissionDeniedDataAccessException if the user lacks read access
     * @throws DataAccessException if the query fails
     * @throws IllegalStateException if the database is unreachable
     */
    public boolean isComplete(DataSource database) {
        SchemaCheck.dialectOf(database);
        return succeeds(database, completenessQuery());
    }

    /** Return a query without results that fails unless the schema is complete. */
    String completenessQuery() {
        return query(String.join(", ", ADDED_COLUMNS.values()), TABLES);
    }

    /** Return the names of the missing tables and columns, with a query for each. */
    public List<String> findMissing(DataSource database) {
        List<String> missing = new ArrayList<>();
        for (String table : TABLES) {
            String column = ADDED_COLUMNS.get(table);
            if (!succeeds(database, query("1", List.of(table)))) {
                missing.add(this.prefix + table);
            }
            else if (column != null && !succeeds(database, query(column, List.of(table)))) {
                missing.add(this.prefix + table + "." + column);
            }
        }
        return missing;
    }

    private String query(String columns, List<String> tables) {
        return tables.stream()
            .map(this.prefix::concat)
            .collect(Collectors.joining(", ", "select " + columns + " from ", " where 1 = 0"));
    }

    private static boolean succeeds(DataSource database, String query) {
        try {
            new JdbcTemplate(database).queryForList(query);
            return true;
        }
        catch (DataAccessException ex) {
            if (SqlFailure.FORBIDDEN.isCauseOf(ex)) {
                throw new PermissionDeniedDataAccessException(String.valueOf(ex.getMostSpecificCause().getMessage()),
                        ex);
            }
            if (ex instanceof BadSqlGrammarException) {
                return false;
            }
            throw ex;
        }
    }

    /**
     * Delete all children of a hub and their states.
     * @param database the database to delete from
     * @param hubId the ID of the hub
     * @throws DataAccessException if the deletion fails
     */
    public void deleteChildren(DataSource database, String hubId) {
        delete(database, List.of(children(), states()), hubId);
    }

    /**
     * Delete all entities of a hub, and its idempotency keys and messages.
     * @param database the database to delete from
     * @param hubId the ID of the hub
     * @throws DataAccessException if the deletion fails
     */
    public void deleteEntities(DataSource database, String hubId) {
        delete(database, List.of(entityTable(), this.prefix + "KEY", this.prefix + "MESSAGE"), hubId);
    }

    /**
     * Delete the arbiter's row of a hub that has no members left.
     * @param database the database to delete from
     * @param hubId the ID of the hub
     * @throws DataAccessException if the deletion fails
     */
    public void deleteArbiterRow(DataSource database, String hubId) {
        delete(database, List.of(arbiterTable()), hubId);
    }

    private static void delete(DataSource database, List<String> tables, String hubId) {
        JdbcTemplate jdbc = new JdbcTemplate(database);
        // The pool may have auto-commit turned off.
        new TransactionTemplate(new JdbcTransactionManager(database)).executeWithoutResult((status) -> tables
            .forEach((table) -> jdbc.update("delete from " + table + " where hub_id = ?", hubId)));
    }

}
