package io.processhub.internal.execution.chain;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.BooleanSupplier;

import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.support.context.BackgroundScope;
import io.processhub.internal.support.context.ThreadContext;
import org.jspecify.annotations.Nullable;

/**
 * One invocation of application code within the steps of its {@link Kind}. The code runs
 * between {@link #begin()} and {@link #close()}, on the same thread.
 */
public class Execution implements AutoCloseable {

    private final Kind kind;

    private final @Nullable CodeOwner owner;

    private final String operation;

    private final Deque<Runnable> exits = new ArrayDeque<>(5);

    /** The number of exits that the steps before {@link Step#COMMIT} have registered. */
    private int outerExits;

    private boolean skipped;

    private @Nullable BackgroundScope background;

    private ExecutionMonitor.@Nullable Deadline deadline;

    /**
     * Create an execution that has not begun.
     * @param operation names the code in reports
     */
    public Execution(Kind kind, @Nullable CodeOwner owner, String operation) {
        this.kind = kind;
        this.owner = owner;
        this.operation = operation;
    }

    /** Enter the steps, for use in a try-with-resources statement. */
    public final Execution begin() {
        try {
            enterSteps();
            return this;
        }
        catch (RuntimeException | Error ex) {
            close();
            throw ex;
        }
    }

    /** Enter the steps, and return {@code false} if one of them has skipped the code. */
    protected final boolean enterSteps() {
        for (Step step : this.kind.steps()) {
            if (step == Step.COMMIT) {
                this.outerExits = this.exits.size();
            }
            step.enter(this);
            if (this.skipped) {
                return false;
            }
        }
        return true;
    }

    /** Leave the steps in reverse order, even if some of them throw. */
    @Override
    public final void close() {
        leaveUntil(0);
    }

    /**
     * Leave the steps that follow {@link Step#COMMIT}, which do not apply to the commit.
     */
    protected final void leaveInnerSteps() {
        leaveUntil(this.outerExits);
    }

    private void leaveUntil(int remainingExits) {
        if (this.exits.size() > remainingExits) {
            try {
                this.exits.pop().run();
            }
            finally {
                leaveUntil(remainingExits);
            }
        }
    }

    /** Register what the current step does after the code. */
    protected final void onExit(Runnable exit) {
        this.exits.push(exit);
    }

    /**
     * Run neither the later steps nor the code. Only work in a mailbox can be skipped.
     */
    protected final void skip() {
        this.skipped = true;
    }

    protected final CodeOwner owner() {
        return Objects.requireNonNull(this.owner);
    }

    protected final String operation() {
        return this.operation;
    }

    /** Enter {@link Step#RUNNING_WORK}, which does nothing outside a mailbox. */
    protected void trackWork() {
    }

    /** Enter {@link Step#READINESS}, which does nothing outside a mailbox. */
    protected void awaitReadiness() {
    }

    /** Enter {@link Step#OBSERVATION}, which does nothing outside a mailbox. */
    protected void observe() {
    }

    /** Enter {@link Step#COMMIT}, which does nothing outside a mailbox. */
    protected void beginUnit() {
    }

    /** Begin the watch of {@link Step#HANG_DETECTION}. */
    protected ExecutionMonitor.Watch watch() {
        return owner().monitor().watch(owner().key(), this.operation);
    }

    /** Return whether an interrupt may come from the child's stop. */
    protected boolean isStopping() {
        return false;
    }

    /** Return the timeout for {@link Step#TIMEOUT}, if there is one. */
    protected @Nullable Duration timeout() {
        return null;
    }

    /** Receive the action that makes {@link Step#TIMEOUT} interrupt the code early. */
    protected void interruptibleBy(Runnable interrupter) {
    }

    final ExecutionMonitor.Deadline interruptAfter(@Nullable Duration timeout) {
        this.deadline = owner().monitor().interruptAfter(timeout, this::isStopping);
        ThreadContext.current().withTimeout(this.deadline).bind();
        interruptibleBy(this.deadline::interruptNow);
        return this.deadline;
    }

    /** Return whether the code has been interrupted for exceeding its timeout. */
    protected final boolean hasTimedOut() {
        return this.deadline != null && this.deadline.isExceeded();
    }

    /** Return whether the code is a message for which its limit reserves places. */
    protected boolean isUrgent() {
        return false;
    }

    final BackgroundScope openBackground() {
        this.background = BackgroundScope.open(owner().type(), isUrgent(), deferrable());
        return this.background;
    }

    /** Return the scope of {@link Step#CONNECTION_BUDGET}, if that step was entered. */
    protected final @Nullable BackgroundScope background() {
        return this.background;
    }

    /**
     * Return a test of whether the code has not begun, and is repeated if it gets no
     * connection. The test can outlive this object, and should not retain it.
     */
    protected BooleanSupplier deferrable() {
        return () -> false;
    }

}
