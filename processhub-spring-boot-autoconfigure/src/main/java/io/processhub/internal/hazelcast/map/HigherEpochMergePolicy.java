package io.processhub.internal.hazelcast.map;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.spi.merge.MergingValue;
import com.hazelcast.spi.merge.SplitBrainMergePolicy;
import io.processhub.internal.hazelcast.wire.WireSerializable;
import io.processhub.internal.hazelcast.wire.WireType;
import org.jspecify.annotations.Nullable;

/**
 * Merges the registry maps after a network partition. If both sides have a record for a
 * child, the newer record wins. Records that exist on only one side are retained. Public
 * because Hazelcast instantiates it by name; use it only for registry maps.
 */
public final class HigherEpochMergePolicy
        implements SplitBrainMergePolicy<Object, MergingValue<Object>, Object>, WireSerializable {

    @Override
    public @Nullable Object merge(@Nullable MergingValue<Object> merging, @Nullable MergingValue<Object> existing) {
        RegistryBucket ours = bucket(existing);
        RegistryBucket theirs = bucket(merging);
        if (ours == null || theirs == null) {
            return (theirs != null) ? theirs.asMerged() : ours;
        }
        return ours.mergedWith(theirs);
    }

    private static @Nullable RegistryBucket bucket(@Nullable MergingValue<Object> value) {
        return (value == null) ? null : (RegistryBucket) value.getDeserializedValue();
    }

    @Override
    public int getClassId() {
        return WireType.MERGE_POLICY.id();
    }

    @Override
    public void writeData(ObjectDataOutput out) {
        // Stateless.
    }

    @Override
    public void readData(ObjectDataInput in) {
        // Stateless.
    }

}
