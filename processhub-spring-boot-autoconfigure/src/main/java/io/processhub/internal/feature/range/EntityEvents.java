package io.processhub.internal.feature.range;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.Role;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.execution.event.HubListener;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the events about entities within ranges, and sends them to the members that
 * listen for them. Thread-safe; never blocks.
 */
public final class EntityEvents {

    private static final int MAX_PUBLISHED_MOVES = 1000;

    private final MemberId self;

    private final HubListener listener;

    private final Cluster cluster;

    /** How ranges have come to this member, until their remembered entities are known. */
    private final Map<ChildKey, ProcessHubEvent.ChildMoved> moves = new ConcurrentHashMap<>();

    /** The last move of each range that has arrived on this member. */
    private final Map<ChildKey, EntityMessage.Arrival> arrivals = new ConcurrentHashMap<>();

    private final Map<ChildKey, Long> takeovers = new ConcurrentHashMap<>();

    /**
     * The entities that the listeners consider active. A member that crashes does not
     * report their end.
     */
    private final Map<ChildKey, Claim> announced = new HashMap<>();

    /**
     * The latest moves that the listeners have received. One move can be reported by each
     * request for it, and by the range's new holder.
     */
    private final SequencedSet<ProcessHubEvent.ChildMoved> publishedMoves = new LinkedHashSet<>();

    private volatile List<String> recordSubscribers = List.of();

    private volatile List<String> moveSubscribers = List.of();

    public EntityEvents(MemberId self, HubListener listener, Cluster cluster) {
        this.self = self;
        this.listener = listener;
        this.cluster = cluster;
    }

    boolean wantsRecords() {
        return this.listener.wants(ProcessHubEvent.RegistryInserted.class)
                || this.listener.wants(ProcessHubEvent.RegistryRemoved.class);
    }

    boolean wantsMoves() {
        return this.listener.wants(ProcessHubEvent.ChildMoved.class);
    }

    /**
     * Set the nodes that listen. A new one receives the entities that are already active.
     * Called by one thread.
     */
    void subscribe(List<String> toRecords, List<String> toMoves, Supplier<Stream<ChildRecord>> active) {
        List<String> before = this.recordSubscribers;
        this.recordSubscribers = toRecords;
        this.moveSubscribers = toMoves;
        toRecords.stream()
            .filter((node) -> !before.contains(node))
            .forEach((node) -> active.get()
                .gather(Gatherers.windowFixed(Outbox.BATCH.get()))
                .forEach((records) -> this.cluster.send(node, new EntityMessage.EntityChanges(records, List.of()))));
    }

    void activated(Effect.StartChild start) {
        changed(() -> start.toRecord(Claim.State.RUNNING));
        this.listener.accept(new ProcessHubEvent.ChildrenStarting(List.of(start.spec().key())));
    }

    void passivated(ChildKey key, long epoch) {
        changed(() -> new ChildRecord(EntityKeys.spec(key), epoch, 1, List.of(), 0, 1));
    }

    private void changed(Supplier<ChildRecord> record) {
        if (!this.recordSubscribers.isEmpty() || wantsRecords()) {
            broadcast(this.recordSubscribers, new EntityMessage.EntityChanges(List.of(record.get()), List.of()));
        }
    }

    private void broadcast(List<String> nodes, EntityMessage.EntityChanges changes) {
        receive(changes);
        nodes.forEach((node) -> this.cluster.send(node, changes));
    }

    void onSignal(CoordinatorInput signal) {
        if (signal instanceof CoordinatorInput.ChildUp up) {
            this.listener.accept(new ProcessHubEvent.ChildStarted(up.key(), up.epoch(), up.incarnation()));
        }
        else if (signal instanceof CoordinatorInput.ChildStuck stuck) {
            this.listener.accept(new ProcessHubEvent.ChildStuck(stuck.key(), stuck.epoch(), stuck.stack()));
        }
        else if (signal instanceof CoordinatorInput.MoveRejected rejected) {
            this.listener.accept(new ProcessHubEvent.MigrationDeferred(rejected.key(), rejected.reason()));
        }
    }

    /** Publish that entities continue here, under the first epoch of their range. */
    void inherited(ChildKey range, List<ChildKey> entities) {
        Long epoch = this.takeovers.remove(range);
        if (epoch != null) {
            entities.forEach((key) -> this.listener.accept(new ProcessHubEvent.ChildTakenOver(key, epoch + 1)));
        }
        ProcessHubEvent.ChildMoved move = this.moves.remove(range);
        if (move != null && !entities.isEmpty()) {
            broadcast(this.moveSubscribers, new EntityMessage.EntityChanges(List.of(), List
                .of(new EntityMessage.EntityMove(entities, move.from(), move.to(), move.epoch() + 1, move.reason()))));
        }
    }

    /** Publish a requested move of an entity that its range does not remember. */
    void moved(EntityMessage.EntityMove move) {
        broadcast(this.moveSubscribers, new EntityMessage.EntityChanges(List.of(), List.of(move)));
    }

