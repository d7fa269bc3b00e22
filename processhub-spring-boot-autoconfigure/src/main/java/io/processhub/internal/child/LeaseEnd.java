package io.processhub.internal.child;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.processhub.internal.runtime.MonotonicClock;
import org.jspecify.annotations.Nullable;

/**
 * When the children of a member must cease to act. Read at every check of a child, so
 * that a JVM that was stopped for a while finds its lease over before anything else has
 * run. Any thread may ask; one writes.
 */
public final class LeaseEnd {

    /** No lease is needed. */
    private static final long NEVER = Long.MAX_VALUE;

    /**
     * Times its patience, a child waits for its member to renew the lease or to stop it.
     * That takes half a lease once the hub's loop runs, which may be held up for a while.
     */
    private static final int UNDECIDED = 6;

    /** Time between two looks at whether somebody still waits for a renewal. */
    private static final long LOOK = TimeUnit.MILLISECONDS.toNanos(100);

    private final MonotonicClock clock;

    private final boolean required;

    private final Duration patience;

    private volatile long end;

    /**
     * Lease that is not granted yet.
     * @param patience how long a child that has to end waits for the renewal of a lease
     * that has just run out
     */
    public LeaseEnd(MonotonicClock clock, boolean required, Duration patience) {
        this.clock = clock;
        this.required = required;
        this.patience = patience;
        this.end = required ? System.nanoTime() : NEVER;
    }

    public synchronized void renew(Instant until) {
        this.end = this.clock.nanosAt(until);
        notifyAll();
    }

    long nanosAt(Instant instant) {
        return this.clock.nanosAt(instant);
    }

    /** Time until its end, 0 if it is over; null if no lease is needed. */
    public @Nullable Duration remaining() {
        return this.required ? Duration.ofNanos(Math.max(0, this.end - System.nanoTime())) : null;
    }

    /** Whether children may act only while a quorum confirms it. */
    boolean isRequired() {
        return this.required;
    }

    boolean isOver() {
        return this.required && System.nanoTime() - this.end >= 0;
    }

    /**
     * Waits for the renewal a little; answers whether there was one. An interrupt does
     * not cut that short, since it says nothing about the lease; it is put back.
     */
    boolean await() {
        return await(this.patience, () -> true);
    }

    /**
     * Waits for the renewal as long as nobody has decided that there is none; answers
     * whether there was one.
     * @param undecided looked at when the thread is interrupted, and now and then
     */
    boolean await(BooleanSupplier undecided) {
        return await(this.patience.multipliedBy(UNDECIDED), undecided);
    }

    /**
     * Time in which this JVM was stopped does not count: whoever renews the lease was
     * stopped, too.
     */
    private synchronized boolean await(Duration longest, BooleanSupplier wanted) {
        long left = longest.toNanos();
        boolean interrupted = false;
        while (isOver() && left > 0 && wanted.getAsBoolean()) {
            long before = System.nanoTime();
            try {
                TimeUnit.NANOSECONDS.timedWait(this, LOOK);
            }
            catch (InterruptedException ex) {
                interrupted = true;
            }
            left -= Math.min(System.nanoTime() - before, LOOK);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return !isOver();
    }

}
