package io.processhub;

/**
 * Callbacks for a child that has no {@link ChildProcess#run run} method, such as an
 * entity. They are not invoked on a {@link ChildProcess}.
 * <p>
 * A {@link HubProcess} class with neither an {@code idleTimeout} nor a {@code run} method
 * is an ordinary child, not an entity. Such a child holds no thread between calls. Start
 * it with {@code ChildSpec.of(id, Type.class).args(args)}. The child receives its
 * arguments through a {@code ChildContext<Args>} constructor parameter.
 * <p>
 * An entity that implements this interface counts as working without being called. After
 * a move or a takeover, it is activated on its new member without waiting for a call.
 */
public interface ChildLifecycle {

    /**
     * Prepare this instance for calls. Invoked after {@link Handover#importState} and
     * before the first call.
     * @throws Exception if the child cannot start. For an entity, the waiting calls fail
     * and the next call tries again. Any other child is subject to its
     * {@link RestartPolicy}.
     */
    default void onActivate() throws Exception {
    }

    /**
     * Release the resources of this instance. Invoked after its last call has ended,
     * whether it is passivated, stopped, restarted or moved, but not if its member
     * crashes. The state has been written by then and can no longer be changed.
     * <p>
     * If the child has used {@link ChildContext#self}, a planned stop invokes this method
     * before it writes the state, so that callbacks run until the client is closed. It
     * must then leave intact what {@link Handover#exportState} reads. If the handover
     * then fails and the child stays, {@link #onActivate()} is invoked again.
     * @throws Exception if the cleanup fails; the exception is logged
     */
    default void onDeactivate() throws Exception {
    }

}
