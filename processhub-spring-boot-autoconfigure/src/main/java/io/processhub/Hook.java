package io.processhub;

import io.processhub.internal.Values;

/**
 * A callback for the hub's events, as an alternative to a Spring event listener. Beans of
 * this type are registered when the application starts. Use {@link HookRegistry#register}
 * to add hooks at runtime.
 * <p>
 * A member publishes {@code ChildMoved}, {@code RegistryInserted},
 * {@code RegistryRemoved} and {@code ClaimsChanging}, which cover the children of all
 * members, only if it has a hook or listener for them or for {@link ProcessHubEvent}. The
 * hub looks for such Spring listeners only once, when the context starts.
 * <p>
 * Like children, hooks and listeners run on new threads that inherit no thread-local
 * values. A Spring listener that blocks for 10 seconds is logged with its stack trace.
 * <p>
 * A hook that hangs delays the others only until it is interrupted, and then has its own
 * queue. It loses its remaining events at shutdown.
 * <p>
 * Up to 50,000 events wait for the listeners, and as many for the hooks. Further events
 * are dropped with a warning, as are those that still wait one second after the hub has
 * stopped.
 *
 * @param <E> the event type
 * @param id the ID of the hook; not blank, and unique among the hooks of a member
 * @param event the event type to receive, or {@link ProcessHubEvent} for all events
 * @param priority the priority; hooks with a greater value receive an event first
 * @param action the callback to invoke
 */
public record Hook<E extends ProcessHubEvent>(String id, Class<E> event, int priority, Action<? super E> action) {

    /**
     * Create a hook.
     * @throws IllegalArgumentException if the ID is blank
     */
    public Hook {
        Values.check(id != null && !id.isBlank(), "hook id", id, "text that is not blank");
    }

    /**
     * Create a hook with priority 0.
     * @param <E> the event type
     * @param id the ID of the hook
     * @param event the event type to receive
     * @param action the callback to invoke
     * @return the hook
     * @throws IllegalArgumentException if the ID is blank
     */
    public static <E extends ProcessHubEvent> Hook<E> of(String id, Class<E> event, Action<? super E> action) {
        return new Hook<>(id, event, 0, action);
    }

    /**
     * Return a copy of this hook with the given priority.
     * @param priority the priority; hooks with a greater value receive an event first
     * @return the modified copy
     */
    public Hook<E> priority(int priority) {
        return new Hook<>(this.id, this.event, priority, this.action);
    }

    /**
     * The callback of a hook.
     *
     * @param <E> the event type
     */
    @FunctionalInterface
    public interface Action<E extends ProcessHubEvent> {

        /**
         * Handle an event. Events are delivered one at a time on virtual threads, never
         * on the hub's own threads. An invocation that takes longer than 5 seconds is
         * interrupted.
         * @param event the event
         * @throws Exception if handling fails; the failure is logged and counted, and
         * does not affect the hub or other hooks
         */
        void on(E event) throws Exception;

    }

}
