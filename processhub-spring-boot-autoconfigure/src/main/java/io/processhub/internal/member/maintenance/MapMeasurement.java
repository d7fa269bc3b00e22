package io.processhub.internal.member.maintenance;

import java.time.Duration;
import java.util.function.BooleanSupplier;

import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.state.MemoryBudget;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * Corrects the {@link MemoryBudget}'s estimate of the state maps, in the background. A
 * measurement visits every local entry, so it is repeated only as often as the estimate
 * needs.
 */
public final class MapMeasurement {

    private static final Logger log = EscapingLogger.of(MapMeasurement.class);

    private static final double MAX_UNCERTAINTY = 0.03;

    private static final long MIN_INTERVAL = Duration.ofSeconds(2).toNanos();

    private static final long MAX_INTERVAL = Duration.ofSeconds(30).toNanos();

    /**
     * The time between two routine measurements, as a multiple of the time that one
     * takes.
     */
    private static final int INTERVAL_FACTOR = 200;

    private final Checkpoints checkpoints;

    private final BooleanSupplier enabled;

    private long due = Time.nanos() + MIN_INTERVAL;

    public MapMeasurement(Checkpoints checkpoints, BooleanSupplier enabled) {
        this.checkpoints = checkpoints;
        this.enabled = enabled;
    }

    /** Measure if that is due, and return whether the maps have changed since. */
    public boolean check() {
        MemoryBudget budget = this.checkpoints.memory();
        if ((Time.hasPassed(this.due) || budget.uncertainty() > MAX_UNCERTAINTY) && this.enabled.getAsBoolean()) {
            try {
                measure(budget);
            }
            catch (RuntimeException ex) {
                log.debug("Failed to measure the state maps; will retry.", ex);
            }
        }
        return budget.uncertainty() > 0;
    }

    private void measure(MemoryBudget budget) {
        long begin = Time.nanos();
        this.due = begin + MIN_INTERVAL;
        budget.measureMaps(this.checkpoints.store()::measureLocalBytes);
        this.due = begin + Math.clamp((Time.nanos() - begin) * INTERVAL_FACTOR, MIN_INTERVAL, MAX_INTERVAL);
    }

}
