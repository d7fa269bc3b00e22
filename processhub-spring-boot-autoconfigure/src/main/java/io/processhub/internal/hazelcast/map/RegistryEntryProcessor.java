package io.processhub.internal.hazelcast.map;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import com.hazelcast.map.EntryProcessor;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.hazelcast.wire.WireObject;
import io.processhub.internal.hazelcast.wire.WireType;
import org.jspecify.annotations.Nullable;

/**
 * Applies commands atomically to the records of one {@link RegistryBucket}. Backups
 * receive the changed records instead of the commands, so they cannot diverge.
 */
public final class RegistryEntryProcessor extends WireObject<RegistryEntryProcessor.Content>
        implements EntryProcessor<Integer, RegistryBucket, RowList> {

    record Content(List<RegistryCommand> commands) {
    }

    private @Nullable RegistryBackupProcessor stored;

    public RegistryEntryProcessor(List<RegistryCommand> commands) {
        super(WireType.APPLY_COMMANDS, new Content(commands));
    }

    @Override
    public RowList process(Map.Entry<Integer, RegistryBucket> entry) {
        RegistryBucket bucket = entry.getValue();
        SortedMap<ChildKey, @Nullable ChildRecord> changes = new TreeMap<>();
        List<@Nullable ChildRecord> rows = new ArrayList<>(content().commands().size());
        for (RegistryCommand command : content().commands()) {
            ChildRecord before = (bucket == null) ? null : bucket.row(command.key());
            ChildRecord after = command.apply(before);
            if (after != before) {
                changes.put(command.key(), after);
            }
            rows.add(after);
        }
        this.stored = changes.isEmpty() ? null : new RegistryBackupProcessor(changes);
        if (this.stored != null) {
            this.stored.process(entry);
        }
        return new RowList(rows);
    }

    /**
     * Return the processor that updates the backups, or {@code null} if nothing changed.
     */
    @Override
    @SuppressWarnings({ "unchecked", "rawtypes" })
    public @Nullable EntryProcessor<Integer, RegistryBucket, RowList> getBackupProcessor() {
        return (EntryProcessor) this.stored;
    }

}
