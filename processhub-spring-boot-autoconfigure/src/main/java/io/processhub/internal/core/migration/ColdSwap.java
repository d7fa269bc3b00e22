package io.processhub.internal.core.migration;

import java.time.Duration;

import io.processhub.MigrationStrategy;

/**
 * {@link MigrationStrategy} that stops a child on the old member and then starts it on
 * the new one. This is the default strategy. Only a limited number of children move at a
 * time, so most of them keep running when a member joins.
 */
public final class ColdSwap implements MigrationStrategy {

    /** The default number of children that one member moves at a time. */
    public static final int DEFAULT_MAX_CONCURRENT_MOVES = 24;

    private final int maxConcurrentMoves;

    private final boolean handsOver;

    private final Duration maxDeferTime;

    /** Create a strategy with the default limit, and without handover. */
    public ColdSwap() {
        this(DEFAULT_MAX_CONCURRENT_MOVES);
    }

    /**
     * Create a strategy with the given limit, and without handover.
     * @param maxConcurrentMoves the number of children that one member moves at a time, 1
     * or more; raised to at least 1,024 while the member is leaving
     * @throws IllegalArgumentException if the limit is less than 1
     */
    public ColdSwap(int maxConcurrentMoves) {
        this(maxConcurrentMoves, false, Duration.ofMinutes(10));
    }

    /**
     * Create a strategy that may hand over the state of a child when it stops it.
     * @param maxConcurrentMoves the number of children that one member moves at a time, 1
     * or more; raised to at least 1,024 (256 with handover) while the member is leaving
     * @param handsOver whether the state is handed over
     * @param maxDeferTime with handover, how long a child may defer its move
     * @throws IllegalArgumentException if the limit is less than 1, or {@code
     * maxDeferTime} is negative
     */
    public ColdSwap(int maxConcurrentMoves, boolean handsOver, Duration maxDeferTime) {
        HotSwap.checkLimits(maxDeferTime, maxConcurrentMoves);
        this.maxConcurrentMoves = maxConcurrentMoves;
        this.handsOver = handsOver;
        this.maxDeferTime = maxDeferTime;
    }

    @Override
    public boolean handsOver() {
        return this.handsOver;
    }

    @Override
    public Duration maxDeferTime() {
        return this.maxDeferTime;
    }

    @Override
    public int admit(int moving, int waiting) {
        return MoveBatches.next(this.maxConcurrentMoves, moving, waiting);
    }

    @Override
    public int admitLeaving(int moving, int waiting) {
        return this.handsOver ? MoveBatches.nextOfLeaving(this.maxConcurrentMoves, moving, waiting)
                : MoveBatches.nextOfLeavingWithoutState(this.maxConcurrentMoves, moving, waiting);
    }

}
