package io.processhub.internal.execution.event;

import java.util.function.Consumer;

import io.processhub.MessageIncidentEvent;
import io.processhub.ProcessHubEvent;
import io.processhub.StateLostEvent;

/**
 * Receives the events of a hub. Called from any thread, including the hub's loop, and
 * must not block.
 */
@FunctionalInterface
public interface HubListener extends Consumer<ProcessHubEvent> {

    /**
     * Return whether any subscriber wants events of the given type. The hub checks this
     * before each high-volume event, and does not create the event if there is no
     * subscriber.
     */
    default boolean wants(Class<? extends ProcessHubEvent> kind) {
        return true;
    }

    /** Receive the report of a lost state. */
    default void stateLost(StateLostEvent event) {
    }

    /** Receive the report of a message's unusual ending. */
    default void messageIncident(MessageIncidentEvent event) {
    }

    /** Receive the report of an erasure. */
    default void erased(CompletedErasure event) {
    }

    /** Return a listener that notifies this listener and then the given one. */
    default HubListener and(HubListener other) {
        HubListener first = this;
        return new HubListener() {

            @Override
            public void accept(ProcessHubEvent event) {
                first.accept(event);
                other.accept(event);
            }

            @Override
            public void stateLost(StateLostEvent event) {
                first.stateLost(event);
                other.stateLost(event);
            }

            @Override
            public void erased(CompletedErasure event) {
                first.erased(event);
                other.erased(event);
            }

            @Override
            public void messageIncident(MessageIncidentEvent event) {
                first.messageIncident(event);
                other.messageIncident(event);
            }

            @Override
            public boolean wants(Class<? extends ProcessHubEvent> kind) {
                return first.wants(kind) || other.wants(kind);
            }

        };
    }

}