    synchronized void receive(EntityMessage.EntityChanges changes) {
        changes.moves()
            .forEach((move) -> move.keys()
                .forEach((key) -> publishOnce(new ProcessHubEvent.ChildMoved(key, move.from(), move.to(), move.epoch(),
                        move.reason(), false, Role.ACTIVE))));
        if (wantsRecords()) {
            changes.records().forEach(this::announce);
        }
        else {
            this.announced.clear();
        }
    }

    private void publishOnce(ProcessHubEvent.ChildMoved move) {
        if (this.publishedMoves.add(move)) {
            this.listener.accept(move);
        }
        if (this.publishedMoves.size() > MAX_PUBLISHED_MOVES) {
            this.publishedMoves.removeFirst();
        }
    }

    private void announce(ChildRecord row) {
        Claim known = this.announced.get(row.key());
        if (known != null && (known.epoch() > row.epoch() || row.claims().contains(known))) {
            return;
        }
        this.announced.compute(row.key(), (_, _) -> row.active().orElse(null));
        this.listener.accept(row.isRemoved() ? new ProcessHubEvent.RegistryRemoved(row.key())
                : new ProcessHubEvent.RegistryInserted(row));
    }

    /** Publish the end of the entities whose members have left. */
    synchronized void retainMembers(Set<MemberId> members) {
        this.announced.entrySet().removeIf((entity) -> {
            boolean lost = !members.contains(entity.getValue().member());
            if (lost) {
                this.listener.accept(new ProcessHubEvent.RegistryRemoved(entity.getKey()));
            }
            return lost;
        });
    }

    /**
     * Publish an event of the coordinator without the ranges in it. A parked range is
     * reported, because it needs an operator.
     * @param continuing returns the entities that move with a range
     */
    void translate(ProcessHubEvent event, Function<ChildKey, Set<ChildKey>> continuing) {
        switch (event) {
            case ProcessHubEvent.ChildMoved move when EntityRanges.isRange(move.key()) -> rangeMoved(move);
            case ProcessHubEvent.ChildTakenOver taken when EntityRanges.isRange(taken.key()) ->
                this.takeovers.put(taken.key(), taken.epoch());
            case ProcessHubEvent.ChildrenMigrated moved ->
                publish(moved.keys(), continuing, (keys) -> new ProcessHubEvent.ChildrenMigrated(moved.target(), keys));
            case ProcessHubEvent.ClaimsChanging changing ->
                publish(changing.keys(), continuing, ProcessHubEvent.ClaimsChanging::new);
            case ProcessHubEvent.ChildrenStarting starting ->
                publish(starting.keys(), (_) -> Set.of(), ProcessHubEvent.ChildrenStarting::new);
            case ProcessHubEvent.StartsForwarded forwarded -> publish(forwarded.keys(), (_) -> Set.of(),
                    (keys) -> new ProcessHubEvent.StartsForwarded(forwarded.node(), keys));
            case ProcessHubEvent.RegistryInserted inserted -> publishUnlessRange(inserted.row().key(), event);
            case ProcessHubEvent.RegistryRemoved removed -> publishUnlessRange(removed.key(), event);
            case ProcessHubEvent.ChildStarted started -> publishUnlessRange(started.key(), event);
            case ProcessHubEvent.ChildStuck stuck -> publishUnlessRange(stuck.key(), event);
            case ProcessHubEvent.MigrationDeferred deferred -> publishUnlessRange(deferred.key(), event);
            case ProcessHubEvent.HandoverDelivered delivered -> publishUnlessRange(delivered.key(), event);
            default -> this.listener.accept(event);
        }
    }

    private void rangeMoved(ProcessHubEvent.ChildMoved move) {
        if (move.to().equals(this.self)) {
            this.moves.put(move.key(), move);
            this.arrivals.put(move.key(), new EntityMessage.Arrival(move.from(), move.to(), Time.now().toEpochMilli(),
                    move.reason(), move.epoch()));
        }
        else {
            this.moves.remove(move.key());
            this.arrivals.remove(move.key());
        }
    }

    EntityMessage.@Nullable Arrival arrivalOf(ChildKey entity) {
        return this.arrivals.get(EntityRanges.of(entity));
    }

    private void publish(List<ChildKey> keys, Function<ChildKey, Set<ChildKey>> entities,
            Function<List<ChildKey>, ProcessHubEvent> event) {
        List<ChildKey> shown = keys.stream()
            .flatMap((key) -> EntityRanges.isRange(key) ? entities.apply(key).stream() : Stream.of(key))
            .toList();
        if (!shown.isEmpty()) {
            this.listener.accept(event.apply(shown));
        }
    }

    private void publishUnlessRange(ChildKey key, ProcessHubEvent event) {
        if (!EntityRanges.isRange(key)) {
            this.listener.accept(event);
        }
    }

}
