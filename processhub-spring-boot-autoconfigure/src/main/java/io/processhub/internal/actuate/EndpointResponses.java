package io.processhub.internal.actuate;

import java.util.Map;
import java.util.function.Supplier;

import io.processhub.ProcessHubException;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;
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
     * rejects the request. The body must be a map or an {@link OperationResponseBody},
     * because Actuator writes any other with the application's JSON settings.
     */
    public static WebEndpointResponse<Object> of(int status, Supplier<Object> body) {
        try {
            Object result = body.get();
            return new WebEndpointResponse<>(
                    (result instanceof Map<?, ?> map) ? OperationResponseBody.of(map) : (OperationResponseBody) result,
                    status);
        }
        catch (RejectedRequestException ex) {
            return problem(ex.status(), ex, ex.ended());
        }
        catch (ProcessHubException | NotStoredException ex) {
            return problem(RejectedRequestException.UNAVAILABLE, ex, null);
        }
        catch (IllegalArgumentException ex) {
            return problem(BAD_REQUEST, ex, null);
        }
    }

    private static WebEndpointResponse<Object> problem(int status, RuntimeException reason,
            @Nullable EndedChild ended) {
        Problem problem = new Problem(title(status), status, String.valueOf(reason.getMessage()), ended);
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
