package io.processhub.internal.state;

import java.time.Duration;
import java.time.InstantSource;

/**
 * Settings for entities, alarms and confirmed writes.
 *
 * @param clock the time source for alarms and idle timeouts
 * @param maxActive the number of active entities above which a member passivates some
 * @param saveTimeout how long a confirmed write, or loading an entity, may take
 */
public record EntitySettings(InstantSource clock, int maxActive, Duration saveTimeout) {

    public static final EntitySettings DEFAULT = new EntitySettings(InstantSource.system(), 10_000,
            Duration.ofSeconds(5));

    public EntitySettings {
        if (maxActive < 1) {
            throw new IllegalArgumentException("max-active-entities: " + maxActive + " (expected: 1 or more)");
        }
        if (!saveTimeout.isPositive() || saveTimeout.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException(
                    "save-timeout: " + saveTimeout + " (expected: more than 0, at most 1 hour)");
        }
    }

}
