package io.processhub.internal.state;

import java.time.Duration;
import java.time.InstantSource;

import io.processhub.internal.time.Time;

/**
 * Settings for entities, alarms and confirmed writes.
 *
 * @param clock the time source for alarms and idle timeouts
 * @param maxActive the number of active entities above which a member passivates some
 * @param saveTimeout how long a confirmed write, or loading an entity, may take
 * @param maxConcurrentAlarms how many alarms a member runs at once
 * @param maxMemory the {@link MemoryBudget} in bytes
 * @param takeoverGrace how much longer a write to the state map waits for a silent
 * member, until that is removed; zero if the application has set the save timeout
 */
public record EntitySettings(InstantSource clock, int maxActive, Duration saveTimeout, int maxConcurrentAlarms,
        long maxMemory, Duration takeoverGrace) {

    public static final EntitySettings DEFAULT = new EntitySettings(Time.WALL, 10_000, Duration.ofSeconds(5), 8,
            Runtime.getRuntime().maxMemory() / 2, Duration.ZERO);

    public EntitySettings {
        if (maxActive < 1) {
            throw new IllegalArgumentException("max-active-entities: " + maxActive + " (expected: 1 or more)");
        }
        if (maxMemory < 1 << 20) {
            throw new IllegalArgumentException("max-state-memory: " + maxMemory + "B (expected: 1MB or more)");
        }
        if (maxConcurrentAlarms < 1) {
            throw new IllegalArgumentException(
                    "max-concurrent-alarms: " + maxConcurrentAlarms + " (expected: 1 or more)");
        }
        if (!saveTimeout.isPositive() || saveTimeout.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException(
                    "save-timeout: " + saveTimeout + " (expected: more than 0, at most 1 hour)");
        }
    }

    public EntitySettings(InstantSource clock, int maxActive, Duration saveTimeout) {
        this(clock, maxActive, saveTimeout, DEFAULT.maxConcurrentAlarms(), DEFAULT.maxMemory(), Duration.ZERO);
    }

    /** Return whether the application has left the save timeout to the hub. */
    boolean hasDerivedSaveTimeout() {
        return this.takeoverGrace.isPositive();
    }

}
