package io.processhub.internal.hazelcast.map;

import java.util.Map;

import com.hazelcast.map.EntryProcessor;
import io.processhub.ChildKey;
import io.processhub.internal.hazelcast.wire.WireObject;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.internal.storage.store.StateCopy;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes that {@link StateEntryProcessor} computed to the backups. Other
 * entries are left unchanged.
 */
public final class StateBackupProcessor extends WireObject<StateBackupProcessor.Content>
        implements EntryProcessor<StateKey, StateEntry, Object> {

    record Content(Map<ChildKey, @Nullable StateCopy> changes) {
    }

    public StateBackupProcessor(Map<ChildKey, @Nullable StateCopy> changes) {
        super(WireType.STORE_STATES, new Content(changes));
    }

    @Override
    public @Nullable Object process(Map.Entry<StateKey, StateEntry> entry) {
        ChildKey child = entry.getKey().child();
        if (content().changes().containsKey(child)) {
            entry.setValue(StateEntry.of(content().changes().get(child)));
        }
        return null;
    }

}
