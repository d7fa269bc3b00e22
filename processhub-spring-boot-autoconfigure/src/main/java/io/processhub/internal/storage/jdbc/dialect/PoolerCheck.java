package io.processhub.internal.storage.jdbc.dialect;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Set;
import java.util.UUID;

import javax.sql.DataSource;

import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * Detects a pooler that passes the PostgreSQL driver's named statements between clients.
 * The driver also names its {@code COMMIT}, so the server may then execute another
 * client's {@code ROLLBACK} instead, and report success.
 */
public final class PoolerCheck {

    private static final Logger log = EscapingLogger.of(PoolerCheck.class);

    /** A statement's name is unknown, or is already in use. */
    private static final Set<String> NAME_ERRORS = Set.of("26000", "42P05");

    /** A busy pooler may assign other server connections for a while. */
    private static final int ATTEMPTS = 30;

    private static final String FIND = "select 1 from pg_prepared_statements where left(name, 2) = 'S_' and strpos(statement, ?) > 0";

    private PoolerCheck() {
    }

    /** Return whether one connection can see a statement that another has named. */
    public static boolean sharesStatements(DataSource database) {
        try (Connection first = database.getConnection()) {
            Connection physical = Dialects.physical(first);
            if (!namesStatements(physical) || isDirect(physical)) {
                return false;
            }
            try (Connection second = database.getConnection()) {
                // The pools restore the mode.
                first.setAutoCommit(true);
                second.setAutoCommit(true);
                return probe(physical, second);
            }
        }
        catch (SQLException ex) {
            log.debug("Failed to check for a pooler that shares prepared statements.", ex);
            return NAME_ERRORS.contains(String.valueOf(ex.getSQLState()));
        }
    }

    /** Return whether the connections lead to a pooler instead of the server. */
    static boolean hasPooler(DataSource database) {
        try (Connection connection = database.getConnection()) {
            Connection physical = Dialects.physical(connection);
            return Dialects.call(physical, "getBackendPID") != null && !isDirect(physical);
        }
        catch (SQLException ex) {
            log.debug("Failed to check for a pooler.", ex);
            return false;
        }
    }

    private static boolean namesStatements(Connection physical) {
        Object threshold = Dialects.call(physical, "getPrepareThreshold");
        return threshold != null && !threshold.equals(0);
    }

    /** A pooler gives the driver a process ID of its own. */
    static boolean isDirect(Connection physical) throws SQLException {
        return Sql.query(physical, "select pg_backend_pid()", (row) -> row.getLong(1))
            .contains(Dialects.sessionId(physical));
    }

    private static boolean probe(Connection first, Connection second) throws SQLException {
        String mark = UUID.randomUUID().toString();
        try (PreparedStatement named = first.prepareStatement("select '" + mark + "'");
                PreparedStatement find = second.prepareStatement(FIND)) {
            find.setString(1, mark);
            for (int i = 0; i < ATTEMPTS; i++) {
                named.execute();
                if (!Sql.read(find.executeQuery(), (_) -> true).isEmpty()) {
                    return true;
                }
            }
            return false;
        }
    }

}
