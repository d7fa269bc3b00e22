package io.processhub.internal.spring.actuate;

import java.io.IOException;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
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

    private final PathMappedEndpoints endpoints;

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
        Problem problem = new Problem(status.getReasonPhrase(), status.value(),
                reason(unreadable.getMostSpecificCause()), null);
        response.setStatus(status.value());
        response.setContentType(MediaType.APPLICATION_PROBLEM_JSON_VALUE);
        try {
            response.getOutputStream().write(JsonMapper.shared().writeValueAsBytes(problem));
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
        if (!(broken instanceof MismatchedInputException mismatch)) {
            return "body: invalid JSON: " + broken.getOriginalMessage();
        }
        // Jackson's message describes Java types and would not help the client.
        String sent = (mismatch instanceof InvalidFormatException) ? "an empty string"
                : sent(mismatch.getCurrentToken());
        return broken.getPath().isEmpty() ? "body: " + sent + " (expected: an object, such as {\"id\": \"a\"})"
                : broken.getPath().getFirst().getPropertyName() + ": " + sent + " (expected: a string)";
    }

    private static String sent(@Nullable JsonToken token) {
        return switch (token) {
            case START_ARRAY -> "an array";
            case START_OBJECT -> "an object";
            case VALUE_STRING -> "a string";
            case VALUE_TRUE, VALUE_FALSE -> "a boolean";
            case null -> "no content";
            default -> "a number";
        };
    }

}
