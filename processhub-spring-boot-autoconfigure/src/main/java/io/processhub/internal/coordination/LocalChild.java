package io.processhub.internal.coordination;

import java.time.Instant;
import java.util.Objects;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.restart.QuarantineMark;
import io.processhub.restart.ExitReason;
import io.processhub.restart.RestartDecision;
import io.processhub.restart.RestartHistory;
import org.jspecify.annotations.Nullable;

/** A child on this member: what its supervisor was told last, and what is known of it. */
final class LocalChild {

    private ChildSpec spec;

    private long revision;

    /** Arguments with which its thread was started. */
    private @Nullable Object args;

    private Claim claim;

    /** Names the thread together with the incarnation: its claim may change. */
    private long startEpoch;

    private final long startId;

    private RestartPolicy policy;

    private @Nullable RestartHistory history;

    private ChildPhase phase = ChildPhase.RUNNING;

    private int incarnation;

    private Instant startedAt;

    private boolean up;

    private boolean overdue;

    private boolean offered;

    private boolean freezing;

    /** Could not be frozen since it was started. */
    private boolean unwilling;

    /** Its claim has changed since it was told to stop. */
    private boolean behind;

    /** Given to this member by another one, and not up yet. */
    private boolean arriving;

    private boolean unfit;

    private long supersededBy;

    private @Nullable String error;

    /**
     * Child that is about to be started.
     * @param arriving whether another member has given it to this one
     */
    LocalChild(ChildRecord row, Claim claim, RestartPolicy policy, boolean arriving, Instant now) {
        this.arriving = arriving;
        this.spec = row.spec();
        this.revision = row.revision();
        this.args = row.spec().args();
        this.startId = row.startId();
        this.claim = claim;
        this.startEpoch = claim.epoch();
        this.policy = policy;
        this.incarnation = claim.incarnation();
        this.error = claim.error();
        this.startedAt = now;
    }

    ChildKey key() {
        return this.spec.key();
    }

    ChildSpec spec() {
        return this.spec;
    }

    RestartPolicy policy() {
        return this.policy;
    }

    long revision() {
        return this.revision;
    }

    /** What should run was changed. */
    void change(ChildRecord row, RestartPolicy policy) {
        this.spec = row.spec();
        this.revision = row.revision();
        this.policy = policy;
        this.history = null;
    }

    /** Whether it runs with other arguments than it should. */
    boolean isOutdated() {
        return this.phase == ChildPhase.RUNNING && !Objects.equals(this.args, this.spec.args());
    }

    /** Whether it may be able to hand its state over. */
    boolean isWilling() {
        return !this.unwilling;
    }

    long epoch() {
        return this.claim.epoch();
    }

    Role role() {
        return this.claim.role();
    }

    /** Epoch under which its thread was started. */
    long startEpoch() {
        return this.startEpoch;
    }

    ChildPhase phase() {
        return this.phase;
    }

    int incarnation() {
        return this.incarnation;
    }

    boolean isUp() {
        return this.up;
    }

    boolean is(long epoch, int incarnation) {
        return this.startEpoch == epoch && this.incarnation == incarnation;
    }

    /** Goes on under another claim; its thread, if it has one, stays the same. */
    void follow(Claim claim) {
        this.claim = claim;
        this.behind = this.phase == ChildPhase.STOPPING;
    }

    /** Whether its thread has yet to hear of its claim, if it goes on. */
    boolean isBehind() {
        return this.behind;
    }

    /** Has its thread go on under its claim. */
    Effect.ChangeClaim changeClaim() {
        this.behind = false;
        return new Effect.ChangeClaim(key(), this.startEpoch, this.incarnation, current());
    }

    /** The start of the incarnation that runs, or is to run. */
    Effect.StartChild start() {
        return new Effect.StartChild(this.spec, current(), this.startId);
    }

    /** The end of the incarnation that runs. */
    Effect.StopChild stop(boolean orderly) {
        return new Effect.StopChild(key(), this.startEpoch, this.incarnation, orderly);
    }

    /** Has the state of the incarnation offered to the one that stays. */
    Effect.OfferState offerState() {
        return new Effect.OfferState(key(), this.startEpoch, this.incarnation);
    }

    /** The claim of the incarnation that runs, or is to run. */
    Claim current() {
        return this.claim.with(Claim.State.RUNNING, this.incarnation, this.error);
    }

    /** Whether another member has given it to this one, and waits to hear of it. */
    boolean isArriving() {
        return this.arriving;
    }

    void markUp() {
        this.up = true;
        this.overdue = false;
        this.arriving = false;
    }

    /** The bean takes long to build, or the end takes longer than its grace. */
    void markOverdue() {
        this.overdue = true;
    }

    /** Whether it does not end although its grace is over. */
    boolean isStuck() {
        return this.phase == ChildPhase.STOPPING && this.overdue;
    }

