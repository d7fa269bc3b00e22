package io.processhub.internal.storage.store;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.storage.store.ConditionalEntityStore.Delete;
import io.processhub.internal.storage.store.ConditionalEntityStore.Expected;
import io.processhub.internal.storage.store.ConditionalEntityStore.Replace;
import io.processhub.internal.storage.store.ConditionalEntityStore.Write;
import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import io.processhub.internal.storage.store.TransactionalStore.Commit;
import io.processhub.internal.storage.store.TransactionalStore.KeyId;
import io.processhub.runtime.EntityStore;
import io.processhub.runtime.EntityStore.Entry;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the states that are kept only in the {@link EntityStore}, one row
 * each. The row's epoch rejects stale writes. Concurrent requests share a statement.
 * Thread-safe.
 */
public final class StateRows {

    private final EntityStore entities;

    private final @Nullable TransactionalStore database;

    private final InstantSource clock;

    private final @Nullable RollbackDetector rollbacks;

    private final StateQueue<Request, StoredState> stops = StateQueue.blocking(this::batchDelay, this::deleteStopped);

    private final StateQueue<Request, StoredState> queue;

    /**
     * The writes that take several round trips, which would delay all others in a batch.
     */
    private final StateQueue<Request, StoredState> longWrites;

    /**
     * Opening a row is a commit of its own, which need not wait for that of the writes.
     */
    private final StateQueue<Request, StoredState> openings;

    private final StateQueue<Lookup, Receipt> lookups = StateQueue.blocking(this::batchDelay, this::findKeys);

    private final StateQueue<StateQueue.Command, Entry> existenceChecks = StateQueue.blocking(this::batchDelay,
            this::readVersions);

    /** Distinguishes this member from another one that holds the same epoch. */
    private final int writer = new SecureRandom().nextInt(Integer.MAX_VALUE);

    /**
     * A command for a row.
     *
     * @param plain whether the alarm may be stored only in its column, so that the
     * content is plain JSON
     * @param base the last version that the database has confirmed to the writer
     */
    record Request(ChildKey child, StateCommand command, Attachments attachments, boolean plain,
            long base) implements StateQueue.Command {

        @Override
        public ChildKey key() {
            return this.command.key();
        }

        @Override
        public int size() {
            return this.command.size() + MessageChange.sizeOf(this.attachments.messages());
        }

    }

    private record Lookup(ChildKey key, List<KeyId> ids) implements StateQueue.Command {
    }

    public StateRows(EntityStore entities, @Nullable TransactionalStore database, WriteMonitor monitor,
            InstantSource clock) {
        this.entities = entities;
        this.database = database;
        this.clock = clock;
        this.rollbacks = (database != null && entities instanceof ConditionalEntityStore store)
                ? new RollbackDetector(store, database, clock) : null;
        this.queue = StateQueue.blocking(this::batchDelay,
                (batch) -> requireConclusive(batch, monitor.record(() -> update(batch))));
        this.longWrites = StateQueue.blocking(this::batchDelay,
                (batch) -> requireConclusive(batch, monitor.record(() -> update(batch))));
        this.openings = StateQueue.blocking(this::batchDelay, (batch) -> monitor.record(() -> update(batch)));
    }

    private Duration batchDelay() {
        return (this.database != null) ? this.database.batchDelay() : Duration.ZERO;
    }

    /** Return the detector, or {@code null} for a custom store. */
    public @Nullable RollbackDetector rollbacks() {
        return this.rollbacks;
    }

    /** Record that the database has committed a write or a new epoch. */
    void confirmed(ChildKey row, @Nullable StoredState state, boolean written) {
        RollbackDetector detector = rollbacks();
        if (state != null && isOpenedBy(state, this.writer) && detector != null) {
            detector.confirmed(row, state, written);
        }
    }

    CompletableFuture<@Nullable StoredState> read(ChildKey row) {
        return removeIfEmpty(row, -1);
    }

