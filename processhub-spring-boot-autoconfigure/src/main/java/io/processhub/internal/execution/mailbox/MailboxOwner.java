package io.processhub.internal.execution.mailbox;

import java.util.List;

import io.processhub.ChildContext;
import io.processhub.internal.execution.transaction.TransactionOwner;
import io.processhub.internal.storage.store.Lineage;
import org.jspecify.annotations.Nullable;

/**
 * The incarnation that a mailbox serves. Unless a method states otherwise, it must not
 * block.
 */
public interface MailboxOwner {

    /** Create the thread of one call. */
    Thread newThread(Runnable call);

    /** Return whether calls may run. May block briefly. */
    boolean isActive();

    /**
     * Return whether callbacks may run, which they do during a planned stop. May block.
     */
    boolean holdsClaim();

    /** Return whether the claim is lost, or its lease waits for a renewal. */
    boolean mayBeFenced();

    void restart();

    /** Return the owner of a call's transactions, or {@code null} without a database. */
    @Nullable TransactionOwner transactionOwner();

    /** Receive calls that are not executed. */
    void returnCalls(List<IncomingCall> calls);

    /** Report the start of a call, and return the callback for its end. */
    ChildObserver.@Nullable EndCallback observe(MailboxWork work);

    ReplyGate gate();

    ChildContext<?> context();

    RunningWork work();

    /**
     * Merge a serialized state into the bean's state, unless its history is known to have
     * ended. May block.
     */
    void merge(byte[] state, Lineage history);

    /** Make the child execute its stored messages. */
    void deliver();

    /** Execute a request to repair or expire the entity, and respond to it. May block. */
    void maintain(IncomingCall call);

    /** Send the result of work that has ended, and may have deleted the child. */
    void reply(MailboxWork work, CallResult result);

}
