package io.processhub.internal.store;

import java.util.List;

/** A change to the stored messages. */
public sealed interface MessageChange {

    /**
     * Return whether changes are few, and only consume messages or insert new ones, so
     * that they cannot affect each other.
     */
    static boolean areIndependent(List<MessageChange> changes) {
        return sizeOf(changes) <= 1 << 20 && changes.stream()
            .allMatch((change) -> change instanceof Consume(StoredMessage consumed)
                    && consumed.status() == StoredMessage.Status.PENDING
                    || change instanceof Send(StoredMessage message) && !message.isNamed()
                            && message.status() == StoredMessage.Status.PENDING);
    }

    /** Return the approximate number of bytes that a statement needs for some changes. */
    static int sizeOf(List<MessageChange> changes) {
        return Math.clamp(changes.stream()
            .mapToLong((change) -> (change instanceof Send send) ? send.message().size() : 128)
            .sum(), 0, 1 << 30);
    }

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
