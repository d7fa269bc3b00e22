package io.processhub.internal.store;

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
 * and also commits confirmed writes to {@link DurableStates}. Entities and children with
 * a {@link io.processhub.State} get a {@link StateRow} instead, because the map cannot
 * take part in a database transaction.
 */
public final class DurableStateStore implements StateStore, StateQueries {

    private final ReplicatedStateStore memory;

    private final @Nullable StateRows rows;

    private final StateQueue<StateCommand.Save, StoredState> commitQueue;

    private final WriteMonitor monitor;

    /**
     * Create a store.
     * @param memory the store that is backed by the Hazelcast map
     * @param rows {@code null} if the hub has custom stores and no durable entity types
     */
    public DurableStateStore(ReplicatedStateStore memory, DurableStates states, @Nullable StateRows rows,
            WriteMonitor monitor) {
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
        return open(claim).thenCompose((entry) -> {
            byte[] content = (transactional && database() != null && rows().supportsTransactions())
                    ? StateRow.pointer(claim.startId(), entry.bytes()) : entry.bytes();
            if (entry.epoch() != claim.epoch() || entry.startId() != claim.startId() || content == null
                    || !StateRow.isPointer(content)) {
                return CompletableFuture.completedFuture(new HubStores.Opened(this, entry));
            }
            // Confirm an existing pointer too, because its writer may have crashed before
            // the database had it.
            return confirm(claim.with(entry.lineage()), entry.version() + 1, content).thenCompose((stamp) -> {
                if (!stamp.equals(new Stamp(claim.epoch(), entry.version() + 1))) {
                    throw new IllegalStateException("Another instance changed the state while it was being opened");
                }
                return HubStores.Opened.in(StateRow.follow(rows(), claim.key(), content, transactional), claim);
            });
        });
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
        if (entry == null || entry.bytes() == null || !StateRow.isPointer(entry.bytes())) {
            return entry;
        }
        StateRow row = StateRow.follow(rows(), key, entry.bytes(), false);
        return row.fromRow(entry.startId(),
                Objects.requireNonNullElse(rows().peek(row.key()), new StoredState(0, 0, 0, null)));
    }

    @Override
    public CompletionStage<?> delete(ChildKey key, long epoch) {
        return this.memory.delete(key, epoch);
    }

    CompletionStage<?> deleteStopped(StateClaim last) {
        TransactionalStore database = database();
        CompletionStage<?> deleted = delete(last.key(), last.epoch());
        if (database == null || !database.isInstalled()) {
            return deleted;
        }
        ChildKey key = StateRow.rowKey(last.key(), last.startId());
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
            return StateQueries.super.peekAll(keys);
        }
        Predicate<ChildKey> inRow = (key) -> ChildTraits.of(key).stateOutlivesRecord();
        Map<ChildKey, StoredState> found = StateQueries.super.peekAll(keys.stream().filter(inRow.negate()).toList());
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
    public AlarmIndex openAlarmIndex() {
        return new DurableAlarmIndex(rows().entities());
    }

    WriteMonitor.Status writes() {
        return this.monitor.status();
    }

    private StateRows rows() {
        return Objects.requireNonNull(this.rows, "This hub has no store for durable entities");
    }

}
