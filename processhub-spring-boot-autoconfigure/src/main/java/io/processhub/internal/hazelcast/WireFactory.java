package io.processhub.internal.hazelcast;

import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;

import com.hazelcast.nio.serialization.DataSerializableFactory;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import io.processhub.internal.hazelcast.bridge.Delivery;
import io.processhub.internal.hazelcast.bridge.StateBatch;
import io.processhub.internal.hazelcast.bridge.Suspicion;
import io.processhub.internal.hazelcast.map.DueAlarmPredicate;
import io.processhub.internal.hazelcast.map.EntityScan;
import io.processhub.internal.hazelcast.map.HigherEpochMergePolicy;
import io.processhub.internal.hazelcast.map.NewerStateMergePolicy;
import io.processhub.internal.hazelcast.map.ReadIfDifferent;
import io.processhub.internal.hazelcast.map.RegistryBackupProcessor;
import io.processhub.internal.hazelcast.map.RegistryBucket;
import io.processhub.internal.hazelcast.map.RegistryEntryProcessor;
import io.processhub.internal.hazelcast.map.RowList;
import io.processhub.internal.hazelcast.map.StateBackupProcessor;
import io.processhub.internal.hazelcast.map.StateEntry;
import io.processhub.internal.hazelcast.map.StateEntryProcessor;
import io.processhub.internal.hazelcast.map.StateKey;
import io.processhub.internal.hazelcast.wire.WireType;

/** Creates the empty instances into which Hazelcast deserializes. */
public final class WireFactory implements DataSerializableFactory {

    @Override
    public IdentifiedDataSerializable create(int id) {
        return switch (WireType.of(id)) {
            case BUCKET -> new RegistryBucket();
            case APPLY_COMMANDS -> new RegistryEntryProcessor(List.of());
            case STORE_ROWS -> new RegistryBackupProcessor(new TreeMap<>());
            case ROW_LIST -> new RowList(List.of());
            case DELIVERY -> new Delivery();
            case MERGE_POLICY -> new HigherEpochMergePolicy();
            case STATE -> new StateEntry();
            case STATE_BATCH -> new StateBatch();
            case APPLY_STATE_COMMANDS -> new StateEntryProcessor(List.of());
            case STORE_STATES -> new StateBackupProcessor(new HashMap<>());
            case STATE_MERGE_POLICY -> new NewerStateMergePolicy();
            case READ_IF_DIFFERENT -> new ReadIfDifferent(0);
            case STATE_KEY -> new StateKey();
            case DUE_ALARM_PREDICATE -> new DueAlarmPredicate(0);
            case ENTITY_SCAN -> new EntityScan();
            case SUSPICION -> new Suspicion();
        };
    }

}
