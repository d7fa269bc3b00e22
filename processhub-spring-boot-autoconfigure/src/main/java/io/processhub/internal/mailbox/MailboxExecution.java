package io.processhub.internal.mailbox;

import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

import io.processhub.internal.chain.CodeOwner;
import io.processhub.internal.chain.Execution;
import io.processhub.internal.chain.Step;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.monitor.ExecutionMonitor;
import io.processhub.internal.transaction.UnitOfWork;
import io.processhub.internal.type.ChildMethods;
import io.processhub.internal.type.NestedCoroutines;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs one piece of a mailbox's work through the chain, on a thread of its own. */
abstract sealed class MailboxExecution extends Execution implements Step.Queued permits CallExecution, TaskExecution {

    private static final Logger log = EscapingLogger.of(ChildMailbox.class);

    final Callee callee;

    final RunningWork.Piece piece;

    private final MailboxWork work;

    private @Nullable UnitOfWork unit;

    /** The exception with which the work has failed. */
    @Nullable Throwable failure;

    MailboxExecution(MailboxWork work, Callee callee, CodeOwner owner, RunningWork.Piece piece) {
        super(work.kind(), owner, work.method().equals(ChildMethods.RECEIVE) ? "receive" : work.method());
        this.work = work;
        this.callee = callee;
        this.piece = piece;
    }

    /** Run the work and report its result. Never throws. */
    final void run() {
        try (this) {
            try {
                if (enterSteps()) {
                    if (this.unit != null) {
                        this.unit.runsIn(background());
                    }
                    NestedCoroutines.enter(this.callee.bean());
                    onExit(NestedCoroutines::exit);
                    invoke();
                }
            }
            catch (Throwable ex) {
                this.failure = ex;
                // Once the unit has begun, the exit of its step reports the failure.
                if (this.unit == null) {
                    throw ex;
                }
            }
        }
        catch (Throwable ex) {
            abort(ex);
        }
    }

    private void abort(Throwable ex) {
        this.failure = ex;
        log.error("Failed to complete a call to child {}; continuing with the next call.", this.work.key(), ex);
        if (this.work instanceof MessageAttempt attempt) {
            attempt.end(MessageAttempt.Verdict.INTERRUPTED, "");
        }
        Optional.ofNullable(UnitOfWork.current()).ifPresent(UnitOfWork::end);
    }

    /** Invoke the application's code. */
    abstract void invoke() throws Throwable;

    @Override
    public final void trackWork() {
        this.piece.runsOn(Thread.currentThread());
    }

    @Override
    public final void awaitReadiness() {
        if (!this.callee.mailbox().awaitReadiness(this.work)) {
            skip();
        }
    }

    @Override
    protected final ExecutionMonitor.Watch watch() {
        return owner().monitor().watch(owner().key(), operation(), timeout(), this.callee.owner()::restart);
    }

    @Override
    public final void observe() {
        ChildObserver.EndCallback ending = this.callee.owner().observe(this.work);
        if (ending != null) {
            onExit(() -> ending.end(this.failure));
        }
    }

    /** Record that the unit has begun, and how {@link Step#COMMIT} ends it. */
    final void began(UnitOfWork begun, Runnable commit) {
        this.unit = begun;
        onExit(() -> {
            try {
                // An interrupt is meant for the code, and must not fail the hub's writes.
                // Only
                // failed work does not wait for the store while its child stops.
                if (this.failure == null || !this.callee.mailbox().isClosed()) {
                    Thread.interrupted();
                }
                commit.run();
            }
            catch (Throwable ex) {
                abort(ex);
            }
        });
    }

    final UnitOfWork unit() {
        return Objects.requireNonNull(this.unit);
    }

    @Override
    protected final BooleanSupplier deferrable() {
        return unit().attempts()::wasSkipped;
    }

}
