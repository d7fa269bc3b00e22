package io.processhub.internal.runtime;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * Suppresses the logging of a failure that recurs at the same location within ten
 * seconds, so that repeated failures do not fill the disk. Thread-safe.
 */
public final class LogRateLimiter {

    private static final long PAUSE = Duration.ofSeconds(10).toNanos();

    private static final int MOST_PLACES = 1000;

    private final Map<Integer, Told> told = new HashMap<>();

    private record Told(long at, int silent) {
    }

    /**
     * Record a failure and decide whether to log it.
     * @param what identifies the operation that failed
     * @param now the current value of {@link System#nanoTime()}
     * @return a suffix for the log message, which is empty unless earlier failures were
     * suppressed, or {@code null} if this failure should not be logged
     */
    public synchronized @Nullable String next(Object what, Throwable failure, long now) {
        int place = Objects.hash(what, Arrays.hashCode(failure.getStackTrace()));
        Told last = this.told.get(place);
        if (last != null && now - last.at() < PAUSE) {
            this.told.put(place, new Told(last.at(), last.silent() + 1));
            return null;
        }
        if (this.told.size() >= MOST_PLACES) {
            this.told.clear();
        }
        this.told.put(place, new Told(now, 0));
        return (last == null || last.silent() == 0) ? "" : " (" + last.silent() + " similar failures suppressed)";
    }

}
