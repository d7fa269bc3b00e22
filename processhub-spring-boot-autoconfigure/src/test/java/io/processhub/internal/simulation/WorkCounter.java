package io.processhub.internal.simulation;

/**
 * A deterministic measure of CPU work: the method calls and branches in project code,
 * including callbacks from the JDK. {@link WorkCountingLoader} inserts the counting
 * calls.
 */
public final class WorkCounter {

    private static long done;

    private WorkCounter() {
    }

    /** Count one unit of work. Instrumented code calls this method. */
    public static void add() {
        done++;
    }

    /** Return the work counted so far, or 0 if the classes are not instrumented. */
    static long done() {
        return done;
    }

}
