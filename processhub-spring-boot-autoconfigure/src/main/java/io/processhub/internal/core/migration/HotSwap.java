package io.processhub.internal.core.migration;

import java.time.Duration;

import io.processhub.MigrationStrategy;
import io.processhub.internal.Values;

/**
 * {@link MigrationStrategy} in which the new owner creates the child's bean before the
 * old instance stops, so that the child is unavailable only briefly or not at all.
 *
 * @param retention the maximum time for which the old instance keeps running while the
 * new one starts. The old instance stops as soon as the new one is running. Applies only
 * if the state is not handed over. A child with heartbeats instead runs until the new
 * instance's first heartbeat, failure or heartbeat timeout
 * @param handsOver whether the state is handed over, in which case the two instances
 * never run at the same time
 * @param timeout how long the new owner may take to create the bean
 * @param maxDeferTime how long a child may defer its move
 * @param maxConcurrentMoves the number of children that one member moves at a time, 1 or
 * more; raised to at least 256 while the member is leaving
 */
public record HotSwap(Duration retention, boolean handsOver, Duration timeout, Duration maxDeferTime,
        int maxConcurrentMoves) implements MigrationStrategy {

    /** The default number of children that one member moves at a time. */
    public static final int DEFAULT_MAX_CONCURRENT_MOVES = 12;

    /**
     * Create a strategy with the given settings.
     * @throws IllegalArgumentException if {@code retention}, {@code timeout} or {@code
     * maxConcurrentMoves} is not positive, or {@code maxDeferTime} is negative
     */
    public HotSwap {
        Values.check(retention.isPositive(), "retention", retention, "more than 0");
        Values.check(timeout.isPositive(), "child-migration-timeout", timeout, "more than 0");
        checkLimits(maxDeferTime, maxConcurrentMoves);
    }

    /**
     * Create a strategy with a retention of 5 s, a timeout of 10 s, a maximum deferral of
     * 10 min and the default move limit.
     * @param handsOver whether the state is handed over
     */
    public HotSwap(boolean handsOver) {
        this(Duration.ofSeconds(5), handsOver, Duration.ofSeconds(10), Duration.ofMinutes(10),
                DEFAULT_MAX_CONCURRENT_MOVES);
    }

    static void checkLimits(Duration maxDeferTime, int maxConcurrentMoves) {
        Values.check(!maxDeferTime.isNegative(), "max-defer-time", maxDeferTime, "0 or more");
        Values.check(maxConcurrentMoves >= 1, "max-concurrent-moves", maxConcurrentMoves, "1 or more");
    }

    @Override
    public int admit(int moving, int waiting) {
        return MoveBatches.next(this.maxConcurrentMoves, moving, waiting);
    }

    @Override
    public int admitLeaving(int moving, int waiting) {
        return MoveBatches.nextOfLeaving(this.maxConcurrentMoves, moving, waiting);
    }

    @Override
    public boolean isHot() {
        return true;
    }

}
