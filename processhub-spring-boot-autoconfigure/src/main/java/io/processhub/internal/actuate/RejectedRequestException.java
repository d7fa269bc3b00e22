package io.processhub.internal.actuate;

import java.io.Serial;

import io.processhub.ProcessHubException;
import org.jspecify.annotations.Nullable;

/** Thrown to reject an endpoint request with a specific HTTP status. */
public final class RejectedRequestException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    static final int FORBIDDEN = 403;

    public static final int NOT_FOUND = 404;

    static final int CONFLICT = 409;

    static final int UNAVAILABLE = 503;

    static final int TIMED_OUT = 504;

    private final int status;

    private final transient @Nullable EndedChild ended;

    public RejectedRequestException(int status, String message) {
        super(message);
        this.status = status;
        this.ended = null;
    }

    /** Reject a request with status 404, because its child has ended. */
    RejectedRequestException(String message, EndedChild ended) {
        super(message);
        this.status = NOT_FOUND;
        this.ended = ended;
    }

    @Nullable EndedChild ended() {
        return this.ended;
    }

    int status() {
        return this.status;
    }

}
