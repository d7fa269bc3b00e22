package io.processhub;

import java.time.Duration;
import java.util.Optional;

/**
 * Strategy that determines how many members must be connected for children to run.
 * Implementations must be thread-safe and must not block. {@code
 * docs/reference/custom-strategies.md} has an example and the exact rules.
 */
public interface PartitionToleranceStrategy {

    /**
     * Return the number of members that form a quorum.
     * @param members the cluster size, at least 1, including the lost members that still
     * count according to {@link #memory()}
     * @return the quorum size, or 0 to let every side of a partition keep running
     */
    int quorum(int members);

    /**
     * Return how long a member that was lost without a graceful shutdown still counts
     * toward the cluster size.
     * @return the duration, or empty (the default) if the member counts until another
     * member replaces it
     */
    default Optional<Duration> memory() {
        return Optional.empty();
    }

    /**
     * Return whether starts are rejected until this member has had its first quorum. By
     * default, they wait for it.
     */
    default boolean startupConfirm() {
        return false;
    }

    /**
     * Return how long connected members keep running while the arbiter is unavailable. An
     * arbiter is a database outside the cluster that determines the voters. With an
     * arbiter, a quorum consists of all voters.
     * @return the tolerated outage, or empty (the default) if there is no arbiter and the
     * members agree on the voters among themselves
     */
    default Optional<Duration> arbiterOutage() {
        return Optional.empty();
    }

    /**
     * Return the strategy to use after the cluster size has been set manually with
     * {@link ProcessHubOperations#resetClusterSize}.
     * @param members the new cluster size
     * @return the adjusted strategy; this instance by default
     */
    default PartitionToleranceStrategy resized(int members) {
        return this;
    }

}
