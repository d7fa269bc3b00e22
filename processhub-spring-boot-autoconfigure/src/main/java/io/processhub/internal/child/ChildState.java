package io.processhub.internal.child;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.Handover;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.FailureText;
import io.processhub.internal.runtime.StateClaim;
import io.processhub.internal.state.CheckpointWriter;
import io.processhub.internal.state.Checkpoints;
import io.processhub.internal.type.ChildTypes;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Restores, checkpoints and hands over the state of one incarnation. If the bean does not
 * implement {@link Handover}, the state store is never accessed.
 */
public final class ChildState {

    private static final Logger log = EscapingLogger.of(ChildState.class);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final StateClaim claim;

    private final Checkpoints checkpoints;

    private final ExecutionState executionState;

    private final LongConsumer superseded;

    /** The state that was requested before the bean was created. */
    private @Nullable CompletionStage<StoredState> prefetched;

    private volatile @Nullable Binding binding;

    private volatile boolean standingBy;

    private volatile boolean refused;

    /**
     * Whether checkpoints are ignored, as they are during a handover and after the end.
     */
    private volatile boolean sealed;

    /**
     * Create an instance whose state has not been loaded yet.
     * @param superseded called with the newer epoch if another claim has opened the state
     */
    public ChildState(StateClaim claim, Checkpoints checkpoints, ExecutionState executionState,
            LongConsumer superseded) {
        this.superseded = superseded;
        this.claim = claim;
        this.checkpoints = checkpoints;
        this.executionState = executionState;
    }

    /** A stateful bean and the writer of its checkpoints. */
    private record Binding(StatefulBean bean, CheckpointWriter lane) {
    }

    /**
     * Start loading the state before the bean is created.
     * @return a stage that completes when {@link #begin} no longer has to wait
     */
    synchronized CompletionStage<?> prefetch() {
        this.prefetched = this.checkpoints.store().open(this.claim);
        return this.prefetched;
    }

    private synchronized CompletionStage<StoredState> takeOrLoad() {
        CompletionStage<StoredState> asked = this.prefetched;
        this.prefetched = null;
        return (asked != null) ? asked : this.checkpoints.store().open(this.claim);
    }

    /**
     * Restore the latest state into the bean, waiting indefinitely for the store.
     * @return whether a state was restored
     * @throws InterruptedException if the child has to stop
     * @throws ChildStateException if the state cannot be read or is owned by a newer
     * claim
     */
    public boolean begin(ChildTypes.Instance built) throws InterruptedException {
        if (!(built.process() instanceof Handover<?> handover)) {
            return false;
        }
        StoredState opened = open();
        CheckpointWriter lane = this.checkpoints.lane(this.claim);
        byte[] unwritten = lane.begin(opened.version(), this.executionState::holdsClaim, this::onSuperseded);
        StatefulBean bean = new StatefulBean(this.claim.key(), handover, built, this.checkpoints.bytes(), limit());
        this.binding = new Binding(bean, lane);
        byte[] newest = (unwritten != null) ? unwritten : opened.bytes();
        return newest != null && bean.restore(newest);
    }

    /** Return whether the bean's state is persisted under the given epoch. */
    boolean isPersistedUnder(long epoch) {
        return isPersisted() && this.claim.epoch() == epoch;
    }

    /** Ignore the bean's checkpoints, because it is not the only active replica. */
    void standBy(Object bean) {
        this.standingBy = bean instanceof Handover<?>;
    }

    /**
     * Ignore further checkpoints, because the bean is no longer the active replica. If
     * the store rejects a write that is still pending, the child is not fenced. Does not
     * wait for the store.
     */
    void standDown() {
        Binding used = this.binding;
        if (used != null) {
            synchronized (used.lane()) {
                this.standingBy = true;
                this.binding = null;
            }
        }
    }

    private StoredState open() throws InterruptedException {
        StoredState opened = tryToOpen(true);
        while (opened == null) {
            Thread.sleep(RETRY_DELAY);
            opened = tryToOpen(false);
        }
        if (opened.epoch() != this.claim.epoch() || opened.startId() != this.claim.startId()) {
            onSuperseded(opened.epoch());
            throw new ChildStateException(this.claim.key(), "owned by another claim with epoch " + opened.epoch(),
                    null);
        }
        return opened;
    }

