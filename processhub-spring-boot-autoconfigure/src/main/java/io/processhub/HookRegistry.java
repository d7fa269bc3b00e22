package io.processhub;

import java.util.List;

/**
 * Manages the {@link Hook hooks} of a member. The registry may be used from any thread,
 * including from a hook.
 */
public interface HookRegistry {

    /**
     * Register a hook, which receives the events that occur from now on.
     * @param hook the hook to register
     * @throws IllegalArgumentException if a hook with the same ID is already registered
     */
    void register(Hook<?> hook);

    /**
     * Remove a hook. An invocation in progress continues, but events that the hook has
     * not yet received are dropped.
     * @param id the ID of the hook
     * @return {@code true} if the hook was registered
     */
    boolean cancel(String id);

    /**
     * Return all registered hooks.
     * @return the hooks, in the order in which they receive an event
     */
    List<Hook<?>> hooks();

    /**
     * Return how often a hook has thrown an exception, was interrupted for taking too
     * long, or missed an event because too many events were queued.
     * @param id the ID of the hook
     * @return the number of failures, or 0 if there is no such hook
     */
    long failures(String id);

}
