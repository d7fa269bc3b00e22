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
import io.processhub.internal.hazelcast.wire.StateCommand;
import io.processhub.runtime.StoredState;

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
    CompletionStage<Map<ChildKey, StoredState>> apply(List<StateCommand> commands) {
        try {
            Map<ChildKey, StoredState> states = Collections.synchronizedMap(new HashMap<>());
            return MapOperations
                .<StateCommand, StateKey, StateEntry>submitAll(this.hazelcast.getMap(this.name), commands,
                        (command) -> new StateKey(command.key()), StateEntryProcessor::new,
                        (key, entry) -> states.put(key.child(), entry.state()))
                .thenApply((done) -> states);
        }
        catch (RuntimeException | Error ex) {
            // The next batch waits for this stage to complete.
            return CompletableFuture.failedFuture(ex);
        }
    }

}
