package io.processhub.internal.message;

import java.util.List;

import io.processhub.internal.store.StoredMessage;

/** The time in which one receiver executes its messages. */
@FunctionalInterface
interface Turn {

    /** Read the messages that could take the place of one that has been withdrawn. */
    List<StoredMessage> substitutes();

    /** Return whether this turn has a permit of the receiver's limit. */
    default boolean hasPermit() {
        return false;
    }

    /** Record that a message's method begins. */
    default void started() {
    }

}
