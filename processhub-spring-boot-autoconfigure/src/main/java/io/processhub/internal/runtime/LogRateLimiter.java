package io.processhub.internal.runtime;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * Tells failures that are to be logged from those that happen at the same place again
 * within ten seconds, which would fill the disk. Safe for many threads.
 */
public final class LogRateLimiter {

    private static final long PAUSE = Duration.ofSeconds(10).toNanos();

    private static final int MOST_PLACES = 1000;

    private final Map<Integer, Told> told = new HashMap<>();

    private record Told(long at, int silent) {
    }

    /**
     * What to add when a failure is logged, which is nothing the first time.
     * @param what failed
     * @param now time of {@link System#nanoTime()}
     * @return null if it is not to be logged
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
        return (last == null || last.silent() == 0) ? "" : ", " + last.silent() + " times since it was told last";
    }

}
