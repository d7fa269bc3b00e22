package io.processhub;

import java.time.Duration;
import java.util.List;

/**
 * Strategy that determines how registry changes reach the views of the other members.
 * With any strategy, a delayed record never replaces a newer one, and members detect
 * missed changes by periodically comparing their views. Implementations must be
 * thread-safe and must not block.
 */
public interface SynchronizationStrategy {

    /**
     * Select the members to send changes to. This member sends its own changes
     * immediately, and forwards received changes in each of its {@link #rounds}. A member
     * that holds a claim for a child always receives that child's changes immediately.
     * <p>
     * If this method throws an exception, the change is sent to all members.
     * @param others all other members, oldest first
     * @param seed a seed for random selection, which differs between calls and between
     * members; the same seed must produce the same selection
     * @return the recipients
     */
    List<Member> recipients(List<Member> others, long seed);

    /**
     * Return the time between comparisons of this member's view with those of other
     * members, which detect missed changes.
     * @return the comparison interval
     */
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
     * Return whether a joining member with an empty view receives a full copy of the
     * registry at its first comparison. Otherwise, it receives the remaining differences
     * at a later comparison.
     * @return {@code true} (the default) to send a full copy
     */
    default boolean fillsNewcomers() {
        return true;
    }

}
