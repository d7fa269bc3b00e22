package io.processhub.internal.execution.child;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

import io.processhub.internal.execution.progress.ClaimStatus;
import io.processhub.internal.storage.state.StateOwner;
import io.processhub.internal.support.context.ThreadContext;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether an {@link Incarnation} is active. It is active until it is stopped,
 * paused for a move, or <em>fenced</em>. Fenced means that it has permanently lost the
 * right to run, for example because its lease has expired or a newer claim exists.
 * <p>
 * This class is thread-safe. One lock guards both interrupting the child's thread and
 * clearing its interrupt status. An interrupt that was meant for {@code run} therefore
 * cannot arrive after the status has been cleared for the cleanup.
 */
public final class ExecutionState implements StateOwner {

    /** The lifecycle phase of an incarnation. */
    enum Phase {

        /** The incarnation is running or about to run. */
        RUNNING,

        /** The incarnation has to pause so that the child can move. */
        FROZEN,

        /** The incarnation has to stop. */
        STOPPING,

        /** The child has finished on its own, without a stop request. */
        ENDED

    }

    /**
     * A terminated thread that replaces the main thread once that has exited, so that the
     * child does not retain it.
     */
    private static final Thread EXITED = Threads.virtual("processhub-exited").start(Thread::onSpinWait);

    private final LeaseDeadline lease;

    private volatile Thread thread;

    /**
     * Creates a new main thread. Set only while the child has no main thread, see
     * {@link #detach}.
     */
    private @Nullable Supplier<Thread> reattach;

    private final Runnable onFenced;

    private volatile Phase phase = Phase.RUNNING;

    /** Whether the incarnation has permanently lost the right to run, in any phase. */
    private volatile boolean fenced;

    private volatile boolean lostLease;

    /** Whether it was stopped at once. Its member may get a new lease before it ends. */
    private volatile boolean aborted;

    /**
     * The {@link Time#leaseNanos()} at which this child must stop even if the member's
     * lease is still valid, or {@code null} if there is no such deadline.
     */
    private volatile @Nullable Long limit;

    /**
     * The interrupt that is scheduled for an orderly stop or move. Cleared when the child
     * returns from {@code run}.
     */
    private @Nullable DeferredInterrupt pending;

    /** Whether the child's thread is in {@link #sleep}. */
    private boolean sleeping;

    /**
     * Create an instance for an incarnation that is about to start.
     * @param onFenced called once, on whichever thread detects that the lease has
     * expired; must not block
     */
    public ExecutionState(LeaseDeadline lease, Thread thread, Runnable onFenced) {
        this.onFenced = onFenced;
        this.lease = lease;
        this.thread = thread;
    }

    void limit(@Nullable Instant until) {
        this.limit = (until == null) ? null : this.lease.nanosAt(until);
    }

    /**
     * Return whether the child may continue working. If the lease has expired, block
     * until the member either renews it or stops the child.
     */
    @Override
    public boolean isActive() {
        return isRunning() && holdsClaim(false) && isRunning();
    }

    private boolean isRunning() {
        return this.phase == Phase.RUNNING;
    }

    /**
     * Return whether the incarnation still holds its claim, even if it has to stop. Once
     * this method has returned {@code false}, it never returns {@code true} again. If the
     * lease has expired, this method blocks like {@link #isActive()}, but only briefly
     * for a child that has to stop.
     */
    @Override
    public boolean holdsClaim() {
        return holdsClaim(true);
    }

    /**
     * Check the lease, and fence the incarnation if it has expired. Several threads may
     * check concurrently, and none can undo another's fencing.
     * @param whenEnding whether to keep waiting for a renewal if the child has to stop
     */
    private boolean holdsClaim(boolean whenEnding) {
        if (!this.fenced && (this.lease.isExpired() || isLimited())) {
            boolean renewed = this.lease.await(this::isRunning);
            if (!renewed && !isRunning()) {
                if (!whenEnding) {
                    return false;
                }
                renewed = this.lease.await();
            }
            if (!renewed || isLimited()) {
                fenceAndNotify();
            }
        }
        return !this.fenced;
    }

    /**
     * Permanently revoke the child's right to run. Also notify the coordinator, because
     * the child's thread may be blocked and would not notice.
     */
    private void fenceAndNotify() {
        boolean first;
        synchronized (this) {
            first = !this.fenced;
            this.lostLease = this.lostLease || first;
            this.fenced = true;
        }
        if (first) {
            this.onFenced.run();
        }
    }

    @Override
    public boolean hasLostLease() {
        return this.lostLease;
    }

    @Override
    public boolean needsLease() {
        return this.lease.isRequired();
    }

    @Override
    public Runnable delegate(Runnable task) {
        return ThreadContext.delegate(task);
    }

    private boolean isLimited() {
        Long end = this.limit;
        return end != null && Time.leaseNanos() - end >= 0 || this.lease.isLimited();
    }

    /**
     * Return the main thread. If the child has no {@code run} method, it is alive only
     * while the child starts or ends.
     */
    Thread thread() {
        return this.thread;
    }

    Phase phase() {
        return this.phase;
    }

    /**
     * Permanently revoke the child's right to run. The caller is responsible for stopping
     * the child.
     */
    @Override
    public synchronized void fence() {
        this.fenced = true;
    }

