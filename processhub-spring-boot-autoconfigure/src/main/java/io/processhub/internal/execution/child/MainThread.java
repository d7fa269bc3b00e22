package io.processhub.internal.execution.child;

import java.time.Duration;
import java.util.function.Supplier;

import io.processhub.ChildProgress;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.mailbox.Callbacks;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.progress.WorkHandle;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/**
 * The code of an incarnation's main thread, which creates the bean, runs it, and ends it.
 * <p>
 * A child with a {@code run} method keeps this thread for as long as it runs. Any other
 * child only serves calls, so the thread exits once the mailbox is open, and a new one
 * continues when the child has to pause or end. Each thread has its own instance.
 */
final class MainThread implements Runnable {

    private final Incarnation child;

    /** The bean that an earlier main thread has left serving calls, if any. */
    private final ChildTypes.@Nullable Instance detached;

    /** Whether {@code onDeactivate} has run early, while callbacks could still commit. */
    private boolean deactivated;

    /** Prepare the first main thread of an incarnation. */
    MainThread(Incarnation child) {
        this(child, null);
    }

    private MainThread(Incarnation child, ChildTypes.@Nullable Instance detached) {
        this.child = child;
        this.detached = detached;
    }

    /**
     * Run the child. The exit is always reported to the coordinator, which otherwise
     * would never restart the child.
     */
    @Override
    public void run() {
        // These steps end with the thread, so there is nothing to close.
        this.child.enter(Kind.RUN, "run");
        ExitReason reason = new ExitReason.Failed("the child ended for an unknown reason");
        try {
            reason = execute();
        }
        finally {
            if (reason != null) {
                this.child.ended(reason);
            }
        }
    }

    /**
     * Start the child, or continue a child whose previous main thread has exited.
     * @return why the child has ended, or {@code null} if it keeps serving calls without
     * a main thread
     */
    private @Nullable ExitReason execute() {
        ChildTypes.Instance instance = this.detached;
        ExitReason reason = new ExitReason.Stopped();
        try {
            if (instance == null) {
                try (Execution _ = this.child.enter(Kind.LIFECYCLE, "its initialization")) {
                    instance = this.child.createBean();
                    if (lifecycle().initialize(instance)) {
                        this.child.initialized(instance);
                    }
                }
                this.child.openRoles(instance.bean());
            }
            reason = instance.hasRun() ? invokeRun(instance) : serve(instance);
        }
        catch (Throwable ex) {
            reason = this.child.exitReasons().after(ex);
        }
        finally {
            if (reason != null) {
                end(instance, reason);
            }
        }
        return reason;
    }

    /**
     * Invoke the child's {@code run} method, and invoke it again after a failed move.
     * Keep this method small: every stack frame between the thread's entry point and the
     * child occupies memory for as long as the child runs.
     */
    private ExitReason invokeRun(ChildTypes.Instance instance) throws Exception {
        while (true) {
            Throwable thrown = null;
            try {
                if (execution().phase() == ExecutionState.Phase.RUNNING) {
                    mailbox().openWhenReady(instance.bean(), ChildMethods.of(instance.type()));
                    this.child.activate();
                    this.child.identity().swapWork(new WorkHandle(this.child.key(), "run"));
                    instance.process().run(this.child.context());
                    this.child.state().requireNoChangeInPlace();
                }
            }
            catch (Throwable ex) {
                thrown = ex;
            }
            ExitReason reason = returned(instance, thrown);
            if (reason != null) {
                return reason;
            }
        }
    }

    /**
     * Serve a child that has no {@code run} method: open its mailbox, or handle a request
     * to pause or end.
     */
    private @Nullable ExitReason serve(ChildTypes.Instance instance) throws Exception {
        ExitReason reason = (this.detached != null) ? returned(instance, null) : null;
        while (reason == null) {
            if (execution().phase() == ExecutionState.Phase.RUNNING) {
                mailbox().open(instance.bean(), ChildMethods.of(instance.type()));
                this.child.activate();
                if (execution().detach(successor(this.child, instance))) {
                    return null;
                }
            }
            reason = returned(instance, null);
        }
        return reason;
    }

