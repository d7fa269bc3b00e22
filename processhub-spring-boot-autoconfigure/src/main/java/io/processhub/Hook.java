package io.processhub;

import io.processhub.internal.Values;

/**
 * A callback for the hub's events, as an alternative to a Spring event listener. Declare
 * it as a bean, or {@linkplain HookRegistry#register register} it at runtime.
 *
 * <pre class="code">
 * Hook.of("audit", ChildParked.class, (event) -&gt; alert(event.key()));
 * </pre>
 * <p>
 * See {@code docs/reference/events.md} for the rules of delivery.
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
         * Handle an event. An invocation that takes longer than 5 seconds is interrupted.
         * @param event the event
         * @throws Exception if handling fails; the failure is logged and counted
         */
        void on(E event) throws Exception;

    }

}
