package io.processhub.internal.store;

import io.processhub.ChildKey;

/**
 * Identifies the claim under which a child's state is read and written.
 *
 * @param key the key of the child
 * @param startId the ID of the request that started the child, which prevents a child
 * that was stopped and started again from inheriting the old state
 * @param epoch the epoch of the claim, used for fencing
 * @param lineage the history that writes continue, or that begins if no state is found
 */
public record StateClaim(ChildKey key, long startId, long epoch, Lineage lineage) {

    public StateClaim(ChildKey key, long startId, long epoch) {
        this(key, startId, epoch, Lineage.UNKNOWN);
    }

    public StateClaim with(Lineage next) {
        return new StateClaim(this.key, this.startId, this.epoch, next);
    }

}
