package io.processhub.internal.spring.autoconfigure;

import java.util.Set;

import io.processhub.ChildCallException;
import io.processhub.HubNotRunningException;
import io.processhub.IdempotencyConflictException;
import io.processhub.NoQuorumException;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Converts the hub's exceptions in MVC and WebFlux controllers to problem details. The
 * exception's message is only logged, because it may name members and quote SQL.
 */
@RestControllerAdvice

final class CallProblemDetails {

    private static final Logger log = EscapingLogger.of(CallProblemDetails.class);

    private static final Set<String> DENIALS = Set.of("org.springframework.security.access.AccessDeniedException",
            "org.springframework.security.core.AuthenticationException");

    private final LogThrottle failures = new LogThrottle(log);

    @ExceptionHandler
    ResponseEntity<ProblemDetail> callFailed(ChildCallException ex) {
        return respond(status(ex), ex.wasNotExecuted(), ex.isRetrySafe(), ex);
    }

    /**
     * A start or stop that was pending when the hub stopped may still have taken effect.
     */
    @ExceptionHandler({ HubNotRunningException.class, NoQuorumException.class, NotStoredException.class })
    ResponseEntity<ProblemDetail> unavailable(RuntimeException ex) {
        return respond(HttpStatus.SERVICE_UNAVAILABLE, !(ex instanceof HubNotRunningException), true, ex);
    }

    private static HttpStatus status(ChildCallException ex) {
        return switch (ex.reason()) {
            case UNKNOWN_CHILD -> HttpStatus.NOT_FOUND;
            case CHILD_THREW -> isDenial(ex.thrown()) ? HttpStatus.FORBIDDEN : HttpStatus.INTERNAL_SERVER_ERROR;
            case NOT_SUPPORTED, NOT_SERIALIZABLE -> (ex instanceof IdempotencyConflictException)
                    ? HttpStatus.UNPROCESSABLE_CONTENT : HttpStatus.INTERNAL_SERVER_ERROR;
            case PARKED, NO_QUORUM, OVERLOADED, CHILD_STOPPED, MEMBER_GONE, TIMED_OUT ->
                ex.wasNotExecuted() ? HttpStatus.SERVICE_UNAVAILABLE : HttpStatus.GATEWAY_TIMEOUT;
        };
    }

    private static boolean isDenial(@Nullable String thrown) {
        return thrown != null && ClassUtils.isPresent(thrown, null) && DENIALS.stream()
            .anyMatch((denial) -> ClassUtils.isPresent(denial, null) && ClassUtils.resolveClassName(denial, null)
                .isAssignableFrom(ClassUtils.resolveClassName(thrown, null)));
    }

    private ResponseEntity<ProblemDetail> respond(HttpStatus status, boolean notExecuted, boolean retrySafe,
            RuntimeException ex) {
        if (status.is5xxServerError()) {
            this.failures.warn(status, "Responding with status {}: {}", status.value(), ex.getMessage());
        }
        ProblemDetail problem = ProblemDetail.forStatusAndDetail(status, switch (status) {
            case NOT_FOUND -> "The addressed object does not exist.";
            case FORBIDDEN -> "Access is denied.";
            case UNPROCESSABLE_CONTENT -> "The idempotency key has already been used for a different request.";
            case SERVICE_UNAVAILABLE -> "The request cannot be executed now. Retry it later.";
            case GATEWAY_TIMEOUT -> "The request may or may not have been executed.";
            default -> "The request failed.";
        });
        problem.setProperty("notExecuted", notExecuted);
        problem.setProperty("retrySafe", retrySafe);
        ResponseEntity.BodyBuilder response = ResponseEntity.status(status);
        return ((status == HttpStatus.SERVICE_UNAVAILABLE) ? response.header(HttpHeaders.RETRY_AFTER, "1") : response)
            .body(problem);
    }

}
