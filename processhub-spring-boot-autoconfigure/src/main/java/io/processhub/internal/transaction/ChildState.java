package io.processhub.internal.transaction;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import io.processhub.AlarmListener;
import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.Handover;
import io.processhub.StateLostEvent;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.logging.LogRateLimiter;
import io.processhub.internal.protocol.ChildTraits;
import io.processhub.internal.state.CheckpointWriter;
import io.processhub.internal.state.Checkpoints;
import io.processhub.internal.state.StateJournal;
import io.processhub.internal.store.Lineage;
import io.processhub.internal.store.StateClaim;
import io.processhub.internal.store.StateCopy;
import io.processhub.internal.store.StateEnvelope;
import io.processhub.internal.store.StateRow;
import io.processhub.internal.store.StateStore;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.type.ChildTypes;
import io.processhub.internal.type.InjectedState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Restores, checkpoints and hands over the state of one incarnation. If the bean has no
 * {@code State} and implements neither {@link Handover} nor {@link AlarmListener}, the
 * state store is never accessed.
 */
public final class ChildState {

    private static final Logger log = EscapingLogger.of(ChildState.class);

    /**
     * Limits the warnings about unconfirmed writes, because a database outage fails the
     * writes of many children at once.
     */
    private static final LogRateLimiter unconfirmed = new LogRateLimiter();

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final StateClaim claim;

    private final StateStore store;

    private final String type;

    private volatile @Nullable OwnedState owned;

    /** The state's row, if it supported transactions when it was opened. */
    private volatile @Nullable StateRow row;

    private final Checkpoints checkpoints;

    private final StateOwner owner;

    private final LongConsumer superseded;

    /** The result of {@link #prefetch()}, until {@link #begin} uses it. */
    private @Nullable CompletionStage<StateCopy> prefetched;

    private volatile @Nullable Binding binding;

    private volatile @Nullable ConfirmedWrites writes;

    /**
     * Whether the child has run before but started without a state, and that has not been
     * reported.
     */
    private final AtomicBoolean startedEmpty = new AtomicBoolean();

    /** The origin that a history gets if the store has no entry. */
    private volatile long newOrigin;

    private volatile boolean resumed;

    private volatile long stoppedAt;

    private volatile boolean stampsWrites;

    private volatile boolean hasRun;

    /**
     * Whether this incarnation is being replaced because its bean may hold changes that
     * were not stored.
     */
    private final AtomicBoolean abandoned = new AtomicBoolean();

    private volatile boolean standingBy;

    private volatile boolean refused;

    /**
     * Whether further writes are blocked, for example during a handover or after the
     * child has ended.
     */
    private volatile boolean sealed;

    /**
     * Create an instance whose state has not been loaded yet.
     * @param ownsState whether the bean has a {@code State}
     * @param superseded called with the newer epoch if another claim has opened the state
     */
    public ChildState(StateClaim claim, String type, boolean ownsState, Checkpoints checkpoints, StateOwner owner,
            LongConsumer superseded) {
        this.superseded = superseded;
        this.claim = claim;
        this.store = checkpoints.store().forType(type).forChild(claim.key(), ownsState);
        this.type = type;
        this.checkpoints = checkpoints;
        this.owner = owner;
    }

    /** A stateful bean and the writer of its checkpoints. */
    private record Binding(StatefulBean bean, ConfirmedWrites writes) {
    }

    /**
     * Start loading the state before the bean is created.
     * @return a stage that completes when {@link #begin} no longer has to wait
     */
    public synchronized CompletionStage<?> prefetch() {
        this.prefetched = load();
        return this.prefetched;
    }

    private CompletionStage<StateCopy> load() {
        try {
            Lineage lineage = this.store.newLineage(this.owner.needsLease()).startedAs(this.resumed, this.stoppedAt);
            this.newOrigin = (this.newOrigin != 0) ? this.newOrigin : lineage.origin();
            return this.store.open(this.claim.with(lineage));
        }
        catch (RuntimeException ex) {
            return CompletableFuture.failedFuture(ex);
        }
    }

