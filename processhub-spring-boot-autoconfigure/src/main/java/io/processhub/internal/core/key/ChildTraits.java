package io.processhub.internal.core.key;

import io.processhub.ChildKey;

/**
 * How the registry, the voters and the stores treat a child. The traits follow from the
 * key, so that every node knows them even if it does not have the child's class.
 *
 * @param startsOnDemand whether any call starts the child
 * @param stateOutlivesRecord whether the state is retained when the record is removed
 * @param neverOverlaps whether there is one instance under every strategy, even during a
 * move
 * @param reservedEpochs how many epochs after its own a claim may use
 */
public record ChildTraits(boolean startsOnDemand, boolean stateOutlivesRecord, boolean neverOverlaps,
        int reservedEpochs) {

    private static final ChildTraits ORDINARY = new ChildTraits(false, false, false, 0);

    private static final ChildTraits SCHEDULE = new ChildTraits(false, false, true, 0);

    private static final ChildTraits ENTITY = new ChildTraits(true, true, true, 0);

    private static final ChildTraits RANGE = new ChildTraits(true, true, true, EntityRanges.EPOCHS);

    public static ChildTraits of(ChildKey key) {
        if (EntityRanges.isRange(key)) {
            return RANGE;
        }
        return EntityKeys.isEntity(key) ? ENTITY : ScheduleKeys.isSchedule(key.value()) ? SCHEDULE : ORDINARY;
    }

    /**
     * Return the highest epoch that may have been used under a claim with the given one.
     */
    public static long lastEpoch(ChildKey key, long epoch) {
        return epoch + of(key).reservedEpochs();
    }

    /**
     * Return the start ID under which the state is stored, given that of the registry
     * record.
     */
    public long stateStartId(long startId) {
        return this.stateOutlivesRecord ? EntityKeys.START_ID : startId;
    }

}
