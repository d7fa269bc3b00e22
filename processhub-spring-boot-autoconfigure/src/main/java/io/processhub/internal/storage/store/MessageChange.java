package io.processhub.internal.storage.store;

import java.util.List;

/** A change to the stored messages. */
public sealed interface MessageChange {

    /**
     * Return whether changes are few, and only consume messages or insert new ones, so
     * that they cannot affect each other.
     */
    static boolean areIndependent(List<MessageChange> changes) {
        for (MessageChange change : changes) {
            if (!isIndependent(change)) {
                return false;
            }
        }
        return sizeOf(changes) <= 1 << 20;
    }

    private static boolean isIndependent(MessageChange change) {
        return change instanceof Consume(StoredMessage consumed) && consumed.status() == StoredMessage.Status.PENDING
                || change instanceof Send(StoredMessage message) && !message.isNamed()
                        && message.status() == StoredMessage.Status.PENDING;
    }

    /** Return the approximate number of bytes that a statement needs for some changes. */
    static int sizeOf(List<MessageChange> changes) {
        long size = 0;
        for (MessageChange change : changes) {
            size += switch (change) {
                case Send(StoredMessage message) -> message.size();
                case Begin begin -> begin.deadLetter().size();
                case Restore(StoredMessage message) -> message.size();
                case Cancel _ -> 128;
                case Consume _ -> 128;
                case Require _ -> 128;
                case Abandon(StoredMessage deadLetter) -> deadLetter.size();
            };
        }
        return Math.clamp(size, 0, 1 << 30);
    }

    /** Stores a message, replacing any other in its slot. */
    record Send(StoredMessage message) implements MessageChange {
    }

    /**
     * Removes the message in a slot, if there is one.
     *
     * @param interrupt whether to interrupt a running attempt after the commit
     */
    record Cancel(String slot, boolean interrupt) implements MessageChange {

        public Cancel(String slot) {
            this(slot, false);
        }

    }

    /**
     * Removes a message. The transaction fails unless the message still exists with the
     * same status.
     */
    record Consume(StoredMessage message) implements MessageChange {
    }

    /**
     * Makes a message a dead letter, because its receiver commits a part of its work. The
     * store retains the message's position and name for a {@link Restore}. The
     * transaction fails as for a {@link Consume}.
     */
    record Begin(StoredMessage message, StoredMessage deadLetter) implements MessageChange {
    }

    /**
     * Undoes a {@link Begin}, unless an operator has retried or discarded the message.
     */
    record Restore(StoredMessage message) implements MessageChange {
    }

    /** Records the error in the dead letter of a {@link Begin}, if that still exists. */
    record Abandon(StoredMessage deadLetter) implements MessageChange {
    }

    /**
     * Fails the transaction if a message or its compensation has been removed. Changes
     * that derive from it could otherwise undo an erasure that their member has missed.
     */
    record Require(StoredMessage message) implements MessageChange {
    }

}
