package io.processhub.internal.storage.store;

import io.processhub.ChildKey;

/**
 * Identifies the claim under which a child's state is read and written.
 *
 * @param key the key of the child
 * @param startId the ID of the request that started the child, which prevents a child
 * that was stopped and started again from inheriting the old state
 * @param epoch the epoch of the claim, used for fencing
 * @param lineage the history that writes continue, or that begins if no state is found
 * @param onlyStart whether the state of any other start is known to belong to a stopped
 * child
 * @param loaded the last write of the state that the instance has loaded
 */
public record StateClaim(ChildKey key, long startId, long epoch, Lineage lineage, boolean onlyStart,
        StateCopy.Write loaded) {

    public StateClaim(ChildKey key, long startId, long epoch, Lineage lineage) {
        this(key, startId, epoch, lineage, false, StateCopy.Write.NONE);
    }

    public StateClaim(ChildKey key, long startId, long epoch) {
        this(key, startId, epoch, Lineage.UNKNOWN);
    }

    public StateClaim with(Lineage next) {
        return new StateClaim(this.key, this.startId, this.epoch, next, this.onlyStart, this.loaded);
    }

    /** Return the claim for the writes that continue a loaded state. */
    public StateClaim continuing(Lineage history, StateCopy.Write last) {
        return new StateClaim(this.key, this.startId, this.epoch, history, this.onlyStart, last);
    }

    public StateClaim asOnlyStart() {
        return new StateClaim(this.key, this.startId, this.epoch, this.lineage, true, this.loaded);
    }

}
