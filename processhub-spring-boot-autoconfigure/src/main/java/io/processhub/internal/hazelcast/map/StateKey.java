package io.processhub.internal.hazelcast.map;

import com.hazelcast.partition.PartitionAware;
import io.processhub.ChildKey;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.hazelcast.wire.WireObject;
import io.processhub.internal.hazelcast.wire.WireType;

/**
 * A key of the state map. It places a child's state in the same partition as its registry
 * record, so that one operation can process the states of children that move together.
 */
public final class StateKey extends WireObject<String> implements PartitionAware<Integer> {

    public StateKey() {
        super(WireType.STATE_KEY, "");
    }

    public StateKey(ChildKey child) {
        super(WireType.STATE_KEY, child.value());
    }

    ChildKey child() {
        return ChildKey.of(content());
    }

    @Override
    public Integer getPartitionKey() {
        return ChildTable.bucketOf(child());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StateKey key && content().equals(key.content());
    }

    @Override
    public int hashCode() {
        return content().hashCode();
    }

    @Override
    public String toString() {
        return content();
    }

}
