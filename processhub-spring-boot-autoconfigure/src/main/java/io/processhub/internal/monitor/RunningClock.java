package io.processhub.internal.monitor;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A clock that stops while this JVM is paused, so that a pause is not blamed on a child.
 * One thread must call {@link #tick} several times a second.
 */
final class RunningClock {

    private static final long MAX_STEP = Duration.ofSeconds(1).toNanos();

    private final LongSupplier nanoTime;

    private long tickedAt;

    private volatile long paused;

    RunningClock(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.tickedAt = nanoTime.getAsLong();
    }

    void tick() {
        long now = this.nanoTime.getAsLong();
        long total = this.paused + Math.max(0, now - this.tickedAt - MAX_STEP);
        this.paused = total;
        this.tickedAt = now;
    }

    long nanos() {
        return this.nanoTime.getAsLong() - this.paused;
    }

}
