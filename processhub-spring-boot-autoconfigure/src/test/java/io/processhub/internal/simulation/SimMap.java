package io.processhub.internal.simulation;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the Hazelcast registry map. Each partition has an owner and one backup. A
 * call waits while the owner is dead but not yet removed, and records are lost with the
 * last node that holds them.
 */
final class SimMap {

    private static final int PARTITIONS = 7;

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final @Nullable Bug bug;

    private final List<Partition> partitions = new ArrayList<>();

    private final Map<ChildKey, Long> granted = new HashMap<>();

    private final Consumer<ChildRecord> lost;

    SimMap(Simulation simulation, Scheduler scheduler, @Nullable Bug bug, Consumer<ChildRecord> lost) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.bug = bug;
        this.lost = lost;
        for (int i = 0; i < PARTITIONS; i++) {
            this.partitions.add(new Partition());
        }
    }

    /**
     * The records of a partition, the nodes that hold them (owner first), and the calls
     * that wait for the owner.
     */
    private static final class Partition {

        private final Map<ChildKey, ChildRecord> rows = new TreeMap<>();

        private final List<SimNode> holders = new ArrayList<>();

        private final List<Runnable> waiting = new ArrayList<>();

    }

    private Partition partition(ChildKey key) {
        return this.partitions.get(Math.floorMod(key.hashCode(), PARTITIONS));
    }

    @Nullable ChildRecord row(ChildKey key) {
        return partition(key).rows.get(key);
    }

    /** Return whether the map has a record of the child that is not a tombstone. */
    boolean knows(ChildKey key) {
        ChildRecord row = row(key);
        return row != null && !row.isRemoved();
    }

    boolean holdsPartitionOf(ChildKey key) {
        return !partition(key).holders.isEmpty();
    }

    List<ChildRecord> rows() {
        return this.partitions.stream().flatMap((partition) -> partition.rows.values().stream()).toList();
    }

    /** Execute a command as soon as the owner of its partition is reachable. */
    void apply(RegistryCommand command, Consumer<@Nullable ChildRecord> answer) {
        apply(null, command, answer, () -> {
        });
    }

    /**
     * Execute a command. A command that is waiting for the partition owner is dropped if
     * its caller dies.
     */
    void apply(@Nullable SimNode caller, RegistryCommand command, Consumer<@Nullable ChildRecord> answer,
            Runnable rejected) {
        Partition partition = partition(command.key());
        if (partition.holders.isEmpty() || !isReachable(partition.holders.getFirst())) {
            partition.waiting.add(() -> {
                if (caller == null || caller.isAlive()) {
                    apply(caller, command, answer, rejected);
                }
            });
            return;
        }
        ChildRecord current = partition.rows.get(command.key());
        ChildRecord next = tamper(command, current, tamper(command, current).apply(current));
        this.simulation.trace(command.key(), "map", command + " -> " + next);
        SimChildTable table = this.simulation.childTable();
        if (table != null && !table.save(command, current, next)) {
            this.simulation.trace(command.key(), "table", "rejects it");
            rejected.run();
            return;
        }
        if (next == null) {
            partition.rows.remove(command.key());
        }
        else {
            partition.rows.put(command.key(), next);
            if (next.isRemoved()) {
                this.simulation.stateCheck().stopped(next);
            }
            if (command instanceof RegistryCommand.Withdraw) {
                this.simulation.client().removed(next.key());
            }
            checkGrants(command instanceof RegistryCommand.Restore, current, next);
        }
        answer.accept(next);
    }

    private RegistryCommand tamper(RegistryCommand command, @Nullable ChildRecord current) {
        if (this.bug == Bug.NO_COMPARE_AND_SET && command instanceof RegistryCommand.Take take && current != null) {
            return new RegistryCommand.Take(take.key(), current.epoch(), take.downHolders(), take.member(), take.role(),
                    9, 0, null);
        }
        if (this.bug == Bug.PROMOTED_WITHOUT_EPOCH_CHECK && command instanceof RegistryCommand.Promote promote
                && current != null) {
            return new RegistryCommand.Promote(promote.key(), current.epoch(), promote.downHolders(), promote.member(),
                    0, null);
        }
        if (this.bug == Bug.EPOCH_REUSED && command instanceof RegistryCommand.Restore restore) {
            ChildRecord row = restore.childRecord();
            long epoch = row.claims().stream().mapToLong(Claim::epoch).min().orElse(row.epoch());
            return (current != null) ? new RegistryCommand.Purge(row.key(), -1, -1) : new RegistryCommand.Restore(
                    new ChildRecord(row.spec(), epoch - 1, row.version(), row.claims(), row.startId(), row.removedAt()),
                    0);
        }
        return command;
    }

    /** Apply the injected bug, if any, to the result of a command. */
    private @Nullable ChildRecord tamper(RegistryCommand command, @Nullable ChildRecord current,
            @Nullable ChildRecord next) {
        if (this.bug != Bug.OTHERS_STAY_ACTIVE || !(command instanceof RegistryCommand.Promote promote)
                || current == null || next == null || next == current) {
            return next;
        }
        List<Claim> claims = new ArrayList<>(current.claims());
        claims.replaceAll((claim) -> claim.member().equals(promote.member()) ? next.active().orElse(claim) : claim);
        return new ChildRecord(next.spec(), next.epoch(), next.version(), claims, next.startId(), next.removedAt());
    }

    /**
     * Check that each new epoch of a child is greater than all earlier ones. A record
     * that is recreated right after its loss is exempt, because its epoch is derived from
     * the clock.
     */
    private void checkGrants(boolean restored, @Nullable ChildRecord before, ChildRecord after) {
        checkCount(after);
        for (Claim claim : after.claims()) {
            if (!isUnique(claim)) {
                continue;
            }
            boolean held = before != null && before.claims()
                .stream()
                .anyMatch((c) -> c.epoch() == claim.epoch() && c.member().equals(claim.member()));
            long last = this.granted.getOrDefault(after.key(), 0L);
            boolean fresh = before == null && this.simulation.exemptions().isExempt(after.key());
            // The voters may grant the epoch of a lost record again if it was never used.
            boolean again = this.simulation.setup().isQuorate() && claim.epoch() == last

                    && !this.simulation.invariants().wasActive(after.key(), claim.epoch());
            if (!held && !restored && !fresh && !again && claim.epoch() <= last) {
                throw new AssertionError("epoch " + claim.epoch() + " granted after " + last + ": " + after);
            }
            this.granted.merge(after.key(), claim.epoch(), Math::max);

        }
    }

    private void checkCount(ChildRecord after) {
        if (after.claims().size() > this.simulation.maxClaims()) {
            throw new AssertionError("too many claims for one child: " + after);
        }
        long active = after.claims()
            .stream()
            .filter((claim) -> claim.role() == Role.ACTIVE && !isFenced(claim))
            .count();
        if (active > 1 && this.simulation.setup().hasOneActive()
                && !this.simulation.exemptions().isExemptDueToPartition()) {
            throw new AssertionError("two active replicas of one child: " + after);
        }
    }

    /**
     * Return whether the voters have ended a claim. A stale record can list it until the
     * members have a quorum to release it.
     */
    private boolean isFenced(Claim claim) {
        return this.simulation.setup().isQuorate()
                && this.simulation.alive().stream().noneMatch((node) -> node.id().equals(claim.member()));
    }

    /**
     * Return whether the claim's epoch must be unique. Under a quorum strategy the voters
     * order the epochs, and they track only active replicas.
     */
    private boolean isUnique(Claim claim) {
        return !this.simulation.setup().isQuorate()
                || this.simulation.setup().hasOneActive() && claim.role() == Role.ACTIVE;
    }

    /**
     * Compare the node's view with the partitions owned by that node or by one of {@code
     * others}.
     */
    CoordinatorInput.Scanned scan(SimNode node, RegistryView view, Instant expiredBefore, Set<String> others) {
        List<ChildRecord> newer = new ArrayList<>();
        List<ChildKey> behind = new ArrayList<>();
        List<ChildRecord> expired = new ArrayList<>();
        for (Partition partition : this.partitions) {
            if (this.bug != Bug.NO_REPAIR && !partition.holders.isEmpty() && (partition.holders.getFirst() == node
                    || others.contains(partition.holders.getFirst().address()))) {
                partition.rows.values().forEach((row) -> compare(row, view, expiredBefore, newer, behind, expired));
                view.forEach((row) -> {
                    if (partition(row.key()) == partition && !row.isRemoved()
                            && !partition.rows.containsKey(row.key())) {
                        behind.add(row.key());
                    }
                });
            }
        }
        behind.sort(null);
        return new CoordinatorInput.Scanned(newer, behind, expired);
    }

    private static void compare(ChildRecord row, RegistryView view, Instant expiredBefore, List<ChildRecord> newer,
            List<ChildKey> behind, List<ChildRecord> expired) {
        ChildRecord known = view.get(row.key());
        boolean old = row.isSettled() && !Ending.isRetained(row.spec())
                && row.removedAt() < expiredBefore.toEpochMilli();
        if (old && (known == null || !row.isNewerThan(known))) {
            expired.add(row);
        }
        else if (known == null || row.isNewerThan(known)) {
            newer.add(row);
        }
        else if (known.isNewerThan(row)) {
            behind.add(row.key());
        }
    }

    /** Discard the records that only the crashed node held. */
    void crashed(SimNode node) {
        for (Partition partition : this.partitions) {
            if (partition.holders.contains(node)
                    && partition.holders.stream().noneMatch((holder) -> holder != node && isReachable(holder))) {
                partition.rows.values().forEach(this.lost);
                partition.rows.clear();
            }
        }
    }

    /**
     * Apply a new member list: backups become owners, and get new backups after a delay.
     */
    void nodes(List<SimNode> nodes) {
        for (Partition partition : this.partitions) {
            partition.holders.removeIf((holder) -> !nodes.contains(holder));
            if (partition.holders.isEmpty() && !nodes.isEmpty()) {
                partition.holders.add(any(nodes));
            }
            this.scheduler.after(this.scheduler.millis(20, 500), () -> addBackup(partition, nodes));
            List<Runnable> waiting = List.copyOf(partition.waiting);
            partition.waiting.clear();
            waiting.forEach(Runnable::run);
        }
    }

    private void addBackup(Partition partition, List<SimNode> nodes) {
        List<SimNode> candidates = nodes.stream()
            .filter((node) -> isReachable(node) && !partition.holders.contains(node))
            .toList();
        boolean ownerAlive = !partition.holders.isEmpty() && isReachable(partition.holders.getFirst());
        if (ownerAlive && partition.holders.size() < 2 && !candidates.isEmpty()) {
            partition.holders.add(any(candidates));
        }
    }

    /** Migrate the partitions of a node that is about to leave. */
    void evacuate(SimNode node, List<SimNode> others) {
        List<SimNode> alive = others.stream().filter(this::isReachable).toList();
        for (Partition partition : this.partitions) {
            if (partition.holders.remove(node) && partition.holders.stream().noneMatch(this::isReachable)
                    && !alive.isEmpty()) {
                partition.holders.addFirst(any(alive));
            }
        }
    }

    private boolean isReachable(SimNode node) {
        return node.isAlive() && node.side().map() == this;
    }

    /** Create the map for the other side of a network partition. */
    SimMap copy() {
        SimMap copy = new SimMap(this.simulation, this.scheduler, this.bug, this.lost);
        for (int i = 0; i < PARTITIONS; i++) {
            copy.partitions.get(i).rows.putAll(this.partitions.get(i).rows);
            copy.partitions.get(i).holders.addAll(this.partitions.get(i).holders);
        }
        copy.granted.putAll(this.granted);

        return copy;
    }

    /** Discard the records that are held only by nodes on the other side. */
    void cut() {
        for (Partition partition : this.partitions) {
            partition.holders.removeIf((holder) -> holder.isAlive() && holder.side().map() != this);
            if (partition.holders.stream().noneMatch(this::isReachable)) {
                partition.rows.values().forEach(this.lost);
                partition.rows.clear();
                partition.holders.clear();
            }
        }
    }

    /** Merge the records of another side. The newer record of each child wins. */
    void merge(SimMap other) {
        for (int i = 0; i < PARTITIONS; i++) {
            Partition partition = this.partitions.get(i);
            other.partitions.get(i).rows.forEach((key, row) -> partition.rows.merge(key, row,
                    (mine, theirs) -> theirs.isNewerThan(mine) ? united(theirs, mine) : united(mine, theirs)));
        }
        // A record that was adopted from the table skips epochs that no member has
        // granted.
        rows().forEach((row) -> this.granted.merge(row.key(), row.epoch(),
                (row.claims().isEmpty() && this.simulation.childTable() != null) ? Math::min : (_, merged) -> merged));
    }

    private ChildRecord united(ChildRecord newer, ChildRecord older) {
        return (this.bug == Bug.LATER_SPEC_LOST) ? newer : newer.withLaterSpecOf(older);
    }

    private SimNode any(List<SimNode> nodes) {
        return nodes.get(this.scheduler.random().nextInt(nodes.size()));
    }

}
