package io.processhub.internal.restart;

import java.time.Duration;

/**
 * Measures how long an active replica has sent no heartbeat. Any thread may record a
 * heartbeat, and one thread advances the time.
 */
public final class HeartbeatTimer {

    /** How often the heartbeats of a replica are reported, in milliseconds. */
    private static final long REPORT_INTERVAL = 60_000;

    private final Duration timeout;

    private volatile long lastHeartbeat;

    private volatile boolean reset;

    private volatile long reportedAt;

    private long silence;

    public HeartbeatTimer(Duration timeout) {
        this.timeout = timeout;
    }

    /**
     * Record a heartbeat.
     * @param now the time in milliseconds since 1970
     * @return whether to report it, as the first in the replica's role or for a minute
     */
    public boolean beat(long now) {
        boolean first = Math.abs(now - this.reportedAt) >= REPORT_INTERVAL;
        this.lastHeartbeat = now;
        this.reset = true;
        this.reportedAt = first ? now : this.reportedAt;
        return first;
    }

    /** Begin a new period, because the replica has to connect again. */
    public void restart() {
        this.reset = true;
        this.reportedAt = 0;
    }

    /** Return the time of the last heartbeat in milliseconds since 1970, or 0. */
    public long lastHeartbeat() {
        return this.lastHeartbeat;
    }

    /** Add time in which the replica could work, and return whether it has timed out. */
    public boolean advance(long nanos) {
        this.silence += nanos;
        if (this.reset) {
            this.reset = false;
            this.silence = 0;
        }
        return this.silence >= this.timeout.toNanos();
    }

}
