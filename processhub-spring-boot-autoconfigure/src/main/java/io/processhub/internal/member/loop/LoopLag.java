package io.processhub.internal.member.loop;

import java.time.Duration;

import io.processhub.internal.support.time.Time;

/**
 * Tracks the longest iteration of the hub's event loop in the last 30 to 60 seconds,
 * including the current iteration. An input that arrived at the start of that iteration
 * had to wait this long. Written by the loop and read by any thread. Times come from
 * {@link Time#leaseNanos()}.
 */
final class LoopLag {

    private static final long WINDOW = Duration.ofSeconds(30).toNanos();

    private boolean busy;

    private long begun;

    private long windowBegun;

    private long longest;

    private long longestBefore;

    LoopLag(long now) {
        this.windowBegun = now;
    }

    synchronized void begin(long now) {
        this.begun = now;
        this.busy = true;
    }

    synchronized void end(long now) {
        turn(now);
        this.longest = Math.max(this.longest, now - this.begun);
        this.busy = false;
    }

    synchronized Duration longest(long now) {
        turn(now);
        long current = this.busy ? now - this.begun : 0;
        return Duration.ofNanos(Math.max(current, Math.max(this.longest, this.longestBefore)));
    }

    /**
     * Start a new 30-second window if one is due. Only the maximum of the window just
     * before it is kept.
     */
    private void turn(long now) {
        long age = now - this.windowBegun;
        if (age >= WINDOW) {
            this.longestBefore = (age < 2 * WINDOW) ? this.longest : 0;
            this.longest = 0;
            this.windowBegun = now;
        }
    }

}
