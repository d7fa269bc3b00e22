package io.processhub.internal.hazelcast.map;

import java.io.IOException;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.partition.PartitionAware;
import io.processhub.ChildKey;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireSerializable;
import io.processhub.internal.hazelcast.wire.WireType;

/**
 * A key of the state map. It places a child's state in the same partition as its registry
 * record, so that one operation can process the states of children that move together.
 */
public final class StateKey implements PartitionAware<Integer>, WireSerializable {

    private String child = "";

    public StateKey() {
    }

    public StateKey(ChildKey child) {
        this.child = child.value();
    }

    ChildKey child() {
        return ChildKey.of(this.child);
    }

    @Override
    public Integer getPartitionKey() {
        return RegistryBucket.of(child());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StateKey key && this.child.equals(key.child);
    }

    @Override
    public int hashCode() {
        return this.child.hashCode();
    }

    @Override
    public String toString() {
        return this.child;
    }

    @Override
    public int getClassId() {
        return WireType.STATE_KEY.id();
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        Wire.write(out, this.child);
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        this.child = Wire.read(in, String.class);
    }

}