    private synchronized CompletionStage<StateCopy> takeOrLoad() {
        CompletionStage<StateCopy> asked = this.prefetched;
        this.prefetched = null;
        return (asked != null) ? asked : load();
    }

    /**
     * Restore the latest state into the bean, waiting indefinitely for the store.
     * @return whether a state was restored
     * @throws InterruptedException if the child has to stop
     * @throws ChildStateException if the state cannot be read or is owned by a newer
     * claim
     */
    public boolean begin(ChildTypes.Instance built) throws InterruptedException {
        InjectedState injected = built.state();
        if (injected == null && !(built.bean() instanceof Handover<?>) && !(built.bean() instanceof AlarmListener)) {
            return false;
        }
        ConfirmedWrites confirmed = openJournal(true);
        byte[] newest = confirmed.read(StateJournal::state);
        this.hasRun = built.hasRun();
        if (injected != null) {
            OwnedState state = new OwnedState(this, confirmed, injected.type(), this.checkpoints);
            if (newest != null) {
                // Fail the start, rather than each call, if the state is unreadable.
                state.decode(newest);
            }
            this.owned = state;
            injected.bind(state);
        }
        if (!(built.bean() instanceof Handover<?> handover)) {
            return false;
        }
        StatefulBean bean = new StatefulBean(this.claim.key(), handover, built, this.checkpoints.bytes(), limit(),
                this.owner);
        this.binding = new Binding(bean, confirmed);
        byte[] restored = (newest != null) ? bean.restore(newest) : null;
        confirmed.change((journal) -> journal.loaded(restored));
        return restored != null;
    }

    private ConfirmedWrites openJournal(boolean strict) throws InterruptedException {
        StateCopy opened = open();
        if (opened.discarded()) {
            this.checkpoints.lost(this.claim.key(), StateLostEvent.Cause.CONFLICT);
        }
        CheckpointWriter lane = this.checkpoints.lane(this.claim, this.store);
        lane.opened(opened);
        byte[] unwritten = lane.begin(opened.version(), this.owner::holdsClaim, this::onSuperseded);
        this.startedEmpty.set(this.resumed && unwritten == null && opened.bytes() == null
                && opened.lineage().origin() >= this.newOrigin);
        reportLoss();
        byte[] stored = (unwritten != null) ? unwritten : opened.bytes();
        ConfirmedWrites confirmed = new ConfirmedWrites(this.claim.key(),
                journal(strict ? stored : StateEnvelope.salvage(stored).encode()), lane, this.owner,
                this.checkpoints.entities().saveTimeout(), this::abandon);
        this.writes = confirmed;
        return confirmed;
    }

    private StateJournal journal(byte @Nullable [] stored) {
        StateRow opened = this.store.row();
        TransactionalStore database = database();
        this.row = opened;
        if (opened != null && database != null) {
            return new StateJournal(stored, database.keyRetention(), opened::isCompact);
        }
        StateJournal journal = new StateJournal(stored);
        if (this.stampsWrites) {
            journal.stampWrites(this.checkpoints.entities().clock()::millis);
        }
        return journal;
    }

    /**
     * Record the time of each write, for the retention. Called before the state is
     * loaded.
     */
    public void stampWrites() {
        this.stampsWrites = true;
    }

    /** Store an error for operators, if this is a durable entity. */
    public void recordError(String operation, Throwable failure) {
        if (this.row != null && ChildTraits.of(key()).stateOutlivesRecord()) {
            this.checkpoints.recordError(key(), operation + ": " + FailureText.withRoot(failure));
        }
    }

    public ChildKey key() {
        return this.claim.key();
    }

    String type() {
        return this.type;
    }

    long epoch() {
        return this.claim.epoch();
    }

    @Nullable OwnedState owned() {
        return this.standingBy ? null : this.owned;
    }

    /** Return whether this is the active instance of a child with a {@code State}. */
    public boolean isOwned() {
        return owned() != null;
    }

