package io.processhub.internal.storage.state;

import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link CheckpointWriter} last read or wrote, for a comparison with the store.
 *
 * @param claim the writer's claim, with its lineage
 * @param bytes the state, or {@code null} if there is none or it is not retained
 */
record WrittenState(StateClaim claim, long version, byte @Nullable [] bytes) {

    /** The result of a comparison. */
    enum Finding {

        /** The store has this state or a later one of the same writer. */
        INTACT,

        /** The map has lost the state, which can be written again. */
        LOST,

        /** Another claim owns the state, or it is lost and cannot be written again. */
        REPLACED

    }

    /**
     * Compare this state with the store's entry.
     * @param inRow whether the entry is a row, which is never restored from memory
     */
    Finding compareWith(@Nullable StateCopy entry, boolean inRow) {
        if (entry == null) {
            return Finding.LOST;
        }
        long epoch = this.claim.epoch();
        if (entry.isOpenedBy(epoch, this.claim.lineage()) && entry.version() >= this.version) {
            return Finding.INTACT;
        }
        return (entry.epoch() > epoch || this.bytes == null || inRow) ? Finding.REPLACED : Finding.LOST;
    }

}
