package io.processhub;

import java.time.Duration;

/**
 * Strategy that determines when and how children move from their current member to a new
 * owner. Implementations must be thread-safe and must not block.
 */
@FunctionalInterface
public interface MigrationStrategy {

    /**
     * Return how many more children may start to move away from this member now.
     * <p>
     * The other children keep running here, and {@link ProcessHubOperations#plan} lists
     * their moves. After 60 seconds, the hub logs once that they are not on their
     * assigned members. The starts of new children are not delayed.
     * <p>
     * The hub calls this method again whenever it processes an event, and at the latest
     * after {@code sync-interval}. If it throws an exception, the children stay.
     * @param moving the number of children that are currently moving
     * @param waiting the number of children that are waiting to move
     * @return the number of moves to start
     */
    int admit(int moving, int waiting);

    /**
     * Return how many more children may start to move while this member is leaving. By
     * default, this method delegates to {@link #admit}. The built-in cold swap and hot
     * swap strategies allow at least 256 concurrent moves.
     * @param moving the number of children that are currently moving
     * @param waiting the number of children that are waiting to move
     * @return the number of moves to start
     */
    default int admitLeaving(int moving, int waiting) {
        return admit(moving, waiting);
    }

    /**
     * Return whether the new owner creates a child's bean before the old instance stops.
     * If the bean cannot be created, the child stays on its current member.
     * @return {@code true} for a hot swap, {@code false} (the default) for a cold swap
     */
    default boolean isHot() {
        return false;
    }

    /**
     * Return whether a child pauses and hands over its state when it moves. Otherwise, it
     * resumes from its latest checkpoint, and in a hot swap the old instance keeps
     * running until the new one runs.
     * @return {@code true} (the default) to hand over the state
     */
    default boolean handsOver() {
        return true;
    }

    /**
     * Return the maximum time for which the old instance runs alongside the new one in a
     * hot swap without handover. A child with heartbeats instead runs until the new
     * instance's first heartbeat, failure or heartbeat timeout.
     * @return a positive duration; 5 seconds by default
     */
    default Duration retention() {
        return Duration.ofSeconds(5);
    }

    /**
     * Return the time that the new owner may take to create the bean.
     * @return a positive duration; 10 seconds by default
     */
    default Duration timeout() {
        return Duration.ofSeconds(10);
    }

    /**
     * Return the time between attempts to move a child whose move failed or was deferred.
     * @return a positive duration; 10 seconds by default
     */
    default Duration retryInterval() {
        return Duration.ofSeconds(10);
    }

    /**
     * Return how long a child may defer a move, through its running work or
     * {@link Handover#readyToMove()}, before it is moved anyway.
     * @return the maximum delay; 10 minutes by default
     */
    default Duration maxDeferTime() {
        return Duration.ofMinutes(10);
    }

}
