package io.processhub.internal.state;

import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.runtime.AlarmIndex;
import io.processhub.internal.runtime.ConditionalEntityStore;
import io.processhub.internal.runtime.ConditionalEntityStore.Expected;
import io.processhub.internal.runtime.ConditionalEntityStore.Replace;
import io.processhub.internal.runtime.ConditionalEntityStore.Write;
import io.processhub.internal.runtime.Lineage;
import io.processhub.internal.runtime.StateClaim;
import io.processhub.internal.runtime.StateCommand;
import io.processhub.internal.runtime.StateCopy;
import io.processhub.internal.runtime.StateEnvelope;
import io.processhub.internal.runtime.StateStore;
import io.processhub.internal.runtime.WriteMonitor;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.EntityStore;
import io.processhub.runtime.EntityStore.Entry;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * The state store of a hub with durable storage.
 * <p>
 * An entity's state is written directly to the {@link EntityStore}, so it occupies no
 * memory in the cluster. The entry's epoch in that store is used to reject stale writes.
 * Any other child's state stays in the Hazelcast map, and its confirmed writes are also
 * committed to {@link DurableStates}. In both cases, concurrent writes share a statement.
 */
public final class DurableStateStore implements StateStore {

    private final StateStore memory;

    private final StateStore nonDurable;

    private final @Nullable EntityStore entities;

    private final Predicate<String> durable;

    private final DurableWriteQueue entityQueue;

    private final DurableWriteQueue commitQueue;

    /** Distinguishes this member from another one that holds the same epoch. */
    private final int writer = new SecureRandom().nextInt(Integer.MAX_VALUE);

    private final WriteMonitor monitor;

    /**
     * Create a store.
     * @param memory the store that is backed by the Hazelcast map
     * @param nonDurable the store for types that are not durable; it is never persisted
     * @param entities the store for entities, or {@code null} if the hub has no durable
     * entity types
     * @param durable tests whether a child type is durable
     */
    public DurableStateStore(StateStore memory, StateStore nonDurable, DurableStates states,
            @Nullable EntityStore entities, Predicate<String> durable, WriteMonitor monitor) {
        this.monitor = monitor;
        this.memory = memory;
        this.nonDurable = nonDurable;
        this.entities = entities;
        this.durable = durable;
        this.entityQueue = new DurableWriteQueue((batch) -> monitor.record(() -> update(batch)));
        this.commitQueue = new DurableWriteQueue((batch) -> commit(states, batch));
    }

    @Override
    public StateStore forType(String type) {
        return this.durable.test(type) ? this : this.nonDurable;
    }

    @Override
    public CompletionStage<StateCopy> open(StateClaim claim) {
        return EntityKeys.isEntity(claim.key())
                ? this.entityQueue.send(new StateCommand.Open(claim))
                    .thenApply((after) -> StateCopy.of(entityResponse(claim, after, this.writer)))
                : this.memory.open(claim);
    }

    @Override
    public Lineage newLineage(boolean leased) {
        return this.memory.newLineage(leased);
    }

    @Override
    public CompletionStage<@Nullable StateCopy> check(StateClaim claim) {
        if (!EntityKeys.isEntity(claim.key())) {
            return this.memory.check(claim);
        }
        return this.entityQueue.send(StateCommand.Forget.check(claim.key())).thenApply((row) -> {
            // The database loses nothing, so a row that is missing or empty has been
            // deleted.
            boolean deleted = row == null || !StateCopy.of(row).hasContent();
            StoredState response = entityResponse(claim, (row != null && row.epoch() >= claim.epoch()) ? row : null,
                    this.writer);
            return StateCopy.of(response, deleted ? Lineage.UNKNOWN.deleted(0) : Lineage.UNKNOWN);
        });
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
        if (!EntityKeys.isEntity(claim.key())) {
            return this.memory.save(claim, version, bytes);
        }
        return this.entityQueue.send(command(claim, version, bytes))
            .thenApply((after) -> entityResponse(claim, after, this.writer))
            .thenApply((response) -> new Stamp(response.epoch(), response.version()));
    }

    @Override
    public CompletionStage<Stamp> confirm(StateClaim claim, long version, byte[] bytes) {
        if (EntityKeys.isEntity(claim.key())) {
            return save(claim, version, bytes);
        }
        // Write to the map before the database. The map rejects writes from outdated
        // claims, and the child's next member reads the state from the map.
        return this.memory.confirm(claim, version, bytes)
            .thenCompose((stamp) -> stamp.equals(new Stamp(claim.epoch(), version))
                    ? this.commitQueue.send(command(claim, version, bytes)).thenApply((_) -> stamp)
                    : CompletableFuture.completedFuture(stamp));
    }

    @Override
    public @Nullable StoredState peek(ChildKey key) {
        if (!EntityKeys.isEntity(key)) {
            return this.memory.peek(key);
        }
        if (entities() instanceof ConditionalEntityStore store) {
            return stateOf(store.read(List.of(key)).get(key));
        }
        AtomicReference<@Nullable StoredState> found = new AtomicReference<>();
        entities().update(Set.of(key), (_, entry) -> {
            found.set(stateOf(entry));
            return entry;
        });
        return found.get();
    }

    private static @Nullable StoredState stateOf(@Nullable Entry entry) {
        return (entry == null) ? null
                : new StoredState(EntityKeys.START_ID, entry.epoch(), entry.version(), entry.content());
    }

