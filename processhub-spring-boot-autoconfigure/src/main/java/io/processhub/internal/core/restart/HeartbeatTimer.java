package io.processhub.internal.core.restart;

import java.time.Duration;

/**
 * Measures how long an active replica has sent no heartbeat. Any thread may record a
 * heartbeat, and one thread advances the time.
 */
public final class HeartbeatTimer {

    /** How long a replica must have sent no heartbeat to be reported as quiet. */
    private static final Duration QUIET_TIME = Duration.ofSeconds(10);

    private final Duration timeout;

    private volatile long lastHeartbeat;

    private volatile boolean reset;

    private volatile boolean reported;

    private long silence;

    public HeartbeatTimer(Duration timeout) {
        this.timeout = timeout;
    }

    /**
     * Record a heartbeat.
     * @param now the time in milliseconds since 1970
     * @return whether to report it, as the first since the replica was promoted or quiet
     */
    public boolean beat(long now) {
        boolean first = !this.reported;
        this.lastHeartbeat = now;
        this.reset = true;
        this.reported = true;
        return first;
    }

    /** Begin a new period, because the replica has to connect again. */
    public void restart() {
        this.reset = true;
        this.reported = false;
    }

    /** Return the time of the last heartbeat in milliseconds since 1970, or 0. */
    public long lastHeartbeat() {
        return this.lastHeartbeat;
    }

    /**
     * Add time in which the replica could work, and return whether it has timed out.
     * @param onQuiet called when its heartbeats have paused for some seconds
     */
    public boolean advance(long nanos, Runnable onQuiet) {
        this.silence += nanos;
        if (this.reset) {
            this.reset = false;
            this.silence = 0;
        }
        if (this.reported && this.silence >= QUIET_TIME.toNanos()) {
            // In this order, so that the report of the next heartbeat arrives later.
            onQuiet.run();
            this.reported = false;
        }
        return this.silence >= this.timeout.toNanos();
    }

}
