package io.processhub.internal.state;

import java.util.concurrent.Semaphore;

import org.jspecify.annotations.Nullable;

/**
 * Permits of one child to write, of which all children of a member share a few. Whoever
 * is waited for writes without one: there are few of them, and calls to the child wait as
 * well. Only the thread that writes acquires and releases; any thread may hurry it.
 */
final class WritePermit {

    private final Semaphore permits;

    /** Threads that wait until the state is written, of a child that moves or ends. */
    private int waiting;

    /** The thread that waits for a permit. */
    private @Nullable Thread queued;

    WritePermit(Semaphore permits) {
        this.permits = permits;
    }

    /** Answers whether there is a permit, which has to be released. */
    boolean acquire() {
        if (!queues()) {
            return false;
        }
        boolean permitted = false;
        try {
            this.permits.acquire();
            permitted = true;
        }
        catch (InterruptedException hurry) {
            // somebody waits
        }
        return dequeued(permitted);
    }

    private synchronized boolean queues() {
        this.queued = (this.waiting == 0) ? Thread.currentThread() : null;
        return this.queued != null;
    }

    /** From now on nobody hurries this thread; whoever has done so meant the queue. */
    private synchronized boolean dequeued(boolean permitted) {
        this.queued = null;
        Thread.interrupted();
        return permitted;
    }

    void release() {
        this.permits.release();
    }

    /** Somebody waits for the state, until {@link #relax()}. */
    synchronized void hurry() {
        if (this.queued != null) {
            this.queued.interrupt();
        }
        this.waiting++;
    }

    synchronized void relax() {
        this.waiting--;
    }

}
