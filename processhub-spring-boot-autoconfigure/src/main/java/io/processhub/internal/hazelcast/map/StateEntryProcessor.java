package io.processhub.internal.hazelcast.map;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.processhub.ChildKey;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireSerializable;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.internal.store.StateCommand;
import io.processhub.internal.store.StateCopy;
import org.jspecify.annotations.Nullable;

/**
 * Applies commands to the states of children, at most one command per child. Backups
 * receive the changed states instead of the commands, so they cannot diverge.
 */
public final class StateEntryProcessor implements EntryProcessor<StateKey, StateEntry, StateEntry>, WireSerializable {

    private record Content(List<StateCommand> commands) {
    }

    private final Map<ChildKey, StateCommand> commands = new HashMap<>();

    private final Map<ChildKey, @Nullable StateCopy> changes = new HashMap<>();

    public StateEntryProcessor(Collection<StateCommand> commands) {
        commands.forEach((command) -> this.commands.put(command.key(), command));
    }

    /**
     * Apply the command for one child. Returns the command's response, or {@code null} if
     * the child has no state afterward.
     */
    @Override
    public @Nullable StateEntry process(Map.Entry<StateKey, StateEntry> entry) {
        ChildKey child = entry.getKey().child();
        StateCommand command = Objects.requireNonNull(this.commands.get(child));
        StateEntry stored = entry.getValue();
        StateCopy before = (stored != null) ? stored.copy() : null;
        StateCopy after = StateCopy.apply(command, before);
        if (after != before) {
            this.changes.put(child, after);
            entry.setValue(StateEntry.of(after));
        }
        return (after == null) ? null : new StateEntry(after.responseTo(command, before));
    }

    /**
     * Return the processor that updates the backups, or {@code null} if nothing changed.
     */
    @Override
    @SuppressWarnings({ "unchecked", "rawtypes" })
    public @Nullable EntryProcessor<StateKey, StateEntry, StateEntry> getBackupProcessor() {
        return this.changes.isEmpty() ? null : (EntryProcessor) new StateBackupProcessor(this.changes);
    }

    @Override
    public int getClassId() {
        return WireType.APPLY_STATE_COMMANDS.id();
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        Wire.write(out, new Content(List.copyOf(this.commands.values())));
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        for (StateCommand command : Wire.read(in, Content.class).commands()) {
            this.commands.put(command.key(), command);
        }
    }

}
