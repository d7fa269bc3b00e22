package io.processhub.internal.core.local;

import java.time.Duration;
import java.time.Instant;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Claim.Condition;
import io.processhub.Claim.Problem;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.registry.MapCalls;
import io.processhub.internal.core.restart.ReplicaCondition;
import io.processhub.internal.core.restart.RestartDecision;
import io.processhub.internal.core.restart.WorkStatus;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's state for one child on this member, from the time that the member
 * claims the child until it gives the claim up. This class holds what outlasts a restart:
 * the spec, the claim, and any move of that claim. The current {@link ChildRun} holds the
 * rest.
 */
public final class LocalChild {

    private static final Problem PARKED_WITH_ACTIVE = new Problem(Condition.PARKED_WITH_ACTIVE,
            "parked with the active replica", null);

    private ChildSpec spec;

    private long revision;

    private Claim claim;

    private final long startId;

    /**
     * Whether the child may have run since it was started.
     */
    private final boolean resumed;

    private final long stoppedAt;

    private final ReplicaCondition condition;

    private ChildRun run;

    private boolean offered;

    private Arrival arrival;

    private boolean relocationPending;

    /** Whether its promotion waits for a start permit. */
    private boolean promotionQueued;

    private @Nullable Candidate candidate;

    private long supersededBy;

    /** How far a child that has migrated here is from its first work. */
    private enum Arrival {

        /** Its bean has not been created yet. */
        STARTING,

        /** Its previous member waits for its first heartbeat. */
        CONNECTING,

        /** No member waits for it, or it has not migrated. */
        COMPLETE

    }

    /**
     * Create the state of a child that is about to be started.
     * @param taken {@code null} if another member transferred the child to this member
     */
    public LocalChild(ChildRecord row, Claim claim, RestartPolicy policy, MapCalls.@Nullable Taken taken) {
        this.arrival = (taken == null) ? Arrival.STARTING : Arrival.COMPLETE;
        this.stoppedAt = (taken != null) ? taken.stoppedAt() : 0;
        this.spec = row.spec();
        this.revision = row.revision();
        this.startId = row.startId();
        // A record that replaces a tombstone continues its versions.
        this.resumed = (taken == null || !taken.created()) && row.version() != row.claims().size();
        this.claim = claim;
        this.run = new ChildRun(row.spec().args(), claim.epoch(), claim.incarnation());
        this.condition = new ReplicaCondition(row.key(), claim, policy);
    }

    public ReplicaCondition condition() {
        return this.condition;
    }

    /** Return the state of the current incarnation, which the next start replaces. */
    public ChildRun run() {
        return this.run;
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
        return phase() == ChildPhase.RUNNING && !this.run.hasArgs(this.spec.args());
    }

    /** Return whether a record requires this instance to be updated or restarted. */
    public boolean isOutdatedBy(ChildRecord row, Claim latest) {
        return latest.incarnation() > incarnation() || !this.run.hasArgs(row.spec().args());
    }

    public long epoch() {
        return this.claim.epoch();
    }

    public Role role() {
        return this.claim.role();
    }

    /** Return the epoch under which the current incarnation was started. */
    public long startEpoch() {
        return this.run.startEpoch();
    }

    public ChildPhase phase() {
        return this.run.phase();
    }

    public int incarnation() {
        return this.run.incarnation();
    }

    /** Switch to another claim without restarting the child's thread. */
    public void follow(Claim claim, Instant now) {
        this.condition.follow(claim, now);
        if (this.promotionQueued) {
            this.run.clearOverdue();
        }
        if (claim.role() == Role.PASSIVE && !phase().hasThread()) {
            // The role was offered, and the claim remains.
            this.offered = false;
        }
        this.promotionQueued = false;
        this.claim = claim;
        this.run.follow(claim);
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
        return new Effect.ChangeClaim(key(), startEpoch(), incarnation(), current());
    }

    /** Return the action that starts the child's thread. */
    Effect.StartChild start() {
        return new Effect.StartChild(this.spec, current(), this.startId, this.resumed || incarnation() > 1,
                this.stoppedAt);
    }

    /** Return the action that stops the child's thread. */
    Effect.StopChild stop(boolean orderly) {
        return new Effect.StopChild(key(), startEpoch(), incarnation(), orderly);
    }

    /**
     * Return the action that offers this child's state to the copy on another member. It
     * is used when the child was running twice and the other copy continues.
     */
    public Effect.OfferState offerState() {
        return new Effect.OfferState(key(), startEpoch(), incarnation());
    }

