package io.processhub;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The immutable result of a start request.
 *
 * @param started the started children in the order of the request, with their claims
 * @param errors one error for each child that failed or did not get all its replicas in
 * time
 * @param rolledBack whether the started children were stopped because others failed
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

    /** Return {@link Status#ERROR} if there are errors, otherwise {@link Status#OK}. */
    public Status status() {
        return this.errors.isEmpty() ? Status.OK : Status.ERROR;
    }

    /** Return whether all children were started. */
    public boolean isOk() {
        return this.errors.isEmpty();
    }

    /** Return the IDs of the started children, in the order of the request. */
    public List<String> ids() {
        return this.started.keySet().stream().map(ChildKey::value).toList();
    }

    /** Return the ID of the first started child, if any. */
    public Optional<String> first() {
        return this.started.keySet().stream().map(ChildKey::value).findFirst();
    }

    /** Return the distinct members that run the started children, sorted by ID. */
    public List<MemberId> members() {
        return this.started.values().stream().flatMap(List::stream).map(Claim::member).distinct().sorted().toList();
    }

    /**
     * Return this result, or throw an exception if it contains errors.
     * @throws ChildStartException if there is at least one error
     */
    public StartResult orThrow() {
        if (!isOk()) {
            throw new ChildStartException(this);
        }
        return this;
    }

}
