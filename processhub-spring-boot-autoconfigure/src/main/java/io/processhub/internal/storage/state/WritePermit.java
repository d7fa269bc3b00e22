package io.processhub.internal.storage.state;

import java.util.concurrent.Semaphore;

import org.jspecify.annotations.Nullable;

/**
 * One child's access to the semaphore that limits the concurrent state writes on a
 * member. A write is <em>urgent</em> while another thread waits for it. An urgent write
 * needs no permit, because such writes are rare and delaying them would also delay calls
 * to the child.
 * <p>
 * Only the writing thread acquires and releases a permit. Any thread may call
 * {@link #beginUrgent()}.
 */
final class WritePermit {

    private final Semaphore permits;

    /**
     * The number of threads that wait for the write, for example because the child is
     * moving or ending.
     */
    private int waiting;

    /** The thread that waits for a permit. */
    private @Nullable Thread queued;

    WritePermit(Semaphore permits) {
        this.permits = permits;
    }

    void run(Runnable write) {
        boolean permitted = acquire();
        try {
            write.run();
        }
        finally {
            if (permitted) {
                this.permits.release();
            }
        }
    }

    /**
     * Wait for a permit, unless the write is or becomes urgent.
     * @return whether a permit was acquired and must be released
     */
    private boolean acquire() {
        if (!queues()) {
            return false;
        }
        boolean permitted = false;
        try {
            this.permits.acquire();
            permitted = true;
        }
        catch (InterruptedException hurry) {
            // The write has become urgent, so continue without a permit.
        }
        return dequeued(permitted);
    }

    private synchronized boolean queues() {
        this.queued = (this.waiting == 0) ? Thread.currentThread() : null;
        return this.queued != null;
    }

    /**
     * Leave the queue and clear any interrupt from {@link #beginUrgent()}, which was
     * meant only to end the wait for a permit.
     */
    private synchronized boolean dequeued(boolean permitted) {
        this.queued = null;
        Thread.interrupted();
        return permitted;
    }

    /** Let writes bypass the permits until {@link #endUrgent()} is called. */
    synchronized void beginUrgent() {
        if (this.queued != null) {
            this.queued.interrupt();
        }
        this.waiting++;
    }

    synchronized void endUrgent() {
        this.waiting--;
    }

}
