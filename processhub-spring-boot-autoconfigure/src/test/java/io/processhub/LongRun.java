package io.processhub;

/**
 * Sizes of tests. Each build plays the short form; {@code .ci/long} sets
 * {@code -Dprocesshub.long=400}, plays the long one, and 400 times as many seeds.
 */
public final class LongRun {

    private static final int TIMES = Integer.getInteger("processhub.long", 0);

    private LongRun() {
    }

    /** How many children, calls or seconds a test takes. */
    public static int size(int inEachBuild, int inLongRun) {
        return (TIMES > 0) ? inLongRun : inEachBuild;
    }

    /** How many times as many seeds are played. */
    static int times() {
        return Math.max(1, TIMES);
    }

}
