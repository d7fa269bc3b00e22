package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.DurableRecords;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.protocol.StartFencing;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The durable table of children, which both sides of a partition share. It checks that no
 * child has two starts at once, and that no stop is undone.
 */
final class SimChildTable {

    private final Simulation simulation;

    private final Map<ChildKey, ChildRecord> rows = new TreeMap<>();

    private final Map<ChildKey, Long> current = new HashMap<>();

    private final Set<List<Object>> stopped = new HashSet<>();

    SimChildTable(Simulation simulation) {
        this.simulation = simulation;
        compareLater();
    }

    /**
     * Store a change as {@code JdbcChildTable} does, and return whether it is accepted.
     */
    boolean save(RegistryCommand command, @Nullable ChildRecord before, @Nullable ChildRecord after) {
        if (after == null || !DurableRecords.mustPersist(before, after)) {
            return true;
        }
        ChildRecord stored = this.rows.get(after.key());
        ChildRecord next = (this.simulation.bug() == Bug.SECOND_START_STORED && stored != null
                && RegistryStore.mayReplace(stored, after)) ? after : StartFencing.merge(stored, before, after);
        if (next == null) {
            return false;
        }
        List<Object> start = List.of(next.key(), next.startId());
        if (next.isRemoved()) {
            this.stopped.add(start);
            this.current.remove(next.key(), next.startId());
        }
        else if (this.current.computeIfAbsent(next.key(), (_) -> next.startId()) != next.startId()) {
            throw new AssertionError("two starts of one child can commit: " + stored + " and " + next);
        }
        else if (this.stopped.remove(start) && !(command instanceof RegistryCommand.Create)) {
            // Only a start request that is still pending may follow a stop.
            throw new AssertionError("a stop was undone: " + stored + " became " + next);
        }
        this.rows.put(next.key(), DurableRecords.recovered(next.spec(), next.epoch(), next.version(), next.startId(),
                next.removedAt(), next.revision()));
        return true;
    }

    boolean hasEnded(SimChild child) {
        return StartFencing.hasEnded(this.rows.get(child.key()), child.startId(), child.epoch());
    }

    private void compareLater() {
        this.simulation.scheduler().after(Duration.ofSeconds(3), () -> {
            this.simulation.sides()
                .all()
                .forEach((side) -> side.alive()
                    .stream()
                    .filter((node) -> !node.isPaused())
                    .limit(1)
                    .forEach(this::compare));
            compareLater();
        });
    }

    /** Correct a member's records as {@code RegistryComparison} does. */
    private void compare(SimNode node) {
        for (ChildRecord stored : List.copyOf(this.rows.values())) {
            ChildRecord known = Stream.of(node.view().get(stored.key()), node.side().map().row(stored.key()))
                .filter(Objects::nonNull)
                .reduce((one, other) -> one.isNewerThan(other) ? one : other)
                .orElse(null);
            RegistryCommand command = StartFencing.adoption(stored, known);
            if (command != null) {
                node.side()
                    .map()
                    .apply(node, command, (row) -> node
                        .signal(new CoordinatorInput.Scanned(Stream.ofNullable(row).toList(), List.of(), List.of())),
                            () -> {
                            });
            }
        }
    }

    /** Check that exactly the stored starts exist once the cluster has settled. */
    void audit() {
        assertThat(this.simulation.sides()
            .first()
            .map()
            .rows()
            .stream()
            .filter((row) -> !row.isRemoved())
            .collect(Collectors.toMap(ChildRecord::key, ChildRecord::startId)))
            .as("the starts in the map and in the table")
            .isEqualTo(this.current);
    }

}
