package io.processhub.internal.simulation;

/**
 * What a {@link WorkLoader} counts: calls of our methods and steps of their loops, among
 * them what they do for each element that the JDK walks for them.
 */
public final class Work {

    private static long done;

    private Work() {
    }

    /** Called wherever something is done. */
    public static void add() {
        done++;
    }

    /** So much was done until now; 0 where nobody counts. */
    static long done() {
        return done;
    }

}
