package io.processhub.internal.core.local;

import java.time.Instant;
import java.util.Objects;

import io.processhub.Claim;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.restart.RestartDecision;
import io.processhub.internal.core.restart.RestartHistory;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's state for one incarnation of a {@link LocalChild}: its phase, and the
 * requests that it has made or received. It remains after the child's thread has ended,
 * until the next start replaces it, so none of these requests outlives a restart.
 */
public final class ChildRun {

    /** The arguments with which the incarnation was started. */
    private final @Nullable Object args;

    /**
     * The epoch under which the incarnation was started. Together with the incarnation
     * number, it identifies the child's thread even if the claim changes while the thread
     * runs.
     */
    private final long startEpoch;

    private final int incarnation;

    private ChildPhase phase = ChildPhase.RUNNING;

    /** Whether the incarnation was queued and has not had a thread yet. */
    private boolean unstarted;

    /** Whether the incarnation has itself requested the stop that is in progress. */
    private boolean fenced;

    /** Whether the start or the stop is taking longer than expected. */
    private boolean overdue;

    /** Whether the stop in progress is a request to hand over the state. */
    private boolean freezing;

    /**
     * Whether the running child has rejected a request to stop and hand over its state.
     */
    private boolean freezeRejected;

    /** Why the child is removed. Relevant only in {@link ChildPhase#COMPLETED}. */
    private Ending ending = Ending.COMPLETED;

    /**
     * When the running incarnation may next be asked to hand over its state for a pause,
     * or {@code null} if it has not been asked.
     */
    private @Nullable Instant nextPauseAttempt;

    private EpochRequest epochs = EpochRequest.NONE;

    ChildRun(@Nullable Object args, long startEpoch, int incarnation) {
        this.args = args;
        this.startEpoch = startEpoch;
        this.incarnation = incarnation;
    }

    /** Return the run that follows. One that has had no thread passes on its number. */
    ChildRun next(@Nullable Object nextArgs, long epoch) {
        return new ChildRun(nextArgs, epoch, this.unstarted ? this.incarnation : this.incarnation + 1);
    }

    /** Make the next start a new incarnation, even if this one has had no thread. */
    void useUpNumber() {
        this.unstarted = false;
    }

    boolean hasArgs(@Nullable Object expected) {
        return Objects.equals(this.args, expected);
    }

    long startEpoch() {
        return this.startEpoch;
    }

    int incarnation() {
        return this.incarnation;
    }

    ChildPhase phase() {
        return this.phase;
    }

    /** Return whether the child may be able to hand over its state. */
    public boolean mayFreeze() {
        return !this.freezeRejected;
    }

    public Ending ending() {
        return this.ending;
    }

    public @Nullable Instant nextPauseAttempt() {
        return this.nextPauseAttempt;
    }

    public void setNextPauseAttempt(@Nullable Instant time) {
        this.nextPauseAttempt = time;
    }

    /**
     * Record that bean creation is slow, or that a stop has exceeded its grace period.
     */
    public void markOverdue() {
        this.overdue = true;
    }

    public boolean isOverdue() {
        return this.overdue;
    }

    /** Return whether the child has not ended within its grace period. */
    public boolean isStuck() {
        return this.phase == ChildPhase.STOPPING && this.overdue;
    }

    void stopping() {
        this.phase = ChildPhase.STOPPING;
        this.overdue = false;
        this.freezing = false;
    }

    /**
     * Record that the child was asked to <em>freeze</em>, that is, to stop and hand over
     * its state. It keeps running if it cannot hand the state over.
     */
    void freezing() {
        stopping();
        this.freezing = true;
    }

    /**
     * Mark the child as running again after it has rejected a request to hand over its
     * state. Does nothing if the child was asked to stop unconditionally.
     * @return whether the child was resumed
     */
    public boolean resume() {
        boolean continues = this.phase == ChildPhase.STOPPING && this.freezing;
        if (continues) {
            this.phase = ChildPhase.RUNNING;
            this.freezing = false;
            this.freezeRejected = true;
        }
        return continues;
    }

    /**
     * Return whether the child is running, or was asked to hand over its state and may
     * still reject that request.
     */
    public boolean isRunningOrFreezing() {
        return this.phase == ChildPhase.RUNNING || this.phase == ChildPhase.STOPPING && this.freezing;
    }

    /** Record that the child waits for a permit to start. */
    public void queue() {
        this.unstarted |= this.phase == ChildPhase.RUNNING;
        this.phase = ChildPhase.QUEUED;
        this.overdue = false;
    }

    public void markFenced() {
        this.fenced = true;
    }

    public void requestEpochs(long above) {
        this.epochs = this.epochs.raisedTo(above);
    }

    /** Return whether this is a running range that waits for further epochs. */
    public boolean needsEpochs() {
        return this.epochs.isOpen() && this.phase == ChildPhase.RUNNING;
    }

    public long epochsAbove() {
        return this.epochs.above();
    }

    public void renewing(long epoch) {
        this.epochs = this.epochs.withRenewal(epoch);
    }

    /**
     * Return whether a claim directly succeeds the one under which this range runs, so
     * that no other member can have held it in between.
     */
    public boolean isRenewedBy(Claim next) {
        return needsEpochs() && next.epoch() == this.epochs.renewal();
    }

    /** Record that the child has switched to another claim without a restart. */
    void follow(Claim claim) {
        this.epochs = this.epochs.remainingUnder(claim);
    }

    void clearOverdue() {
        this.overdue = false;
    }

    /** Record that the child has no thread, and that no restart is scheduled. */
    void stopped() {
        this.phase = ChildPhase.STOPPED;
    }

    /** Record that the incarnation will not get a thread for now. */
    void stoppedUnstarted() {
        stopped();
        this.unstarted = true;
    }

    /** Keep a child that has no thread from starting. */
    void hold(boolean parked) {
        this.phase = parked ? ChildPhase.PARKED : ChildPhase.WAITING;
    }

    /**
     * Return whether an exit is the result of a stop, so that the restart policy does not
     * apply to it.
     */
    boolean wasStopped(ExitReason reason, RestartPolicy policy) {
        boolean timedOut = this.fenced && reason instanceof ExitReason.Failed;
        return this.phase == ChildPhase.STOPPING && !timedOut && !RestartHistory.isDone(policy, reason)
                || reason instanceof ExitReason.Stopped;
    }

    /** Apply the restart policy's decision about an exit. */
    void exited(ExitReason reason, RestartDecision decision) {
        this.phase = ChildPhase.after(decision);
        this.ending = (this.phase == ChildPhase.COMPLETED && reason instanceof ExitReason.Failed failure)
                ? Ending.failed(failure.error()) : Ending.COMPLETED;
    }

}
