package io.processhub.internal.mailbox;

import java.util.Objects;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildStateException;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.state.StateJournal;
import io.processhub.internal.state.StateJournal.Admission;
import io.processhub.internal.transaction.ChildState;
import io.processhub.internal.transaction.ConfirmedWrites;
import io.processhub.internal.transaction.Savepoint;
import io.processhub.internal.transaction.UnitOfWork;
import io.processhub.internal.type.ChildMethods;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one executing call, and delays its reply until the child's writes are confirmed.
 * A {@link UnitOfWork} commits or drops the call's changes. The fields of a
 * {@code Handover} are outside it, and are restored from a {@link Savepoint}. This class
 * holds no reference to the call's arguments.
 */
final class CallTicket {

    private final ReplyGate gate;

    private final @Nullable ChildState state;

    private final @Nullable ConfirmedWrites writes;

    private final Admission.@Nullable Execute keyed;

    private final boolean owned;

    private volatile @Nullable UnitOfWork unit;

    private volatile @Nullable MessageAttempt attempt;

    private volatile @Nullable Savepoint savepoint;

    /** Whether only this call has used the bean since the savepoint. */
    private volatile boolean alone;

    /** Whether other calls may have used the bean since the savepoint. */
    private volatile boolean interleaved;

    private volatile boolean restart;

    private volatile boolean threw;

    private volatile boolean declared;

    private volatile byte @Nullable [] reply;

    /** Why the changes from before an incomplete future were not committed. */
    private volatile @Nullable ChildStateException unconfirmed;

    CallTicket(ReplyGate gate, @Nullable ChildState state, Admission.@Nullable Execute keyed) {
        this.gate = gate;
        this.state = state;
        this.keyed = keyed;
        this.writes = (state != null) ? state.writes() : null;
        this.owned = state != null && state.isOwned();
    }

    /**
     * Prepare to undo a call. A {@code Handover} with a {@code run} method can only be
     * restarted, which is done only if it relies on confirmed writes or idempotency keys.
     */
    void begin(String operation, boolean concurrent) {
        if (this.state == null) {
            return;
        }
        if (this.writes != null) {
            this.interleaved = concurrent;
            this.alone = !concurrent && !this.state.hasRun();
            this.savepoint = this.state.savepoint(
                    !this.state.hasRun() || this.keyed != null || this.writes.read(StateJournal::usesConfirmedWrites));
        }
        this.unit = UnitOfWork.begin(this.state, operation);
    }

    /** Begin a call of one of the child's methods. */
    void begin(IncomingCall call, ChildMethods.Target target, boolean concurrent) {
        begin(call.method().isEmpty() ? "receive" : call.method(), concurrent);
        UnitOfWork work = this.unit;
        ChildThread thread = ChildThread.current();
        if (work != null && thread != null && this.owned && this.gate.isPipelined()) {
            work.pipeline(thread::beginCommitting);
        }
        if (work != null && call.replies() instanceof MessageAttempt delivered) {
            this.attempt = delivered;
            work.delivers(delivered.message(), delivered.outbox());
        }
        else if (work != null && this.owned && this.keyed != null) {
            ValueJson json = call.args().json();
            work.keyedBy(this.keyed, (value) -> ReplyGate.encode(CallResult.of(value, target.reply(), json), json));
            if (ChildMethods.isAsync(target.method())) {
                // Another thread must not commit the call's work before its key is
                // stored.
                work.lock();
            }
        }
    }

    /** Wait for the transactions that other threads of the child have open. */
    void beginExclusively(String operation) {
        if (this.owned) {
            begin(operation, false);
            Objects.requireNonNull(this.unit).lock();
        }
    }

    /**
     * Record that the method has returned.
     * @throws ChildStateException if its changes cannot be stored, which fails the call
     */
    void returned() {
        UnitOfWork work = this.unit;
        if (work != null) {
            work.flush();
        }
    }

    void recordError(String operation, Throwable thrown) {
        if (this.state != null) {
            this.state.recordError(operation, thrown);
        }
    }

    boolean hasCommittedEarly() {
        UnitOfWork work = this.unit;
        return work != null && work.transaction().hasCommittedEarly();
    }

    boolean isWriteFailure(Throwable thrown) {
        UnitOfWork work = this.unit;
        return work != null && work.isWriteFailure(thrown);
    }

