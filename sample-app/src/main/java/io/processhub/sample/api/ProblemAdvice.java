package io.processhub.sample.api;

import io.processhub.NoQuorumException;
import io.processhub.ProcessHubException;
import io.processhub.sample.input.InvalidInputException;
import org.jspecify.annotations.Nullable;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.multipart.MaxUploadSizeExceededException;
import org.springframework.web.servlet.mvc.method.annotation.ResponseEntityExceptionHandler;

/** Converts the exceptions of the sample, the hub and Spring MVC to problem details. */
@RestControllerAdvice
final class ProblemAdvice extends ResponseEntityExceptionHandler {

    @ExceptionHandler
    ProblemDetail invalid(InvalidInputException ex) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, String.valueOf(ex.getMessage()));
    }

    /** Name the limit, which {@code application.yml} sets for a file in a form. */
    @Override
    protected @Nullable ResponseEntity<Object> handleMaxUploadSizeExceededException(MaxUploadSizeExceededException ex,
            HttpHeaders headers, HttpStatusCode status, WebRequest request) {
        String detail = "The file is larger than " + Upload.MAX_MEGABYTES + " MB. Split it into several files.";
        return handleExceptionInternal(ex, ProblemDetail.forStatusAndDetail(status, detail), headers, status, request);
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
