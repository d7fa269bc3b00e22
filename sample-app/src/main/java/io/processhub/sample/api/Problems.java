package io.processhub.sample.api;

import java.util.List;
import java.util.stream.Collectors;

import io.processhub.ChildError;
import io.processhub.StartResult;

import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.ErrorResponseException;

/** Factory methods for error responses with RFC 9457 problem details. */
final class Problems {

    private Problems() {
    }

    static ErrorResponseException notFound(String detail) {
        return problem(HttpStatus.NOT_FOUND, detail);
    }

    static ErrorResponseException tooLarge(String detail) {
        return problem(HttpStatus.CONTENT_TOO_LARGE, detail);
    }

    /** Report a temporary failure, after which a retry may succeed. */
    static ErrorResponseException unavailable(String detail) {
        return problem(HttpStatus.SERVICE_UNAVAILABLE, detail);
    }

    /** Report that a child could not be stopped. */
    static ErrorResponseException of(ChildError error) {
        return problem(status(error), error.message());
    }

    /**
     * Report that at least one child was not started, with the outcome for each child.
     */
    static ErrorResponseException notStarted(int asked, StartResult result) {
        List<ChildError> errors = result.errors();
        String messages = errors.stream().map(ChildError::message).collect(Collectors.joining("\n"));
        ErrorResponseException problem = problem(worst(errors),
                (asked == 1) ? messages : errors.size() + " of " + asked + " monitors were not started:\n" + messages);
        problem.getBody().setProperty("outcomes", StartReport.of(result).outcomes());
        return problem;
    }

    private static ErrorResponseException problem(HttpStatus status, String detail) {
        return new ErrorResponseException(status, ProblemDetail.forStatusAndDetail(status, detail), null);
    }

    private static HttpStatus worst(List<ChildError> errors) {
        return errors.stream().map(Problems::status).max(HttpStatus::compareTo).orElseThrow();
    }

    private static HttpStatus status(ChildError error) {
        return switch (error) {
            case ChildError.UnknownType unknown -> HttpStatus.BAD_REQUEST;
            case ChildError.InvalidArgs invalid -> HttpStatus.BAD_REQUEST;
            case ChildError.NotFound notFound -> HttpStatus.NOT_FOUND;
            case ChildError.AlreadyExists exists -> HttpStatus.CONFLICT;
            case ChildError.Duplicate duplicate -> HttpStatus.CONFLICT;
            case ChildError.TimedOut timedOut -> HttpStatus.SERVICE_UNAVAILABLE;
            case ChildError.Refused refused -> HttpStatus.SERVICE_UNAVAILABLE;
            case ChildError.NoQuorum noQuorum -> HttpStatus.SERVICE_UNAVAILABLE;
            case ChildError.NotStored notStored -> HttpStatus.SERVICE_UNAVAILABLE;
        };
    }

}
