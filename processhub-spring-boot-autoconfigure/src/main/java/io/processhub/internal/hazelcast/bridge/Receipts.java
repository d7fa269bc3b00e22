package io.processhub.internal.hazelcast.bridge;

import java.util.concurrent.atomic.AtomicLong;

import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the numbered messages that one hub exchanges with one other node. A numbered
 * message may arrive twice, and is passed on at most once. An instance outlives the hub,
 * so that a copy that arrives after the hub has stopped is not reported as undelivered.
 * This class is thread-safe.
 */
public final class Receipts {

    /**
     * Starts from the time, because a node with persistence keeps its ID across restarts.
     */
    private static final AtomicLong NUMBERS = new AtomicLong(Time.WALL.millis() << 16);

    /** The highest receipt from the other node. */
    private final AtomicLong confirmed = new AtomicLong();

    /** The highest number that this node has passed on or rejected. It is never 0. */
    private volatile long settled = 1;

    private long lastBatch;

    private Object lastResponse = false;

    public static long nextNumber() {
        return NUMBERS.incrementAndGet();
    }

    public boolean isConfirmed(long number) {
        return this.confirmed.get() >= number;
    }

    /** Record a receipt from the other node. */
    public void confirm(long receipt) {
        this.confirmed.accumulateAndGet(receipt, Math::max);
    }

    /** Return the receipt to send to the other node. */
    public long receipt() {
        return this.settled;
    }

    /**
     * Return the response to a delivery that has already arrived, or {@code null}. The
     * sender no longer waits for any but the last.
     */
    synchronized @Nullable Object responseTo(long batch) {
        return (batch <= this.lastBatch) ? this.lastResponse : null;
    }

    synchronized void responded(long batch, Object response) {
        this.lastBatch = batch;
        this.lastResponse = response;
    }

    /** Record an incoming number, and return whether it is new. */
    synchronized boolean settle(long number) {
        if (number <= this.settled) {
            return false;
        }
        this.settled = number;
        return true;
    }

}
