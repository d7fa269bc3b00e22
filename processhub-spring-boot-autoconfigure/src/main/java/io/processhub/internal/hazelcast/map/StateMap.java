package io.processhub.internal.hazelcast.map;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.impl.MapEntries;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.proxy.MapProxyImpl;
import com.hazelcast.spi.impl.NodeEngine;
import io.processhub.ChildKey;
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
            NodeEngine node = ((MapProxyImpl<?, ?>) this.hazelcast.getMap(this.name)).getNodeEngine();
            Map<Integer, Map<Data, StateCommand>> parts = new HashMap<>();
            for (StateCommand command : commands) {
                Data key = node.toData(new StateKey(command.key()));
                parts.computeIfAbsent(node.getPartitionService().getPartitionId(key), (part) -> new HashMap<>())
                    .put(key, command);
            }
            Map<ChildKey, StoredState> states = Collections.synchronizedMap(new HashMap<>());
            return CompletableFuture
                .allOf(parts.entrySet()
                    .stream()
                    .map((part) -> apply(node, part.getKey(), part.getValue(), states))
                    .toArray(CompletableFuture[]::new))
                .thenApply((done) -> states);
        }
        catch (RuntimeException | Error ex) {
            // whoever comes next waits for an answer
            return CompletableFuture.failedFuture(ex);
        }
    }

    /**
     * Whatever follows a future of Hazelcast has to name its executor: on one or two
     * processors the default one starts a platform thread each time.
     */
    private CompletableFuture<?> apply(NodeEngine node, int partition, Map<Data, StateCommand> commands,
            Map<ChildKey, StoredState> answers) {
        StateBatch batch = new StateBatch(this.name, commands.keySet(),
                new StateEntryProcessor(List.copyOf(commands.values())));
        return node.getOperationService()
            .createInvocationBuilder(MapService.SERVICE_NAME, batch, partition)
            // also from the threads that tell of answers: they send the next batch
            .setAsync()
            .<MapEntries>invoke()
            .thenAcceptAsync((entries) -> answers.putAll(read(node, entries)), Thread::startVirtualThread);
    }

    private static Map<ChildKey, StoredState> read(NodeEngine node, MapEntries entries) {
        Map<ChildKey, StoredState> states = new HashMap<>();
        for (Map.Entry<Data, Data> entry : entries.entries()) {
            StateKey key = node.toObject(entry.getKey());
            StateEntry state = node.toObject(entry.getValue());
            states.put(key.child(), state.state());
        }
        return states;
    }

}
