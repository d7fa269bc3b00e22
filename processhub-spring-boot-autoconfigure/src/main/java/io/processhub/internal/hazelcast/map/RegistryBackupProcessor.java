package io.processhub.internal.hazelcast.map;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import com.hazelcast.map.EntryProcessor;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.hazelcast.wire.WireObject;
import io.processhub.internal.hazelcast.wire.WireType;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes that {@link RegistryEntryProcessor} computed to an entry of the
 * registry map, or to a backup of that entry.
 */
public final class RegistryBackupProcessor extends WireObject<RegistryBackupProcessor.Content>
        implements EntryProcessor<Integer, RegistryBucket, Object> {

    record Content(Map<ChildKey, @Nullable ChildRecord> changes) {
    }

    public RegistryBackupProcessor(SortedMap<ChildKey, @Nullable ChildRecord> changes) {
        super(WireType.STORE_ROWS, new Content(changes));
    }

    @Override
    public @Nullable Object process(Map.Entry<Integer, RegistryBucket> entry) {
        RegistryBucket before = entry.getValue();
        entry.setValue(((before == null) ? new RegistryBucket() : before).with(new TreeMap<>(content().changes())));
        return null;
    }

}
