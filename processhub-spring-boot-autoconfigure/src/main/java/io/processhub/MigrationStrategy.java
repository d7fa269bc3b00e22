package io.processhub;

import java.time.Duration;

/**
 * Strategy that determines when and how children move to a new owner. Implementations
 * must be thread-safe and must not block. {@code docs/reference/custom-strategies.md} has
 * an example and the exact rules.
 */
@FunctionalInterface
public interface MigrationStrategy {

    /**
     * Return how many more children may start to move away from this member now. The
     * others keep running here, and the hub calls this method again later.
     * @param moving the number of children that are currently moving
     * @param waiting the number of children that are waiting to move
     * @return the number of moves to start
     */
    int admit(int moving, int waiting);

    /**
     * Return how many more children may start to move while this member is leaving. By
     * default, this method delegates to {@link #admit}.
     */
    default int admitLeaving(int moving, int waiting) {
        return admit(moving, waiting);
    }

    /**
     * Return whether the new owner creates a child's bean before the old instance stops.
     * The default is {@code false}.
     */
    default boolean isHot() {
        return false;
    }

    /**
     * Return whether a moving child hands over its state (the default), instead of
     * resuming from its latest checkpoint.
     */
    default boolean handsOver() {
        return true;
    }

    /**
     * Return the maximum time for which both instances run in a hot swap without handover
     * or heartbeats.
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

    /** Return how long a child may defer a move, which is 10 minutes by default. */
    default Duration maxDeferTime() {
        return Duration.ofMinutes(10);
    }

}
