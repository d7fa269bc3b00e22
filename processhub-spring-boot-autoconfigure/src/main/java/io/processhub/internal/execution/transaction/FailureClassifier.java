package io.processhub.internal.execution.transaction;

import java.util.function.Predicate;

import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.context.BackgroundScope;

import org.springframework.core.NestedRuntimeException;

/**
 * Determines whether an exception that has ended a {@link UnitOfWork} comes from the
 * hub's database or connections rather than from the child. That decides whether the work
 * can be repeated, and whether it counts as an attempt.
 * <p>
 * The exception alone does not show this, so the code that meets such a failure records
 * it here. Used by one thread at a time, like the unit.
 */
public final class FailureClassifier {

    private final UnitOfWork unit;

    private Predicate<Throwable> writeFailure = (_) -> false;

    private boolean failedOnOtherDatabase;

    FailureClassifier(UnitOfWork unit) {
        this.unit = unit;
    }

    /** Record a temporary failure of the hub's own write. */
    public void writeFailed(Throwable failure) {
        this.writeFailure = this.writeFailure.or(failure::equals);
    }

    /**
     * Record that a transaction has lost its connection. Spring may then report the
     * failure of its rollback instead of the original one.
     */
    void lostConnection() {
        this.writeFailure = this.writeFailure
            .or((thrown) -> this.unit.hasState() && thrown instanceof NestedRuntimeException);
    }

    /**
     * Return whether an exception is a temporary failure of the hub's own write or of its
     * connection, after which the call can be repeated.
     */
    public boolean isWriteFailure(Throwable thrown) {
        return this.writeFailure.test(thrown) && this.unit.transaction().progress() == CallTransaction.Progress.NONE;
    }

    void failedOnOtherDatabase() {
        this.failedOnOtherDatabase = true;
    }

    /**
     * Return whether an exception shows that the disk of the hub's database is full. SQL
     * outside a transaction is presumed to be on that database.
     */
    public boolean isDiskFull(Throwable thrown) {
        TransactionalStore database = this.unit.child().database();
        return database != null && !this.failedOnOtherDatabase && database.isDiskFull(thrown);
    }

    /**
     * Return whether an exception shows that the method did not begin for lack of a
     * connection.
     */
    public boolean wasDeniedConnection(Throwable thrown) {
        return this.unit.isFenced() && this.unit.attempts().wasSkipped() && SpringTransactions.AVAILABLE
                && TransactionParticipant.failedToBegin(thrown);
    }

    /**
     * Return whether background work has failed because it waited in vain for its share
     * of the connections, which counts as no attempt.
     */
    public boolean wasDeniedShare(Throwable thrown) {
        BackgroundScope background = this.unit.attempts().background();
        return background != null && background.isDenial(thrown);
    }

    /** Return whether the denial of a connection has kept the method from beginning. */
    public boolean wasDeferred(Throwable thrown) {
        return wasDeniedShare(thrown) && this.unit.attempts().wasSkipped();
    }

}
