package io.processhub.internal.store.jdbc;

import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTimeoutException;
import java.sql.SQLWarning;
import java.util.Objects;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;

/** The kinds of database errors that the stores handle differently. */
enum SqlFailure {

    /** Another transaction has locked or changed a row. A retry may succeed. */
    CONFLICT,

    /** The database has rejected the statement. */
    REJECTED,

    /** The session is read-only. A new connection may reach a writable server. */
    READ_ONLY,

    /**
     * The connection is broken or has timed out. The statement may have been executed.
     */
    UNAVAILABLE;

    /**
     * Serialization failure, deadlock, lock timeout, duplicate key, and H2's variants.
     */
    private static final Set<String> CONFLICT_STATES = Set.of("40001", "40P01", "55P03", "23505", "HYT00", "90131");

    /**
     * Snapshot conflict, duplicate key, lock timeout, deadlock and NOWAIT in MySQL and
     * MariaDB.
     */
    private static final Set<Integer> CONFLICT_CODES = Set.of(1020, 1062, 1205, 1213, 3572);

    private static final Set<Integer> READ_ONLY_CODES = Set.of(1290, 1792, 1836);

    /**
     * The server's function that has issued a warning, as PostgreSQL's driver reports it.
     */
    private static final String ROUTINE = "serverErrorMessage.routine";

    static SqlFailure of(SQLException failure) {
        String state = Objects.requireNonNullElse(failure.getSQLState(), "08");
        if (CONFLICT_STATES.contains(state) || CONFLICT_CODES.contains(failure.getErrorCode())) {
            return CONFLICT;
        }
        if (state.equals("25006") || READ_ONLY_CODES.contains(failure.getErrorCode())) {
            return READ_ONLY;
        }
        boolean unavailable = state.startsWith("08") || state.startsWith("57P") || state.equals("70100")
                || failure instanceof SQLRecoverableException || failure instanceof SQLNonTransientConnectionException
                || failure instanceof SQLTimeoutException;
        return unavailable ? UNAVAILABLE : REJECTED;
    }

    /**
     * Fail if PostgreSQL has stopped waiting for its synchronous standby. It then only
     * warns, although a failover may lose the commit.
     */
    static void requireReplicated(@Nullable SQLWarning warnings) throws SQLException {
        for (SQLWarning warning = warnings; warning != null; warning = warning.getNextWarning()) {
            // The message depends on the server's language.
            BeanWrapper details = new BeanWrapperImpl(warning);
            if (details.isReadableProperty(ROUTINE) && "SyncRepWaitForLSN".equals(details.getPropertyValue(ROUTINE))) {
                throw new SQLException("no standby has confirmed the commit (" + warning.getMessage() + ")", "08007");
            }
        }
    }

    static boolean isDuplicateKey(SQLException failure) {
        return "23505".equals(failure.getSQLState()) || failure.getErrorCode() == 1062;
    }

    /** Return whether a statement was canceled by a statement or lock timeout. */
    static boolean isTimeout(SQLException failure) {
        return failure instanceof SQLTimeoutException || "57014".equals(failure.getSQLState())
                || "55P03".equals(failure.getSQLState());
    }

}