    public @Nullable StateRow row() {
        return this.row;
    }

    public @Nullable TransactionalStore database() {
        return this.checkpoints.store().database();
    }

    Set<String> warnings() {
        return this.checkpoints.warnings();
    }

    /**
     * Return why the child's changes cannot be part of a database transaction, or null if
     * they can.
     */
    @Nullable String transactionObstacle() {
        TransactionalStore database = this.checkpoints.store().forType(this.type).database();
        if (!isOwned() || this.row != null) {
            return null;
        }
        if (database == null) {
            return "the state is not stored in the application's database. Set processhub.durability.store to jdbc and keep the type durable, or make the change outside the transaction";
        }
        if (!database.isInstalled()) {
            return TransactionalStore.NOT_INSTALLED;
        }
        abandon("it started before the tables for transactions were found");
        return "the child started before the tables for transactions were found, and now restarts to use them";
    }

    /**
     * Return why the child's calls cannot send or consume a hub's messages, or null if
     * they can.
     */
    public @Nullable String messageObstacle(MessageOutbox outbox) {
        if (this.writes != null && !isOwned()) {
            return "the fields of a Handover, and the alarm of a child without a State, cannot be committed together with a message. Give the child a State";
        }
        if (outbox.database() != database()) {
            return "the message belongs to another hub";
        }
        return (database() != null) ? transactionObstacle() : null;
    }

    /**
     * Wait until no write is outstanding, before the application's transaction commits.
     * @throws ChildStateException if this instance may no longer write
     */
    ConfirmedWrites awaitWritable() {
        if (!this.owner.holdsClaim()) {
            abandon("the instance lost its claim or lease during a transaction");
        }
        ConfirmedWrites used = stage((_) -> {
        });
        used.confirm();
        return used;
    }

    /**
     * Wait until the changes of earlier calls are committed, and return whether they are.
     */
    public boolean awaitEarlierCommits() {
        OwnedState state = owned();
        try {
            if (state != null) {
                state.writes().confirm();
            }
            return state == null || !isAbandoned();
        }
        catch (ChildStateException ex) {
            return false;
        }
    }

    /** Replace or cancel the alarm, and return the writer that confirms the change. */
    public ConfirmedWrites setAlarm(@Nullable Instant time) {
        return !isOwned() ? stage((journal) -> journal.setAlarm(time)) : UnitOfWork.within(this, (unit) -> {
            unit.lock();
            unit.transaction().setAlarm(time);
            return Objects.requireNonNull(this.writes);
        });
    }

    /**
     * Record whether the child has run before, so that a state is expected, and when it
     * was last stopped. Called before the state is loaded.
     */
    public void startedAs(boolean hasRunBefore, long lastStop) {
        this.resumed = hasRunBefore;
        this.stoppedAt = lastStop;
    }

    private void reportLoss() {
        if (this.startedEmpty.get() && this.store.hasLostPartitionOf(this.claim.key())
                && this.startedEmpty.getAndSet(false)) {
            this.checkpoints.lost(this.claim.key(), StateLostEvent.Cause.NO_COPY);
        }
    }

    /**
     * Check that the store still has this instance's state. May block while the lease is
     * renewed.
     */
    public CompletionStage<?> verify() {
        reportLoss();
        ConfirmedWrites used = this.writes;
        return (used != null && isWritable() && this.owner.isActive()) ? used.lane().verify()
                : CompletableFuture.allOf();
    }

    /** Return whether a {@code run} method uses the bean while calls execute. */
    public boolean hasRun() {
        return this.hasRun;
    }

    /** Record the bean's current state, or return null if it is not persisted. */
    public @Nullable Savepoint savepoint(boolean withFields) {
        Binding used = this.binding;
        return (used == null) ? null : new Savepoint(used.bean(), used.writes(),
                withFields ? used.bean().snapshot() : null, used.writes().read(StateJournal::changes), alarm(), () -> {
                    used.writes().lane().awaitWritten(limit());
                    abandon("a call changed the state and then failed without saving it");
                });
    }

