package io.processhub.internal.actuate;

import java.io.Serial;

import io.processhub.ProcessHubException;

/** Thrown to reject an endpoint request with a specific HTTP status. */
public final class RejectedRequestException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    public static final int NOT_FOUND = 404;

    static final int CONFLICT = 409;

    static final int UNAVAILABLE = 503;

    static final int TIMED_OUT = 504;

    private final int status;

    public RejectedRequestException(int status, String message) {
        super(message);
        this.status = status;
    }

    int status() {
        return this.status;
    }

}
