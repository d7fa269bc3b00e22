package io.processhub.test;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

import io.processhub.internal.Values;
import io.processhub.internal.support.time.Time;

/**
 * A clock that advances only when a test says so. Pass it to {@link ChildTestKit#clock}
 * or {@link ClusterTestKit#clock}, or define it as the {@link Clock} bean of a test
 * context. This class is thread-safe.
 */
public final class TestClock extends Clock {

    private final AtomicReference<Instant> now;

    private final ZoneId zone;

    /** Create a clock in UTC that stands at the current time, in whole seconds. */
    public TestClock() {
        this(Time.now().truncatedTo(ChronoUnit.SECONDS));
    }

    /**
     * Create a clock in UTC that stands at the given time.
     * @param start the initial time
     */
    public TestClock(Instant start) {
        this(new AtomicReference<>(start), ZoneOffset.UTC);
    }

    private TestClock(AtomicReference<Instant> now, ZoneId zone) {
        this.now = now;
        this.zone = zone;
    }

    /**
     * Advance this clock, and those that {@link #withZone} has derived from it.
     * @param duration the time to advance the clock by
     * @throws IllegalArgumentException if the duration is negative
     */
    public void advance(Duration duration) {
        Values.check(!duration.isNegative(), "duration", duration, "not negative");
        this.now.updateAndGet((time) -> time.plus(duration));
    }

    @Override
    public Instant instant() {
        return Objects.requireNonNull(this.now.get());
    }

    @Override
    public ZoneId getZone() {
        return this.zone;
    }

    @Override
    public TestClock withZone(ZoneId zone) {
        return new TestClock(this.now, zone);
    }

}
