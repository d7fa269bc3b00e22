package io.processhub.internal.core.partition;

import java.time.Duration;
import java.util.Optional;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.Values;

/**
 * {@link PartitionToleranceStrategy} that requires a fixed number of members to be
 * connected, regardless of the cluster size.
 * <p>
 * <strong>Warning:</strong> with fewer than {@code size} members no children run, even if
 * the other members were stopped deliberately. See {@code
 * docs/reference/partition-tolerance.md#static-quorum}.
 *
 * @param size the number of members that must be connected, 1 or more
 * @param startupConfirm whether starts are rejected until the quorum has been reached for
 * the first time; otherwise they wait for it
 */
public record StaticQuorum(int size, boolean startupConfirm) implements PartitionToleranceStrategy {

    private static final Duration MEMORY = Duration.ofSeconds(30);

    /**
     * Create a strategy with the given settings.
     * @throws IllegalArgumentException if {@code size} is less than 1
     */
    public StaticQuorum {
        Values.check(size >= 1, "quorum-size", size, "1 or more");
    }

    @Override
    public int quorum(int members) {
        return this.size;
    }

    /**
     * Return how long a lost member is remembered: 30 seconds. This does not affect the
     * quorum size. It only lets the member vote again immediately after a brief
     * partition.
     */
    @Override
    public Optional<Duration> memory() {
        return Optional.of(MEMORY);
    }

}
