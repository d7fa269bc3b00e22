package io.processhub.internal.migration;

/**
 * Children move in groups: the next ones go when most of the last have arrived. One
 * message and one write to the maps then do for several, and each is away no longer.
 */
public final class Groups {

    /**
     * Children of a member that leaves and may be on their way at the same time, at
     * least: each is away for longer, and the member is gone sooner.
     */
    private static final int LEAST_WHEN_LEAVING = 256;

    /** One in so many of a group may be on its way when the next ones go. */
    private static final int REST = 3;

    private Groups() {
    }

    /**
     * How many go now.
     * @param max children that may be on their way at the same time
     */
    public static int next(int max, int moving, int waiting) {
        return (moving > max / REST) ? 0 : Math.clamp(max - (long) moving, 0, waiting);
    }

    /** How many go now that the member leaves. */
    public static int nextOfLeaving(int max, int moving, int waiting) {
        return next(Math.max(LEAST_WHEN_LEAVING, max), moving, waiting);
    }

}
