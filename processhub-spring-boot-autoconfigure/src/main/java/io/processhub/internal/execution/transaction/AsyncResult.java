package io.processhub.internal.execution.transaction;

import java.util.List;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildStateException;
import io.processhub.internal.support.context.ThreadContext;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what other threads do for a call until its asynchronous result is complete. They
 * may commit transactions of their own or change the state, and the call's
 * {@link CallTransaction} has to know both before it decides the outcome.
 * <p>
 * Any thread may call {@link #completingOnThisThread()}. The other methods are used by
 * one thread at a time, like the call's {@link UnitOfWork}.
 */
public final class AsyncResult {

    /**
     * When each thread last committed outside a unit. It stays on the application's
     * threads, so it is not part of the {@link ThreadContext}.
     */
    private static final ThreadLocal<@Nullable Long> LAST_COMMIT = new ThreadLocal<>();

    private final StateBinding child;

    private final CallTransaction transaction;

    private @Nullable CompletionStage<?> continuation;

    /** Whether the result was known to be asynchronous before the method returned. */
    private boolean expected;

    private long expectedSince;

    private volatile boolean committedElsewhere;

    /** The state's revision when the method returned an incomplete result. */
    private long suspendedAt;

    private boolean detached;

    private List<OpenReads.Read> detachedValues = List.of();

    AsyncResult(StateBinding child, CallTransaction transaction) {
        this.child = child;
        this.transaction = transaction;
    }

    /**
     * Record a commit outside a unit. It counts for any call whose result this thread
     * then completes.
     */
    public static void committedOnThisThread() {
        if (CurrentWork.unit() == null) {
            LAST_COMMIT.set(Time.nanos());
        }
    }

    /** Begin to observe the commits and reads of other threads. */
    void expect() {
        this.expectedSince = Time.nanos();
        this.expected = true;
        if (this.child instanceof TransactionalState state) {
            state.reads().open(this, null);
        }
    }

    void continuesUntil(CompletionStage<?> result) {
        this.continuation = result;
    }

    @Nullable CompletionStage<?> continuation() {
        return this.continuation;
    }

    /**
     * Record that the method has returned an incomplete result, and that its changes so
     * far are committed.
     * @param copy the call's copy of the state, if the child has one
     */
    void suspended(@Nullable WorkingCopy copy) {
        if (copy != null && this.child instanceof TransactionalState state) {
            state.reads().open(this, copy.read());
            this.suspendedAt = state.revision();
        }
        this.detached = true;
    }

    boolean isDetached() {
        return this.detached;
    }

    /** Attribute the current thread's commits since the call began to the call. */
    void completingOnThisThread() {
        Long commit = LAST_COMMIT.get();
        this.committedElsewhere = this.expected && commit != null && commit - this.expectedSince > 0;
    }

    /** Report to the call's transaction what other threads have done. Never blocks. */
    void completed() {
        if (this.committedElsewhere) {
            this.transaction.committedElsewhere();
        }
        if (!(this.child instanceof TransactionalState state)) {
            return;
        }
        OpenReads.Call call = state.closeReads(this);
        if (call != null) {
            this.detachedValues = call.values;
            if (call.changed || this.detached && this.suspendedAt != state.revision()) {
                this.detached = true;
                this.transaction.changedMeanwhile();
            }
        }
    }

    /**
     * Check the values that other threads may have used for the call.
     * @throws ChildStateException if one has been changed in place
     */
    void requireUnmodified() {
        if (this.child instanceof TransactionalState state && !this.detachedValues.isEmpty()
                && this.detachedValues.stream().anyMatch((read) -> state.reads().isModified(read))) {
            throw new ChildStateException(state.key(),
                    "the value was changed in place on another thread or after the method had returned, which is not stored. Use State.update.",
                    null);
        }
    }

}
