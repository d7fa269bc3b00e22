package io.processhub.internal.support.time;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.Nullable;

/**
 * Reads the system's time. {@link #nanos()} is for deadlines and periodic work, and a
 * test can advance it. {@link #leaseNanos()} is for safety, and always counts the real
 * time. Their values must not be compared with each other.
 * <p>
 * The members in one JVM share this time, as they share its pauses. The due times of
 * alarms, messages and schedules follow the application's {@link Clock} instead.
 */
public final class Time {

    /** The wall clock, which may step in either direction. */
    public static final Clock WALL = Clock.systemUTC();

    private static final AtomicLong advanced = new AtomicLong();

    private static volatile @Nullable Long frozenAt;

    private Time() {
    }

    public static Instant now() {
        return WALL.instant();
    }

    public static long nanos() {
        Long frozen = frozenAt;
        return ((frozen != null) ? frozen : leaseNanos()) + advanced.get();
    }

    /** Return the value of {@link #nanos()} after a delay. */
    public static long after(Duration delay) {
        return nanos() + delay.toNanos();
    }

    /** Return the time since a value of {@link #nanos()}. */
    public static Duration since(long start) {
        return Duration.ofNanos(nanos() - start);
    }

    /** Return whether {@link #nanos()} has reached a value. */
    public static boolean hasPassed(long deadline) {
        return nanos() - deadline >= 0;
    }

    /** Skip a wait in a test. Jobs that become due run within a second. */
    public static void advance(Duration duration) {
        advanced.addAndGet(duration.toNanos());
    }

    /** Prolong a wait in a test. While frozen, only {@link #advance} moves the time. */
    public static void setFrozen(boolean frozen) {
        frozenAt = frozen ? leaseNanos() : null;
    }

    /** Return the time by which leases expire and the event loop detects pauses. */
    public static long leaseNanos() {
        return System.nanoTime();
    }

}
