package io.processhub.internal.hazelcast.map;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import io.processhub.ChildKey;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.internal.store.StateCopy;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes that {@link StateEntryProcessor} computed to the backups. Other
 * entries are left unchanged.
 */
public final class StateBackupProcessor
        implements EntryProcessor<StateKey, StateEntry, Object>, IdentifiedDataSerializable {

    private record Content(Map<ChildKey, @Nullable StateCopy> changes) {
    }

    private final Map<ChildKey, @Nullable StateCopy> changes;

    public StateBackupProcessor() {
        this(new HashMap<>());
    }

    public StateBackupProcessor(Map<ChildKey, @Nullable StateCopy> changes) {
        this.changes = changes;
    }

    @Override
    public @Nullable Object process(Map.Entry<StateKey, StateEntry> entry) {
        ChildKey child = entry.getKey().child();
        if (this.changes.containsKey(child)) {
            entry.setValue(StateEntry.of(this.changes.get(child)));
        }
        return null;
    }

    @Override
    public int getFactoryId() {
        return WireType.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return WireType.STORE_STATES.id();
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        Wire.write(out, new Content(this.changes));
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        this.changes.putAll(Wire.read(in, Content.class).changes());
    }

}
