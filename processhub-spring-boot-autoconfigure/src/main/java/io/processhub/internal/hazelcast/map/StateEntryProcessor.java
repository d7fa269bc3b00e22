package io.processhub.internal.hazelcast.map;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import com.hazelcast.map.EntryProcessor;
import io.processhub.ChildKey;
import io.processhub.internal.hazelcast.wire.WireObject;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.internal.storage.store.StateCommand;
import io.processhub.internal.storage.store.StateCopy;
import org.jspecify.annotations.Nullable;

/**
 * Applies commands to the states of children, at most one command per child. Backups
 * receive the changed states instead of the commands, so they cannot diverge.
 */
public final class StateEntryProcessor extends WireObject<StateEntryProcessor.Content>
        implements EntryProcessor<StateKey, StateEntry, StateEntry> {

    record Content(List<StateCommand> commands) {
    }

    /** Filled by the first call, because deserialization replaces the content. */
    private final Map<ChildKey, StateCommand> commands = new HashMap<>();

    private final Map<ChildKey, @Nullable StateCopy> changes = new HashMap<>();

    public StateEntryProcessor(Collection<StateCommand> commands) {
        super(WireType.APPLY_STATE_COMMANDS, new Content(List.copyOf(commands)));
    }

    /**
     * Apply the command for one child. Returns the command's response, or {@code null} if
     * the child has no state afterward.
     */
    @Override
    public @Nullable StateEntry process(Map.Entry<StateKey, StateEntry> entry) {
        if (this.commands.isEmpty()) {
            content().commands().forEach((each) -> this.commands.put(each.key(), each));
        }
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

}
