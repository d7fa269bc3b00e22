package io.processhub.internal.core.local;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Claim.Condition;
import io.processhub.Claim.Problem;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.registry.MapCalls;
import io.processhub.internal.core.restart.ReplicaCondition;
import io.processhub.internal.core.restart.RestartDecision;
import io.processhub.internal.core.restart.RestartHistory;
import io.processhub.internal.core.restart.WorkStatus;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's state for one child on this member: the latest instruction given to
 * the child's thread, and what is known about the child.
 */
public final class LocalChild {

    private static final Problem PARKED_WITH_ACTIVE = new Problem(Condition.PARKED_WITH_ACTIVE,
            "parked with the active replica", null);

    private ChildSpec spec;

    private long revision;

    /** The arguments with which the current incarnation was started. */
    private @Nullable Object args;

    private Claim claim;

    /**
     * The epoch under which the current incarnation was started. Together with the
     * incarnation number, it identifies the child's thread even if the claim changes
     * while the thread runs.
     */
    private long startEpoch;

    private final long startId;

    /**
     * Whether the child may have run since it was started.
     */
    private final boolean resumed;

    private final long stoppedAt;

    private final ReplicaCondition condition;

    private ChildPhase phase = ChildPhase.RUNNING;

    private int incarnation;

    /** Whether the current incarnation was queued and has not had a thread yet. */
    private boolean unstarted;

    /** Whether the incarnation has itself requested the stop that is in progress. */
    private boolean fenced;

    private boolean overdue;

    private boolean offered;

    private boolean freezing;

    /**
     * Whether the running child has rejected a request to stop and hand over its state.
     */
    private boolean freezeRejected;

    /** Whether the child has migrated here and its bean has not been created yet. */
    private boolean arriving;

    /** Whether its previous member waits for its first heartbeat. */
    private boolean connecting;

    private @Nullable Duration heartbeatTimeout;

    private boolean relocationPending;

    /** Whether its promotion waits for a start permit. */
    private boolean promotionQueued;

    private @Nullable Candidate candidate;

    private long supersededBy;

    /** The epoch that a running range wants its claim to exceed, or 0 if none. */
    private long epochsAbove;

    /** The epoch of the renewal that was sent for that purpose, or 0 if none. */
    private long renewal;

    /** Why the child is removed. Relevant only in {@link ChildPhase#COMPLETED}. */
    private Ending ending = Ending.COMPLETED;

    /**
     * When the running incarnation may next be asked to hand over its state for a pause,
     * or {@code null} if it has not been asked.
     */
    private @Nullable Instant nextPauseAttempt;

    /**
     * Create the state of a child that is about to be started.
     * @param taken {@code null} if another member transferred the child to this member
     */
    public LocalChild(ChildRecord row, Claim claim, RestartPolicy policy, MapCalls.@Nullable Taken taken) {
        this.arriving = taken == null;
        this.stoppedAt = (taken != null) ? taken.stoppedAt() : 0;
        this.spec = row.spec();
        this.revision = row.revision();
        this.args = row.spec().args();
        this.startId = row.startId();
        // A record that replaces a tombstone continues its versions.
        this.resumed = (taken == null || !taken.created()) && row.version() != row.claims().size();
        this.claim = claim;
        this.startEpoch = claim.epoch();
        this.incarnation = claim.incarnation();
        this.condition = new ReplicaCondition(row.key(), claim, policy);
    }

    public ReplicaCondition condition() {
        return this.condition;
    }

    public ChildKey key() {
        return this.spec.key();
    }

    public long startId() {
        return this.startId;
    }

    public boolean isResumed() {
        return this.resumed;
    }

    public ChildSpec spec() {
        return this.spec;
    }

    public long revision() {
        return this.revision;
    }

    /** Apply a changed spec and reset the restart history. */
    public void change(ChildRecord row, RestartPolicy policy) {
        this.spec = row.spec();
        this.revision = row.revision();
        this.condition.reset(policy);
    }

    /** Return whether the child is running with outdated arguments. */
    public boolean isOutdated() {
        return this.phase == ChildPhase.RUNNING && !Objects.equals(this.args, this.spec.args());
    }

