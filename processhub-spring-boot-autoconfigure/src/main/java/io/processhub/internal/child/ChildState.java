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
import io.processhub.internal.state.CheckpointLane;
import io.processhub.internal.state.Checkpoints;
import io.processhub.internal.type.ChildTypes;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state of one incarnation: with which it begins, what it keeps, what it hands over.
 * Does nothing for a bean that is no {@link Handover}; then the store is never touched.
 */
public final class ChildState {

    private static final Logger log = EscapingLogger.of(ChildState.class);

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final StateClaim claim;

    private final Checkpoints checkpoints;

    private final ExecutionState activity;

    private final LongConsumer superseded;

    /** Asked for ahead of the bean. */
    private @Nullable CompletionStage<StoredState> early;

    private volatile @Nullable Kept kept;

    private volatile boolean standingBy;

    private volatile boolean refused;

    /** While a state is handed over, and after the end, no other one is kept. */
    private volatile boolean sealed;

    /**
     * State that is not known yet.
     * @param superseded hears of the greater epoch under which it was opened, if it was
     */
    public ChildState(StateClaim claim, Checkpoints checkpoints, ExecutionState activity, LongConsumer superseded) {
        this.superseded = superseded;
        this.claim = claim;
        this.checkpoints = checkpoints;
        this.activity = activity;
    }

    /** A bean that has state, and where that goes. */
    private record Kept(StatefulBean bean, CheckpointLane lane) {
    }

    /**
     * Asks for the state before there is a bean, which then waits for it no more.
     * @return completed when {@link #begin} need not wait
     */
    synchronized CompletionStage<?> ask() {
        this.early = this.checkpoints.store().open(this.claim);
        return this.early;
    }

    private synchronized CompletionStage<StoredState> asked() {
        CompletionStage<StoredState> asked = this.early;
        this.early = null;
        return (asked != null) ? asked : this.checkpoints.store().open(this.claim);
    }

    /**
     * Gives the bean the newest state there is. Waits for the store as long as it takes.
     * @return whether there was one
     * @throws InterruptedException if the child has to stop
     * @throws ChildStateException if the state cannot be read, or a later claim has it
     */
    public boolean begin(ChildTypes.Instance built) throws InterruptedException {
        if (!(built.process() instanceof Handover<?> handover)) {
            return false;
        }
        StoredState opened = open();
        CheckpointLane lane = this.checkpoints.lane(this.claim);
        byte[] unwritten = lane.begin(opened.version(), this.activity::isEntitled, this::refused);
        StatefulBean bean = new StatefulBean(this.claim.key(), handover, built, this.checkpoints.bytes(), limit());
        this.kept = new Kept(bean, lane);
        byte[] newest = (unwritten != null) ? unwritten : opened.bytes();
        return newest != null && bean.restore(newest);
    }

    /** Whether the bean was given the state of a claim with this epoch, and keeps it. */
    boolean isKeptUnder(long epoch) {
        return isKept() && this.claim.epoch() == epoch;
    }

    /**
     * The bean is not the active replica, or not the only one: what it wants to keep is
     * ignored.
     */
    void standBy(Object bean) {
        this.standingBy = bean instanceof Handover<?>;
    }

    /**
     * The bean is not the active replica any more: what it wants to keep is ignored from
     * now on, and it does not matter to it if its last state comes too late. Does not
     * wait for the store.
     */
    void standDown() {
        Kept used = this.kept;
        if (used != null) {
            synchronized (used.lane()) {
                this.standingBy = true;
                this.kept = null;
            }
        }
    }

    private StoredState open() throws InterruptedException {
        StoredState opened = tryToOpen(true);
        while (opened == null) {
            Thread.sleep(PAUSE);
            opened = tryToOpen(false);
        }
        if (opened.epoch() != this.claim.epoch() || opened.startId() != this.claim.startId()) {
            refused(opened.epoch());
            throw new ChildStateException(this.claim.key(), "a claim with epoch " + opened.epoch() + " had it", null);
        }
        return opened;
    }

    private @Nullable StoredState tryToOpen(boolean first) throws InterruptedException {
        try {
            return asked().toCompletableFuture().get();
        }
        catch (ExecutionException ex) {
            if (first) {
                log.warn("child {} waits for its state: {}", this.claim.key(), FailureText.withRoot(ex));
            }
            return null;
        }
    }

    private void refused(long by) {
        if (this.standingBy) {
            return;
        }
        this.refused = true;
        this.activity.fence();
        log.warn("child {}: a claim with epoch {} has its state; it is inactive under epoch {}, and ends",
                this.claim.key(), by, this.claim.epoch());
        this.superseded.accept(by);
    }