    /** Return whether a row is known to exist, without waiting for any commit. */
    CompletableFuture<Boolean> exists(ChildKey row) {
        return this.existenceChecks.send(() -> row).thenApply(Objects::nonNull);
    }

    private Map<ChildKey, Entry> readVersions(List<StateQueue.Command> batch) {
        return (this.entities instanceof ConditionalEntityStore store)
                ? store.readVersions(batch.stream().map(StateQueue.Command::key).toList()) : Map.of();
    }

    /** Remove a row that holds nothing, unless it has been opened under a later epoch. */
    public CompletableFuture<@Nullable StoredState> removeIfEmpty(ChildKey row, long epoch) {
        return send(new Request(row, new StateCommand.Forget(row, epoch), Attachments.NONE, false, 0));
    }

    CompletableFuture<?> deleteStopped(ChildKey child, ChildKey row) {
        return this.stops
            .send(new Request(child, new StateCommand.Forget(row, Long.MAX_VALUE), Attachments.NONE, false, 0));
    }

    private Map<ChildKey, StoredState> deleteStopped(List<Request> batch) {
        Map<ChildKey, ChildKey> children = batch.stream().collect(Collectors.toMap(Request::key, Request::child));
        List<Commit> commits;
        // The condition fails if another member has just deleted or opened one of the
        // rows.
        do {
            commits = ((ConditionalEntityStore) this.entities).readVersions(children.keySet())
                .entrySet()
                .stream()
                .map((row) -> removal(children.get(row.getKey()),
                        new Delete(row.getKey(), new Expected(row.getValue().epoch(), 0, Long.MAX_VALUE))))
                .toList();
        }
        while (!commits.isEmpty() && !Objects.requireNonNull(this.database).commit(commits));
        commits.forEach((commit) -> Objects.requireNonNull(this.rollbacks)
            .deleted(Objects.requireNonNull(commit.write()).key(), Long.MAX_VALUE));
        return Map.of();
    }

    private Commit removal(@Nullable ChildKey stopped, Delete write) {
        Receipt evidence = new Receipt(0, this.clock.millis(), null, null,
                (stopped != null) ? Long.MAX_VALUE : write.expected().epoch());
        return new Commit(stopped, write,
                new Attachments(Map.of(RollbackDetector.REMOVAL, evidence), List.of(), stopped != null));
    }

    public EntityStore entities() {
        return this.entities;
    }

    @Nullable TransactionalStore database() {
        return this.database;
    }

    CompletableFuture<@Nullable StoredState> send(Request request) {
        boolean takesLong = request.attachments().purge()
                || !MessageChange.areIndependent(request.attachments().messages());
        return ((request.command() instanceof StateCommand.Open) ? this.openings
                : takesLong ? this.longWrites : this.queue)
            .send(request);
    }

    StoredState response(StateClaim claim, @Nullable StoredState after) {
        return entityResponse(claim, after, this.writer);
    }

    CompletableFuture<@Nullable Receipt> findKey(List<KeyId> ids) {
        return this.lookups.send(new Lookup(ChildKey.of(Integer.toString(ids.hashCode())), ids));
    }

    private Map<ChildKey, Receipt> findKeys(List<Lookup> batch) {
        Map<KeyId, Receipt> stored = Objects.requireNonNull(this.database)
            .findKeys(batch.stream().flatMap((lookup) -> lookup.ids().stream()).toList());
        Map<ChildKey, Receipt> found = new HashMap<>();
        batch.forEach((lookup) -> lookup.ids()
            .stream()
            .map(stored::get)
            .filter(Objects::nonNull)
            .findFirst()
            .ifPresent((receipt) -> found.put(lookup.key(), receipt)));
        return found;
    }

    /** Read a row without opening it. This method blocks. */
    @Nullable StoredState peek(ChildKey key) {
        if (this.entities instanceof ConditionalEntityStore store) {
            return stateOf(store.read(List.of(key)).get(key));
        }
        AtomicReference<@Nullable StoredState> found = new AtomicReference<>();
        this.entities.update(Set.of(key), (_, entry) -> {
            found.set(stateOf(entry));
            return entry;
        });
        return found.get();
    }