    private static Supplier<Thread> successor(Incarnation child, ChildTypes.Instance instance) {
        // Use a virtual thread even for a CPU-bound child, because starting one cannot
        // fail for lack of native threads.
        return () -> Threads.virtual(child.name()).newThread(new MainThread(child, instance));
    }

    /**
     * Handle the return of the {@code run} method.
     * @return the exit reason, or {@code null} if the child resumes
     */
    private @Nullable ExitReason returned(ChildTypes.Instance instance, @Nullable Throwable thrown) throws Exception {
        long deadline = Time.after(execution().timeLeft(this.child.context().spec().shutdown()));
        execution().returned();
        ExitReason reason = this.child.exitReasons().after(thrown);
        Callbacks connected = this.child.calls().callbacks();
        boolean notified = false;
        if (connected != null) {
            notified = !(reason instanceof ExitReason.Failed) && closeClient(instance, connected, deadline);
            mailbox().end(Time.since(deadline).negated());
            Throwable loss = connected.loss();
            // A child has not done its work if an event that it has accepted is missing.
            if (loss != null && reason instanceof ExitReason.Completed && instance.hasRun()) {
                reason = this.child.exitReasons().after(loss);
            }
        }
        endRun(reason);
        mailbox().end(Time.since(deadline).negated());
        notified |= endWork();
        if (execution().phase() != ExecutionState.Phase.FROZEN || !this.child.freezing().handOverOrResume()) {
            return reason;
        }
        resume(instance, notified);
        return null;
    }

    /**
     * Continue with the same bean after a failed move.
     * @param notified whether the child was notified of the end of its active role
     */
    private void resume(ChildTypes.Instance instance, boolean notified) throws Exception {
        this.child.resumed();
        // A run or onActivate method connects again, so its earlier proxies stay closed.
        this.child.calls().reopen(this.child.isInitialized() && !instance.hasRun() && !this.deactivated);
        if (this.deactivated) {
            lifecycle().reactivate(instance);
            this.deactivated = false;
        }
        if (notified) {
            this.child.roles().resumeWork();
        }
    }

    /**
     * In a planned stop, invoke the remaining methods in which the child may close its
     * client, and then finish its callbacks. Otherwise, those methods run after the state
     * is closed.
     * @return whether the child was notified of the end of its active role
     */
    private boolean closeClient(ChildTypes.Instance instance, Callbacks connected, long deadline) {
        mailbox().closeForCalls();
        if (!mailbox().runsCallbacks() || execution().isRevoked()) {
            return false;
        }
        if (!mailbox().awaitCalls(Time.since(deadline).negated())) {
            mailbox().end(Duration.ZERO);
            return false;
        }
        boolean notified = endWork();
        this.deactivated = this.child.isInitialized() && lifecycle().deactivate(instance);
        connected.finish();
        return notified;
    }

    private boolean endWork() {
        return this.child.hasActiveRole() && this.child.host().member().redundancy().hasOneActive()
                && this.child.roles().endWork();
    }

    private void endRun(ExitReason reason) {
        WorkHandle run = this.child.identity().swapWork(null);
        if (run != null) {
            run.end(switch (reason) {
                case ExitReason.Completed _ -> ChildProgress.Status.COMPLETED;
                case ExitReason.Failed _ -> ChildProgress.Status.FAILED;
                case ExitReason.Stopped _ -> ChildProgress.Status.LOST;
            });
        }
    }

    private void end(ChildTypes.@Nullable Instance instance, ExitReason reason) {
        CurrentWork.setMainThreadOf(null);
        this.child.roles().end();
        // A promotion may have taken effect after the run method returned.
        endWork();
        mailbox().end(this.child.context().spec().shutdown());
        BeanLifecycle lifecycle = lifecycle();
        lifecycle.closeState(reason, this.child.isInitialized(), execution());
        if (instance != null) {
            lifecycle.destroy(instance, this.child.isInitialized() && !this.deactivated);
        }
        this.child.claim().releaseFence();
    }

    private BeanLifecycle lifecycle() {
        return new BeanLifecycle(this.child, this.child.host());
    }

    private ExecutionState execution() {
        return this.child.executionState();
    }

    private ChildMailbox mailbox() {
        return this.child.mailbox();
    }

}
