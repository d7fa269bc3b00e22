package io.processhub.internal.core.migration;

/**
 * Batches migrations: the next batch begins when most of the previous one has arrived.
 * One message and one map write then serve several children, without increasing the
 * downtime of any of them.
 */
public final class MoveBatches {

    /**
     * The minimum number of concurrent moves for a leaving member. With this many, each
     * child is down for longer than in an ordinary move, but the member leaves sooner.
     */
    private static final int MIN_WHEN_LEAVING = 256;

    /** The minimum for a leaving member under cold swap without handover. */
    private static final int MIN_WHEN_LEAVING_WITHOUT_STATE = 1024;

    /**
     * The next batch begins when the moves in flight drop to the maximum divided by this
     * number.
     */
    private static final int REMAINDER_DIVISOR = 3;

    private MoveBatches() {
    }

    /**
     * Return how many moves to begin now.
     * @param max the maximum number of concurrent moves
     */
    public static int next(int max, int moving, int waiting) {
        return (moving > max / REMAINDER_DIVISOR) ? 0 : Math.clamp(max - (long) moving, 0, waiting);
    }

    /** Return how many moves a leaving member should begin now. */
    public static int nextOfLeaving(int max, int moving, int waiting) {
        return next(Math.max(MIN_WHEN_LEAVING, max), moving, waiting);
    }

    /** Return how many cold swaps without handover a leaving member should begin now. */
    public static int nextOfLeavingWithoutState(int max, int moving, int waiting) {
        return next(Math.max(MIN_WHEN_LEAVING_WITHOUT_STATE, max), moving, waiting);
    }

}
