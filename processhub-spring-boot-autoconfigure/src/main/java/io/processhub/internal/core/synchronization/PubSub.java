package io.processhub.internal.core.synchronization;

import java.time.Duration;
import java.util.List;

import io.processhub.Member;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.Values;

/**
 * {@link SynchronizationStrategy} that sends each registry change directly to all
 * members. This is the default strategy.
 *
 * @param syncInterval how often members compare their copies of the registry
 */
public record PubSub(Duration syncInterval) implements SynchronizationStrategy {

    /** The default {@link #syncInterval()}. */
    public static final Duration DEFAULT_SYNC_INTERVAL = Duration.ofSeconds(15);

    /**
     * Create a strategy with the given interval.
     * @throws IllegalArgumentException if the interval is not positive or exceeds 365
     * days
     */
    public PubSub {
        Values.requirePositive("sync-interval", syncInterval);
    }

    /** Create a strategy with the default interval. */
    public PubSub() {
        this(DEFAULT_SYNC_INTERVAL);
    }

    @Override
    public List<Member> recipients(List<Member> others, long seed) {
        return others;
    }

}