    void stopping() {
        this.phase = ChildPhase.STOPPING;
        this.overdue = false;
        this.freezing = false;
    }

    /** Told to stop, unless it cannot hand over its state. */
    void freezing() {
        stopping();
        this.freezing = true;
    }

    /** Goes on, if it was only told to freeze; answers whether it does. */
    boolean goOn() {
        boolean goesOn = this.phase == ChildPhase.STOPPING && this.freezing;
        if (goesOn) {
            this.phase = ChildPhase.RUNNING;
            this.freezing = false;
            this.unwilling = true;
        }
        return goesOn;
    }

    /** Whether it runs, or may go on to do so, and was not told to stop. */
    boolean isToRun() {
        return this.phase == ChildPhase.RUNNING || this.phase == ChildPhase.STOPPING && this.freezing;
    }

    /** Whether a command that gives its claim away may be on its way. */
    boolean isOffered() {
        return this.offered;
    }

    /**
     * Cancels a restart that is due: the claim is being given away. Even if no answer
     * comes, that may happen at any time later.
     */
    void offer() {
        this.offered = true;
        if (this.phase == ChildPhase.WAITING) {
            this.phase = ChildPhase.STOPPED;
        }
    }

    /** Its state was opened under this epoch: its claim is of use under a greater one. */
    void superseded(long by) {
        this.supersededBy = Math.max(this.supersededBy, by);
        this.offered = true;
    }

    /** The next claim has to be greater. */
    long supersededBy() {
        return this.supersededBy;
    }

    /** Its restart is due, but may not happen now; it follows when it may. */
    void awaitStart() {
        this.phase = ChildPhase.STOPPED;
        this.unfit = false;
    }

    /** Whether it cannot run here, and another member is to try it. */
    boolean isUnfit() {
        return this.unfit;
    }

    /** Nobody else tries it. */
    void remain() {
        this.unfit = false;
    }

    /** Why it could not be built; null if it was, or may yet be. */
    @Nullable String unbuilt() {
        return (this.up || this.phase.hasThread()) ? null : this.error;
    }

    /** Whether its last failure is told of though it runs. */
    boolean hasRecovered(int incarnation) {
        return this.error != null && QuarantineMark.of(this.error) == null && this.incarnation == incarnation
                && this.phase == ChildPhase.RUNNING && this.up;
    }

    /** What went wrong before is over. */
    void forgetError() {
        this.error = null;
    }

    /** Keep a suspect from being started. It has no thread yet. */
    void hold(boolean parked) {
        this.phase = parked ? ChildPhase.PARKED : ChildPhase.WAITING;
        this.arriving = false;
    }

    /** Let a suspect start, with a new {@link QuarantineMark} or with none. */
    void release(@Nullable String mark) {
        this.error = mark;
        awaitStart();
    }

    void forgetMark() {
        if (QuarantineMark.of(this.error) != null) {
            this.error = null;
        }
    }

    /** Whether it ended soon without having failed. */
    boolean returnsAtOnce(ExitReason reason, Instant now) {
        return reason instanceof ExitReason.Completed && this.startedAt.isAfter(now.minus(this.policy.within()));
    }

    /** Its restarts are counted anew. */
    void forgetFailures() {
        this.history = null;
    }

    void again(Instant now) {
        this.phase = ChildPhase.RUNNING;
        this.args = this.spec.args();
        this.unwilling = false;
        this.startEpoch = this.claim.epoch();
        this.incarnation++;
        this.behind = false;
        this.startedAt = now;
        this.up = false;
        this.overdue = false;
    }

    /**
     * The thread has ended; answers what follows, null if that depends on the registry.
     */
    @Nullable RestartDecision exited(ExitReason reason, Instant now) {
        if (this.phase == ChildPhase.STOPPING && !RestartHistory.isDone(this.policy, reason)
                || reason instanceof ExitReason.Stopped) {
            this.phase = ChildPhase.STOPPED;
            return null;
        }
        if (this.arriving && reason instanceof ExitReason.Failed failed) {
            this.arriving = false;
            this.unfit = true;
            this.phase = ChildPhase.STOPPED;
            this.error = failed.error();
            return null;
        }
        if (this.history == null) {
            this.history = new RestartHistory(this.policy, key().value().hashCode());
        }
        RestartDecision decision = this.history.onExit(reason, this.startedAt, now);
        this.phase = ChildPhase.after(decision);
        this.error = decision.errorAfter(reason, this.error);
        this.unfit = this.phase == ChildPhase.PARKED && this.policy.escalation() == RestartPolicy.Escalation.RELOCATE;
        return decision;
    }

    /**
     * How the claim should read; {@code known} is how it reads. A wish for another
     * incarnation stays in it until that one runs.
     */
    Claim report(Claim known) {
        Claim.State state = this.phase.reported(this.up, this.overdue, known.state());
        return known.with(state, Math.max(known.incarnation(), this.incarnation), this.error);
    }

}
