package io.processhub.internal.hazelcast.map;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.spi.merge.MergingValue;
import com.hazelcast.spi.merge.SplitBrainMergePolicy;
import io.processhub.internal.hazelcast.wire.WireSerializable;
import io.processhub.internal.hazelcast.wire.WireType;
import org.jspecify.annotations.Nullable;

/**
 * Merges the state maps after a network partition. An existing state wins over one that
 * began empty, and a deletion wins over the states that preceded it. Public because
 * Hazelcast instantiates it by name; use it only for state maps.
 */
public final class NewerStateMergePolicy
        implements SplitBrainMergePolicy<Object, MergingValue<Object>, Object>, WireSerializable {

    @Override
    public @Nullable Object merge(@Nullable MergingValue<Object> merging, @Nullable MergingValue<Object> existing) {
        StateEntry ours = entry(existing);
        StateEntry theirs = entry(merging);
        if (ours == null || theirs == null) {
            return (theirs != null) ? StateEntry.merged(theirs.copy()) : ours;
        }
        return StateEntry.merged(ours.copy().merge(theirs.copy()));
    }

    private static @Nullable StateEntry entry(@Nullable MergingValue<Object> value) {
        return (value == null) ? null : (StateEntry) value.getDeserializedValue();
    }

    @Override
    public int getClassId() {
        return WireType.STATE_MERGE_POLICY.id();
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