    /** Return whether a record requires this instance to be updated or restarted. */
    public boolean isOutdatedBy(ChildRecord row, Claim latest) {
        return latest.incarnation() > this.incarnation || !Objects.equals(this.args, row.spec().args());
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

    public long epoch() {
        return this.claim.epoch();
    }

    public Role role() {
        return this.claim.role();
    }

    /** Return the epoch under which the current incarnation was started. */
    public long startEpoch() {
        return this.startEpoch;
    }

    public ChildPhase phase() {
        return this.phase;
    }

    public int incarnation() {
        return this.incarnation;
    }

    /** Switch to another claim without restarting the child's thread. */
    public void follow(Claim claim, Instant now) {
        this.condition.follow(claim, now);
        this.overdue &= !this.promotionQueued;
        if (claim.role() == Role.PASSIVE && !this.phase.hasThread()) {
            // The role was offered, and the claim remains.
            this.offered = false;
        }
        this.promotionQueued = false;
        this.claim = claim;
        this.renewal = 0;
        this.epochsAbove = (claim.epoch() > this.epochsAbove) ? 0 : this.epochsAbove;
    }

    public void queuePromotion() {
        this.promotionQueued = true;
    }

    /** Return the standby that should have the role, or null if this replica should. */
    public @Nullable Candidate candidate() {
        return this.candidate;
    }

    public void setCandidate(@Nullable Candidate candidate) {
        this.candidate = candidate;
    }

    public void parkWithActive() {
        hold(true);
        this.condition.setProblem(PARKED_WITH_ACTIVE);
    }

    public boolean isParkedWithActive() {
        return current().condition() == Condition.PARKED_WITH_ACTIVE;
    }

    /** Return the action that passes the current claim to the child's thread. */
    public Effect.ChangeClaim changeClaim() {
        return new Effect.ChangeClaim(key(), this.startEpoch, this.incarnation, current());
    }

    /** Return the action that starts the child's thread. */
    Effect.StartChild start() {
        return new Effect.StartChild(this.spec, current(), this.startId, this.resumed || this.incarnation > 1,
                this.stoppedAt);
    }

    /** Return the action that stops the child's thread. */
    Effect.StopChild stop(boolean orderly) {
        return new Effect.StopChild(key(), this.startEpoch, this.incarnation, orderly);
    }

    /**
     * Return the action that offers this child's state to the copy on another member. It
     * is used when the child was running twice and the other copy continues.
     */
    public Effect.OfferState offerState() {
        return new Effect.OfferState(key(), this.startEpoch, this.incarnation);
    }

    /** Return the claim of the incarnation that is running or about to run. */
    public Claim current() {
        return this.claim.with(Claim.State.RUNNING, this.incarnation, this.condition.problem());
    }

    /**
     * Return whether another member transferred the child here and is waiting for it to
     * start.
     */
    public boolean isArriving() {
        return this.arriving;
    }

    boolean isConnecting() {
        return this.connecting;
    }

    void setConnecting(boolean connecting) {
        this.connecting = connecting;
    }

    /**
     * Return the timeout, or {@code null} if there is none or the child has never run.
     */
    public @Nullable Duration heartbeatTimeout() {
        return this.heartbeatTimeout;
    }

    public void markUp(Instant now, @Nullable Duration heartbeatTimeout) {
        this.condition.up(now, heartbeatTimeout != null);
        this.heartbeatTimeout = heartbeatTimeout;
        this.overdue = false;
        this.arriving = false;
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

    /** Return how well the active replica works, and whether it can move. */
    public WorkStatus status(Instant now) {
        boolean held = this.phase == ChildPhase.PARKED || current().condition().isSuspect();
        return isStuck() ? WorkStatus.STUCK : held ? WorkStatus.DOWN : this.condition.status(now);
    }

    /** Return whether the active replica has shown that it works on this member. */
    public boolean hasWorked(Instant now) {
        return this.phase != ChildPhase.STOPPING && this.phase != ChildPhase.PARKED && this.condition.hasWorked(now);
    }

    /** Discard the restart history, the error and any backoff. A quarantine remains. */
    void clearFailures() {
        if (!current().condition().isSuspect()) {
            this.condition.reset(this.condition.policy());
            this.condition.setProblem(null);
            if (this.phase == ChildPhase.WAITING || this.phase == ChildPhase.PARKED) {
                awaitStart();
            }
        }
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

    /** Return whether a command that transfers the child's claim may be in flight. */
    public boolean isOffered() {
        return this.offered;
    }

    /**
     * Record that the claim is being transferred, and cancel any pending restart. The
     * child must not restart under this claim, because a transfer that gets no response
     * may still take effect at any time.
     */
    void offer() {
        this.offered = true;
        if (this.phase == ChildPhase.WAITING || this.phase == ChildPhase.QUEUED) {
            this.phase = ChildPhase.STOPPED;
        }
    }

    /**
     * Record that another instance of the child has opened its stored state under the
     * given epoch. The child can run here again only after its claim has been renewed
     * with a greater epoch.
     */
    public void superseded(long by) {
        this.supersededBy = Math.max(this.supersededBy, by);
        this.offered = true;
    }

    /** Return the epoch that the next claim must exceed. */
    public long supersededBy() {
        return this.supersededBy;
    }

    public void requestEpochs(long above) {
        this.epochsAbove = Math.max(this.epochsAbove, above);
    }

    /** Return whether this is a running range that waits for further epochs. */
    public boolean needsEpochs() {
        return this.epochsAbove > 0 && this.phase == ChildPhase.RUNNING;
    }

    public long epochsAbove() {
        return this.epochsAbove;
    }

    public void renewing(long epoch) {
        this.renewal = epoch;
    }

    /**
     * Return whether a claim directly succeeds the one under which this range runs, so
     * that no other member can have held it in between.
     */
    public boolean isRenewedBy(Claim next) {
        return needsEpochs() && next.epoch() == this.renewal;
    }

    /** Mark the child as stopped, so that it is started as soon as that is permitted. */
    public void awaitStart() {
        this.phase = ChildPhase.STOPPED;
        this.relocationPending = false;
    }

    /** Record that the child waits for a permit to start. */
    public void queue() {
        this.unstarted |= this.phase == ChildPhase.RUNNING;
        this.phase = ChildPhase.QUEUED;
        this.overdue = false;
    }

    /** Return whether the child is creating its bean, or has only just been queued. */
    public boolean isStarting() {
        return (this.phase == ChildPhase.QUEUED || this.phase == ChildPhase.RUNNING && this.promotionQueued)
                ? !this.overdue : this.phase == ChildPhase.RUNNING && !this.condition.isUp();
    }

    /** Return whether this is a failing active replica that has completed its backoff. */
    public boolean isReplaceable() {
        return this.condition.yieldsToStandby() && role() == Role.ACTIVE && this.phase == ChildPhase.STOPPED;
    }

    /** Return whether the child cannot run on this member and should be relocated. */
    public boolean needsRelocation() {
        return this.relocationPending;
    }

    /** Relocate a child that has no thread yet, instead of starting it. */
    public void relocateUnstarted() {
        this.phase = ChildPhase.STOPPED;
        this.unstarted = true;
        this.arriving = false;
        this.relocationPending = true;
    }

    /** Cancel the relocation and keep the child on this member. */
    public void cancelRelocation() {
        this.relocationPending = false;
    }

    /**
     * Return why the bean could not be created, or {@code null} if it was created or
     * still may be.
     */
    public @Nullable String creationError() {
        return (this.condition.isUp() || this.phase.hasThread()) ? null : current().error();
    }

    public void markFenced() {
        this.fenced = true;
    }

    /**
     * Hold back a child that may have crashed its previous member (see
     * {@code Quarantine}). Called before the child has a thread.
     */
    public void hold(boolean parked) {
        this.phase = parked ? ChildPhase.PARKED : ChildPhase.WAITING;
        this.arriving = false;
    }

    /**
     * Allow a child that was held back to start.
     * @param screening the problem that marks its screening, or {@code null} for none
     */
    public void release(@Nullable Problem screening) {
        this.condition.setProblem(screening);
        awaitStart();
    }

    public void clearSuspicion() {
        if (current().condition().isSuspect()) {
            this.condition.setProblem(null);
        }
    }

    /** Reset the restart history, and make the next start a new incarnation. */
    public void requestRestart() {
        this.unstarted = false;
        this.condition.reset(this.condition.policy());
        if (isParkedWithActive()) {
            this.condition.setProblem(null);
        }
    }

    public void nextIncarnation() {
        this.condition.starting();
        this.fenced = false;
        this.phase = ChildPhase.RUNNING;
        this.args = this.spec.args();
        this.freezeRejected = false;
        this.epochsAbove = 0;
        this.renewal = 0;
        this.nextPauseAttempt = null;
        this.startEpoch = this.claim.epoch();
        this.incarnation += this.unstarted ? 0 : 1;
        this.unstarted = false;
        this.overdue = false;
    }

    /**
     * Record that the child's thread has ended.
     * @param borrowed whether it is on loan, and so stays although its start has failed
     * @return the restart policy's decision, or {@code null} if the registry record
     * determines what happens next
     */
    public @Nullable RestartDecision exited(ExitReason reason, boolean borrowed, Instant now) {
        boolean timedOut = this.fenced && reason instanceof ExitReason.Failed;
        if (this.phase == ChildPhase.STOPPING && !timedOut && !RestartHistory.isDone(this.condition.policy(), reason)
                || reason instanceof ExitReason.Stopped) {
            this.phase = ChildPhase.STOPPED;
            return null;
        }
        if (this.arriving && !borrowed && reason instanceof ExitReason.Failed failed) {
            this.arriving = false;
            this.relocationPending = true;
            this.phase = ChildPhase.STOPPED;
            this.condition.setProblem(Problem.of(failed.error()));
            return null;
        }
        RestartDecision decision = this.condition.exited(reason, now);
        this.phase = ChildPhase.after(decision);
        this.ending = (this.phase == ChildPhase.COMPLETED && reason instanceof ExitReason.Failed failure)
                ? Ending.failed(failure.error()) : Ending.COMPLETED;
        this.relocationPending = this.phase == ChildPhase.PARKED
                && this.condition.policy().escalation() == RestartPolicy.Escalation.RELOCATE;
        return decision;
    }

    /**
     * Return the claim as it should appear in the registry. If the stored incarnation
     * number is higher than the local one, a restart has been requested. That number is
     * kept until the restart happens.
     * @param known the claim as it is currently stored
     */
    public Claim report(Claim known) {
        Claim.State state = this.phase.reported(this.condition.isUp(), this.overdue, known.state());
        return known.with(state, Math.max(known.incarnation(), this.incarnation), this.condition.problem());
    }

}
