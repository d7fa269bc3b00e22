package io.processhub.internal.time;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;

/**
 * Reads the system's time. There are three scales of nanoseconds, whose values must not
 * be compared with each other:
 * <ul>
 * <li>{@link #nanos()} is for deadlines and periodic work. A test can advance it.
 * <li>{@link #leaseNanos()} is for safety, and always counts the real time.
 * <li>{@link #runningNanos()} is for timeouts that blame another party, and omits the
 * pauses of this JVM.
 * </ul>
 * The members in one JVM share these scales, as they share its pauses. The due times of
 * alarms, messages and schedules follow the application's {@link Clock} instead.
 */
public final class Time {

    /** The wall clock, which may step in either direction. */
    public static final Clock WALL = Clock.systemUTC();

    /** How often a thread that waits must read {@link #runningNanos()}. */
    public static final Duration READ_INTERVAL = Duration.ofMillis(100);

    /** The most that the time between two readings of the running time counts. */
    private static final long MAX_STEP = Duration.ofMillis(250).toNanos();

    /** More frequent readings write no shared data. */
    private static final long MIN_STEP = Duration.ofMillis(10).toNanos();

    private static final AtomicLong advanced = new AtomicLong();

    private static final AtomicReference<Reading> lastReading = new AtomicReference<>(new Reading(leaseNanos(), 0));

    /** A time, and the running time that it corresponds to. */
    record Reading(long at, long running) {

        Reading next(long now) {
            return new Reading(now, this.running + Math.min(now - this.at, MAX_STEP));
        }

    }

    private Time() {
    }

    public static Instant now() {
        return WALL.instant();
    }

    public static long nanos() {
        return leaseNanos() + advanced.get();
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

    /** Return the time by which leases expire and the event loop detects pauses. */
    public static long leaseNanos() {
        return System.nanoTime();
    }

    /**
     * Return a time that stops while no thread reads it. After a pause, a response may be
     * waiting unread, and a timeout would blame its sender.
     */
    public static long runningNanos() {
        while (true) {
            Reading last = lastReading.get();
            Reading next = last.next(leaseNanos());
            if (next.at() - last.at() < MIN_STEP || lastReading.compareAndSet(last, next)) {
                return next.running();
            }
        }
    }

    /**
     * Return the result of a future as {@link Future#get(long, TimeUnit)} does, but with
     * a timeout in running time.
     */
    public static <T extends @Nullable Object> T await(Future<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        long end = runningNanos() + timeout.toNanos();
        while (true) {
            try {
                return future.get(Math.min(end - runningNanos(), READ_INTERVAL.toNanos()), TimeUnit.NANOSECONDS);
            }
            catch (TimeoutException ex) {
                if (runningNanos() - end >= 0) {
                    throw ex;
                }
            }
        }
    }

}
