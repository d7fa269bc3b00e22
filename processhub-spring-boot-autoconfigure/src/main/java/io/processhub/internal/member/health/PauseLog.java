package io.processhub.internal.member.health;

import java.time.Duration;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/** Logs each pause of this member's process, and its length, once. */
public final class PauseLog implements Runnable {

    private static final Logger log = EscapingLogger.of(PauseLog.class);

    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

    private final String hubId;

    private long checkedAt;

    public PauseLog(String hubId) {
        this.hubId = hubId;
        this.checkedAt = Time.leaseNanos();
    }

    /** Called ten times per second by a watchdog thread. */
    @Override
    public void run() {
        long now = Time.leaseNanos();
        long gap = now - this.checkedAt;
        this.checkedAt = now;
        if (gap > MIN_PAUSE.toNanos()) {
            log.warn("Hub {}: This member did not run for {} s: its process was paused or starved of CPU time",
                    this.hubId, Math.round(gap / 1e8) / 10.0);
        }
    }

}
