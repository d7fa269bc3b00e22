package io.processhub;

/**
 * Callbacks for a child that has no {@link ChildProcess#run run} method, such as an
 * entity. They are not invoked on a {@link ChildProcess}. See {@code
 * docs/reference/child-types.md} for the exact rules.
 */
public interface ChildLifecycle {

    /**
     * Prepare this instance for calls. Invoked after {@link Handover#importState} and
     * before the first call.
     * @throws Exception if the child cannot start; see {@code
     * docs/reference/exceptions.md}
     */
    default void onActivate() throws Exception {
    }

    /**
     * Release the resources of this instance. Invoked after its last call has ended,
     * whether it is passivated, stopped, restarted or moved, but not if its member
     * crashes. The state can no longer be changed, unless the child has used
     * {@link ChildContext#self} and the stop is planned.
     * @throws Exception if the cleanup fails; the exception is logged
     */
    default void onDeactivate() throws Exception {
    }

}
