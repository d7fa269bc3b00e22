package io.processhub.internal.storage.store;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.core.protocol.StartFencing;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * The state store of a hub with durable storage. It keeps a state in the Hazelcast map,
 * and also commits confirmed writes to {@link DurableStates}. Entities, schedules and
 * children with a {@link io.processhub.State} get a {@link StateRow} instead, because the
 * map cannot take part in a database transaction.
 */
public final class DurableStateStore implements StateStore, StateQueries {

    private final ReplicatedStateStore memory;

    private final @Nullable StateRows rows;

    private final StateQueue<StateCommand.Save, StoredState> commitQueue;

    private final WriteMonitor monitor;

    private final @Nullable ChildTable children;

    private final StateQueue<StateQueue.Command, ChildRecord> startChecks;

    /**
     * Create a store.
     * @param memory the store that is backed by the Hazelcast map
     * @param rows {@code null} if the hub has custom stores and no durable entity types
     * @param children {@code null} if the hub has custom stores
     */
    public DurableStateStore(ReplicatedStateStore memory, DurableStates states, @Nullable StateRows rows,
            @Nullable ChildTable children, WriteMonitor monitor) {
        this.children = children;
        this.startChecks = StateQueue.blocking(
                (batch) -> Objects.requireNonNull(children).find(batch.stream().map(StateQueue.Command::key).toList()));
        this.monitor = monitor;
        this.memory = memory;
        this.rows = rows;
        this.commitQueue = StateQueue.blocking((batch) -> {
            Map<ChildKey, StoredState> written = new HashMap<>();
            batch.forEach((save) -> written.put(save.key(), save.state()));
            states.save(written);
            return written;
        });
    }

    CompletionStage<HubStores.Opened> openMapOrRow(StateClaim claim, boolean transactional) {
        if (ChildTraits.of(claim.key()).stateOutlivesRecord()) {
            return HubStores.Opened.in(new StateRow(rows(), claim.key(), claim.key(), transactional, null), claim);
        }
        return open((this.children != null) ? claim.asOnlyStart() : claim).thenCompose((entry) -> {
            // Each write of a schedule is committed anyway, and need not wait for other
            // members.
            boolean inRow = transactional || ScheduleKeys.isSchedule(claim.key().value());
            byte[] content = (inRow && database() != null) ? StateRow.pointer(claim.startId(), entry.bytes())
                    : entry.bytes();
            if (entry.epoch() != claim.epoch() || entry.startId() != claim.startId() || content == null
                    || !StateRow.isPointer(content)) {
                return CompletableFuture.completedFuture(new HubStores.Opened(this, entry));
            }
            return confirmPointer(claim, entry, content).thenCompose((_) -> follow(claim, content, transactional))
                .thenCompose((row) -> HubStores.Opened.in(row, claim))
                .thenCompose((opened) -> requireCurrentStart(claim).thenApply((_) -> opened));
        });
    }

    /**
     * The writer of an existing pointer may have crashed before the database had it,
     * unless it went on to create the row.
     */
    private CompletionStage<?> confirmPointer(StateClaim claim, StateCopy entry, byte[] pointer) {
        CompletionStage<Boolean> stored = Arrays.equals(pointer, entry.bytes())
                ? rows().exists(StateRow.follow(rows(), claim.key(), pointer, false).key())
                : CompletableFuture.completedFuture(false);
        long version = entry.version() + 1;
        return stored.thenCompose((exists) -> exists ? CompletableFuture.allOf()
                : confirm(claim.continuing(entry.lineage(), entry.last()), version, pointer).thenAccept((stamp) -> {
                    if (!stamp.equals(new Stamp(claim.epoch(), version))) {
                        throw new IllegalStateException("Another instance changed the state while it was being opened");
                    }
                }));
    }

    /**
     * A merge can leave the pointer of another start. An earlier version accepted two
     * starts, and continued with the row that the pointer names. If that row has been
     * deleted, its start was stopped.
     */
    private CompletionStage<StateRow> follow(StateClaim claim, byte[] pointer, boolean plain) {
        StateRow named = StateRow.follow(rows(), claim.key(), pointer, plain);
        ChildKey own = StateRow.rowKey(claim.key(), claim.startId());
        return named.key().equals(own) ? CompletableFuture.completedFuture(named) : rows().read(named.key())
            .thenApply((row) -> (row != null) ? named : new StateRow(rows(), claim.key(), own, plain, null));
    }