    static @Nullable StoredState stateOf(@Nullable Entry entry) {
        if (entry == null) {
            return null;
        }
        byte[] content = entry.content();
        boolean alarmApart = entry.alarm() != null && (content == null || !StateEnvelope.hasMagic(content));
        return new StoredState(EntityKeys.START_ID, entry.epoch(), entry.version(),
                alarmApart ? StateEnvelope.of(content, entry.alarm()).encode() : content);
    }

    private static Entry entryOf(StoredState state, boolean plain) {
        byte[] content = state.bytes();
        if (plain) {
            StateEnvelope envelope = StateEnvelope.decode(content);
            byte[] bare = envelope.state();
            content = (envelope.receipts().isEmpty() && (bare == null || !StateEnvelope.hasMagic(bare))) ? bare
                    : content;
        }
        return new Entry(state.epoch(), state.version(), content, StateEnvelope.alarmOf(state.bytes()));
    }

    Expected ownedUnder(long epoch, long base) {
        return new Expected(epoch, lowestVersion(this.writer, base), ((long) this.writer << 32) + 0xFFFFFFFFL);
    }

    /**
     * Return the version that a row must have reached. A lower one shows that the
     * database has lost a commit on which the write builds.
     */
    public static long lowestVersion(int writer, long base) {
        return Math.max(base, (long) writer << 32);
    }

    /**
     * Return the write that checks the rule of {@link #applyToEntity}: the same epoch,
     * this writer, and a lower version.
     */
    Replace write(ChildKey row, StoredState state, boolean plain, long base) {
        return new Replace(row, new Expected(state.epoch(), lowestVersion(this.writer, base), state.version() - 1),
                entryOf(state, plain), (this.database != null) ? this.clock.millis() : 0);
    }

    /** Execute one batch. This method blocks. */
    Map<ChildKey, StoredState> update(List<Request> batch) {
        if (this.database != null
                && batch.stream().anyMatch((request) -> request.command() instanceof StateCommand.Open)) {
            this.database.requireSchema();
            Optional.ofNullable(rollbacks())
                .ifPresent((detector) -> detector.beforeOpening(epochsToOpen(batch).keySet()));
        }
        Map<ChildKey, StoredState> results = Collections.synchronizedMap(new HashMap<>());
        Map<ChildKey, Request> remaining = new HashMap<>();
        batch.forEach((request) -> remaining.put(request.key(), request));
        BiFunction<ChildKey, @Nullable Entry, @Nullable Entry> change = (key, entry) -> {
            Request request = Objects.requireNonNull(remaining.get(key));
            StoredState before = stateOf(entry);
            StoredState after = (before != null && before.version() < request.base()) ? before
                    : applyToEntity(request.command(), before, this.writer);
            results.compute(key, (_, _) -> after);
            if (after == null || after == before) {
                return (after == null) ? null : entry;
            }
            return (entry != null && request.command() instanceof StateCommand.Open)
                    ? new Entry(after.epoch(), after.version(), entry.content(), entry.alarm())
                    : entryOf(after, request.plain());
        };
        if (this.entities instanceof ConditionalEntityStore store) {
            List<Request> saves = batch.stream()
                .filter((request) -> request.command() instanceof StateCommand.Save)
                .toList();
            save(store, saves, results);
            saves.forEach((request) -> remaining.remove(request.key()));
            store.raiseEpochs(epochsToOpen(batch), (long) this.writer << 32).forEach((key, entry) -> {
                results.put(key, Objects.requireNonNull(stateOf(entry)));
                remaining.remove(key);
            });
            remaining.keySet().retainAll(changeOptimistically(store, remaining.keySet(), change));
        }
        if (!remaining.isEmpty()) {
            this.entities.update(remaining.keySet(), change);
        }
        for (Request request : batch) {
            StoredState row = results.get(request.key());
            boolean written = row != null && request.command() instanceof StateCommand.Save save
                    && row.epoch() == save.state().epoch() && row.version() == save.state().version();
            if (written || request.command() instanceof StateCommand.Open) {
                confirmed(request.key(), row, written);
            }
        }
        return results;
    }

