package io.processhub;

import java.io.Serial;

/** Thrown by {@link StartResult#orThrow()} if at least one child could not be started. */
public final class ChildStartException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final transient StartResult result;

    /** Create an exception for a failed start. */
    public ChildStartException(StartResult result) {
        super(ErrorText.of("started", result.errors())
                + (result.rolledBack() ? "; the other children were rolled back" : ""));
        this.result = result;
    }

    /**
     * Return the complete result of the start. The result is not retained when this
     * exception is serialized.
     */
    public StartResult result() {
        return this.result;
    }

}
