package io.processhub.internal.feature.range;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a remembered entity is activated again after a failed activation or
 * callback, because no call may come to do so. It gives up when the entity would have
 * become idle. This class reads no clock, and is not thread-safe.
 */
final class ActivationRetries {

    private static final Duration MIN_DELAY = Duration.ofMillis(100);

    private static final Duration MAX_DELAY = Duration.ofSeconds(30);

    private final Map<ChildKey, Retry> retries = new HashMap<>();

    private record Retry(@Nullable Instant firstFailure, Instant due, Instant stableAt) {

        static final Retry NONE = new Retry(null, Instant.MIN, Instant.MAX);

    }

    /** Record that an entity continues the work of an earlier instance. */
    void continues(ChildKey entity) {
        this.retries.putIfAbsent(entity, Retry.NONE);
    }

    /** Record that an instance is running, so that a failed callback restarts it. */
    void activated(ChildKey entity, Instant now) {
        Retry last = this.retries.getOrDefault(entity, Retry.NONE);
        this.retries.put(entity, new Retry(last.firstFailure(), last.due(), now.plus(MAX_DELAY)));
    }

    /**
     * Record the end of an instance, and return whether its activation will be retried.
     */
    boolean ended(ChildKey entity, boolean failed, Instant now, Duration idleTimeout) {
        Retry last = this.retries.remove(entity);
        if (last == null || !failed) {
            return false;
        }
        Instant first = now.isAfter(last.stableAt()) ? now : Objects.requireNonNullElse(last.firstFailure(), now);
        Duration failing = Duration.between(first, now);
        if (failing.compareTo(idleTimeout) >= 0) {
            return false;
        }
        this.retries.put(entity,
                new Retry(first,
                        now.plusMillis(Math.clamp(failing.toMillis(), MIN_DELAY.toMillis(), MAX_DELAY.toMillis())),
                        Instant.MAX));
        return true;
    }

    boolean isDue(ChildKey entity, Instant now) {
        return !now.isBefore(this.retries.getOrDefault(entity, Retry.NONE).due());
    }

}
