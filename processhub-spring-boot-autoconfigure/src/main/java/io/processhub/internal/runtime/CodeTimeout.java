package io.processhub.internal.runtime;

/** The timeout after which the hub interrupts the application's code on a thread. */
public interface CodeTimeout {

    /** A timeout that interrupts its thread once, and that cannot be extended. */
    CodeTimeout FIXED = new CodeTimeout() {
    };

    /**
     * Give the end of a transaction a whole timeout of its own, until the result is run.
     */
    default Runnable extend() {
        return () -> {
        };
    }

    /** Stop counting while a transaction begins, which has a timeout of its own. */
    default void pause() {
    }

    /** End a {@link #pause()}, if there is one. */
    default void resume() {
    }

    /** Return whether this timeout is known to have interrupted the thread. */
    default boolean hasInterrupted() {
        return false;
    }

}
