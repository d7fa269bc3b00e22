package io.processhub.internal.hazelcast.map;

import java.io.IOException;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireSerializable;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.internal.store.Lineage;
import io.processhub.internal.store.StateCopy;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/** A value of the state map. It is never modified once it is in the map. */
public final class StateEntry implements WireSerializable {

    private StateCopy copy = StateCopy.of(new StoredState(0, 0, 0, null));

    private boolean merged;

    public StateEntry() {
    }

    /** Create the entry for a state from the database. */
    public StateEntry(StoredState state) {
        this(StateCopy.of(state, Lineage.RELOADED));
    }

    public StateEntry(StateCopy copy) {
        this.copy = copy;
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
        return this.copy;
    }

    public StoredState state() {
        return this.copy.state();
    }

    @Override
    public int getClassId() {
        return WireType.STATE.id();
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        Wire.write(out, this.copy);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        this.copy = Wire.read(in, StateCopy.class);
    }

}
