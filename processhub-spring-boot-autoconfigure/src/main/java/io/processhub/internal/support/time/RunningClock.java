package io.processhub.internal.support.time;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;

/**
 * A clock that stops while its readers do not run, for timeouts that blame another party.
 * After a pause, a response may be waiting unread. The clock begins at zero, and has to
 * be read at least once per step. Thread-safe.
 */
public final class RunningClock {

    /** The step of a thread that waits for a response. */
    public static final Duration STEP = Duration.ofMillis(500);

    /** More frequent readings write no shared data. */
    private static final long MIN_STEP = Duration.ofMillis(10).toNanos();

    private final long maxStep;

    private final AtomicReference<Reading> last = new AtomicReference<>(new Reading(Time.nanos(), 0));

    private record Reading(long at, long running) {
    }

    /** Create a clock on which the time between two readings counts at most one step. */
    public RunningClock(Duration step) {
        this.maxStep = step.toNanos();
    }

    public long nanos() {
        while (true) {
            Reading before = Objects.requireNonNull(this.last.get());
            long step = Time.nanos() - before.at();
            long running = before.running() + Math.min(step, this.maxStep);
            if (step < MIN_STEP || this.last.compareAndSet(before, new Reading(before.at() + step, running))) {
                return running;
            }
        }
    }

    /**
     * Return the result of a future as {@link Future#get(long, TimeUnit)} does, without
     * counting pauses.
     */
    public static <T extends @Nullable Object> T await(Future<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        RunningClock clock = new RunningClock(STEP);
        while (true) {
            try {
                return future.get(Math.min(timeout.toNanos() - clock.nanos(), STEP.toNanos()), TimeUnit.NANOSECONDS);
            }
            catch (TimeoutException ex) {
                if (clock.nanos() >= timeout.toNanos()) {
                    throw ex;
                }
            }
        }
    }

}
