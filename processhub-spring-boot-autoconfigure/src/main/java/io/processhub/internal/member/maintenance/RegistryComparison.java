package io.processhub.internal.member.maintenance;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.cluster.records.RegistryMap;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.DurableRecords;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.protocol.StartFencing;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.storage.store.DurableStateStore;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * Corrects the differences between the registry and its table that a partition, a lost
 * response or a restore leaves. Used by one thread.
 */
public final class RegistryComparison {

    private static final Logger log = EscapingLogger.of(RegistryComparison.class);

    private static final int BUCKETS_PER_POLL = 32;

    private final ChildTable table;

    private final DurableStateStore states;

    private final RegistryView view;

    private final RegistryMap map;

    private final Consumer<CoordinatorInput> signals;

    /**
     * The stored records that differed in the previous poll. Only a lasting difference is
     * corrected, because a change may be in flight.
     */
    private Map<ChildKey, Optional<ChildRecord>> differing = Map.of();

    private int nextBucket;

    /** Rotates, so that buckets that stay suspect do not hide the others. */
    private int first;

    public RegistryComparison(DurableStateStore states, RegistryView view, RegistryMap map,
            Consumer<CoordinatorInput> signals) {
        this.table = Objects.requireNonNull(states.children());
        this.states = states;
        this.view = view;
        this.map = map;
        this.signals = signals;
    }

    void suspectAll() {
        IntStream.range(0, ChildTable.BUCKETS).forEach(this.table.suspectBuckets()::add);
    }

    void suspectNext() {
        this.nextBucket = (this.nextBucket + 1) % ChildTable.BUCKETS;
        this.table.suspectBuckets().add(this.nextBucket);
    }

    void poll() {
        Map<ChildKey, Optional<ChildRecord>> earlier = this.differing;
        this.differing = new HashMap<>();
        earlier.keySet()
            .stream()
            .collect(Collectors.groupingBy(ChildTable::bucketOf))
            .forEach((bucket, keys) -> correct(bucket, keys, earlier));
        Set<Integer> buckets = IntStream.range(this.first, this.first + ChildTable.BUCKETS)
            .mapToObj((i) -> i % ChildTable.BUCKETS)
            .filter(this.table.suspectBuckets()::contains)
            .limit(BUCKETS_PER_POLL)
            .collect(Collectors.toSet());
        this.first = (this.first + BUCKETS_PER_POLL) % ChildTable.BUCKETS;
        if (this.table.suspectBuckets().removeAll(buckets)) {
            compare(buckets);
        }
    }

    private void compare(Set<Integer> buckets) {
        Map<ChildKey, Optional<ChildRecord>> rows = new HashMap<>();
        this.view.forEach((known) -> {
            if (DurableRecords.isDurable(known) && buckets.contains(ChildTable.bucketOf(known.key()))) {
                rows.put(known.key(), Optional.empty());
            }
        });
        this.table.load(buckets).forEach((stored) -> rows.put(stored.key(), Optional.of(stored)));
        rows.forEach((key, row) -> {
            ChildRecord stored = row.orElse(null);
            ChildRecord known = this.view.get(key);
            if (StartFencing.lacks(stored, known) || StartFencing.adoption(stored, known) != null) {
                this.differing.put(key, row);
            }
            else if (stored != null && stored.isRemoved() && (known == null || known.isSettled())) {
                // The member that stopped the child may have failed to delete its state.
                this.states.deleteRow(key, stored.startId());
            }
        });
    }

    private void correct(int bucket, List<ChildKey> keys, Map<ChildKey, Optional<ChildRecord>> earlier) {
        // Read the memory first, because a change reaches it only after the database.
        Map<ChildKey, ChildRecord> known = new HashMap<>();
        Stream
            .concat(apply(keys.stream().map(RegistryCommand::read).toList()).stream(),
                    keys.stream().flatMap((key) -> Stream.ofNullable(this.view.get(key))))
            .forEach((row) -> known.merge(row.key(), row, (one, other) -> one.isNewerThan(other) ? one : other));
        Map<ChildKey, ChildRecord> stored = this.table.find(keys);
        List<ChildRecord> lost = new ArrayList<>();
        List<RegistryCommand> adopted = new ArrayList<>();
        for (ChildKey key : keys) {
            if (!Optional.ofNullable(stored.get(key)).equals(earlier.get(key))) {
                this.table.suspectBuckets().add(bucket);
            }
            else if (StartFencing.lacks(stored.get(key), known.get(key))) {
                lost.add(Objects.requireNonNull(known.get(key)));
            }
            else {
                Optional.ofNullable(StartFencing.adoption(stored.get(key), known.get(key))).ifPresent(adopted::add);
                ChildRecord replaced = known.get(key);
                if (replaced != null && StartFencing.hasEnded(stored.get(key), replaced.startId(), replaced.epoch())) {
                    this.states.deleteRow(key, replaced.startId());
                }
            }
        }
        if (!lost.isEmpty()) {
            this.table.save(bucket, lost, List.of(), known);
            suspectAll();
            log.info("Stored {} registry records again that the database had lost, such as that of child {}.",
                    lost.size(), lost.getFirst().key());
        }
        if (!adopted.isEmpty()) {
            this.signals.accept(new CoordinatorInput.Scanned(apply(adopted), List.of(), List.of()));
            this.table.suspectBuckets().add(bucket);
            log.info("Updated {} outdated registry records from the database, such as that of child {}.",
                    adopted.size(), adopted.getFirst().key());
        }
    }

    private List<ChildRecord> apply(List<RegistryCommand> commands) {
        return this.map.apply(commands).toCompletableFuture().join().stream().flatMap(Stream::ofNullable).toList();
    }

}