    /**
     * Keeps a state, see {@link io.processhub.ChildContext#checkpoint}.
     * @throws ChildStateException if it cannot be kept
     */
    public void checkpoint(Object state) {
        Kept used = this.kept;
        if (used == null && this.standingBy) {
            return;
        }
        if (used == null) {
            throw new ChildStateException(this.claim.key(),
                    "cannot be kept (expected: a child that implements " + Handover.class.getName() + ")", null);
        }
        byte[] bytes = write(used.bean(), state);
        // without an entitlement nothing is sent, but the child may go on here later
        if (this.activity.isEntitled() || !this.refused) {
            keep(used.lane(), bytes);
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

    /** Never after a state that was handed over. */
    private void keep(CheckpointLane lane, byte[] bytes) {
        synchronized (lane) {
            if (!this.sealed && !this.standingBy) {
                lane.put(bytes);
            }
        }
    }

    /** Whether there is any; false as long as the bean is not built. */
    boolean isKept() {
        return this.kept != null;
    }

    /** Does what it can for the hand-over before the child is told to pause. */
    void prepareHandOver() {
        Kept used = this.kept;
        if (used != null) {
            used.bean().prepare();
        }
    }

    /** Whether there is nothing left to do before that. */
    boolean isPreparedForHandOver() {
        Kept used = this.kept;
        return used == null || used.bean().isPrepared();
    }

    /** Whether the child wants to be asked before it moves. */
    boolean consents() {
        Kept used = this.kept;
        return used != null && used.bean().consents();
    }

    /**
     * Whether the child agrees to move; asks it, if it wants that. What fails or is late
     * does not agree.
     * @return why not, null if it does
     */
    @Nullable String objection() throws InterruptedException {
        Kept used = this.kept;
        return (used != null && used.bean().consents()) ? used.bean().objection() : null;
    }

    /**
     * Exports the state and has it written, in the time there is.
     * @return how large it was if it is written and backed up, or why it is not
     * @throws InterruptedException if the child has to stop
     */
    HandedOver handOver() throws InterruptedException {
        Kept used = this.kept;
        if (used == null) {
            return new HandedOver(0, null);
        }
        this.sealed = true;
        boolean done = false;
        long begin = System.nanoTime();
        try {
            byte[] bytes = used.bean().export();
            done = used.lane().putAndAwait(bytes, limit().minusNanos(System.nanoTime() - begin));
            return new HandedOver(bytes.length,
                    done ? null : "it was not written within " + limit().toMillis() + " ms");
        }
        catch (ChildStateException ex) {
            return new HandedOver(0, String.valueOf(ex.getMessage()));
        }
        finally {
            this.sealed = done;
        }
    }

    /**
     * What became of a state that was to be handed over.
     *
     * @param bytes its size, 0 if there is none
     * @param problem why it could not be; null if it was
     */
    record HandedOver(int bytes, @Nullable String problem) {
    }

    private Duration limit() {
        return this.checkpoints.handover().dataWait();
    }

    /** Whether a later claim has the state. */
    boolean isRefused() {
        return this.refused;
    }

    /**
     * Exports the state for the incarnation that stays, after a split in which the child
     * ran twice; if the bean says how to unite two states.
     */
    void offer(BiConsumer<ChildKey, byte[]> offers) {
        Kept used = this.kept;
        if (used == null || !used.bean().merges()) {
            return;
        }
        this.sealed = true;
        Thread.interrupted();
        try {
            offers.accept(this.claim.key(), used.bean().export());
        }
        catch (RuntimeException ex) {
            log.warn("child {} ran here as well as elsewhere, and what it knows is lost: {}", this.claim.key(),
                    ex.getMessage());
        }
        catch (InterruptedException ex) {
            log.warn("child {} ran here as well as elsewhere, and has to end at once: what it knows is lost",
                    this.claim.key());
        }
    }

    /**
     * Unites the state of the bean with that of an incarnation that was stopped
     * elsewhere, and keeps the result. Called like a method of the bean.
     * @throws ChildStateException if the other state cannot be read, or the result cannot
     * be kept
     */
    void merge(byte[] theirs) {
        Kept used = this.kept;
        if (used == null) {
            throw new ChildStateException(this.claim.key(), "there is none to merge another one with", null);
        }
        checkpoint(used.bean().merge(theirs));
        log.info("child {}: its state was united with that of its copy, which was stopped", this.claim.key());
    }

    /**
     * Waits until the newest state is written, for as long as it may take; what is not
     * written then is kept for the next incarnation.
     */
    public void end() {
        Kept used = this.kept;
        if (used == null) {
            return;
        }
        if (!used.lane().flush(limit())) {
            log.warn("child {}: its last checkpoint is not written; it is lost unless the child starts here again",
                    this.claim.key());
        }
        synchronized (used.lane()) {
            this.sealed = true;
        }
        // it ends: what is left to do is not to be hurried
        Thread.interrupted();
        this.checkpoints.leave(used.lane());
    }

}
