package io.processhub.internal.store;

/** A change to the stored messages. */
public sealed interface MessageChange {

    /** Stores a message, replacing any other in its slot. */
    record Send(StoredMessage message) implements MessageChange {
    }

    /** Removes the message in a slot, if there is one. */
    record Cancel(String slot) implements MessageChange {
    }

    /**
     * Removes a message. The transaction fails unless the message still exists with the
     * same status.
     */
    record Consume(StoredMessage message) implements MessageChange {
    }

}
