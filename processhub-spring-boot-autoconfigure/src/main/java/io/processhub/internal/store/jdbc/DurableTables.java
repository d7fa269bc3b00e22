package io.processhub.internal.store.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.internal.store.jdbc.dialect.Dialect;
import io.processhub.internal.store.jdbc.dialect.Dialects;
import io.processhub.internal.store.jdbc.dialect.SqlFailure;

import org.springframework.core.io.ByteArrayResource;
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
 * Names, creates and checks the tables of the durable store and the arbiter.
 *
 * @param prefix the prefix of the table names, optionally qualified with a schema
 */
public record DurableTables(String prefix) {

    /** The default table prefix. */
    public static final String PREFIX = "PROCESSHUB_";

    /** Enough for a collision on each statement of the longest script. */
    private static final int MAX_ATTEMPTS = 10;

    private static final Pattern NAME = Pattern.compile("([A-Za-z_][A-Za-z0-9_]*\\.)?[A-Za-z_][A-Za-z0-9_]*");

    /** Matches the start of a name in a script. An index name must not have a schema. */
    private static final Pattern PREFIXED_NAME = Pattern.compile("(index if not exists )?" + PREFIX);

    /**
     * Create the table names for a prefix.
     * @throws IllegalArgumentException if the prefix is not a plain SQL identifier,
     * optionally qualified with a schema
     */
    public DurableTables {
        if (!NAME.matcher(prefix).matches()) {
            throw new IllegalArgumentException("table-prefix: " + prefix
                    + " (expected: letters, digits and _, optionally preceded by a schema name and a dot)");
        }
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
     * Create the missing tables of the durable store. Several members may call this
     * method concurrently.
     * @param database the database in which to create the tables
     * @throws UnsupportedDatabaseException if the database is not supported
     * @throws RuntimeException if the database is unreachable or rejects the statements
     */
    public void create(DataSource database) {
        create(database, "schema", List.of(children(), states()));
    }

    /**
     * Create the arbiter's table if it is missing. Several members may call this method
     * concurrently.
     * @param database the database in which to create the table
     * @throws UnsupportedDatabaseException if the database is not supported
     * @throws RuntimeException if the database is unreachable or rejects the statements
     */
    public void createForArbiter(DataSource database) {
        create(database, "arbiter", List.of(arbiterTable()));
    }

    /**
     * Create the entity table if it is missing. Only hubs with durable entity types need
     * it.
     * @param database the database
     * @throws UnsupportedDatabaseException if the database is not supported
     * @throws RuntimeException if the database is unreachable or rejects the script
     */
    public void createForEntities(DataSource database) {
        create(database, "entity", List.of(entityTable()));
    }

    /**
     * Create the entity table, and add what transactions and messages need, unless that
     * exists.
     * @param database the database
     * @throws UnsupportedDatabaseException if the database is not supported
     * @throws RuntimeException if the database is unreachable or rejects the script
     */
    public void createForTransactions(DataSource database) {
        createForEntities(database);
        Dialect dialect = SchemaCheck.dialectOf(database);
        String lastColumn = "(select written_at from " + entityTable() + ") migrated";
        String messages = this.prefix + "MESSAGE";
        if (dialect.exclusively(populator(dialect, "failure")) != null) {
            // A table that is created with all its columns needs no exclusive access.
            create(database, "failure", List.of(messages));
        }
        migrate(database, "transaction", List.of(lastColumn, this.prefix + "KEY", messages));
        migrate(database, "failure", List.of("(select last_attempt from " + messages + ") migrated"));
    }

    /** Run a script unless its results exist, the first of which is a new column. */
    private void migrate(DataSource database, String part, List<String> results) {
        Dialect dialect = SchemaCheck.dialectOf(database);
        DatabasePopulator exclusive = dialect.exclusively(populator(dialect, part));
        if (exclusive != null && isMissingFrom(database, results.subList(0, 1))) {
            DatabasePopulatorUtils.execute(exclusive, database);
        }
        else {
            create(database, part, results);
        }
    }

    /**
     * Return whether the entity table is missing. Fails as {@link #isMissingFrom} does.
     * @param database the database
     * @return {@code true} if the table does not exist
     */
    public boolean isEntityTableMissingFrom(DataSource database) {
        return isMissingFrom(database, List.of(entityTable()));
    }

    /**
     * Return the name of the entity table.
     * @return the table name, including the prefix
     */
    public String entityTable() {
        return this.prefix + "ENTITY";
    }

    private void create(DataSource database, String part, List<String> tables) {
        Dialect dialect = SchemaCheck.dialectOf(database);
        // The user may lack the privileges for DDL, which may also lock existing tables.
        if (!isMissingFrom(database, tables)
                && (!tables.contains(entityTable()) || SchemaCheck.hasAlarmIndex(database, entityTable()))) {
            return;
        }
        for (int attempt = 1;; attempt++) {
            try {
                DatabasePopulatorUtils.execute(populator(dialect, part), database);
                return;
            }
            catch (ScriptException ex) {
                // Even "if not exists" can fail if another member creates the same
                // object concurrently.
                if (!isMissingFrom(database, tables)) {
                    return;
                }
                // Each further wait for a lock would delay the running members.
                if (attempt == MAX_ATTEMPTS || SqlFailure.LOCK_TIMEOUT.isCauseOf(ex)) {
                    throw ex;
                }
            }
        }
    }

    private DatabasePopulator populator(Dialect dialect, String part) {
        DatabasePopulator script = new ResourceDatabasePopulator(
                new ByteArrayResource(script(dialect.script(part)).getBytes(StandardCharsets.UTF_8)));
        return (connection) -> {
            try {
                script.populate(connection);
            }
            catch (ScriptException ex) {
                dialect.resetAfterFailure(connection, part);
                throw ex;
            }
        };
    }

    private String script(String name) {
        try (InputStream script = DurableTables.class.getResourceAsStream("/io/processhub/durability/" + name)) {
            if (script == null) {
                throw new IllegalStateException(name + " was not found in io/processhub/durability");
            }
            String unqualified = this.prefix.substring(this.prefix.indexOf('.') + 1);
            return PREFIXED_NAME.matcher(new String(script.readAllBytes(), StandardCharsets.UTF_8))
                .replaceAll((found) -> (found.group(1) != null) ? found.group(1) + unqualified : this.prefix);
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Return whether a table of the durable store is missing.
     * @param database the database to check
     * @return {@code true} if at least one table is missing
     * @throws UnsupportedDatabaseException if the database is not supported
     * @throws PermissionDeniedDataAccessException if the user lacks read access
     * @throws DataAccessException if the query fails
     * @throws IllegalStateException if the database is unreachable
     */
    public boolean isMissingFrom(DataSource database) {
        return isMissingFrom(database, List.of(children(), states()));
    }

    /**
     * Return whether the arbiter's table is missing.
     * @param database the database to check
     * @return {@code true} if the table is missing
     * @throws UnsupportedDatabaseException if the database is not supported
     * @throws PermissionDeniedDataAccessException if the user lacks read access
     * @throws DataAccessException if the query fails
     * @throws IllegalStateException if the database is unreachable
     */
    public boolean isArbiterMissingFrom(DataSource database) {
        return isMissingFrom(database, List.of(arbiterTable()));
    }

    private static boolean isMissingFrom(DataSource database, List<String> tables) {
        SchemaCheck.dialectOf(database);
        try {
            for (String table : tables) {
                new JdbcTemplate(database).queryForList("select 1 from " + table + " where 1 = 0");
            }
            return false;
        }
        catch (DataAccessException ex) {
            if (SqlFailure.FORBIDDEN.isCauseOf(ex)) {
                throw new PermissionDeniedDataAccessException(String.valueOf(ex.getMostSpecificCause().getMessage()),
                        ex);
            }
            if (ex instanceof BadSqlGrammarException) {
                return true;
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
        delete(database,
                Stream.of(entityTable(), this.prefix + "KEY", this.prefix + "MESSAGE")
                    .filter((table) -> !isMissingFrom(database, List.of(table)))
                    .toList(),
                hubId);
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
