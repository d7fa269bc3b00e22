package io.processhub;

import java.io.Serial;

/**
 * Thrown when a call repeats an idempotency key with other arguments, or as another user.
 * The call was not executed. The {@link #reason()} is {@link Reason#NOT_SUPPORTED}.
 */
public final class IdempotencyConflictException extends ChildCallException {

    @Serial
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception for a rejected call.
     * @param key the ID of the child
     */
    public IdempotencyConflictException(ChildKey key) {
        super(key, Reason.NOT_SUPPORTED, "child '" + key
                + "': the call was not executed, because its idempotency key has already been used with other arguments or by another user",
                null, false, false);
    }

}
