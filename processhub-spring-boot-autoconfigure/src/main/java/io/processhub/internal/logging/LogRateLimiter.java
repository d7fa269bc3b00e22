package io.processhub.internal.logging;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * Suppresses the logging of a failure that recurs at the same location within ten
 * seconds, so that repeated failures do not fill the disk. Thread-safe.
 */
public final class LogRateLimiter {

    private static final long PAUSE = Duration.ofSeconds(10).toNanos();

    private static final int MAX_LOCATIONS = 1000;

    private final Map<Integer, LastLogged> lastLogged = new HashMap<>();

    private record LastLogged(long at, int suppressed) {
    }

    /**
     * Record a failure and decide whether to log it.
     * @param what identifies the operation that failed
     * @param now the current value of {@link System#nanoTime()}
     * @return a suffix for the log message, which is empty unless earlier failures were
     * suppressed, or {@code null} if this failure should not be logged
     */
    public @Nullable String next(Object what, Throwable failure, long now) {
        return next(List.of(what, Arrays.hashCode(failure.getStackTrace())), now);
    }

    /** Record a failure that has no exception, and decide whether to log it. */
    public synchronized @Nullable String next(Object what, long now) {
        int place = what.hashCode();
        LastLogged last = this.lastLogged.get(place);
        if (last != null && now - last.at() < PAUSE) {
            this.lastLogged.put(place, new LastLogged(last.at(), last.suppressed() + 1));
            return null;
        }
        if (this.lastLogged.size() >= MAX_LOCATIONS) {
            this.lastLogged.clear();
        }
        this.lastLogged.put(place, new LastLogged(now, 0));
        return (last == null || last.suppressed() == 0) ? ""
                : " (" + last.suppressed() + " similar failures suppressed)";
    }

}
