package io.processhub.sample.api;

import io.processhub.NoQuorumException;
import io.processhub.ProcessHubException;
import io.processhub.sample.input.InvalidInputException;

import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.servlet.mvc.method.annotation.ResponseEntityExceptionHandler;

/** Converts the exceptions of the sample, the hub and Spring MVC to problem details. */
@RestControllerAdvice
final class ProblemAdvice extends ResponseEntityExceptionHandler {

    @ExceptionHandler
    ProblemDetail invalid(InvalidInputException ex) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, String.valueOf(ex.getMessage()));
    }

    /** Handle a hub that is not running or cannot accept requests at the moment. */
    @ExceptionHandler
    ProblemDetail unavailable(ProcessHubException ex) {
        ProblemDetail problem = ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE,
                "The request could not be completed, but may have taken effect. Check the list, and try again.");
        problem.setProperty(Problems.CAUSE, ex.getMessage());
        return problem;
    }

    /** Handle a lost quorum, adding the numbers of visible and required members. */
    @ExceptionHandler
    ProblemDetail noQuorum(NoQuorumException ex) {
        ProblemDetail problem = unavailable(ex);
        problem.setTitle("No quorum");
        problem.setDetail("Too few members are reachable. Try again when the others are back.");
        problem.setProperty("visible", ex.quorum().visible());
        problem.setProperty("required", ex.quorum().required());
        return problem;
    }

}
