package io.processhub.sample.api;

import io.processhub.NoQuorumException;
import io.processhub.ProcessHubException;
import io.processhub.sample.input.InvalidInputException;

import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.servlet.mvc.method.annotation.ResponseEntityExceptionHandler;

/**
 * Turns what can go wrong in a call into problem details: our own exceptions, and all of
 * Spring MVC.
 */
@RestControllerAdvice
final class ProblemAdvice extends ResponseEntityExceptionHandler {

    @ExceptionHandler
    ProblemDetail invalid(InvalidInputException ex) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, String.valueOf(ex.getMessage()));
    }

    /** The hub does not run yet or any more, or may do nothing at the moment. */
    @ExceptionHandler
    ProblemDetail refused(ProcessHubException ex) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, String.valueOf(ex.getMessage()));
    }

    /** It says how many members are missing, and what helps. */
    @ExceptionHandler
    ProblemDetail noQuorum(NoQuorumException ex) {
        ProblemDetail problem = refused(ex);
        problem.setTitle("No quorum");
        problem.setProperty("visible", ex.quorum().visible());
        problem.setProperty("required", ex.quorum().required());
        return problem;
    }

}