    /**
     * A stop is stored before it deletes the row. A row that has been opened is therefore
     * either deleted by the stop, or here.
     */
    private CompletionStage<?> requireCurrentStart(StateClaim claim) {
        return this.startChecks.send(claim::key).thenCompose((stored) -> {
            if (!StartFencing.hasEnded(stored, claim.startId(), claim.epoch())) {
                return CompletableFuture.allOf();
            }
            Objects.requireNonNull(this.children).suspectBuckets().add(ChildTable.bucketOf(claim.key()));
            return deleteRow(claim.key(), claim.startId()).thenRun(() -> {
                throw new IllegalStateException(
                        "The child has been stopped, possibly on another side of a network partition");
            });
        });
    }

    /** Return the row that holds a child's state, or would hold it. */
    public StateRow rowOf(StateClaim claim) {
        ChildKey key = ChildTraits.of(claim.key()).stateOutlivesRecord() ? claim.key()
                : StateRow.rowKey(claim.key(), claim.startId());
        return new StateRow(rows(), claim.key(), key, false, null);
    }

    public @Nullable ChildTable children() {
        return this.children;
    }

    @Nullable TransactionalStore database() {
        return (this.rows != null) ? this.rows.database() : null;
    }

    @Override
    public CompletionStage<StateCopy> open(StateClaim claim) {
        return this.memory.open(claim);
    }

    @Override
    public Lineage newLineage(boolean leased) {
        return this.memory.newLineage(leased);
    }

    @Override
    public CompletionStage<@Nullable StateCopy> check(StateClaim claim) {
        return this.memory.check(claim);
    }

    @Override
    public CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
        return this.memory.save(claim, version, bytes);
    }

    @Override
    public CompletionStage<Stamp> confirm(StateClaim claim, long version, byte[] bytes) {
        // Write to the map before the database. The map rejects writes from outdated
        // claims, and the child's next member reads the state from the map.
        return this.memory.confirm(claim, version, bytes)
            .thenCompose((stamp) -> stamp.equals(new Stamp(claim.epoch(), version))
                    ? this.commitQueue.send(new StateCommand.Save(claim, version, bytes)).thenApply((_) -> stamp)
                    : CompletableFuture.completedFuture(stamp));
    }

    @Override
    public @Nullable StoredState peek(ChildKey key) {
        if (ChildTraits.of(key).stateOutlivesRecord()) {
            return isEncodable(key) ? rows().peek(key) : null;
        }
        StoredState entry = this.memory.peek(key);
        if (entry == null || entry.bytes() == null || !StateRow.isPointer(entry.bytes())) {
            return entry;
        }
        StateRow row = follow(new StateClaim(key, entry.startId(), 0), entry.bytes(), false).toCompletableFuture()
            .join();
        return row.fromRow(entry.startId(),
                Objects.requireNonNullElse(rows().peek(row.key()), new StoredState(0, 0, 0, null)));
    }

    @Override
    public CompletionStage<?> delete(ChildKey key, long epoch) {
        return this.memory.delete(key, epoch);
    }

    /** Delete the row of a stopped start, which fences all its instances. */
    public CompletionStage<?> deleteRow(ChildKey child, long startId) {
        return (database() != null) ? rows().deleteStopped(child, StateRow.rowKey(child, startId))
                : CompletableFuture.allOf();
    }

    @Override
    public Map<ChildKey, StoredState> peekAll(Collection<ChildKey> keys) {
        if (this.rows == null || !(this.rows.entities() instanceof ConditionalEntityStore store)) {
            return StateQueries.super.peekAll(keys);
        }
        Predicate<ChildKey> inRow = (key) -> ChildTraits.of(key).stateOutlivesRecord();
        Map<ChildKey, StoredState> found = StateQueries.super.peekAll(keys.stream().filter(inRow.negate()).toList());
        store.read(keys.stream().filter(inRow).filter(this::isEncodable).toList())
            .forEach((key, entry) -> found.compute(key, (_, _) -> StateRows.stateOf(entry)));
        return found;
    }

    @Override
    public @Nullable EntityCatalog catalog() {
        TransactionalStore database = database();
        return (database != null) ? database.catalog() : null;
    }

    @Override
    public AlarmIndex openAlarmIndex() {
        return new DurableAlarmIndex(rows().entities());
    }

    ReplicatedStateStore memory() {
        return this.memory;
    }

    public WriteMonitor monitor() {
        return this.monitor;
    }

    public StateRows rows() {
        return Objects.requireNonNull(this.rows, "This hub has no store for durable entities");
    }

    private boolean isEncodable(ChildKey key) {
        return findEncodingProblem(key.value()) == null;
    }

    @Nullable String findEncodingProblem(String text) {
        EntityCatalog catalog = catalog();
        return (catalog != null) ? catalog.findEncodingProblem(text) : null;
    }

}