    /** Return the writer of the state, or null if none has been loaded. */
    public @Nullable ConfirmedWrites writes() {
        return this.writes;
    }

    /** Return whether the bean's state is persisted under the given epoch. */
    public boolean isPersistedUnder(long epoch) {
        return isPersisted() && this.claim.epoch() == epoch;
    }

    /**
     * Ignore the bean's checkpoints, because the bean is a standby or one of several
     * active replicas.
     */
    public void standBy(Object bean) {
        this.standingBy = bean instanceof Handover<?> || bean instanceof AlarmListener;
    }

    /**
     * Ignore further checkpoints, because the bean is no longer the active replica. From
     * now on, the child keeps running even if the store rejects one of its pending
     * writes. Does not wait for the store.
     */
    public void standDown() {
        ConfirmedWrites used = this.writes;
        if (used != null) {
            used.change((_) -> {
                this.standingBy = true;
                this.binding = null;
            });
        }
    }

    private StateCopy open() throws InterruptedException {
        long begin = System.nanoTime();
        StateCopy opened = tryToOpen(true, begin);
        while (opened == null) {
            Thread.sleep(RETRY_DELAY);
            opened = tryToOpen(false, begin);
        }
        if (opened.epoch() != this.claim.epoch() || opened.startId() != this.claim.startId()) {
            onSuperseded(opened.epoch());
            throw new ChildStateException(this.claim.key(),
                    "the state is owned by another claim with epoch " + opened.epoch(), null);
        }
        return opened;
    }

    private @Nullable StateCopy tryToOpen(boolean first, long begin) throws InterruptedException {
        try {
            return takeOrLoad().toCompletableFuture().get();
        }
        catch (ExecutionException ex) {
            if (ChildTraits.of(this.claim.key()).startsOnDemand()) {
                // Give up after the timeout, because the entity's callers are waiting.
                // The next call starts a new attempt.
                if (System.nanoTime() - begin >= this.checkpoints.entities().saveTimeout().toNanos()) {
                    throw new ChildStateException(this.claim.key(), "could not be loaded", ex.getCause());
                }
            }
            else if (first) {
                String suppressed = this.checkpoints.loadWarnings().next(this.type, System.nanoTime());
                if (suppressed != null) {
                    log.warn("Child {} is waiting for its state, which could not be loaded; will retry{}: {}",
                            this.claim.key(), suppressed, FailureText.withRoot(ex));
                }
            }
            return null;
        }
    }

    private void onSuperseded(long by) {
        if (this.standingBy) {
            return;
        }
        this.refused = true;
        this.owner.fence();
        this.checkpoints.fenced(this.claim, by);
        this.superseded.accept(by);
    }

    /**
     * Save a checkpoint asynchronously.
     * @throws ChildStateException if the state cannot be saved
     * @see io.processhub.ChildContext#checkpoint
     */
    public void checkpoint(Object state) {
        Binding used = this.binding;
        if (used == null && this.standingBy) {
            return;
        }
        if (used == null) {
            throw new ChildStateException(this.claim.key(),
                    "cannot be saved, because the child does not implement " + Handover.class.getName(), null);
        }
        byte[] bytes = write(used.bean(), state);
        // Queue the checkpoint even if the lease has expired, unless a newer claim owns
        // the state. It is not written without a lease, but the child can use it if it
        // restarts on this member.
        if (this.owner.holdsClaim() || !this.refused) {
            enqueue(used.writes(), bytes);
        }
    }

    private byte[] write(StatefulBean bean, Object state) {
        try {
            return bean.write(state);
        }
        catch (ChildStateException ex) {
            this.checkpoints.refused();
            throw ex;
        }
    }

    /** Queue a checkpoint, unless it would overwrite a state that was handed over. */
    private void enqueue(ConfirmedWrites used, byte[] bytes) {
        used.write((journal) -> isWritable() ? journal.checkpoint(bytes) : null);
    }

    private boolean isWritable() {
        return !this.sealed && !this.standingBy && !this.abandoned.get();
    }

