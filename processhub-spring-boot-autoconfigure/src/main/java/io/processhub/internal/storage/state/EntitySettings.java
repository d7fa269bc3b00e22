package io.processhub.internal.storage.state;

import java.time.Duration;
import java.time.InstantSource;

import io.processhub.internal.Values;
import io.processhub.internal.support.time.Time;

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
        Values.check(maxActive >= 1, "max-active-entities", maxActive, "1 or more");
        Values.check(maxMemory >= 1 << 20, "max-state-memory", maxMemory + "B", "1MB or more");
        Values.check(maxConcurrentAlarms >= 1, "max-concurrent-alarms", maxConcurrentAlarms, "1 or more");
        Values.check(saveTimeout.isPositive() && saveTimeout.compareTo(Duration.ofHours(1)) <= 0, "save-timeout",
                saveTimeout, "more than 0, at most 1 hour");
    }

    /** Return whether the application has left the save timeout to the hub. */
    boolean hasDerivedSaveTimeout() {
        return this.takeoverGrace.isPositive();
    }

}
