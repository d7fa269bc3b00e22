package io.processhub.internal.restart;

import java.time.Duration;

/**
 * Measures how long an active replica has sent no heartbeat. Any thread may record a
 * heartbeat, and one thread advances the time.
 */
public final class HeartbeatTimer {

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
     * @return whether it is the first one in the replica's current role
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
