package io.processhub.internal.execution.mailbox;

import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.execution.chain.Step;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.NestedCoroutines;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs one piece of a mailbox's work through the chain, on a thread of its own. */
abstract sealed class MailboxExecution extends Execution permits InvocationExecution, CallbackExecution, TaskExecution {

    private static final Logger log = EscapingLogger.of(ChildMailbox.class);

    final Callee callee;

    final RunningWork.Piece piece;

    private final MailboxWork work;

    private @Nullable UnitOfWork unit;

    private ExecutionMonitor.@Nullable Watch watch;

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
            invokeWithinSteps();
            if (this.unit != null) {
                try {
                    leaveInnerSteps();
                    clearInterrupt();
                    commit();
                }
                catch (Throwable ex) {
                    abort(ex);
                }
                reply();
            }
        }
        catch (Throwable ex) {
            abort(ex);
        }
        if (this.failure != null) {
            this.piece.handle().fail();
        }
    }

    /** Once the unit has begun, a failure is only recorded, for {@link #commit()}. */
    private void invokeWithinSteps() throws Throwable {
        try {
            if (enterSteps()) {
                if (this.unit != null) {
                    this.unit.attempts().runsIn(background());
                }
                NestedCoroutines.enter(this.callee.bean());
                onExit(NestedCoroutines::exit);
                ExecutionMonitor.Watch watched = Objects.requireNonNull(this.watch);
                watched.setOutsideMethod(false);
                onExit(() -> watched.setOutsideMethod(true));
                invoke();
            }
        }
        catch (Throwable ex) {
            this.failure = ex;
            if (this.unit == null) {
                throw ex;
            }
        }
    }

    /**
     * An interrupt is meant for the code, and must not fail the hub's writes. Only failed
     * work does not wait for the store while its child stops.
     */
    private void clearInterrupt() {
        if (this.failure == null || !isStopping()) {
            Thread.interrupted();
        }
    }

    @Override
    protected boolean isStopping() {
        return this.callee.mailbox().isClosed();
    }

    private void abort(Throwable ex) {
        this.failure = ex;
        log.error("Failed to complete a call to child {}; continuing with the next call.", this.work.key(), ex);
        aborted();
        Optional.ofNullable(CurrentWork.unit()).ifPresent(UnitOfWork::end);
    }

    /** Called when one of the hub's own steps has thrown an exception. */
    void aborted() {
    }

    /** Invoke the application's code. */
    abstract void invoke() throws Throwable;

    /** Commit the unit, or drop its changes if the work has failed. */
    abstract void commit();

    /** Report the outcome of {@link #commit()} to the source of the work. */
    abstract void reply();

    @Override
    protected final void trackWork() {
        this.piece.runsOn(Thread.currentThread());
    }

    @Override
    protected final void awaitReadiness() {
        if (!this.callee.mailbox().awaitReadiness(this.work)) {
            skip();
        }
    }

    @Override
    protected final ExecutionMonitor.Watch watch() {
        this.watch = owner().monitor()
            .watch(owner().key(), operation(), timeout(), this.callee.owner()::restart,
                    this.piece.handle()::takeProgress);
        this.watch.setOutsideMethod(true);
        return this.watch;
    }

    @Override
    protected final void observe() {
        ChildObserver.EndCallback ending = this.callee.owner().observe(this.work);
        if (ending != null) {
            onExit(() -> ending.end(this.failure));
        }
    }

    /**
     * Return the text to append to the description of a failure. An interrupt can surface
     * as any exception, such as a failed rollback, which does not show its cause.
     */
    final String interruptNote() {
        return (this.watch != null && this.watch.hasIntervened())
                ? " (the hub had interrupted the method because it was blocked; see processhub.calls.blocked-after and"
                        + " processhub.calls.on-blocked)"
                : "";
    }

    /** Record that {@link Step#COMMIT} has begun the unit. */
    final void began(UnitOfWork begun) {
        this.unit = begun;
    }

    final UnitOfWork unit() {
        return Objects.requireNonNull(this.unit);
    }

    @Override
    protected final BooleanSupplier deferrable() {
        return unit().attempts()::wasSkipped;
    }

}
