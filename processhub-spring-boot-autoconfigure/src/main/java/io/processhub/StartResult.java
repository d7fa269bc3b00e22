package io.processhub;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The immutable result of a start request.
 *
 * @param started the started children in the order of the request, each with the claims
 * of all its replicas
 * @param errors one error for each child that failed; a child that was started but did
 * not get all its replicas in time appears both here and in {@code started}
 * @param rolledBack whether the children in {@code started} were stopped because others
 * failed, and any child that received no response is stopped if it starts late; {@code
 * false} if a child could not be stopped, which is then listed in {@code errors}
 */
public record StartResult(Map<ChildKey, List<Claim>> started, List<ChildError> errors, boolean rolledBack) {

    /** The overall outcome of a start request. */
    public enum Status {

        /** All children were started. */
        OK,

        /** At least one child has an error. */
        ERROR

    }

    /** Create a result with unmodifiable copies of the collections. */
    public StartResult {
        started = Collections.unmodifiableMap(new LinkedHashMap<>(started));
        errors = List.copyOf(errors);
    }

    /**
     * Return the overall outcome.
     * @return {@link Status#OK} if there are no errors, otherwise {@link Status#ERROR}
     */
    public Status status() {
        return this.errors.isEmpty() ? Status.OK : Status.ERROR;
    }

    /**
     * Return whether all children were started.
     * @return {@code true} if there are no errors
     */
    public boolean isOk() {
        return this.errors.isEmpty();
    }

    /**
     * Return the IDs of the started children, in the form that
     * {@link ProcessHubOperations#stopAll} accepts.
     * @return the IDs, in the order of the request
     */
    public List<String> ids() {
        return this.started.keySet().stream().map(ChildKey::value).toList();
    }

    /**
     * Return the ID of the first started child.
     * @return the ID, or empty if no child was started
     */
    public Optional<String> first() {
        return this.started.keySet().stream().map(ChildKey::value).findFirst();
    }

    /**
     * Return the members that run at least one of the started children.
     * @return the distinct member IDs, sorted
     */
    public List<MemberId> members() {
        return this.started.values().stream().flatMap(List::stream).map(Claim::member).distinct().sorted().toList();
    }

    /**
     * Return this result, or throw an exception if it contains errors.
     * @return this result
     * @throws ChildStartException if there is at least one error
     */
    public StartResult orThrow() {
        if (!isOk()) {
            throw new ChildStartException(this);
        }
        return this;
    }

}