    /**
     * Record a state for the next confirmed write, without writing it yet.
     * @throws ChildStateException if the state cannot be saved
     */
    public ConfirmedWrites save(Object state) {
        Binding used = this.binding;
        if (used == null) {
            throw unsupported(Handover.class);
        }
        if (UnitOfWork.isInSpringTransaction() && warnings().add(this.type)) {
            log.warn(
                    "Child {} called save within a Spring transaction, but the saved state is not part of that transaction and survives its rollback."
                            + " Replace Handover with a State constructor parameter, which continues from the stored state. This is logged once per type.",
                    key());
        }
        byte[] bytes;
        try {
            bytes = write(used.bean(), state);
        }
        catch (ChildStateException ex) {
            // Restart the child from its stored state, because the bean's fields probably
            // contain the change that could not be saved.
            abandon(String.valueOf(ex.getMessage()));
            throw ex;
        }
        return stage((journal) -> journal.save(bytes));
    }

    /**
     * Record a change for the next confirmed write, without writing it yet.
     * @throws ChildStateException if this incarnation may no longer write
     */
    public ConfirmedWrites stage(Consumer<StateJournal> change) {
        ConfirmedWrites used = this.writes;
        if (used == null) {
            throw unsupported(AlarmListener.class);
        }
        used.change((journal) -> {
            if (!isWritable()) {
                throw new ChildStateException(this.claim.key(),
                        "cannot be changed, because this instance is ending or is no longer the active replica", null);
            }
            change.accept(journal);
        });
        return used;
    }

    private ChildStateException unsupported(Class<?> contract) {
        return new ChildStateException(this.claim.key(),
                "cannot be changed unless this instance is the only active replica and implements "
                        + contract.getName(),
                null);
    }

    /**
     * Restart the child from its stored state. The restarted child gets a higher epoch,
     * so the store rejects any write from before the restart that is still in flight.
     */
    void abandon(String problem) {
        this.owner.fence();
        if (this.abandoned.compareAndSet(false, true) && !this.refused) {
            String suppressed = unconfirmed.next(problem, System.nanoTime());
            if (suppressed != null) {
                log.warn("A write of child {} was not confirmed, so the child restarts from its stored state{}: {}",
                        this.claim.key(), suppressed, problem);
            }
            this.superseded.accept(this.claim.epoch());
        }
    }

    public @Nullable Instant alarm() {
        UnitOfWork unit = UnitOfWork.current();
        if (unit != null && unit.child() == this && unit.transaction().alarm() != null) {
            return unit.transaction().alarm().value();
        }
        ConfirmedWrites used = this.writes;
        return (used != null && !this.standingBy) ? used.read(StateJournal::alarm) : null;
    }

    public boolean isAlarmDue(Instant now) {
        ConfirmedWrites used = this.writes;
        return used != null && isWritable() && used.read((journal) -> journal.isAlarmDue(now));
    }

    /**
     * Remember the state of an activated child, so that it is not written unless it
     * changes.
     */
    public void recordInitial() {
        Binding used = this.binding;
        if (used != null) {
            byte[] initial = used.bean().snapshot();
            used.writes().change((journal) -> journal.loaded(initial));
        }
    }

    /**
     * Export an entity's state, and queue it for writing if it has unsaved changes.
     */
    public void export() {
        Binding used = this.binding;
        if (used == null || !isWritable() || !this.owner.holdsClaim()) {
            return;
        }
        long before = used.writes().read(StateJournal::changes);
        byte[] current = used.bean().snapshot();
        byte[] bytes = (current == null || used.writes().read((journal) -> journal.isUnsaved(current)))
                ? used.bean().exportIfAny() : null;
        // Discard the exported state if a concurrent call has changed the state during
        // the export.
        used.writes().write((journal) -> (isWritable() && journal.changes() == before) ? journal.export(bytes) : null);
    }

