package io.processhub.internal.actuate;

import java.util.function.Supplier;

import io.processhub.ProcessHubException;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.util.MimeType;

/** Maps the results and exceptions of endpoint operations to HTTP responses. */
public final class EndpointResponses {

    private static final MimeType PROBLEM = MimeType.valueOf("application/problem+json");

    private static final int BAD_REQUEST = 400;

    private EndpointResponses() {
    }

    /**
     * Return a response with the supplied body, or with a {@link Problem} if the supplier
     * rejects the request.
     */
    public static WebEndpointResponse<Object> of(int status, Supplier<Object> body) {
        try {
            return new WebEndpointResponse<>(body.get(), status);
        }
        catch (RejectedRequestException ex) {
            EndedChild ended = ex.ended();
            return (ended == null) ? problem(ex.status(), ex)
                    : new WebEndpointResponse<>(new EndedChild.EndedProblem(title(ex.status()), ex.status(),
                            String.valueOf(ex.getMessage()), ended), ex.status(), PROBLEM);
        }
        catch (ProcessHubException ex) {
            return problem(RejectedRequestException.UNAVAILABLE, ex);
        }
        catch (IllegalArgumentException ex) {
            return problem(BAD_REQUEST, ex);
        }
    }

    private static WebEndpointResponse<Object> problem(int status, RuntimeException reason) {
        Problem problem = new Problem(title(status), status, String.valueOf(reason.getMessage()));
        return new WebEndpointResponse<>(problem, status, PROBLEM);
    }

    private static String title(int status) {
        return switch (status) {
            case BAD_REQUEST -> "Bad Request";
            case RejectedRequestException.FORBIDDEN -> "Forbidden";
            case RejectedRequestException.NOT_FOUND -> "Not Found";
            case RejectedRequestException.CONFLICT -> "Conflict";
            case RejectedRequestException.TIMED_OUT -> "Gateway Timeout";
            default -> "Service Unavailable";
        };
    }

}
