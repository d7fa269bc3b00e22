package io.processhub.internal.execution.mailbox;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.Claim;
import org.jspecify.annotations.Nullable;

/**
 * Callback that reports the progress and results of calls to their caller.
 * Implementations may be invoked from any thread and must not block.
 */
public interface CallReplies {

    /**
     * Acknowledge that the child's mailbox has accepted a batch of calls.
     * @param inTurn whether the child executes one call at a time. If so, the
     * acknowledgment may be delayed until the first response, because the next batch
     * could not start before then anyway.
     */
    void accepted(ChildKey key, long batch, boolean inTurn);

    /**
     * Return calls that were not executed to the caller.
     * @param batch the number of the rejected batch, or 0 if the calls had already been
     * accepted
     * @param holder the child's current claim, which names the member to try next, or
     * {@code null} if none is known
     */
    void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason);

    /** Report that a call was executed or has failed permanently. */
    void completed(ChildKey key, long number, CallResult outcome);

    /** Return whether the caller is on another member. */
    default boolean isRemote() {
        return false;
    }

}