    /**
     * Return whether the incarnation is fenced or its lease has expired, without waiting
     * for a renewal.
     */
    boolean mayBeFenced() {
        return this.fenced || this.lease.isExpired() || isLimited();
    }

    /** Return whether the incarnation was fenced, or was stopped at once. */
    boolean isRevoked() {
        return this.fenced || this.aborted;
    }

    /** Return the status of the claim, without waiting for a renewal. */
    ClaimStatus claimStatus() {
        boolean expired = this.lease.isExpired();
        if (isRevoked() || isLimited() || (expired && !isRunning())) {
            return ClaimStatus.REVOKED;
        }
        return expired ? ClaimStatus.UNCONFIRMED : ClaimStatus.HELD;
    }

    /** Stop the incarnation and interrupt it immediately. */
    synchronized void stop() {
        this.aborted = true;
        markStopping();
        this.pending = null;
        if (!attach()) {
            this.thread.interrupt();
        }
    }

    /**
     * Let the main thread exit, for a child that has no {@code run} method. A new main
     * thread is started when the child has to pause or end.
     * @return {@code false} if the child already has to pause or end, so the thread must
     * stay
     */
    synchronized boolean detach(Supplier<Thread> reattach) {
        if (isRunning()) {
            this.reattach = reattach;
            this.thread = EXITED;
        }
        return isRunning();
    }

    /** Start a main thread if there is none; return whether one was started. */
    private boolean attach() {
        Supplier<Thread> start = this.reattach;
        if (start != null) {
            this.reattach = null;
            this.thread = start.get();
            this.thread.start();
        }
        return start != null;
    }

    /** End a child that has no {@code run} method, as if it had completed normally. */
    synchronized void complete() {
        if (isRunning()) {
            this.phase = Phase.ENDED;
            attach();
        }
    }

    /**
     * Stop the incarnation, but let it finish its current I/O before it is interrupted.
     */
    synchronized void stop(DeferredInterrupt interrupt) {
        markStopping();
        defer(interrupt);
    }

    private void markStopping() {
        if (this.phase != Phase.ENDED) {
            this.phase = Phase.STOPPING;
        }
    }

    private void defer(DeferredInterrupt interrupt) {
        this.pending = interrupt;
        if (!attach()) {
            interrupt.begin(this.sleeping || this.thread.getState() == Thread.State.NEW);
        }
    }

    synchronized boolean isPending(DeferredInterrupt interrupt) {
        return this.pending == interrupt;
    }

    /**
     * Deliver an interrupt, unless the child has returned in the meantime.
     * @param again whether to interrupt even if the interrupt was already delivered
     */
    synchronized void interrupt(DeferredInterrupt interrupt, boolean again) {
        if (this.pending == interrupt && (again || !interrupt.isDelivered())) {
            interrupt.deliver();
        }
    }

    /**
     * Cancel a deferred interrupt, because the child's thread is closing the application.
     */
    synchronized void cancelInterrupt() {
        this.pending = null;
    }

    /**
     * Return the remainder of the grace period during an orderly stop or move, and the
     * full period otherwise.
     */
    synchronized Duration timeLeft(Duration shutdown) {
        return (this.pending != null) ? this.pending.timeLeft() : shutdown;
    }

    /**
     * Sleep for the given duration. A {@link DeferredInterrupt} that is delivered just as
     * the sleep ends is still thrown from this method, so that it cannot abort the code
     * that follows.
     */
    void sleep(Duration duration) throws InterruptedException {
        if (Thread.currentThread() != this.thread) {
            Thread.sleep(duration);
            return;
        }
        setSleeping(true);
        try {
            Thread.sleep(duration);
        }
        finally {
            setSleeping(false);
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private synchronized void setSleeping(boolean sleeping) {
        this.sleeping = sleeping;
        if (sleeping && this.pending != null) {
            interrupt(this.pending, false);
        }
    }

    /**
     * Pause the incarnation for a move.
     * @return {@code false} if the incarnation is not running
     */
    synchronized boolean freeze(DeferredInterrupt interrupt) {
        if (this.phase != Phase.RUNNING) {
            return false;
        }
        this.phase = Phase.FROZEN;
        defer(interrupt);
        return true;
    }

    /**
     * Record that the {@code run} method has returned. Must be called on the child's
     * thread. Also clears the interrupt status, even if the child has restored it. The
     * remaining calls and the cleanup need no interrupt, because they have their own
     * timeouts.
     */
    synchronized void returned() {
        if (this.phase == Phase.RUNNING) {
            this.phase = Phase.ENDED;
        }
        this.pending = null;
        Thread.interrupted();
    }

    /** Return whether the incarnation was stopped, paused or fenced. */
    boolean hasToEnd() {
        return this.fenced || this.phase == Phase.FROZEN || this.phase == Phase.STOPPING;
    }

    /**
     * Resume after a pause. Must be called on the child's thread.
     * @return {@code false} if the incarnation has to end instead
     */
    boolean resume() {
        boolean entitled = holdsClaim();
        synchronized (this) {
            if (this.phase == Phase.FROZEN && entitled) {
                this.phase = Phase.RUNNING;
                Thread.interrupted();
            }
            return this.phase == Phase.RUNNING;
        }
    }

}
