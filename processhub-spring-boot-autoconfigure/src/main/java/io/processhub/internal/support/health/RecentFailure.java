package io.processhub.internal.support.health;

import java.time.Duration;

import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest failure of some kind for two minutes, for the health details.
 * Thread-safe.
 */
public final class RecentFailure {

    private static final long RECENT = Duration.ofMinutes(2).toNanos();

    private volatile @Nullable String last;

    private volatile long lastAt;

    public void record(String description) {
        this.lastAt = Time.nanos();
        this.last = description;
    }

    public @Nullable String get() {
        return (Time.nanos() - this.lastAt < RECENT) ? this.last : null;
    }

}