    /** Return the claim of the incarnation that is running or about to run. */
    public Claim current() {
        return this.claim.with(Claim.State.RUNNING, incarnation(), this.condition.problem());
    }

    /**
     * Return whether another member transferred the child here and is waiting for it to
     * start.
     */
    public boolean isArriving() {
        return this.arrival == Arrival.STARTING;
    }

    boolean isConnecting() {
        return this.arrival == Arrival.CONNECTING;
    }

    /** Record that the bean exists, and that a member waits for the first heartbeat. */
    void beginConnecting() {
        this.arrival = Arrival.CONNECTING;
    }

    void endConnecting() {
        this.arrival = Arrival.COMPLETE;
    }

    private void endArriving() {
        if (isArriving()) {
            this.arrival = Arrival.COMPLETE;
        }
    }

    public void markUp(Instant now, @Nullable Duration heartbeatTimeout) {
        this.condition.up(now, heartbeatTimeout);
        this.run.clearOverdue();
        endArriving();
    }

    /** Return how well the active replica works, and whether it can move. */
    public WorkStatus status(Instant now) {
        boolean held = phase() == ChildPhase.PARKED || current().condition().isSuspect();
        return this.run.isStuck() ? WorkStatus.STUCK : held ? WorkStatus.DOWN : this.condition.status(now);
    }

    /** Return whether the active replica has shown that it works on this member. */
    public boolean hasWorked(Instant now) {
        return phase() != ChildPhase.STOPPING && phase() != ChildPhase.PARKED && this.condition.hasWorked(now);
    }

    /** Discard the restart history, the error and any backoff. A quarantine remains. */
    void clearFailures() {
        if (!current().condition().isSuspect()) {
            this.condition.reset(this.condition.policy());
            this.condition.setProblem(null);
            if (phase() == ChildPhase.WAITING || phase() == ChildPhase.PARKED) {
                awaitStart();
            }
        }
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
        if (phase() == ChildPhase.WAITING || phase() == ChildPhase.QUEUED) {
            this.run.stopped();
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

    /** Mark the child as stopped, so that it is started as soon as that is permitted. */
    public void awaitStart() {
        this.run.stopped();
        this.relocationPending = false;
    }

    /** Return whether the child is creating its bean, or has only just been queued. */
    public boolean isStarting() {
        return (phase() == ChildPhase.QUEUED || phase() == ChildPhase.RUNNING && this.promotionQueued)
                ? !this.run.isOverdue() : phase() == ChildPhase.RUNNING && !this.condition.isUp();
    }

    /** Return whether this is a failing active replica that has completed its backoff. */
    public boolean isReplaceable() {
        return this.condition.yieldsToStandby() && role() == Role.ACTIVE && phase() == ChildPhase.STOPPED;
    }

    /** Return whether the child cannot run on this member and should be relocated. */
    public boolean needsRelocation() {
        return this.relocationPending;
    }

    /** Relocate a child that has no thread yet, instead of starting it. */
    public void relocateUnstarted() {
        this.run.stoppedUnstarted();
        endArriving();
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
        return (this.condition.isUp() || phase().hasThread()) ? null : current().error();
    }

    /**
     * Hold back a child that may have crashed its previous member (see
     * {@code Quarantine}). Called before the child has a thread.
     */
    public void hold(boolean parked) {
        this.run.hold(parked);
        endArriving();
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
        this.run.useUpNumber();
        this.condition.reset(this.condition.policy());
        if (isParkedWithActive()) {
            this.condition.setProblem(null);
        }
    }

    public void nextIncarnation() {
        this.condition.starting();
        this.run = this.run.next(this.spec.args(), this.claim.epoch());
    }

    /**
     * Record that the child's thread has ended.
     * @param borrowed whether it is on loan, and so stays although its start has failed
     * @return the restart policy's decision, or {@code null} if the registry record
     * determines what happens next
     */
    public @Nullable RestartDecision exited(ExitReason reason, boolean borrowed, Instant now) {
        if (this.run.wasStopped(reason, this.condition.policy())) {
            this.run.stopped();
            return null;
        }
        if (isArriving() && !borrowed && reason instanceof ExitReason.Failed failed) {
            endArriving();
            this.relocationPending = true;
            this.run.stopped();
            this.condition.setProblem(Problem.of(failed.error()));
            return null;
        }
        RestartDecision decision = this.condition.exited(reason, now);
        this.run.exited(reason, decision);
        this.relocationPending = phase() == ChildPhase.PARKED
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
        Claim.State state = phase().reported(this.condition.isUp(), this.run.isOverdue(), known.state());
        return known.with(state, Math.max(known.incarnation(), incarnation()), this.condition.problem());
    }

}
