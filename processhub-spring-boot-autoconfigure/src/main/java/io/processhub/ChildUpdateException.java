package io.processhub;

import java.io.Serial;

/**
 * Thrown by {@link UpdateResult#orThrow()} if at least one child could not be updated.
 */
public final class ChildUpdateException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final transient UpdateResult result;

    /** Create an exception for a failed update. */
    public ChildUpdateException(UpdateResult result) {
        super(ErrorText.of("updated", result.errors()));
        this.result = result;
    }

    /**
     * Return the complete result of the update. The result is not retained when this
     * exception is serialized.
     */
    public UpdateResult result() {
        return this.result;
    }

}
