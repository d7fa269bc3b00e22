package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.processhub.ChildRecord;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.cluster.records.RegistryMap;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.hazelcast.bridge.MapOperations;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RegistryMap} that is backed by a Hazelcast map of {@link RegistryBucket}s. An
 * acknowledged write has reached all backups, unless a backup missed Hazelcast's backup
 * timeout (0.1 to 1.1 s on members that ProcessHub starts). Writes that split-brain
 * protection rejects are retried briefly, because the protection is evaluated only once
 * per heartbeat.
 * <p>
 * This class is thread-safe. Stages may complete on Hazelcast's threads, so dependent
 * actions must be short and must not block.
 */
public final class HazelcastRegistryMap implements RegistryMap {

    /** The default timeout for a response. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(8);

    private final HazelcastInstance hazelcast;

    private final String name;

    private final Duration timeLimit;

    private final Supplier<Duration> roundTrip;

    /** The number of the latest scan, and the lock of the running one. */
    private final AtomicLong scans = new AtomicLong();

    /** Create an instance whose timeout grows with the network's current round trip. */
    public HazelcastRegistryMap(HazelcastInstance hazelcast, String hubId, Duration timeLimit,
            Supplier<Duration> roundTrip) {
        this.hazelcast = hazelcast;
        this.name = name(hubId);
        this.timeLimit = timeLimit;
        this.roundTrip = roundTrip;
    }

    /** Return the name of the map that holds a hub's registry. */
    public static String name(String hubId) {
        return "processhub." + hubId + ".registry";
    }

    @Override
    public CompletionStage<List<@Nullable ChildRecord>> apply(List<RegistryCommand> commands) {
        Map<Integer, List<Integer>> positions = new TreeMap<>();
        for (int i = 0; i < commands.size(); i++) {
            positions.computeIfAbsent(ChildTable.bucketOf(commands.get(i).key()), (bucket) -> new ArrayList<>()).add(i);
        }
        BucketResponses answer = new BucketResponses(commands.stream().map(RegistryCommand::key).toList(),
                positions.size(), this.timeLimit, this.roundTrip);
        send(commands, positions, answer);
        return answer;
    }

    private void send(List<RegistryCommand> commands, Map<Integer, List<Integer>> positions, BucketResponses answer) {
        try {
            IMap<?, ?> map = this.hazelcast.getMap(this.name);
            RejectedWriteRetry refused = RejectedWriteRetry.of(this.hazelcast);
            positions.forEach((bucket, at) -> refused.tryAgain(answer,
                    () -> MapOperations.submit(map, bucket,
                            new RegistryEntryProcessor(at.stream().map(commands::get).toList())),
                    (rows, failure) -> resend(commands, bucket, answer.gather(at, rows, failure), answer)));
        }
        catch (RuntimeException ex) {
            answer.completeExceptionally(ex);
        }
    }

    private void resend(List<RegistryCommand> commands, int bucket, List<Integer> positions, BucketResponses answer) {
        if (!positions.isEmpty() && !answer.isDone()) {
            RejectedWriteRetry.SOON.execute(() -> send(commands, Map.of(bucket, positions), answer));
        }
    }

    @Override
    public CompletionStage<CoordinatorInput.Scanned> scan(RegistryView view, Instant expiredBefore,
            Set<String> others) {
        long number = this.scans.incrementAndGet();
        return CompletableFuture.supplyAsync(() -> {
            // Scans that overlap would add load to a database that is already slow.
            synchronized (this.scans) {
                if (number != this.scans.get()) {
                    throw new CancellationException("a later scan has replaced this one");
                }
                return new RegistryScan(view, expiredBefore.toEpochMilli()).of(this.hazelcast, this.name, others);
            }
        }, Thread.ofVirtual().name(this.name + "-scan")::start);
    }

}
