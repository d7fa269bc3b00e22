package io.processhub.internal.runtime;

import io.processhub.ChildKey;

/**
 * Identifies the claim under which a child's state is read and written.
 *
 * @param key the key of the child
 * @param startId the ID of the request that started the child, which prevents a child
 * that was stopped and started again from inheriting the old state
 * @param epoch the epoch of the claim, used for fencing
 */
public record StateClaim(ChildKey key, long startId, long epoch) {
}
