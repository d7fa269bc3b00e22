package io.processhub.internal.spring.actuate;

import java.io.Serial;
import java.util.List;

import io.processhub.ProcessHubException;
import io.processhub.internal.support.text.Suggestion;
import org.jspecify.annotations.Nullable;

/** Thrown to reject an endpoint request with a specific HTTP status. */
public final class RejectedRequestException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    static final int FORBIDDEN = 403;

    static final int NOT_FOUND = 404;

    static final int CONFLICT = 409;

    static final int UNAVAILABLE = 503;

    static final int TIMED_OUT = 504;

    private final int status;

    private final transient @Nullable EndedChild ended;

    RejectedRequestException(int status, String message) {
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

    static RejectedRequestException notFound(String message) {
        return new RejectedRequestException(NOT_FOUND, message);
    }

    static RejectedRequestException conflict(String message) {
        return new RejectedRequestException(CONFLICT, message);
    }

    /** Reject a request with status 404, because a segment of its path is unknown. */
    public static RejectedRequestException unknown(String segment, String given, List<String> known) {
        return notFound(
                segment + ": " + given + " (expected: one of " + known + ")" + Suggestion.didYouMean(given, known));
    }

    @Nullable EndedChild ended() {
        return this.ended;
    }

    int status() {
        return this.status;
    }

}
