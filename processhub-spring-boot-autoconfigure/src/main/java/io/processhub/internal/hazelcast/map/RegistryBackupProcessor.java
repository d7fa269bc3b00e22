package io.processhub.internal.hazelcast.map;

import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireType;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes that {@link RegistryEntryProcessor} computed to an entry of the
 * registry map, or to a backup of that entry.
 */
public final class RegistryBackupProcessor
        implements EntryProcessor<Integer, RegistryBucket, Object>, IdentifiedDataSerializable {

    private record Content(Map<ChildKey, @Nullable ChildRecord> changes) {
    }

    private final SortedMap<ChildKey, @Nullable ChildRecord> changes;

    public RegistryBackupProcessor() {
        this(new TreeMap<>());
    }

    public RegistryBackupProcessor(SortedMap<ChildKey, @Nullable ChildRecord> changes) {
        this.changes = changes;
    }

    @Override
    public @Nullable Object process(Map.Entry<Integer, RegistryBucket> entry) {
        RegistryBucket before = entry.getValue();
        entry.setValue(((before == null) ? new RegistryBucket() : before).with(this.changes));
        return null;
    }

    @Override
    public int getFactoryId() {
        return WireType.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return WireType.STORE_ROWS.id();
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
