package io.processhub.internal.feature.message.limit;

import java.util.concurrent.CompletableFuture;

import io.processhub.internal.core.protocol.LimitMessage.Limit;
import io.processhub.internal.execution.mailbox.ChildMailbox;

/** The permits of one limited turn, which are returned when it ends. */
public interface TurnPermits {

    /**
     * Wait for the permits of a message, and return whether they were granted.
     * @param groupKey the hash of the message's group
     */
    boolean acquire(Limit limit, String groupKey);

    /** Record that the message is about to enter its receiver's mailbox. */
    void queued();

    /**
     * Wait while the message is behind other work, and return the permits if that takes
     * long.
     * @param outcome completes when the attempt has ended
     */
    void awaitReceiver(ChildMailbox mailbox, CompletableFuture<?> outcome);

    /**
     * Return whether the message may begin at the front of the mailbox, taking new
     * permits if necessary. Called on the receiver's thread.
     */
    boolean arrived();

    /** Record that the message's method begins. */
    void started();

}
