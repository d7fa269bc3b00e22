package io.processhub.internal.hazelcast.map;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
import io.processhub.internal.protocol.RegistryCommand;
import org.jspecify.annotations.Nullable;

/**
 * Applies commands atomically to the records of one {@link RegistryBucket}. Backups
 * receive the changed records instead of the commands, so they cannot diverge.
 */
public final class RegistryEntryProcessor
        implements EntryProcessor<Integer, RegistryBucket, RowList>, IdentifiedDataSerializable {

    private record Content(List<RegistryCommand> commands) {
    }

    private List<RegistryCommand> commands;

    private @Nullable RegistryBackupProcessor stored;

    public RegistryEntryProcessor() {
        this(List.of());
    }

    public RegistryEntryProcessor(List<RegistryCommand> commands) {
        this.commands = commands;
    }

    @Override
    public RowList process(Map.Entry<Integer, RegistryBucket> entry) {
        RegistryBucket bucket = entry.getValue();
        SortedMap<ChildKey, @Nullable ChildRecord> changes = new TreeMap<>();
        List<@Nullable ChildRecord> rows = new ArrayList<>(this.commands.size());
        for (RegistryCommand command : this.commands) {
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

    @Override
    public int getFactoryId() {
        return WireType.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return WireType.APPLY_COMMANDS.id();
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        Wire.write(out, new Content(this.commands));
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        this.commands = Wire.read(in, Content.class).commands();
    }

}
