package io.processhub.internal.execution.handover;

import java.time.Duration;
import java.util.function.Predicate;

import io.processhub.ChildStateException;
import io.processhub.Handover;
import io.processhub.internal.execution.transaction.OperationOrder;
import io.processhub.internal.execution.transaction.SpringTransactions;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.state.CheckpointWriter;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.state.ChildState.Access;
import io.processhub.internal.storage.state.StateJournal;
import io.processhub.internal.storage.state.StateOffers;
import io.processhub.internal.storage.state.StateOwner;
import io.processhub.internal.storage.store.Lineage;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Restores, checkpoints and hands over the fields of a {@link Handover}. Thread-safe. */
public final class HandoverBinding extends AlarmBinding {

    private static final Logger log = EscapingLogger.of(HandoverBinding.class);

    private final StatefulBean bean;

    private final StateOwner owner;

    private final boolean hasRun;

    private final Predicate<ChildStateException> failsAfterRejectedSave;

    /**
     * Create a binding.
     * @param failsAfterRejectedSave lets the child fail if the saving thread calls for
     * that, and returns whether it has failed
     */
    public HandoverBinding(Child child, ChildState state, ChildTypes.Instance built, StateOwner owner,
            Predicate<ChildStateException> failsAfterRejectedSave) {
        super(child, state);
        this.failsAfterRejectedSave = failsAfterRejectedSave;
        this.owner = owner;
        this.hasRun = built.hasRun();
        this.bean = new StatefulBean(key(), built, child.checkpoints().bytes(), limit(), owner);
    }

    public StatefulBean bean() {
        return this.bean;
    }

    /** Return whether a {@code run} method uses the bean while calls execute. */
    boolean hasRun() {
        return this.hasRun;
    }

    Duration limit() {
        return child().checkpoints().handover().dataWait();
    }

    /** Import the stored state into the bean. */
    public void restore() {
        byte[] stored = state().read(StateJournal::state);
        byte[] restored = (stored != null) ? this.bean.restore(stored) : null;
        state().change((journal) -> journal.loaded(restored));
    }

    /**
     * Remember the state of an activated child, so that it is not written unless it
     * changes.
     */
    public void recordInitial() {
        byte[] initial = this.bean.snapshot();
        state().change((journal) -> journal.loaded(initial));
    }

    /**
     * Save a checkpoint asynchronously, unless it would overwrite a state that was handed
     * over. In a writing transaction, it waits for the commit, so that a child never
     * resumes after work that was rolled back.
     */
    public void checkpoint(Object value) {
        byte[] bytes = encode(value, false);
        new OperationOrder(child().hubId()).checkpoint(key(), () -> writeCheckpoint(bytes));
    }

    private void writeCheckpoint(byte[] bytes) {
        // A checkpoint is not written without a lease, but the child can use it if it
        // restarts on this member.
        if (this.owner.holdsClaim() || !state().isSuperseded()) {
            state().write((journal) -> state().isWritable() ? journal.checkpoint(bytes) : null);
        }
    }

    /** Save a state with a confirmed write. */
    public void save(Object value) {
        if (SpringTransactions.isActive()) {
            throw new ChildStateException(key(),
                    "cannot be saved within a Spring transaction, because it would survive a rollback. Save it after the transaction, or replace Handover with a State constructor parameter, which continues from the stored state.",
                    null);
        }
        byte[] bytes = encode(value, true);
        commit((journal) -> journal.save(bytes));
    }

    private byte[] encode(Object value, boolean confirmed) {
        try {
            byte[] bytes = this.bean.write(value);
            requireRoom(bytes);
            return bytes;
        }
        catch (ChildStateException ex) {
            child().checkpoints().refused();
            // The bean's fields probably contain the change that could not be saved.
            if (confirmed && this.failsAfterRejectedSave.test(ex)) {
                state().abandonAfterFailure();
            }
            else if (confirmed) {
                state().abandon(String.valueOf(ex.getMessage()));
            }
            throw ex;
        }
    }

    /** Export an entity's state, and queue it for writing if it has unsaved changes. */
    public void export() {
        if (state().isWritable() && this.owner.holdsClaim()) {
            long before = state().read(StateJournal::changes);
            byte[] bytes = this.bean.exportIfAny();
            // A concurrent call may have changed the state during the export.
            state().write(
                    (journal) -> (state().isWritable() && journal.changes() == before) ? journal.export(bytes) : null);
        }
    }

    @Override
    public void writeUnsaved() {
        export();
        super.writeUnsaved();
    }

    /**
     * Block further writes, and return whether the bean's fields are the child's state.
     */
    private boolean seal() {
        state().setAccess(Access.SEALED);
        return state().access() == Access.SEALED && !isAbandoned();
    }

    /**
     * Export the state and wait until it is written and backed up.
     * @throws InterruptedException if the child has to stop
     */
    public Result handOver() throws InterruptedException {
        if (!seal()) {
            return new Result(0, null);
        }
        boolean done = false;
        long begin = Time.nanos();
        try {
            byte[] bytes = this.bean.export();
            if (row() != null) {
                // A row's idempotency keys are attached to the write, instead of being
                // part of the bytes.
                state().write((journal) -> journal.export(bytes));
            }
            byte[] changed = state().read((journal) -> journal.export(bytes));
            Duration left = limit().minusNanos(Time.nanos() - begin);
            CheckpointWriter writer = state().writer();
            done = (changed != null) ? writer.putAndAwait(changed, left)
                    : writer.awaitWritten(left) && writer.awaitVerified(left);
            return new Result(bytes.length, done ? null : "the state was not written within " + limit().toMillis()
                    + " ms (processhub.migration.hot-swap.handover-data-wait)");
        }
        catch (ChildStateException ex) {
            return new Result(0, String.valueOf(ex.getMessage()));
        }
        finally {
            state().setAccess(done ? Access.SEALED : Access.OPEN);
        }
    }

    /**
     * The result of a handover.
     *
     * @param bytes the size of the state, or 0 if there is none
     * @param problem the reason for the failure, or {@code null} if the handover
     * succeeded
     */
    public record Result(int bytes, @Nullable String problem) {
    }

    /**
     * Export the state of the instance that stops after a partition, so that the
     * surviving one can merge it. Does nothing unless the bean overrides
     * {@link Handover#merge}.
     */
    public void offer(StateOffers offers) {
        if (!this.bean.merges() || !seal()) {
            return;
        }
        Thread.interrupted();
        try {
            byte[] exported = this.bean.export();
            Lineage lineage = state().writer().lineage();
            offers.offer(key(), exported, lineage.origin(), lineage.cluster());
        }
        catch (RuntimeException | InterruptedException ex) {
            log.warn("Failed to export the state of the duplicate instance of child {}; its state is lost: {}", key(),
                    FailureText.of(ex));
        }
    }

    /**
     * Merge the state of a stopped instance into the bean, and checkpoint the result.
     * Ignore a state that a deletion or a stop has ended. Its sender may not have seen
     * that, because the registry can be merged before the states.
     */
    public void merge(byte[] theirs, Lineage history) {
        // The database keeps no record of a deletion, other than the empty row.
        if (state().isInMap() ? state().writer().lineage().ends(history) : state().read(StateJournal::isEmpty)) {
            return;
        }
        checkpoint(this.bean.merge(theirs));
        log.info("Child {} merged the state of its stopped duplicate instance.", key());
    }

}