    private static StateCommand command(StateClaim claim, long version, byte[] bytes) {
        return new StateCommand.Save(claim.key(), new StoredState(claim.startId(), claim.epoch(), version, bytes));
    }

    @Override
    public CompletionStage<?> delete(ChildKey key, long epoch) {
        return EntityKeys.isEntity(key) ? this.entityQueue.send(new StateCommand.Forget(key, epoch))
                : this.memory.delete(key, epoch);
    }

    @Override
    public AlarmIndex openAlarmIndex() {
        return new DurableAlarmIndex(entities());
    }

    @Override
    public WriteMonitor.Status durableWrites() {
        return this.monitor.status();
    }

    private EntityStore entities() {
        return Objects.requireNonNull(this.entities, "This hub has no store for durable entities");
    }

    private static Map<ChildKey, StoredState> commit(DurableStates states, List<StateCommand> batch) {
        Map<ChildKey, StoredState> written = new HashMap<>();
        batch.forEach((command) -> written.put(command.key(), ((StateCommand.Save) command).state()));
        states.save(written);
        return written;
    }

    private Map<ChildKey, StoredState> update(List<StateCommand> batch) {
        Map<ChildKey, StateCommand> commands = new HashMap<>();
        batch.forEach((command) -> commands.put(command.key(), command));
        Map<ChildKey, StoredState> results = new HashMap<>();
        BiFunction<ChildKey, @Nullable Entry, @Nullable Entry> change = (key, entry) -> {
            StoredState before = stateOf(entry);
            StoredState after = applyToEntity(Objects.requireNonNull(commands.get(key)), before, this.writer);
            synchronized (results) {
                results.compute(key, (_, _) -> after);
            }
            return (after == before) ? entry : (after == null) ? null : entryOf(after);
        };
        Set<ChildKey> remaining = (entities() instanceof ConditionalEntityStore store)
                ? writeConditionally(store, batch, change, results) : commands.keySet();
        if (!remaining.isEmpty()) {
            entities().update(remaining, change);
        }
        return results;
    }

    /**
     * Execute a batch on the assumption that no other member interferes. A save needs no
     * read, because the store checks the rule of {@link #applyToEntity}: the same epoch,
     * this writer, and a lower version.
     * @return the entities whose commands have to be repeated, which is safe because
     * commands are idempotent
     */
    private Set<ChildKey> writeConditionally(ConditionalEntityStore store, List<StateCommand> batch,
            BiFunction<ChildKey, @Nullable Entry, @Nullable Entry> change, Map<ChildKey, StoredState> results) {
        List<Write> writes = new ArrayList<>();
        List<ChildKey> unread = new ArrayList<>();
        for (StateCommand command : batch) {
            if (command instanceof StateCommand.Save save && isOpenedBy(save.state(), this.writer)) {
                StoredState state = save.state();
                writes.add(new Replace(save.key(),
                        new Expected(state.epoch(), (long) this.writer << 32, state.version() - 1), entryOf(state)));
                results.put(save.key(), state);
            }
            else {
                unread.add(command.key());
            }
        }
        Map<ChildKey, Entry> stored = store.read(unread);
        for (ChildKey key : unread) {
            Entry before = stored.get(key);
            Entry after = change.apply(key, before);
            if (after != before) {
                writes.add(Write.between(key, before, after));
            }
        }
        Set<ChildKey> applied = store.write(writes);
        return writes.stream().map(Write::key).filter((key) -> !applied.contains(key)).collect(Collectors.toSet());
    }

    private static Entry entryOf(StoredState state) {
        return new Entry(state.epoch(), state.version(), state.bytes(), StateEnvelope.alarmOf(state.bytes()));
    }

    /**
     * Apply a command to an entity's entry.
     * <p>
     * Without a quorum strategy, two members may hold claims with the same epoch. An
     * epoch therefore belongs to the member that opened it first, whose writer ID forms
     * the upper half of the version. Only that member can write, so a stale instance
     * cannot bring a deleted entity back either. Only an empty entry is removed, so a
     * delayed removal cannot destroy a state.
     * @param writer identifies the member that sent the command
     */
    public static @Nullable StoredState applyToEntity(StateCommand command, @Nullable StoredState current, int writer) {
        return switch (command) {
            case StateCommand.Open open -> {
                StoredState opened = open.apply(current);
                yield (opened == current) ? current
                        : new StoredState(opened.startId(), opened.epoch(), (long) writer << 32, opened.bytes());
            }
            case StateCommand.Save save ->
                (current != null && current.epoch() == save.state().epoch() && isOpenedBy(current, writer))
                        ? save.apply(current) : current;
            case StateCommand.Forget forget ->
                (current == null || StateEnvelope.decode(current.bytes()).isEmpty()) ? forget.apply(current) : current;
        };
    }

    /**
     * Return the response to a claim's command. If the entry has been removed, or another
     * member has opened the claim's epoch, it reports a later epoch.
     * @param after the result of {@link #applyToEntity}
     */
    public static StoredState entityResponse(StateClaim claim, @Nullable StoredState after, int writer) {
        return (after != null && (after.epoch() != claim.epoch() || isOpenedBy(after, writer))) ? after
                : new StoredState(claim.startId(), claim.epoch() + 1, 0, null);
    }

    private static boolean isOpenedBy(StoredState entry, int writer) {
        return entry.version() >>> 32 == writer;
    }

}
