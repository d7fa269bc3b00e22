package io.processhub.partition;

import java.time.Duration;
import java.util.Optional;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.Values;

/**
 * {@link PartitionToleranceStrategy} that requires a fixed number of members to be
 * connected, regardless of the cluster size.
 * <p>
 * <strong>Warning:</strong>
 * <ul>
 * <li>With more than {@code 2 * size - 1} members, both sides of a partition could reach
 * the quorum, so the hub limits the number of voters to that figure. Further members run
 * children but add no fault tolerance.</li>
 * <li>If most voters crash at once, no children run until they return at their addresses
 * or {@code resetClusterSize} is called, however many other members remain.</li>
 * <li>With fewer than {@code size} members no children run, even if the other members
 * were stopped deliberately.</li>
 * </ul>
 *
 * @param size the number of members that must be connected, 1 or more; with 1, a single
 * member votes and no children run without it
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
