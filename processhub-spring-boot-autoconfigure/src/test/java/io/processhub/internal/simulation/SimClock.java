package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;

/** The clock of one node, with an optional offset and drift. */
final class SimClock {

    private static final double MAX_DRIFT = 0.01;

    private final Scheduler scheduler;

    private final Instant start;

    private final Duration offset;

    private final double rate;

    private SimClock(Scheduler scheduler, Duration offset, double rate) {
        this.scheduler = scheduler;
        this.start = scheduler.now();
        this.offset = offset;
        this.rate = rate;
    }

    static SimClock exact(Scheduler scheduler) {
        return new SimClock(scheduler, Duration.ZERO, 1);
    }

    /**
     * Create a clock with a random offset up to the given maximum and a drift of up to
     * 1%.
     */
    static SimClock skewed(Scheduler scheduler, Duration most) {
        int millis = (int) most.toMillis();
        return new SimClock(scheduler, scheduler.millis(-millis, millis),
                1 + MAX_DRIFT * (2 * scheduler.random().nextDouble() - 1));
    }

    Instant now() {
        long elapsed = Duration.between(this.start, this.scheduler.now()).toNanos();
        return this.start.plus(this.offset).plusNanos((this.rate == 1) ? elapsed : (long) (elapsed * this.rate));
    }

    /**
     * Return the simulated time at which this clock has just reached the given reading.
     */
    Instant when(Instant shown) {
        if (this.rate == 1 || shown.equals(Instant.MAX)) {
            return shown.equals(Instant.MAX) ? shown : shown.minus(this.offset);
        }
        long elapsed = Duration.between(this.start.plus(this.offset), shown).toNanos();
        return this.start.plusNanos((long) Math.ceil(elapsed / this.rate) + 1000);
    }

}
