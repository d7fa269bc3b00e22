package io.processhub.internal.storage.state;

/**
 * The instance of a child that reads and writes a state. Implementations are thread-safe.
 */
public interface StateOwner {

    /**
     * Return whether the instance may continue working. May block while the lease is
     * renewed.
     */
    boolean isActive();

    /**
     * Return whether the instance may still write, even if it has to stop. May block
     * briefly.
     */
    boolean holdsClaim();

    boolean hasLostLease();

    boolean needsLease();

    /** Permanently revoke the right to run. */
    void fence();

    /**
     * Wrap a task for a helper thread that the current thread of the instance waits for.
     */
    Runnable delegate(Runnable task);

}
