package io.processhub.internal.member.maintenance;

import java.time.Duration;

/**
 * Adapts the pages of a background scan to their duration. MySQL and MariaDB read each
 * whole state to test it, so a fixed page of large ones could time out forever.
 */
final class PageSize {

    private static final int MIN = 50;

    private static final int MAX = 5000;

    private static final Duration TARGET = Duration.ofMillis(200);

    private int rows = 250;

    /** How long the last smallest page took, which is mostly the latency. */
    private long minNanos;

    /**
     * Return the size of the next page. Unless it completes, the following one is small.
     */
    int begin() {
        int next = this.rows;
        this.rows = MIN;
        return next;
    }

    void completed(int size, Duration duration) {
        this.minNanos = (size == MIN) ? duration.toNanos() : this.minNanos;
        this.rows = Math.clamp(size * Math.max(TARGET.toNanos(), 2 * this.minNanos) / Math.max(1, duration.toNanos()),
                MIN, Math.min(MAX, 4 * size));
    }

}
