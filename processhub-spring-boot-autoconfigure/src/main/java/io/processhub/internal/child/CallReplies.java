package io.processhub.internal.child;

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
     * @param inTurn whether the child executes calls sequentially, in which case the next
     * batch can wait for the first response at no cost
     */
    void accepted(ChildKey key, long batch, boolean inTurn);

    /**
     * Hand calls that were not executed back to the caller.
     * @param batch the batch that contained the calls, or 0 if it had already been
     * accepted
     * @param holder the child's current claim, or {@code null} if none is known
     */
    void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason);

    /** Report that a call was executed or has failed permanently. */
    void completed(ChildKey key, long number, CallResult outcome);

}