    private @Nullable StoredState tryToOpen(boolean first) throws InterruptedException {
        try {
            return takeOrLoad().toCompletableFuture().get();
        }
        catch (ExecutionException ex) {
            if (first) {
                log.warn("Child {} is waiting for its state, which could not be loaded; will retry: {}",
                        this.claim.key(), FailureText.withRoot(ex));
            }
            return null;
        }
    }

    private void onSuperseded(long by) {
        if (this.standingBy) {
            return;
        }
        this.refused = true;
        this.executionState.fence();
        log.warn(
                "Child {} was fenced: its state is owned by newer epoch {} (local epoch {}). Stopping the local instance.",
                this.claim.key(), by, this.claim.epoch());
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
                    "cannot be saved (expected: a child that implements " + Handover.class.getName() + ")", null);
        }
        byte[] bytes = write(used.bean(), state);
        // Nothing is written without a valid lease. Queue the checkpoint anyway unless a
        // newer claim owns the state, because the child may restart on this member.
        if (this.executionState.holdsClaim() || !this.refused) {
            enqueue(used.lane(), bytes);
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
    private void enqueue(CheckpointWriter lane, byte[] bytes) {
        synchronized (lane) {
            if (!this.sealed && !this.standingBy) {
                lane.put(bytes);
            }
        }
    }

    /**
     * Return whether the bean's state is persisted. Always {@code false} before the bean
     * has been created.
     */
    boolean isPersisted() {
        return this.binding != null;
    }

    /** Warm up the serializer before the child is paused for a handover. */
    void prepareHandOver() {
        Binding used = this.binding;
        if (used != null) {
            used.bean().prepare();
        }
    }

    /** Return whether {@link #prepareHandOver()} has nothing left to do. */
    boolean isPreparedForHandOver() {
        Binding used = this.binding;
        return used == null || used.bean().isPrepared();
    }

    /** Return whether the bean overrides {@link Handover#readyToMove()}. */
    boolean checksReadiness() {
        Binding used = this.binding;
        return used != null && used.bean().checksReadiness();
    }

    /**
     * Check whether the child is ready to move. An exception or timeout counts as not
     * ready.
     * @return the reason why the child cannot move, or {@code null} if it can
     */
    @Nullable String notReadyReason() throws InterruptedException {
        Binding used = this.binding;
        return (used != null && used.bean().checksReadiness()) ? used.bean().notReadyReason() : null;
    }

    /**
     * Export the state and wait until it is written and backed up, at most for
     * {@link HandoverSettings#dataWait()}.
     * @return the size of the state, or the reason for the failure
     * @throws InterruptedException if the child has to stop
     */
    HandoverResult handOver() throws InterruptedException {
        Binding used = this.binding;
        if (used == null) {
            return new HandoverResult(0, null);
        }
        this.sealed = true;
        boolean done = false;
        long begin = System.nanoTime();
        try {
            byte[] bytes = used.bean().export();
            done = used.lane().putAndAwait(bytes, limit().minusNanos(System.nanoTime() - begin));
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
    record HandoverResult(int bytes, @Nullable String problem) {
    }

    private Duration limit() {
        return this.checkpoints.handover().dataWait();
    }

    /** Return whether a newer claim owns the state. */
    boolean isSuperseded() {
        return this.refused;
    }

    /**
     * Export the state for the surviving instance after a network partition in which the
     * child ran twice. Does nothing unless the bean overrides {@link Handover#merge}.
     */
    void offer(BiConsumer<ChildKey, byte[]> offers) {
        Binding used = this.binding;
        if (used == null || !used.bean().merges()) {
            return;
        }
        this.sealed = true;
        Thread.interrupted();
        try {
            offers.accept(this.claim.key(), used.bean().export());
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
     * Merge the state of a stopped duplicate instance into the bean, and checkpoint the
     * result. Runs through the mailbox like any other call.
     * @throws ChildStateException if the other state cannot be read or the result cannot
     * be saved
     */
    void merge(byte[] theirs) {
        Binding used = this.binding;
        if (used == null) {
            throw new ChildStateException(this.claim.key(), "this instance has no state to merge into", null);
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
        Binding used = this.binding;
        if (used == null) {
            return;
        }
        if (!used.lane().flush(limit())) {
            log.warn(
                    "The last checkpoint of child {} was not written; it is lost unless the child restarts on this member.",
                    this.claim.key());
        }
        synchronized (used.lane()) {
            this.sealed = true;
        }
        // Clear the interrupt so that it does not disturb the remaining cleanup.
        Thread.interrupted();
        this.checkpoints.retain(used.lane());
    }

}
