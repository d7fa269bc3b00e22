package io.processhub;

import java.io.Serial;

/** Thrown by {@link StopResult#orThrow()} if at least one child could not be stopped. */
public final class ChildStopException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final transient StopResult result;

    /** Create an exception for a failed stop. */
    public ChildStopException(StopResult result) {
        super(ErrorText.of("stopped", result.errors()));
        this.result = result;
    }

    /**
     * Return the complete result of the stop. The result is not retained when this
     * exception is serialized.
     */
    public StopResult result() {
        return this.result;
    }

}
