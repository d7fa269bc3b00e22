package io.processhub.internal.hazelcast.bridge;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;

import com.hazelcast.core.EntryView;
import com.hazelcast.internal.partition.IPartition;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.IMap;
import com.hazelcast.map.impl.MapEntries;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.operation.GetEntryViewOperation;
import com.hazelcast.map.impl.proxy.MapProxyImpl;
import com.hazelcast.spi.impl.NodeEngine;
import org.jspecify.annotations.Nullable;

/**
 * Runs Hazelcast entry processors without blocking. Every callback on a Hazelcast future
 * is given an explicit executor. On a machine with one or two CPUs, the default executor
 * would start a platform thread for each callback, which would double the time that
 * migrations take.
 */
public final class MapOperations {

    private MapOperations() {
    }

    /** Process one entry, like {@link IMap#submitToKey}. */
    public static <R extends @Nullable Object> CompletionStage<R> submit(IMap<?, ?> map, Object key,
            EntryProcessor<?, ?, R> processor) {
        MapProxyImpl<?, ?> proxy = (MapProxyImpl<?, ?>) map;
        return proxy.executeOnKeyInternal(key, processor)
            .thenApplyAsync((result) -> proxy.getNodeEngine().<R>toObject(result), Thread::startVirtualThread);
    }

    /**
     * Process many entries with one operation per partition, and wait for the backups.
     * @param commands at most one for each key
     * @param strict whether to fail if a backup does not acknowledge in time
     * @param processor creates the processor for the commands of one partition
     * @param results receives the result for each key, possibly from several threads
     */
    public static <C, K, R> CompletionStage<Void> submitAll(IMap<?, ?> map, List<C> commands, boolean strict,
            Function<C, K> keyOf, Function<List<C>, EntryProcessor<K, ?, R>> processor, BiConsumer<K, R> results) {
        NodeEngine node = ((MapProxyImpl<?, ?>) map).getNodeEngine();
        Map<Integer, Map<Data, C>> partitions = new HashMap<>();
        for (C command : commands) {
            Data key = node.toData(keyOf.apply(command));
            partitions.computeIfAbsent(node.getPartitionService().getPartitionId(key), (id) -> new HashMap<>())
                .put(key, command);
        }
        return CompletableFuture.allOf(partitions.entrySet().stream().map((partition) -> {
            Map<Data, C> batch = partition.getValue();
            return invoke(node, partition.getKey(), strict,
                    new StateBatch(map.getName(), batch.keySet(), processor.apply(List.copyOf(batch.values()))),
                    results);
        }).toArray(CompletableFuture[]::new));
    }

    /**
     * Read a key on each member that holds a synchronous backup of it. Nothing is loaded
     * from a map store.
     * @return a future for each backup, with an empty result if it lacks the key
     */
    public static <V> List<CompletableFuture<Optional<V>>> readBackups(IMap<?, V> map, Object key) {
        MapProxyImpl<?, ?> proxy = (MapProxyImpl<?, ?>) map;
        NodeEngine node = proxy.getNodeEngine();
        Data data = node.toData(key);
        IPartition partition = node.getPartitionService()
            .getPartition(node.getPartitionService().getPartitionId(data), false);
        List<CompletableFuture<Optional<V>>> values = new ArrayList<>();
        for (int replica = 1; replica <= node.getConfig().findMapConfig(map.getName()).getBackupCount(); replica++) {
            if (partition.getReplicaAddress(replica) != null) {
                values.add(node.getOperationService()
                    .createInvocationBuilder(MapService.SERVICE_NAME, new GetEntryViewOperation(map.getName(), data),
                            partition.getPartitionId())
                    .setAsync()
                    .setReplicaIndex(replica)
                    .setTryCount(1)
                    .<EntryView<?, ?>>invoke()
                    .thenApplyAsync(
                            (entry) -> Optional.ofNullable(entry).map((found) -> node.<V>toObject(found.getValue())),
                            Thread::startVirtualThread));
            }
        }
        return values;
    }

    private static <K, R> CompletableFuture<Void> invoke(NodeEngine node, int partition, boolean strict,
            StateBatch batch, BiConsumer<K, R> results) {
        return node.getOperationService()
            .createInvocationBuilder(MapService.SERVICE_NAME, batch, partition)
            // The next batch is sent from one of Hazelcast's response threads, which may
            // make only asynchronous calls.
            .setAsync()
            .setFailOnIndeterminateOperationState(strict)
            .<MapEntries>invoke()
            .thenAcceptAsync((entries) -> {
                for (Map.Entry<Data, Data> entry : entries.entries()) {
                    results.accept(node.<K>toObject(entry.getKey()), node.<R>toObject(entry.getValue()));
                }
            }, Thread::startVirtualThread);
    }

}
