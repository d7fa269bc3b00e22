package io.processhub.internal.child;

import java.time.Duration;
import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * Whether an incarnation may act: until it is told to stop, is frozen for a move, its
 * lease is over, or a later claim was met. Safe for many threads. What interrupts the
 * thread of the child and what forgets interrupts exclude each other, so that none
 * arrives late.
 */
public final class ExecutionState {

    /** What an incarnation is about. */
    enum Course {

        /** It runs, or is about to. */
        RUNNING,

        /** It has to pause, so that it can move. */
        FROZEN,

        /** It has to end. */
        STOPPING,

        /** It has ended by itself. */
        ENDED

    }

    private final LeaseEnd lease;

    private final Thread thread;

    private final Runnable found;

    private volatile Course course = Course.RUNNING;

    /** For good, whatever the course. */
    private volatile boolean fenced;

    /** Time of {@link System#nanoTime()} at which this child's own lease ends. */
    private volatile @Nullable Long limit;

    /** The interrupt of an orderly stop or move, until the child has returned. */
    private @Nullable DeferredInterrupt pending;

    /** Whether the thread of the child is in {@link #sleep}. */
    private boolean sleeping;

    /**
     * Activity of an incarnation that is about to start.
     * @param found called once if it is found, by whatever thread asks, that it may not
     * act any more; must not block
     */
    public ExecutionState(LeaseEnd lease, Thread thread, Runnable found) {
        this.found = found;
        this.lease = lease;
        this.thread = thread;
    }

    void limit(@Nullable Instant until) {
        this.limit = (until == null) ? null : this.lease.nanosAt(until);
    }

    /**
     * Whether the child may go on. If its lease is over, this waits until it acts again
     * or is told to stop, which the member decides.
     */
    boolean isActive() {
        return isRunning() && isEntitled(false) && isRunning();
    }

    private boolean isRunning() {
        return this.course == Course.RUNNING;
    }

    /**
     * Whether the claim is its own, though it may have to stop. Once it was found that it
     * is not, this never answers true again. May wait as {@link #isActive()} does, and
     * for a moment if it has to stop.
     */
    boolean isEntitled() {
        return isEntitled(true);
    }

    /**
     * Several threads ask: none takes back what another has found.
     * @param whenEnding whether it matters also if it has to stop
     */
    private boolean isEntitled(boolean whenEnding) {
        if (!this.fenced && (this.lease.isOver() || isLimited())) {
            boolean renewed = this.lease.await(this::isRunning);
            if (!renewed && !isRunning()) {
                if (!whenEnding) {
                    return false;
                }
                renewed = this.lease.await();
            }
            if (!renewed || isLimited()) {
                find();
            }
        }
        return !this.fenced;
    }

    /** Somebody has to do something about it, since the thread may sleep for ever. */
    private void find() {
        boolean first;
        synchronized (this) {
            first = !this.fenced;
            this.fenced = true;
        }
        if (first) {
            this.found.run();
        }
    }

    private boolean isLimited() {
        Long end = this.limit;
        return end != null && System.nanoTime() - end >= 0;
    }

    Course course() {
        return this.course;
    }

    /** It must not act any more; whoever knows that sees to it that it ends. */
    synchronized void fence() {
        this.fenced = true;
    }

    /** Return, without waiting for a renewal, whether its right to act is in doubt. */
    boolean mayBeFenced() {
        return this.fenced || this.lease.isOver() || isLimited();
    }

    /** It has to end, wherever it stands. */
    synchronized void stop() {
        markStopping();
        this.pending = null;
        this.thread.interrupt();
    }

    /** It has to end, but may finish its I/O. */
    synchronized void stop(DeferredInterrupt interrupt) {
        markStopping();
        defer(interrupt);
    }

    private void markStopping() {
        if (this.course != Course.ENDED) {
            this.course = Course.STOPPING;
        }
    }

    private void defer(DeferredInterrupt interrupt) {
        this.pending = interrupt;
        interrupt.begin(this.sleeping || this.thread.getState() == Thread.State.NEW);
    }

    synchronized boolean isPending(DeferredInterrupt interrupt) {
        return this.pending == interrupt;
    }

    /**
     * Deliver an interrupt, unless the child has returned in the meantime.
     * @param again whether to deliver it a second time, if need be
     */
    synchronized void interrupt(DeferredInterrupt interrupt, boolean again) {
        if (this.pending == interrupt && (again || !interrupt.isDelivered())) {
            interrupt.deliver();
        }
    }

    /** Its thread is closing the application, which must not be interrupted. */
    synchronized void cancelInterrupt() {
        this.pending = null;
    }

    /** Return what is left of the shutdown time, if an orderly stop has used some. */
    synchronized Duration timeLeft(Duration shutdown) {
        return (this.pending != null) ? this.pending.timeLeft() : shutdown;
    }

    /** Sleep in such a way that a deferred interrupt cannot hit the code that follows. */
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

    /** It has to pause; false if it does not run. */
    synchronized boolean freeze(DeferredInterrupt interrupt) {
        if (this.course != Course.RUNNING) {
            return false;
        }
        this.course = Course.FROZEN;
        defer(interrupt);
        return true;
    }

    /**
     * Called by the thread of the child when it has returned. Interrupts up to now have
     * done what they were for, also those that the child has put back: its calls and its
     * end have time of their own.
     */
    synchronized void returned() {
        if (this.course == Course.RUNNING) {
            this.course = Course.ENDED;
        }
        this.pending = null;
        Thread.interrupted();
    }

    /** Whether it was told to end, or found that it has to. */
    boolean hasToEnd() {
        return this.fenced || this.course == Course.FROZEN || this.course == Course.STOPPING;
    }

    /**
     * Called by the thread of the child, to go on after a pause; false if it has to end.
     */
    boolean resume() {
        boolean entitled = isEntitled();
        synchronized (this) {
            if (this.course == Course.FROZEN && entitled) {
                this.course = Course.RUNNING;
                Thread.interrupted();
            }
            return this.course == Course.RUNNING;
        }
    }

}
