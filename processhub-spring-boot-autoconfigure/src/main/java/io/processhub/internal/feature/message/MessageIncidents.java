package io.processhub.internal.feature.message;

import java.util.function.Consumer;

import io.processhub.MessageIncidentEvent;
import io.processhub.internal.storage.store.StoredMessage;

/** Publishes the unusual endings of messages. Thread-safe; never blocks. */
public final class MessageIncidents {

    private final Consumer<MessageIncidentEvent> listener;

    public MessageIncidents(Consumer<MessageIncidentEvent> listener) {
        this.listener = listener;
    }

    Consumer<MessageIncidentEvent> listener() {
        return this.listener;
    }

    /** Report how the current attempt of a message has ended. */
    void attemptEnded(MessageIncidentEvent.Kind kind, StoredMessage message, String cause) {
        publish(kind, message, message.attempts() + 1, cause);
    }

    public void discarded(StoredMessage message) {
        publish(MessageIncidentEvent.Kind.DISCARDED, message, message.attempts(),
                "an operator has discarded the message");
    }

    private void publish(MessageIncidentEvent.Kind kind, StoredMessage message, int attempts, String cause) {
        this.listener.accept(new MessageIncidentEvent(kind, message.id(), message.receiver(), message.call().method(),
                attempts, cause));
    }

}
