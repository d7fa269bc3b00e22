package io.processhub.internal.hazelcast.map;

import java.io.IOException;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/** A value of the state map. It is never modified once it is in the map. */
public final class StateEntry implements IdentifiedDataSerializable {

    private StoredState state = new StoredState(0, 0, 0, null);

    public StateEntry() {
    }

    public StateEntry(StoredState state) {
        this.state = state;
    }

    static @Nullable StateEntry of(@Nullable StoredState state) {
        return (state == null) ? null : new StateEntry(state);
    }

    public StoredState state() {
        return this.state;
    }

    static @Nullable StoredState stateOf(@Nullable StateEntry entry) {
        return (entry == null) ? null : entry.state;
    }

    @Override
    public int getFactoryId() {
        return WireType.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return WireType.STATE.id();
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        Wire.write(out, this.state);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        this.state = Wire.read(in, StoredState.class);
    }

}
