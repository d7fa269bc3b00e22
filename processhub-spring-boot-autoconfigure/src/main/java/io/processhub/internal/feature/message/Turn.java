package io.processhub.internal.feature.message;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.storage.store.StoredMessage;

/** The time in which one receiver executes its messages. */
@FunctionalInterface
interface Turn {

    /** Read the messages that could take the place of one that has been withdrawn. */
    List<StoredMessage> substitutes();

    /** Return whether a limit reserves places for this turn. */
    default boolean urgent() {
        return false;
    }

    /**
     * Wait while a message is behind other work in its receiver's mailbox.
     * @param outcome completes when the attempt has ended
     */
    default void awaitReceiver(ChildMailbox mailbox, CompletableFuture<?> outcome) {
    }

    /**
     * Called on the receiver's thread when it is the message's turn in the mailbox.
     * @return whether the message may begin
     */
    default boolean arrived() {
        return true;
    }

    /** Record that a message's method begins. */
    default void started() {
    }

}
