package io.processhub.sample.api;

import java.util.List;
import java.util.stream.Collectors;

import io.processhub.ChildError;
import io.processhub.StartResult;

import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.ErrorResponseException;

/**
 * Factory methods for error responses with RFC 9457 problem details. The page shows the
 * {@code detail}, so it never contains the hub's text, which addresses a developer.
 */
final class Problems {

    /** The property for the hub's own text. */
    static final String CAUSE = "cause";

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
        ErrorResponseException problem = problem(status(error), describe(error));
        problem.getBody().setProperty(CAUSE, error.message());
        return problem;
    }

    /**
     * Report that at least one child was not started, with the outcome for each child.
     */
    static ErrorResponseException notStarted(int asked, StartResult result) {
        List<ChildError> errors = result.errors();
        String messages = errors.stream().map(Problems::describe).collect(Collectors.joining("\n"));
        ErrorResponseException problem = problem(worst(errors),
                (asked == 1) ? messages : errors.size() + " of " + asked + " monitors were not started:\n" + messages);
        problem.getBody().setProperty("outcomes", StartReport.of(result).outcomes());
        return problem;
    }

    private static ErrorResponseException problem(HttpStatus status, String detail) {
        return new ErrorResponseException(status, ProblemDetail.forStatusAndDetail(status, detail), null);
    }

    private static String describe(ChildError error) {
        return "Monitor '" + error.key() + "' " + switch (error) {
            case ChildError.AlreadyExists _ -> "already exists";
            case ChildError.Duplicate _ -> "occurs more than once";
            case ChildError.NotFound _ -> "does not exist";
            case ChildError.UnknownType _, ChildError.InvalidArgs _ -> "is not supported by the running members";
            case ChildError.TimedOut _ ->
                "may not have been changed, because a member did not respond in time. Check the list.";
            case ChildError.NoQuorum _ ->
                "may not have been changed, because too few members are reachable. Check the list.";
            case ChildError.NotStored _ -> "was not changed, because it could not be stored. Try again later.";
            case ChildError.Refused _ -> "cannot be changed at the moment. The dashboard shows its state.";
        };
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
