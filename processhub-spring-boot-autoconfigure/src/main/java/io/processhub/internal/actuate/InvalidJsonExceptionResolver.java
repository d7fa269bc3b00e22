package io.processhub.internal.actuate;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.core.Ordered;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/**
 * Explains why the JSON body of an endpoint request is invalid. Spring MVC reads the body
 * before it invokes the endpoint, and would respond with a bare 400. All other exceptions
 * are left to the application.
 */
public final class InvalidJsonExceptionResolver implements HandlerExceptionResolver, Ordered {

    private static final EndpointId ENDPOINT = EndpointId.of("processhub");

    /**
     * Extracts the unexpected JSON token from Jackson's message. The rest of that message
     * describes Java types and would not help the client.
     */
    private static final Pattern TOKEN = Pattern.compile("JsonToken\\.(\\w+)");

    private final PathMappedEndpoints endpoints;

    private final JsonMapper json = new JsonMapper();

    public InvalidJsonExceptionResolver(PathMappedEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** Run before the application's resolvers, which may handle all requests. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public @Nullable ModelAndView resolveException(HttpServletRequest request, HttpServletResponse response,
            @Nullable Object handler, Exception ex) {
        if (!(ex instanceof HttpMessageNotReadableException unreadable)
                || !request.getRequestURI().contains(this.endpoints.getPath(ENDPOINT) + "/")) {
            return null;
        }
        HttpStatus status = HttpStatus.BAD_REQUEST;
        response.setStatus(status.value());
        response.setContentType(MediaType.APPLICATION_PROBLEM_JSON_VALUE);
        try {
            response.getOutputStream()
                .write(this.json.writeValueAsBytes(new Problem(status.getReasonPhrase(), status.value(),
                        reason(unreadable.getMostSpecificCause()))));
        }
        catch (IOException _) {
            // The client has disconnected.
        }
        return new ModelAndView();
    }

    private static String reason(Throwable cause) {
        if (!(cause instanceof JacksonException broken)) {
            return "body: " + cause.getMessage();
        }
        if (!(broken instanceof MismatchedInputException)) {
            return "body: invalid JSON: " + broken.getOriginalMessage();
        }
        Matcher token = TOKEN.matcher(broken.getOriginalMessage());
        String sent = token.find() ? sent(token.group(1))
                : (broken instanceof InvalidFormatException) ? "an empty string" : "no content";
        return broken.getPath().isEmpty() ? "body: " + sent + " (expected: an object, such as {\"id\": \"a\"})"
                : broken.getPath().getFirst().getPropertyName() + ": " + sent + " (expected: a string)";
    }

    private static String sent(String token) {
        return switch (token) {
            case "START_ARRAY" -> "an array";
            case "START_OBJECT" -> "an object";
            case "VALUE_STRING" -> "a string";
            case "VALUE_TRUE", "VALUE_FALSE" -> "a boolean";
            default -> "a number";
        };
    }

}