    /**
     * Write the state of an entity that is about to be passivated.
     * @throws ChildStateException if it is not written in time
     */
    public void exportAndAwait() {
        export();
        ConfirmedWrites used = this.writes;
        if (used != null && !used.lane().awaitWritten(this.checkpoints.entities().saveTimeout())) {
            throw new ChildStateException(this.claim.key(), "the write did not complete within processhub.save-timeout",
                    null);
        }
    }

    /**
     * Record the deletion of an entity for the next confirmed write, and block all
     * further writes.
     */
    public void delete() {
        ConfirmedWrites used = this.writes;
        if (used != null) {
            stage((journal) -> {
                journal.delete();
                this.sealed = true;
                used.lane().deleting();
                used.flush();
            });
        }
    }

    /**
     * Delete an entity that could not be activated, without reading its state.
     * @throws ChildStateException if the deletion is not confirmed
     */
    public void deleteUnread() throws InterruptedException {
        ConfirmedWrites used = openForRepair();
        delete();
        used.confirm();
    }

    /** Return the writer, loading the state even if the child could not start. */
    public ConfirmedWrites openForRepair() throws InterruptedException {
        ConfirmedWrites loaded = this.writes;
        return (loaded != null) ? loaded : openJournal(false);
    }

    /**
     * Record that the bean could not be initialized, so that its fields are never stored.
     */
    public void discardBean() {
        this.binding = null;
    }

    /**
     * Record an operator's state for the next confirmed write, and block all further
     * writes.
     */
    public void replace(byte[] state) {
        stage((journal) -> {
            journal.save(state);
            this.sealed = true;
            discardBean();
        });
    }

    /**
     * Remove a passivated entity from the store if nothing is stored for it. A failure is
     * ignored, because an empty entry is harmless.
     */
    public void removeIfEmpty() {
        ConfirmedWrites used = this.writes;
        if (used != null && used.read((journal) -> journal.isEmpty() && !(isOwned() && journal.holdsKeys()))
                && !used.isPending()) {
            this.store.delete(this.claim.key(), this.claim.epoch()).handle((_, _) -> true).toCompletableFuture().join();
        }
    }

    /**
     * Return whether the bean's state is persisted. Always {@code false} before the bean
     * has been created.
     */
    public boolean isPersisted() {
        return this.binding != null;
    }

    /** Warm up the serializer before the child is paused for a handover. */
    public void prepareHandOver() {
        Binding used = this.binding;
        if (used != null) {
            used.bean().prepare();
        }
    }

    /** Return whether {@link #prepareHandOver()} has nothing left to do. */
    public boolean isPreparedForHandOver() {
        Binding used = this.binding;
        return used == null || used.bean().isPrepared();
    }

    /** Return whether the bean overrides {@link Handover#readyToMove()}. */
    public boolean checksReadiness() {
        Binding used = this.binding;
        return used != null && used.bean().checksReadiness();
    }

    /**
     * Check whether the child is ready to move. An exception or timeout counts as not
     * ready.
     * @return the reason why the child cannot move, or {@code null} if it can
     */
    public @Nullable String notReadyReason() throws InterruptedException {
        Binding used = this.binding;
        return (used != null && used.bean().checksReadiness()) ? used.bean().notReadyReason() : null;
    }

    /**
     * Export the state and wait until it is written and backed up, at most for
     * {@link HandoverSettings#dataWait()}.
     * @return the size of the state, or the reason for the failure
     * @throws InterruptedException if the child has to stop
     */
    public HandoverResult handOver() throws InterruptedException {
        Binding used = this.binding;
        if (used == null || this.abandoned.get() || used.writes().read(StateJournal::isDeleted)) {
            return new HandoverResult(0, null);
        }
        this.sealed = true;
        boolean done = false;
        long begin = System.nanoTime();
        try {
            byte[] bytes = used.bean().export();
            if (this.row != null) {
                // A row's idempotency keys are attached to the write, instead of being
                // part of the bytes.
                used.writes().write((journal) -> journal.export(bytes));
            }
            byte[] changed = used.writes().read((journal) -> journal.export(bytes));
            Duration left = limit().minusNanos(System.nanoTime() - begin);
            CheckpointWriter lane = used.writes().lane();
            done = (changed != null) ? lane.putAndAwait(changed, left)
                    : lane.awaitWritten(left) && lane.awaitVerified(left);
            return new HandoverResult(bytes.length,
                    done ? null : "the state was not written within " + limit().toMillis() + " ms");
        }
        catch (ChildStateException ex) {
            return new HandoverResult(0, String.valueOf(ex.getMessage()));
        }
        finally {
            this.sealed = done;
        }
    }

