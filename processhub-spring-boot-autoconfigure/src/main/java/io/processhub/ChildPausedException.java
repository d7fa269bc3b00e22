package io.processhub;

import java.io.Serial;

import io.processhub.ChildCallException.Reason;

/**
 * Thrown when a call is rejected because the child is
 * {@linkplain ProcessHubOperations#pauseAll paused}. The call was not executed. The
 * {@link #reason()} is {@link Reason#PARKED}, as for any child that stays down until an
 * operator acts.
 */
public final class ChildPausedException extends ChildCallException {

    @Serial
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception for a rejected call.
     * @param key the ID of the paused child
     */
    public ChildPausedException(ChildKey key) {
        super(key, Reason.PARKED, "child '" + key + "': the child is paused and accepts no calls until it is resumed",
                null, false, false);
    }

}
