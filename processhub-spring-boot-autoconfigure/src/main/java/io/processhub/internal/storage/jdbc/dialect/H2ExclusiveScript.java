package io.processhub.internal.storage.jdbc.dialect;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;

import io.processhub.internal.support.time.Time;

import org.springframework.jdbc.datasource.init.DatabasePopulator;

/**
 * Runs a script while H2 suspends all other sessions. H2 adds a column by copying the
 * table without keeping it locked. It would otherwise lose concurrent writes, or the
 * whole table if two sessions alter it.
 */
final class H2ExclusiveScript implements DatabasePopulator {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(20);

    private final DatabasePopulator script;

    H2ExclusiveScript(DatabasePopulator script) {
        this.script = script;
    }

    @Override
    public void populate(Connection connection) throws SQLException {
        long deadline = Time.after(TIMEOUT);
        try (Statement statement = connection.createStatement()) {
            while (!tryPopulate(connection, statement)) {
                if (Time.hasPassed(deadline)) {
                    throw new SQLTimeoutException("Timed out after " + TIMEOUT.toSeconds()
                            + " s waiting for the open transactions in H2 to end. Stop all members first.");
                }
                Thread.sleep(PAUSE);
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new SQLException("Interrupted while waiting for exclusive access to H2", ex);
        }
    }

    private boolean tryPopulate(Connection connection, Statement statement) throws SQLException, InterruptedException {
        try {
            statement.execute("set exclusive 1");
        }
        catch (SQLException ex) {
            if (SqlFailure.SUSPENDED.matches(ex)) {
                return false;
            }
            throw ex;
        }
        try {
            // Statements that have already begun are not suspended, so let them finish.
            Thread.sleep(PAUSE);
            try (ResultSet busy = statement
                .executeQuery("select 1 from INFORMATION_SCHEMA.SESSIONS where SESSION_ID <> session_id()"
                        + " and (CONTAINS_UNCOMMITTED or EXECUTING_STATEMENT is not null)")) {
                if (busy.next()) {
                    return false;
                }
            }
            this.script.populate(connection);
            return true;
        }
        finally {
            statement.execute("set exclusive 0");
        }
    }

}