    private static Map<ChildKey, Long> epochsToOpen(List<Request> batch) {
        Map<ChildKey, Long> epochs = new HashMap<>();
        for (Request request : batch) {
            if (request.command() instanceof StateCommand.Open(StateClaim claim)) {
                epochs.put(request.key(), claim.epoch());
            }
        }
        return epochs;
    }

    /**
     * Write states without reading them. If a condition fails, the result is the row as
     * it is. That row has the request's version if an earlier attempt was committed.
     */
    private void save(ConditionalEntityStore store, List<Request> saves, Map<ChildKey, StoredState> results) {
        List<Write> writes = new ArrayList<>();
        List<Commit> commits = new ArrayList<>();
        for (Request request : saves) {
            StoredState state = ((StateCommand.Save) request.command()).state();
            writes.add(write(request.key(), state, request.plain(), request.base()));
            commits.add(new Commit(request.child(), writes.getLast(), request.attachments()));
            results.put(request.key(), state);
        }
        if (saves.stream().allMatch((request) -> request.attachments().isEmpty())
                ? store.write(writes).size() == writes.size() : Objects.requireNonNull(this.database).commit(commits)) {
            return;
        }
        Map<ChildKey, Entry> rows = store.read(saves.stream().map(Request::key).toList());
        saves.forEach((request) -> results.compute(request.key(), (key, _) -> stateOf(rows.get(key))));
    }

    /**
     * Fail a batch in which one child's condition may have rolled back the write of
     * another.
     */
    private static Map<ChildKey, StoredState> requireConclusive(List<Request> batch, Map<ChildKey, StoredState> rows) {
        for (Request request : batch) {
            StoredState row = rows.get(request.key());
            if (batch.size() > 1 && row != null && request.command() instanceof StateCommand.Save save
                    && save.state().isNewerThan(row)) {
                throw new IllegalStateException("The write was rolled back together with that of another child");
            }
        }
        return rows;
    }

    /**
     * Change rows on the assumption that no other member interferes.
     * @return the rows whose commands have to be repeated, which is safe because commands
     * are idempotent
     */
    private Set<ChildKey> changeOptimistically(ConditionalEntityStore store, Set<ChildKey> keys,
            BiFunction<ChildKey, @Nullable Entry, @Nullable Entry> change) {
        List<Write> writes = new ArrayList<>();
        Map<ChildKey, Entry> stored = store.read(keys);
        for (ChildKey key : keys) {
            Entry before = stored.get(key);
            Entry after = change.apply(key, before);
            if (after != before) {
                writes.add(Write.between(key, before, after));
            }
        }
        List<Delete> deletes = writes.stream().filter(Delete.class::isInstance).map(Delete.class::cast).toList();
        RollbackDetector detector = rollbacks();
        if (!deletes.isEmpty() && detector != null) {
            detector.forget(deletes.stream().map(Delete::key).collect(Collectors.toSet()));
            TransactionalStore tables = Objects.requireNonNull(this.database);
            Set<ChildKey> owners = tables
                .findWithKeys(deletes.stream().map(Delete::key).filter(EntityKeys::isEntity).toList());
            // Other members may be looking for a row that has been written. If its
            // condition fails, the row stays until the next sweep.
            List<Delete> written = deletes.stream()
                .filter((row) -> (int) row.expected().minVersion() != 0 || owners.contains(row.key()))
                .toList();
            List<Commit> commits = new ArrayList<>(KeyOwners.register(store, owners));
            written.forEach((row) -> commits.add(removal(null, row)));
            if (writes.removeAll(written) && tables.commit(commits)) {
                written.forEach((row) -> detector.deleted(row.key(), row.expected().epoch()));
            }
        }
        Set<ChildKey> applied = store.write(writes);
        return writes.stream().map(Write::key).filter((key) -> !applied.contains(key)).collect(Collectors.toSet());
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
