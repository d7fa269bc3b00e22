package io.processhub.internal.spring.actuate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonValue;
import io.processhub.ProcessHubException;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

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
     * A body in its final form. The application's mapper may rename its fields, and
     * Actuator's mapper omits null values, which scripts read.
     */
    public record Written(@JsonValue @JsonRawValue String json) implements OperationResponseBody {

        static Object of(Object body) {
            return (body instanceof OperationResponseBody) ? body : (body instanceof Map<?, ?> map)
                    ? new WrittenMap(map) : new Written(JsonMapper.shared().writeValueAsString(body));
        }

    }

    /** Like {@link Written}, for callers of the endpoint that read the entries. */
    @SuppressWarnings("serial")
    public static final class WrittenMap extends LinkedHashMap<Object, Object> implements OperationResponseBody {

        WrittenMap(Map<?, ?> entries) {
            super(entries);
        }

        @JsonValue
        @JsonRawValue
        public String json() {
            return JsonMapper.shared().writeValueAsString(new LinkedHashMap<>(this));
        }

    }

    /** Return the response to a request whose rejection quotes no child's exception. */
    public static WebEndpointResponse<Object> of(int status, Supplier<Object> body) {
        return of(status, new SanitizedValues(List.of(), false), body);
    }

    /**
     * Return a response with the supplied body, or with a {@link Problem} if the supplier
     * rejects the request.
     */
    public static WebEndpointResponse<Object> of(int status, SanitizedValues values, Supplier<Object> body) {
        try {
            return new WebEndpointResponse<>(Written.of(body.get()), status);
        }
        catch (RejectedRequestException ex) {
            EndedChild ended = ex.ended();
            return problem(ex.status(), values.error(ex.getMessage(), null),
                    (ended != null) ? ended.sanitize(values) : null);
        }
        catch (ProcessHubException | NotStoredException ex) {
            return problem(RejectedRequestException.UNAVAILABLE, values.error(ex.getMessage(), null), null);
        }
        catch (IllegalArgumentException ex) {
            return problem(BAD_REQUEST, ex.getMessage(), null);
        }
    }

    private static WebEndpointResponse<Object> problem(int status, @Nullable String reason,
            @Nullable EndedChild ended) {
        Problem problem = new Problem(title(status), status, String.valueOf(reason), ended);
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
