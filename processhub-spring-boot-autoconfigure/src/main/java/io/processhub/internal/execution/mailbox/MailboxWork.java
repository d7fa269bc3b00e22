package io.processhub.internal.execution.mailbox;

import java.util.Map;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Work that a {@link ChildMailbox} queues and executes: a call, a stored message, a
 * client's callback, or a task of the child's own member.
 */
public sealed interface MailboxWork permits Invocation, Callback, LocalTask {

    ChildKey key();

    Kind kind();

    /** Return the ID of the method, or the name of the task. */
    String method();

    /** Return the entries that were propagated from the sender. */
    Map<String, String> context();

    /** Estimate how many bytes this work occupies while it waits. */
    long size();

    /** Report the outcome. */
    void reply(CallResult result);

    default void fail(ChildCallException.Reason reason, String text) {
        reply(CallResult.Failed.of(reason, text));
    }

    /**
     * Return the {@link Time#nanos()} at which the caller times out. Work without a
     * caller never expires.
     */
    default long deadline() {
        return Time.nanos() + Long.MAX_VALUE / 2;
    }

    /**
     * Return whether the source offers this work again if it is not executed. Such work
     * is returned instead of waiting for a move.
     */
    default boolean isRetried() {
        return false;
    }

    default boolean isExpired() {
        return Time.hasPassed(deadline());
    }

    /** Return the ID by which deadlock probes find a call that a child has made. */
    default @Nullable String id() {
        return context().get(DeadlockProbe.CALL_ID);
    }

}
