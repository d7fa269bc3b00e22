package io.processhub.internal.child;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.Claim;
import org.jspecify.annotations.Nullable;

/**
 * Where a caller hears what became of its calls. Must not block; may be called from any
 * thread.
 */
public interface CallReplies {

    /**
     * The calls of a batch wait for the child.
     * @param inTurn whether the child carries them out one after the other, so that
     * nothing is lost if more come after the first answer only
     */
    void taken(ChildKey key, long batch, boolean inTurn);

    /**
     * These calls were not carried out.
     * @param batch that brought them, 0 if it was taken before
     * @param holder who has the child, null if nobody is known to
     */
    void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason);

    /** A call was carried out, or has failed for good. */
    void answered(ChildKey key, long number, CallResult outcome);

}
