package io.processhub.support;

/**
 * Scales tests for the long run. A regular build uses the small sizes. {@code .ci/long}
 * sets {@code -Dprocesshub.long=10}, which selects the large sizes and runs ten times as
 * many seeds (five times as many for the simulations). It runs only tests that are tagged
 * {@code scaled} or {@code long}, and the simulations.
 */
public final class LongRun {

    private static final int TIMES = Integer.getInteger("processhub.long", 0);

    private LongRun() {
    }

    /**
     * Return the size for the current run, such as a number of children, calls or
     * seconds.
     */
    public static int size(int inEachBuild, int inLongRun) {
        return (TIMES > 0) ? inLongRun : inEachBuild;
    }

    /** Return the multiplier for the number of seeds. */
    static int times() {
        return Math.max(1, TIMES);
    }

}
