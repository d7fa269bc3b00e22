package io.processhub.internal.hazelcast.map;

import io.processhub.internal.hazelcast.wire.WireObject;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.internal.storage.store.Lineage;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/** A value of the state map. It is never modified once it is in the map. */
public final class StateEntry extends WireObject<StateCopy> {

    private boolean merged;

    public StateEntry() {
        this(StateCopy.of(new StoredState(0, 0, 0, null)));
    }

    /** Create the entry for a state from the database. */
    public StateEntry(StoredState state) {
        this(StateCopy.of(state, Lineage.RELOADED));
    }

    public StateEntry(StateCopy copy) {
        super(WireType.STATE, copy);
    }

    /** Create the entry for the result of a merge. */
    public static StateEntry merged(StateCopy copy) {
        StateEntry entry = new StateEntry(copy);
        entry.merged = true;
        return entry;
    }

    /** Return whether a merge on this member has produced this entry. */
    boolean isMerged() {
        return this.merged;
    }

    static @Nullable StateEntry of(@Nullable StateCopy copy) {
        return (copy == null) ? null : new StateEntry(copy);
    }

    public StateCopy copy() {
        return content();
    }

    public StoredState state() {
        return content().state();
    }

}
