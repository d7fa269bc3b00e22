package io.processhub.internal.support.context;

/** The timeout after which the hub interrupts the application's code on a thread. */
public interface CodeTimeout {

    /** A timeout that interrupts its thread once, and that cannot be extended. */
    CodeTimeout FIXED = new CodeTimeout() {
    };

    /** Report that the code on the current thread is about to use a database. */
    static void beforeSql() {
        CodeTimeout timeout = ThreadContext.current().timeout();
        if (timeout != null) {
            timeout.renew();
        }
    }

    /**
     * Replace an interrupt that the code has outlasted with another whole timeout, so
     * that the code can store its result. This happens only once, so that a loop still
     * ends. A requested interrupt is repeated later. Called by the code's thread.
     */
    default void renew() {
    }

    /** Return whether {@link #renew()} can still have an effect. */
    default boolean isRenewable() {
        return false;
    }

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
