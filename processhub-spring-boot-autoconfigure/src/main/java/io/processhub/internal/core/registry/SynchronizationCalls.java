package io.processhub.internal.core.registry;

import java.time.Duration;
import java.util.List;

import io.processhub.Member;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.loop.StrategyGuard;

/**
 * Calls the synchronization strategy, which may be application code, and falls back to
 * defaults if it fails.
 */
public final class SynchronizationCalls {

    private final SynchronizationStrategy strategy;

    private final StrategyGuard guard;

    private final Duration retryDelay;

    /**
     * Create an instance.
     * @param strategy the strategy that propagates changes to other members
     * @param guard reports the exceptions that the strategy throws
     * @param retryDelay the interval to use if the strategy fails to return one
     */
    public SynchronizationCalls(SynchronizationStrategy strategy, StrategyGuard guard, Duration retryDelay) {
        this.strategy = strategy;
        this.guard = guard;
        this.retryDelay = retryDelay;
    }

    /** Return the members that receive changes, or all members if the strategy fails. */
    public List<Member> recipients(List<Member> others, long seed) {
        return this.guard.invoke(() -> List.copyOf(this.strategy.recipients(others, seed)), others);
    }

    /** Return the number of gossip rounds for a change, or 0 if the strategy fails. */
    int rounds(int members) {
        return Math.max(0, this.guard.invoke(() -> this.strategy.rounds(members), 0));
    }

    /**
     * Return the time between gossip rounds, or the retry delay if the strategy fails.
     */
    Duration interval() {
        return this.guard.time(this.strategy::interval, this.retryDelay);
    }

    /**
     * Return the time between digest comparisons, or the retry delay if the strategy
     * fails.
     */
    Duration syncInterval() {
        return this.guard.time(this.strategy::syncInterval, this.retryDelay);
    }

    /**
     * Return whether joining members receive a full copy of the registry, or {@code true}
     * if the strategy fails.
     */
    boolean sendsInitialCopy() {
        return this.guard.invoke(this.strategy::fillsNewcomers, true);
    }

}
