package io.processhub.internal.registry;

import java.time.Duration;
import java.util.List;

import io.processhub.Member;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.protocol.StrategyGuard;

/**
 * Asks the synchronization strategy, which may be the application's own.
 *
 * @param strategy how changes reach the other members
 * @param guard reports what it throws
 * @param retryDelay time to wait where it does not know
 */
public record SynchronizationCalls(SynchronizationStrategy strategy, StrategyGuard guard, Duration retryDelay) {

    /** Members to which changes go, all if the strategy does not know. */
    public List<Member> recipients(List<Member> others, long seed) {
        List<Member> recipients = this.guard.ask(() -> List.copyOf(this.strategy.recipients(others, seed)));
        return (recipients == null) ? others : recipients;
    }

    /** Rounds in which a change is passed on, none if the strategy does not know. */
    int rounds(int members) {
        Integer rounds = this.guard.ask(() -> this.strategy.rounds(members));
        return (rounds == null) ? 0 : Math.max(0, rounds);
    }

    /**
     * Time between two rounds, that between two retries if the strategy does not know.
     */
    Duration interval() {
        return this.guard.time(this.strategy::interval, this.retryDelay);
    }

    /**
     * Time between two comparisons, that between two retries if the strategy does not
     * know.
     */
    Duration syncInterval() {
        return this.guard.time(this.strategy::syncInterval, this.retryDelay);
    }

    /** Whether newcomers are given a full copy; so if the strategy does not know. */
    boolean fillsNewcomers() {
        Boolean fills = this.guard.ask(this.strategy::fillsNewcomers);
        return fills == null || fills;
    }

}
