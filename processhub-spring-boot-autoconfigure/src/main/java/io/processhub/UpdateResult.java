package io.processhub;

import java.util.List;

/**
 * The immutable result of a request to update, pause or resume children.
 *
 * @param updated the children for which the request succeeded, in the order of the
 * request
 * @param errors one error for each child that could not be updated
 */
public record UpdateResult(List<ChildKey> updated, List<ChildError> errors) {

    /** Create a result with unmodifiable copies of the lists. */
    public UpdateResult {
        updated = List.copyOf(updated);
        errors = List.copyOf(errors);
    }

    /** Return whether all children were updated. */
    public boolean isOk() {
        return this.errors.isEmpty();
    }

    /** Return the IDs of the {@link #updated()} children. */
    public List<String> ids() {
        return this.updated.stream().map(ChildKey::value).toList();
    }

    /**
     * Return this result, or throw an exception if it contains errors.
     * @throws ChildUpdateException if there is at least one error
     */
    public UpdateResult orThrow() {
        if (!isOk()) {
            throw new ChildUpdateException(this);
        }
        return this;
    }

}
