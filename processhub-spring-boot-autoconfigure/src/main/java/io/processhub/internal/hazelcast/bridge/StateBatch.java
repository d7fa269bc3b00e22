package io.processhub.internal.hazelcast.bridge;

import java.util.Set;

import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.impl.operation.MultipleEntryOperation;
import io.processhub.internal.hazelcast.wire.WireType;

/**
 * Executes state commands on entries in one partition. Unlike Hazelcast's own multi-entry
 * operation, it responds only after the backups have acknowledged it.
 */
public final class StateBatch extends MultipleEntryOperation {

    public StateBatch() {
    }

    StateBatch(String map, Set<Data> keys, EntryProcessor<?, ?, ?> commands) {
        super(map, keys, commands);
    }

    @Override
    public int getSyncBackupCount() {
        return this.mapContainer.getBackupCount();
    }

    @Override
    public int getAsyncBackupCount() {
        return this.mapContainer.getAsyncBackupCount();
    }

    @Override
    public int getFactoryId() {
        return WireType.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return WireType.STATE_BATCH.id();
    }

}