    /**
     * The result of a handover.
     *
     * @param bytes the size of the state, or 0 if there is none
     * @param problem the reason for the failure, or {@code null} if the handover
     * succeeded
     */
    public record HandoverResult(int bytes, @Nullable String problem) {
    }

    private Duration limit() {
        return this.checkpoints.handover().dataWait();
    }

    public boolean isAbandoned() {
        return this.abandoned.get();
    }

    /** Return whether a newer claim owns the state. */
    public boolean isSuperseded() {
        return this.refused;
    }

    /**
     * Export the state so that it can be merged on another member. This is needed after a
     * network partition in which the child ran on two members, when this copy is the one
     * that stops. Does nothing unless the bean overrides {@link Handover#merge}.
     */
    public void offer(BiConsumer<ChildKey, byte[]> offers) {
        Binding used = this.binding;
        if (used == null || !used.bean().merges() || this.abandoned.get()
                || used.writes().read(StateJournal::isDeleted)) {
            return;
        }
        this.sealed = true;
        Thread.interrupted();
        try {
            byte[] state = used.bean().export();
            // Merging would bring back the state of a deleted entity or a stopped child.
            CompletableFuture<Boolean> ended = used.writes().lane().isEndedElsewhere().toCompletableFuture();
            if (!(ChildTraits.of(this.claim.key()).stateOutlivesRecord() ? ended : ended.exceptionally((_) -> false))
                .join()) {
                offers.accept(this.claim.key(), state);
            }
        }
        catch (RuntimeException ex) {
            log.warn("Failed to export the state of the duplicate instance of child {}; its state is lost: {}",
                    this.claim.key(), ex.getMessage());
        }
        catch (InterruptedException ex) {
            log.warn("The duplicate instance of child {} was interrupted while exporting its state; its state is lost.",
                    this.claim.key());
        }
    }

    /**
     * Merge the state of a stopped copy of this child into the bean, and checkpoint the
     * result. Invoked through the mailbox like any other call.
     * @throws ChildStateException if the other state cannot be read or the result cannot
     * be saved
     */
    public void merge(byte[] theirs) {
        Binding used = this.binding;
        if (used == null) {
            throw new ChildStateException(this.claim.key(),
                    "the surviving copy of the child has no state to merge into, "
                            + "so the state of the duplicate copy is discarded",
                    null);
        }
        checkpoint(used.bean().merge(theirs));
        log.info("Child {} merged the state of its stopped duplicate instance.", this.claim.key());
    }

    /**
     * Wait until the last checkpoint is written, at most for
     * {@link HandoverSettings#dataWait()}. An unwritten checkpoint is retained for the
     * next incarnation on this member.
     */
    public void end() {
        ConfirmedWrites used = this.writes;
        if (used == null || this.standingBy) {
            return;
        }
        used.flush();
        if (!used.lane().flush(limit()) && !used.isPending()) {
            log.warn(
                    "The last checkpoint of child {} was not written; it is lost unless the child restarts on this member.",
                    this.claim.key());
        }
        used.change((_) -> this.sealed = true);
        OwnedState state = owned();
        if (used.isPending() || used.lane().hasAttachments() || state != null && state.isLocked()) {
            // Force a restart from the stored state, because the next incarnation must
            // not start from an unconfirmed change.
            abandon("the child ended before the store responded");
        }
        // Clear the interrupt so that it does not disturb the remaining cleanup.
        Thread.interrupted();
        this.checkpoints.retain(used.lane());
    }

}
