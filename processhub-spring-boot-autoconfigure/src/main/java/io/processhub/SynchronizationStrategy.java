package io.processhub;

import java.time.Duration;
import java.util.List;

/**
 * Strategy that determines how registry changes reach the other members. Implementations
 * must be thread-safe and must not block. {@code docs/reference/custom-strategies.md} has
 * an example and the exact rules.
 */
public interface SynchronizationStrategy {

    /**
     * Select the members to send changes to.
     * @param others all other members, oldest first
     * @param seed a seed for random selection; the same seed must produce the same
     * selection
     * @return the recipients
     */
    List<Member> recipients(List<Member> others, long seed);

    /** Return how often members compare their registries to detect missed changes. */
    Duration syncInterval();

    /**
     * Return the number of rounds in which each member forwards a change that is new to
     * it.
     * @param members the number of members
     * @return the number of rounds, or 0 (the default) to disable forwarding
     */
    default int rounds(int members) {
        return 0;
    }

    /**
     * Return the time between two rounds.
     * @return a positive duration of at most 365 days; 100 ms by default
     */
    default Duration interval() {
        return Duration.ofMillis(100);
    }

    /**
     * Return whether a joining member receives a full copy of the registry at its first
     * comparison. The default is {@code true}.
     */
    default boolean fillsNewcomers() {
        return true;
    }

}
