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
 * The map of states, as {@link StateQueue} needs it: many entries in one operation that
 * waits for the backups. Hazelcast's public interface has that for one entry only.
 */
final class StateMap {

    private final HazelcastInstance hazelcast;

    private final String name;

    StateMap(HazelcastInstance hazelcast, String name) {
        this.hazelcast = hazelcast;
        this.name = name;
    }

    /**
     * Carries out commands, at most one for each child, in one operation for each
     * partition; never blocks, never throws. Answers what is to be known of the states
     * that there are then.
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
            // whoever comes next waits for an answer
            return CompletableFuture.failedFuture(ex);
        }
    }

}
