package io.processhub.internal.spring.autoconfigure;

import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import io.processhub.ChildCallException;
import io.processhub.internal.execution.type.Violations.ChildConstraintViolationException;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;
import jakarta.validation.ConstraintViolation;
import jakarta.validation.ElementKind;
import org.slf4j.Logger;

import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Converts the constraint violations of a child to problem details. It is separate from
 * {@link CallProblemDetails}, because Bean Validation is optional.
 */
@RestControllerAdvice
final class ViolationProblemDetails {

    private static final Logger log = EscapingLogger.of(ViolationProblemDetails.class);

    private final LogThrottle failures = new LogThrottle(log);

    @ExceptionHandler
    ProblemDetail violated(ChildConstraintViolationException ex) {
        // A suppressed exception reports that the call has committed a part of its work.
        if (Stream.of(ex.getSuppressed()).anyMatch(ChildCallException.class::isInstance)
                || ex.getConstraintViolations().stream().anyMatch(ViolationProblemDetails::isOfReturnValue)) {
            HttpStatus status = HttpStatus.INTERNAL_SERVER_ERROR;
            this.failures.warn(status, "Responding with status {}: {}", status.value(), ex.getMessage());
            return problem(status, "The request failed.", false);
        }
        ProblemDetail problem = problem(HttpStatus.BAD_REQUEST, "The request is invalid.", ex.wasNotExecuted());
        problem.setProperty("violations",
                ex.getConstraintViolations()
                    .stream()
                    .sorted(Comparator.comparing(Object::toString))
                    .map((violation) -> Map.of("path", violation.getPropertyPath().toString(), "message",
                            String.valueOf(violation.getMessage())))
                    .toList());
        return problem;
    }

    private static ProblemDetail problem(HttpStatus status, String detail, boolean notExecuted) {
        ProblemDetail problem = ProblemDetail.forStatusAndDetail(status, detail);
        problem.setProperty("notExecuted", notExecuted);
        problem.setProperty("retrySafe", false);
        return problem;
    }

    private static boolean isOfReturnValue(ConstraintViolation<?> violation) {
        return StreamSupport.stream(violation.getPropertyPath().spliterator(), false)
            .anyMatch((node) -> node.getKind() == ElementKind.RETURN_VALUE);
    }

}
