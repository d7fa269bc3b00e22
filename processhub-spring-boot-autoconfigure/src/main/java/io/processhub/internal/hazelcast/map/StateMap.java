package io.processhub.internal.hazelcast.map;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildKey;
import io.processhub.internal.hazelcast.bridge.MapOperations;
import io.processhub.internal.runtime.AlarmIndex;
import io.processhub.internal.runtime.StateCommand;
import io.processhub.internal.runtime.StateQueue;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * Executes the batches of a {@link StateQueue} on the state map, and waits for the
 * backups.
 */
final class StateMap {

    private final HazelcastInstance hazelcast;

    private final String name;

    StateMap(HazelcastInstance hazelcast, String name) {
        this.hazelcast = hazelcast;
        this.name = name;
    }

    /**
     * Execute commands, at most one per child, with one operation per partition. Never
     * blocks or throws.
     * @return each command's response, by child
     */
    CompletionStage<Map<ChildKey, StoredState>> apply(List<StateCommand> commands, boolean strict) {
        try {
            Map<ChildKey, StoredState> states = Collections.synchronizedMap(new HashMap<>());
            return MapOperations
                .<StateCommand, StateKey, StateEntry>submitAll(this.hazelcast.getMap(this.name), commands, strict,
                        (command) -> new StateKey(command.key()), StateEntryProcessor::new,
                        (key, entry) -> states.put(key.child(), entry.state()))
                .thenApply((done) -> states);
        }
        catch (RuntimeException | Error ex) {
            // Return the failure instead of throwing it, because the next batch is sent
            // only when the returned stage completes.
            return CompletableFuture.failedFuture(ex);
        }
    }

    /** Read one entry. Blocks. */
    @Nullable StoredState get(ChildKey child) {
        StateEntry entry = this.hazelcast.<StateKey, StateEntry>getMap(this.name).get(new StateKey(child));
        return (entry != null) ? entry.state() : null;
    }

    AlarmIndex openAlarmIndex() {
        return new MapAlarmIndex(this.hazelcast, this.name);
    }

}
