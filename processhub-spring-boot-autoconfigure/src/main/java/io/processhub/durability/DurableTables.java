package io.processhub.durability;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

import javax.sql.DataSource;

import io.processhub.internal.durability.Dialect;

import org.springframework.core.io.ByteArrayResource;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.PermissionDeniedDataAccessException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.datasource.init.ScriptException;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The tables of the durable store, and how they are made.
 *
 * @param prefix what their names begin with, a schema of the database included
 */
public record DurableTables(String prefix) {

    /** What the names begin with, unless set. */
    public static final String PREFIX = "PROCESSHUB_";

    /** What PostgreSQL and H2 say to a user without the right. */
    private static final Set<String> FORBIDDEN = Set.of("42501", "90096");

    /** MySQL and MariaDB have the state of any bad statement, and this code. */
    private static final int DENIED = 1142;

    private static final Pattern NAME = Pattern.compile("([A-Za-z_][A-Za-z0-9_]*\\.)?[A-Za-z_][A-Za-z0-9_]*");

    public DurableTables {
        if (!NAME.matcher(prefix).matches()) {
            throw new IllegalArgumentException("table-prefix: " + prefix
                    + " (expected: letters, digits and _, after the name of a schema and a dot if need be)");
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

    /** Whether the database lives and dies with this JVM. */
    public static boolean isEmbedded(DataSource database) {
        try {
            String url = JdbcUtils.extractDatabaseMetaData(database, (about) -> about.getURL());
            return url != null && url.startsWith("jdbc:h2:mem:");
        }
        catch (MetaDataAccessException ex) {
            return false;
        }
    }

    /**
     * Makes the tables that are missing. Members that start together may all do so.
     * @throws UnsupportedDatabaseException if the database is none that is supported
     * @throws RuntimeException if it does not answer, or refuses
     */
    public void create(DataSource database) {
        create(database, Dialect.of(database).script(), List.of(children(), states()));
    }

    /** Makes the table of the arbiter if it is missing, as {@link #create} does. */
    public void createForArbiter(DataSource database) {
        create(database, Dialect.of(database).arbiterScript(), List.of(arbiterTable()));
    }

    private void create(DataSource database, String name, List<String> tables) {
        byte[] script = script(name).getBytes(StandardCharsets.UTF_8);
        try {
            ResourceDatabasePopulator populator = new ResourceDatabasePopulator(new ByteArrayResource(script));
            // what stands in comments is meant for MySQL, or for MariaDB
            populator.setBlockCommentStartDelimiter("/*-");
            populator.execute(database);
        }
        catch (ScriptException ex) {
            // another member was quicker: PostgreSQL notices that too late for "if not
            // exists"
            if (isMissingFrom(database, tables)) {
                throw ex;
            }
        }
    }

    private String script(String name) {
        try (InputStream script = DurableTables.class.getResourceAsStream(name)) {
            if (script == null) {
                throw new IllegalStateException(name + " is missing beside " + DurableTables.class);
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8).replace(PREFIX, this.prefix);
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Whether the database does not have the tables.
     * @throws UnsupportedDatabaseException if it is none that is supported
     * @throws PermissionDeniedDataAccessException if its user may not read them
     * @throws DataAccessException if it does not answer
     * @throws IllegalStateException if it does not answer
     */
    public boolean isMissingFrom(DataSource database) {
        return isMissingFrom(database, List.of(children(), states()));
    }

    /** Whether it does not have that of the arbiter; fails as the other one does. */
    public boolean isArbiterMissingFrom(DataSource database) {
        return isMissingFrom(database, List.of(arbiterTable()));
    }

    private static boolean isMissingFrom(DataSource database, List<String> tables) {
        Dialect.of(database);
        try {
            for (String table : tables) {
                new JdbcTemplate(database).queryForList("select 1 from " + table + " where 1 = 0");
            }
            return false;
        }
        catch (DataAccessException ex) {
            if (isForbidden(ex)) {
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
     * Delete all children of a hub, and their states.
     * @throws DataAccessException if that fails
     */
    public void deleteChildren(DataSource database, String hubId) {
        delete(database, List.of(children(), states()), hubId);
    }

    /**
     * Delete the arbiter's row of a hub that has no members left.
     * @throws DataAccessException if that fails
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

    private static boolean isForbidden(DataAccessException failure) {
        return failure.getMostSpecificCause() instanceof SQLException refusal
                && (FORBIDDEN.contains(String.valueOf(refusal.getSQLState())) || refusal.getErrorCode() == DENIED);
    }

}
