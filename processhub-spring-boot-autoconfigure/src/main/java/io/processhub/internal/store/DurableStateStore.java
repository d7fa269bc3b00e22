package io.processhub.internal.store;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.ChildTraits;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.store.ConditionalEntityStore.Expected;
import io.processhub.internal.store.ConditionalEntityStore.Write;
import io.processhub.internal.store.TransactionalStore.Commit;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * The state store of a hub with durable storage. It keeps a state in the Hazelcast map,
 * and also commits confirmed writes to {@link DurableStates}. For a state that is kept in
 * one of the {@link StateRows} instead, {@link #forChild} returns another store.
 */
public final class DurableStateStore implements StateStore {

    private final StateStore memory;

    private final StateStore nonDurable;

    private final @Nullable StateRows rows;

    private final Predicate<String> durable;

    private final DurableWriteQueue<StateCommand.Save, StoredState> commitQueue;

    private final WriteMonitor monitor;

    /**
     * Create a store.
     * @param memory the store that is backed by the Hazelcast map
     * @param nonDurable the store for types that are not durable; it is never persisted
     * @param rows {@code null} if the hub has custom stores and no durable entity types
     * @param durable tests whether a child type is durable
     */
    public DurableStateStore(StateStore memory, StateStore nonDurable, DurableStates states, @Nullable StateRows rows,
            Predicate<String> durable, WriteMonitor monitor) {
        this.monitor = monitor;
        this.memory = memory;
        this.nonDurable = nonDurable;
        this.rows = rows;
        this.durable = durable;
        this.commitQueue = new DurableWriteQueue<>((batch) -> {
            Map<ChildKey, StoredState> written = new HashMap<>();
            batch.forEach((save) -> written.put(save.key(), save.state()));
            states.save(written);
            return written;
        });
    }

    @Override
    public StateStore forType(String type) {
        return this.durable.test(type) ? this : this.nonDurable;
    }

    @Override
    public StateStore forChild(ChildKey key, boolean owned) {
        if (ChildTraits.of(key).stateOutlivesRecord()) {
            return new RowStateStore(rows(), key, key, owned, null);
        }
        return (database() != null) ? new RelocatingStateStore(this, rows(), owned) : this;
    }

    @Override
    public @Nullable TransactionalStore database() {
        return (this.rows != null) ? this.rows.database() : null;
    }

    @Override
    public void protocolChanged(int protocol) {
        if (this.rows != null) {
            this.rows.protocolChanged(protocol);
        }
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
    public Runnable onPartitionLost(Runnable listener) {
        return this.nonDurable.onPartitionLost(listener);
    }

    @Override
    public void purgeDeletions(Instant before) {
        this.nonDurable.purgeDeletions(before);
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
            .thenCompose((stamp) -> stamp.equals(new Stamp(claim.epoch(), version)) ? this.commitQueue
                .send(new StateCommand.Save(claim.key(),
                        new StoredState(claim.startId(), claim.epoch(), version, bytes)))
                .thenApply((_) -> stamp) : CompletableFuture.completedFuture(stamp));
    }

    @Override
    public @Nullable StoredState peek(ChildKey key) {
        if (ChildTraits.of(key).stateOutlivesRecord()) {
            return rows().peek(key);
        }
        StoredState entry = this.memory.peek(key);
        RowStateStore row = (entry != null && this.rows != null)
                ? RelocatingStateStore.follow(this.rows, key, entry.bytes(), false) : null;
        return (entry == null || row == null) ? entry : row.fromRow(entry.startId(),
                Objects.requireNonNullElse(rows().peek(row.key()), new StoredState(0, 0, 0, null)));
    }

    @Override
    public CompletionStage<?> delete(ChildKey key, long epoch) {
        return this.memory.delete(key, epoch);
    }

    @Override
    public CompletionStage<?> deleteStopped(StateClaim last) {
        TransactionalStore database = database();
        CompletionStage<?> deleted = delete(last.key(), last.epoch());
        if (database == null || !database.isInstalled()) {
            return deleted;
        }
        ChildKey key = RelocatingStateStore.rowKey(last.key(), last.startId());
        return deleted
            .thenCompose((_) -> rows()
                .send(new StateRows.Request(last.key(), StateCommand.Forget.check(key), Attachments.NONE, false)))
            .thenAcceptAsync((row) -> {
                if (row != null && row.epoch() <= last.epoch()) {
                    database.commit(List.of(new Commit(last.key(),
                            new ConditionalEntityStore.Delete(key, new Expected(row.epoch(), 0, Long.MAX_VALUE)),
                            new Attachments(Map.of(), List.of(), true))));
                }
            }, Threads.virtual("processhub-forget")::start);
    }

    @Override
    public Map<ChildKey, StoredState> peekAll(Collection<ChildKey> keys) {
        if (this.rows == null || !(this.rows.entities() instanceof ConditionalEntityStore store)) {
            return StateStore.super.peekAll(keys);
        }
        Predicate<ChildKey> inRow = (key) -> ChildTraits.of(key).stateOutlivesRecord();
        Map<ChildKey, StoredState> found = StateStore.super.peekAll(keys.stream().filter(inRow.negate()).toList());
        store.read(keys.stream().filter(inRow).toList())
            .forEach((key, entry) -> found.compute(key, (_, _) -> StateRows.stateOf(entry)));
        return found;
    }

    @Override
    public @Nullable EntityCatalog catalog() {
        TransactionalStore database = database();
        return (database != null) ? database.catalog() : null;
    }

    @Override
    public StateStore nonDurable() {
        return this.nonDurable;
    }

    @Override
    public AlarmIndex openAlarmIndex() {
        return new DurableAlarmIndex(rows().entities());
    }

    @Override
    public WriteMonitor.Status durableWrites() {
        return this.monitor.status();
    }

    private StateRows rows() {
        return Objects.requireNonNull(this.rows, "This hub has no store for durable entities");
    }

}
