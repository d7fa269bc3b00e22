package io.processhub;

import java.time.Duration;
import java.util.Optional;

/**
 * Strategy that determines how many members must be connected to each other for children
 * to run. The hub guarantees that a member runs a child only while that many members have
 * recently confirmed that no other member runs it. Implementations must be thread-safe
 * and must not block.
 * <p>
 * A quorum of half the members or fewer would allow two sides of a network partition to
 * run the same children. The hub therefore limits the number of voters to {@code 2 *
 * quorum - 1}.
 */
public interface PartitionToleranceStrategy {

    /**
     * Return the number of members that form a quorum.
     * <p>
     * If this method throws an exception, the hub requires the votes of all voters.
     * @param members the cluster size, at least 1; it includes members that were lost
     * without a graceful shutdown and still count according to {@link #memory()}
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
     * Return whether start requests are rejected until this member has had a quorum for
     * the first time.
     * @return {@code true} to reject them, {@code false} (the default) to let them wait
     * for the quorum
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
