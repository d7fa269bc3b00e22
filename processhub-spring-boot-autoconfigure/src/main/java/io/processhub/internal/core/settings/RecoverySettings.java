package io.processhub.internal.core.settings;

import java.time.Duration;

import io.processhub.internal.Values;

/**
 * Settings for restoring children from the durable store after all members have been
 * down.
 *
 * @param settle how long the first members wait for others to join, so that restored
 * children do not have to move again; 0 to 1 hour. Each joining member restarts the wait,
 * up to four times this duration in total
 * @param rate the number of children that one member takes over per second, 1 to
 * 1,000,000
 */
public record RecoverySettings(Duration settle, int rate) {

    private static final Duration MAX_SETTLE = Duration.ofHours(1);

    private static final int MAX_RATE = 1_000_000;

    /** The default settings: wait three seconds, then restore 500 children per second. */
    public static final RecoverySettings DEFAULT = new RecoverySettings(Duration.ofSeconds(3), 500);

    /**
     * Create recovery settings.
     * @throws IllegalArgumentException if a value is out of range
     */
    public RecoverySettings {
        Values.check(!settle.isNegative() && settle.compareTo(MAX_SETTLE) <= 0, "cluster-settle", settle,
                "0 to 1 hour");
        Values.check(rate >= 1 && rate <= MAX_RATE, "recovery-rate", rate, "1 to " + MAX_RATE);
    }

}
