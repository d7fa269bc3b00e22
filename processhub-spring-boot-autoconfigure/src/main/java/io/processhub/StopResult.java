package io.processhub;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The immutable result of a stop request.
 *
 * @param stopped the children that no longer run anywhere, in the order of the request,
 * each with the members that ran it
 * @param errors one error for each child that could not be stopped
 */
public record StopResult(Map<ChildKey, List<MemberId>> stopped, List<ChildError> errors) {

    /** Create a result with unmodifiable copies of the collections. */
    public StopResult {
        stopped = Collections.unmodifiableMap(new LinkedHashMap<>(stopped));
        errors = List.copyOf(errors);
    }

    /** Return whether all children were stopped. */
    public boolean isOk() {
        return this.errors.isEmpty();
    }

    /** Return the IDs of the stopped children, in the order of the request. */
    public List<String> ids() {
        return this.stopped.keySet().stream().map(ChildKey::value).toList();
    }

    /**
     * Return this result, or throw an exception if it contains errors.
     * @throws ChildStopException if there is at least one error
     */
    public StopResult orThrow() {
        if (!isOk()) {
            throw new ChildStopException(this);
        }
        return this;
    }

}