    boolean wasDeniedConnection(Object bean, Throwable thrown) {
        UnitOfWork work = this.unit;
        return work != null && work.wasDeniedConnection(bean, thrown);
    }

    /**
     * Write what the method has done so far, because other calls may run before its
     * future completes.
     */
    void suspend() {
        this.alone = false;
        this.interleaved = true;
        UnitOfWork work = this.unit;
        if (work != null) {
            try {
                work.suspend();
            }
            catch (ChildStateException ex) {
                this.unconfirmed = ex;
            }
            finally {
                work.end();
            }
        }
        if (this.writes != null) {
            this.writes.flush();
        }
    }

    /** Undo the unsaved changes of a call that has thrown an exception. */
    void rollBack(boolean business) {
        this.threw = true;
        this.declared = business;
        Savepoint before = this.savepoint;
        // A business exception is too common to restart a child that other calls are
        // changing.
        this.restart = before != null && !(business && this.interleaved) && before.rollBack(this.alone, business);
    }

    /** Return whether {@link #release} may wait for the store. */
    boolean mayWait() {
        return this.writes != null && (this.keyed != null || this.writes.isPending());
    }

    /** Record a call's result under its idempotency key, if it has one. */
    void record(CallResult result, ValueJson json) {
        Admission.Execute call = this.keyed;
        if (this.writes == null || call == null) {
            return;
        }
        CallMessage.Failure failure = (result instanceof CallResult.Failed failed) ? failed.failure() : null;
        this.reply = (failure != null && failure.reason() == Reason.CHILD_STOPPED) ? null
                : ReplyGate.encode(result, json);
        if (!this.owned) {
            // Treat an exception that the method declares as a final reply. Any other
            // failure may be temporary, so a retry may execute the call again.
            this.writes
                .write((journal) -> journal.finish(call, this.reply, failure != null && failure.exception() == null));
        }
    }

    /**
     * Wait until the store has confirmed the call's changes.
     * @return the given result, or a failure if the changes were not confirmed
     */
    CallResult release(CallResult result) {
        this.gate.used();
        try {
            confirm();
            judgeMessage(result);
            return result;
        }
        catch (ChildStateException ex) {
            return CallResult.Failed.of(Reason.CHILD_STOPPED,
                    ex.getMessage() + ". The child restarts from its stored state.");
        }
    }

    /**
     * A message whose call has committed must not be retried, whatever the call's result
     * is.
     */
    private void judgeMessage(CallResult result) {
        UnitOfWork work = this.unit;
        MessageAttempt delivered = this.attempt;
        if (work != null && delivered != null && work.transaction().hasCommitted()
                && result instanceof CallResult.Failed failed) {
            delivered.end((this.threw && !work.transaction().hasTakenEffect()) ? MessageAttempt.Verdict.ABANDONED
                    : MessageAttempt.Verdict.DONE, failed.failure().text());
        }
    }

    /**
     * Wait until the store has confirmed the call's changes.
     * @throws ChildStateException if they are not confirmed
     */
    void confirm() {
        endUnit();
        if (this.owned && this.unit != null) {
            return;
        }
        Savepoint failed = this.restart ? this.savepoint : null;
        if (failed != null && this.alone) {
            failed.saveEarlierChanges();
        }
        if (this.writes != null) {
            this.writes.confirm();
        }
        // If the replica was promoted during the call, it now has a different writer.
        ConfirmedWrites current = this.gate.writes();
        if (current != null && current != this.writes) {
            current.confirm();
        }
        if (failed != null) {
            failed.restart().run();
        }
    }

    private void endUnit() {
        UnitOfWork work = this.unit;
        ChildStateException earlier = this.unconfirmed;
        try {
            if (earlier != null) {
                throw earlier;
            }
            if (this.owned && this.state != null && this.state.isAbandoned()) {
                throw new ChildStateException(this.state.key(),
                        "a commit was not confirmed, so the call may or may not have taken effect", null);
            }
            if (work != null && this.threw) {
                work.fail(this.reply, this.declared);
            }
            else if (work != null) {
                work.finish(this.reply);
            }
        }
        finally {
            Admission.Execute call = this.keyed;
            if (this.owned && call != null && this.writes != null) {
                this.writes.change((journal) -> journal.release(call));
            }
            if (work != null) {
                work.end();
            }
        }
    }

}
