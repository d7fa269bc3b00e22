package io.processhub.internal.storage.jdbc.dialect;

import java.sql.SQLException;
import java.util.function.Function;

import io.processhub.internal.storage.store.TransactionalStore;

/**
 * Sends the hub's last write and the commit of the application's transaction to
 * PostgreSQL in one round trip. If the write fails, the server skips the commit. Used
 * once, by the transaction's thread.
 */
public final class CombinedCommit implements TransactionalStore.LastWrite {

    /** The SQL state of a write whose conditions do not hold. */
    static final String FENCED = "22P02";

    private static final String TRANSACTION_ABORTED = "25P02";

    private final PostgresSession session;

    private final Sql write;

    private final boolean scans;

    private final Function<SQLException, RuntimeException> writeFailure;

    /**
     * Prepare a commit.
     * @param session a session whose dialect has {@link CombinedStatements}
     * @param scans whether the write needs the hub's planner settings
     * @param writeFailure translates a failure that has kept the commit from being
     * executed
     */
    public CombinedCommit(SqlSession session, Sql write, boolean scans,
            Function<SQLException, RuntimeException> writeFailure) {
        this.session = (PostgresSession) session;
        this.write = write;
        this.scans = scans;
        this.writeFailure = writeFailure;
    }

    @Override
    public boolean writeAndCommit() throws SQLException {
        try {
            this.session.commitWith(this.write, this.scans);
            return true;
        }
        catch (SQLException ex) {
            if (!isAborted()) {
                throw ex;
            }
            if (FENCED.equals(ex.getSQLState())) {
                return false;
            }
            throw this.writeFailure.apply(ex);
        }
    }

    /**
     * The error does not say which statement has failed, and a deferred trigger can raise
     * any. However, a failed commit ends the transaction, and a failed write only aborts
     * it.
     */
    private boolean isAborted() {
        try {
            Sql.execute(this.session.connection(), "select 1");
            // With the driver's autosave, a transaction survives a failed write.
            this.session.connection().rollback();
            return false;
        }
        catch (SQLException ex) {
            return TRANSACTION_ABORTED.equals(ex.getSQLState());
        }
    }

}
