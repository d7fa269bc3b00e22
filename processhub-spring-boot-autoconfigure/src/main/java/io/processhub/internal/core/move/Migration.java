package io.processhub.internal.core.move;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.local.StrategyCalls;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.migration.MoveQueue;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.quorum.VoterCheck;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.start.StartLimits;
import org.jspecify.annotations.Nullable;

/**
 * Migrates local children to other members, a few at a time, as the migration strategy
 * specifies.
 * <p>
 * In a <em>cold</em> move, the child stops and its claim is then transferred. In a
 * <em>hot</em> move, the target member creates the bean first. With handover, in either
 * kind of move, the child stops, its state is saved, and its claim is transferred. In a
 * hot move without handover, the claim is transferred while the child runs. The old
 * instance then stops when the new one is up, or after the strategy's retention time. If
 * the child sends heartbeats, it stops at the new one's first heartbeat instead
 * ({@link Successors}).
 * <p>
 * In every kind, the child first finishes its running work ({@link WorkWaits}). If a
 * member dies at any step, the member that has the claim continues.
 */
public final class Migration {

    /** The maximum time for which a transferred child delays the next move. */
    private static final Duration ARRIVAL_TIMEOUT = Duration.ofSeconds(3);

    /** The maximum time for which a child that is slow to stop delays the next move. */
    private static final Duration SLOW_STOP_THRESHOLD = Duration.ofMillis(500);

    /** The time in which this member learns that a target no longer accepts children. */
    private static final Duration RETARGET_TIME = Duration.ofMillis(250);

    private final LocalMember member;

    private final LocalChildren children;

    private final RegistryView view;

    private final StrategyCalls strategies;

    private final Roles roles;

    private final MoveQueue moves = new MoveQueue(RegistryView::bucket);

    private final WorkWaits work;

    private final Successors successors;

    private final VoterCheck voters;

    private final StartLimits limits;

    /**
     * The children whose beans the target should create in advance, by target node. The
     * requests are sent at the end of {@link #round()}.
     */
    private final Map<String, List<ChildSpec>> toPrepare = new LinkedHashMap<>();

    /** When the scheduled timer triggers the next {@link #round()}. */
    private Instant nextRound = Instant.MIN;

    public Migration(LocalMember member, LocalChildren children, RegistryView view, StrategyCalls strategies,
            Roles roles, VoterCheck voters, StartLimits limits) {
        this.voters = voters;
        this.limits = limits;
        this.member = member;
        this.children = children;
        this.view = view;
        this.strategies = strategies;
        this.roles = roles;
        this.work = new WorkWaits(member, children, strategies, this.moves);
        this.successors = new Successors(member, view, this::endRetirement);
    }

    /**
     * Request the move of a running child that belongs on another member. A move in
     * progress starts over if its target no longer accepts the child.
     */
    public void requestMove(ChildRecord row, Claim held, List<Member> owners) {
        Claim heir = this.roles.standbyToPromote(row, held, owners);
        MemberId target = (heir != null) ? heir.member() : Roles.ownerWithoutClaim(row, owners);
        Objects.requireNonNull(this.children.get(row.key())).setCandidate(null);
        enqueue(row, target);
    }

    /**
     * Queue a move. A child that has a {@linkplain LocalChild#candidate() candidate} for
     * its role always hands over its state.
     */
    void enqueue(ChildRecord row, @Nullable MemberId target) {
        if (isRetiring(row)) {
            this.moves.cancel(row.key());
        }
        this.work.cancelIfOutdated(row.key());
        this.moves.enqueue(row.key(), row.spec().type(), target,
                this.member.isDraining() ? Instant.MAX : this.member.now());
    }

    /**
     * Return whether a child's claim should be transferred while the child keeps running.
     * This requires a target member. Without one, the claim would be released, and any
     * member could start a second instance. The child may also have gained standbys since
     * its move began.
     */
    public boolean shouldTransferWhileRunning(ChildRecord row, List<Member> owners) {
        return isRetiring(row) && Roles.ownerWithoutClaim(row, owners) != null && this.roles.mayOverlap(row.spec());
    }

    /** Record that a child's claim is about to be transferred to the next owner. */
    public void onTransfer(ChildRecord row, Claim held, LocalChild child, List<Member> owners) {
        MemberId target = Roles.ownerWithoutClaim(row, owners);
        if (target != null && isRetiring(row)
                && !target.equals(Objects.requireNonNull(this.moves.find(row.key())).target())) {
            // The voters may already have withdrawn the child from this member, so the
            // move cannot
            // start over. The old instance keeps running while the new target creates the
            // bean.
            MoveQueue.Move move = this.moves.redirect(row.key(), target);
            this.member.later(this.strategies.migrationTimeout().plus(this.strategies.retention()),
                    () -> retireAnyway(row.key(), move));
        }
        Duration timeout = child.condition().heartbeatTimeout();
        if (target != null && timeout != null && this.roles.overlaps(child)) {
            this.successors.expect(row.key(), held.epoch(), target, this.strategies.migrationTimeout().plus(timeout));
        }
    }

    /** Return whether a transferred child has yet to send its first heartbeat. */
    public boolean awaitsSuccessors() {
        return !this.successors.isEmpty();
    }

    /** Limit the waits for heartbeats, so that a shutdown meets its deadline. */
    public void awaitSuccessorsFor(Duration time) {
        this.successors.endWithin(time);
    }

    /**
     * Record that a child has left this member. The next move waits until this child runs
     * on its target. A newly joined member is slow, and further children would be down
     * while they queue there.
     * <p>
     * A draining member waits for an unresponsive target only once, because children that
     * are still here at the shutdown timeout lose their state.
     */
    public void onChildLeft(ChildKey key) {
        MoveQueue.Move move = this.moves.find(key);
        MemberId target = (move != null) ? move.awaitedAt() : null;
        boolean inVain = target != null && this.member.isDraining() && this.moves.isUnresponsive(target);
        if (target != null && !inVain && this.view.claimOf(key, target) != null) {
            this.moves.awaitArrival(key, target, this.member.now().plus(ARRIVAL_TIMEOUT));
        }
        else if (target != null) {
            // No arrival to wait for, for example because the claim was released instead.
            this.moves.arrived(key);
        }
        this.moves.end(key);
    }

    /** Cancel the move of a child that stays on this member. */
    public void end(ChildKey key) {
        this.successors.cancel(key);
        this.moves.end(key);
    }

    /** Return whether any child is moving or waiting to move. */
    public boolean isMoving() {
        return this.moves.waiting() > 0 || this.moves.hasSuspended()
                || this.moves.moving().stream().anyMatch((key) -> !this.children.isStuck(key));
    }

    /**
     * Return whether a child is still running although its claim is being, or has been,
     * transferred.
     */
    public boolean isRetiring(ChildRecord row) {
        MoveQueue.Move move = this.moves.find(row.key());
        return move != null && (move.isRetiring(row, this.member.self()) || move.stage() == MoveQueue.Stage.RETIRING
                && !row.isRemoved() && this.successors.isAwaited(row.key()));
    }

    /**
     * Pause or resume moves while Hazelcast migrates map partitions to a new member. A
     * moving child would have to wait for those partitions, so it keeps running here and
     * moves later.
     */
    public void repartitioning(boolean on) {
        this.moves.repartitioning(on, this.member.now());
        if (on) {
            this.member.wakeAfter(MoveQueue.REPARTITIONING_TIME);
        }
    }

    /** Begin as many moves as the strategy allows and the targets can accept. */
    public void round() {
        this.work.round();
        this.limits.beginMoves(this.voters.isWaiting());
        boolean mayBegin = this.member.isDraining() || !this.moves.waitsForPartitions(this.member.now());
        if (!mayBegin || this.moves.waiting() == 0) {
            this.voters.cancel();
        }
        if (mayBegin) {
            beginMoves();
        }
        this.work.scheduleRound();
    }

    private void beginMoves() {
        int away = this.moves.away(this.member.now());
        if (away > 0 && this.moves.waiting() > 0 && !this.member.now().isBefore(this.nextRound)) {
            this.nextRound = this.member.now().plus(ARRIVAL_TIMEOUT);
            this.member.later(ARRIVAL_TIMEOUT, () -> this.nextRound = Instant.MIN);
        }
        Set<ChildKey> slow = slow();
        int moving = this.moves.moving().size() - slow.size() + away;
        int admitted = (this.moves.waiting() > 0 && !this.voters.haveAllResponded()) ? 0
                : this.strategies.admit(moving, this.moves.waiting(), this.member.isDraining());
        BiPredicate<ChildKey, MemberId> permitted = (key, target) -> {
            LocalChild child = this.children.get(key);
            return child == null || this.limits.admitsMove(child, target, admitted);
        };
        (this.member.isDraining() ? this.moves.begin(admitted, permitted)
                : this.moves.beginSlowly(admitted, slow, permitted))
            .forEach(this::begin);
        this.toPrepare.forEach((node, specs) -> Outbox.chunks(specs)
            .forEach((chunk) -> this.member.send(node, new Message.PrepareChildren(this.member.node(), chunk))));
        this.toPrepare.clear();
    }

    /**
     * Return the children that are slow to stop or stuck. They do not delay other moves.
     */
    private Set<ChildKey> slow() {
        Instant before = this.member.now().minus(SLOW_STOP_THRESHOLD);
        return this.moves.moving((key, move) -> {
            LocalChild child = this.children.get(key);
            return child != null
                    && (child.run().isStuck() || child.phase() == ChildPhase.STOPPING && move.isLeavingSince(before));
        });
    }

    private void begin(ChildKey key) {
        LocalChild child = this.children.get(key);
        MoveQueue.Move move = this.moves.find(key);
        if (child == null || move == null || child.phase() != ChildPhase.RUNNING) {
            if (child == null || !child.phase().hasThread()) {
                this.moves.end(key);
                this.member.work().soon(key);
            }
            return;
        }
        MemberId target = move.target();
        Member member = (target == null || this.member.isDraining() && this.moves.isUnresponsive(target)) ? null
                : this.member.membership().findUp(target);
        if (member != null && this.roles.movesHot(child) && this.view.claimOf(key, member.id()) == null) {
            this.toPrepare.computeIfAbsent(member.node(), (node) -> new ArrayList<>()).add(child.spec());
            this.member.later(this.strategies.migrationTimeout(), () -> onPrepareTimeout(key, move));
        }
        else if (this.roles.handsOver(child) || child.candidate() != null) {
            // Hand over the state without creating the bean in advance: the move is cold,
            // or the target already has a replica, is not known yet, or is unresponsive.
            this.work.await(child, move, () -> freeze(child, move));
        }
        else {
            this.work.await(child, move, () -> leave(child, move));
        }
    }

    public void onWorkEnded(CoordinatorInput.WorkEnded ended) {
        this.work.onWorkEnded(ended);
    }

    /** Stop the child for a cold move. The move continues when the child has ended. */
    private void leave(LocalChild child, MoveQueue.Move move) {
        warnIfForced(child);
        leaves(move);
        this.children.stopToMove(child);
    }

    private void leaves(MoveQueue.Move move) {
        move.leave(this.member.now());
        if (this.moves.waiting() > 0) {
            this.member.wakeAfter(SLOW_STOP_THRESHOLD);
        }
    }

    /**
     * Postpone a move if its target has not confirmed in time that it created the bean.
     */
    private void onPrepareTimeout(ChildKey key, MoveQueue.Move move) {
        MemberId target = move.target();
        if (this.moves.find(key) == move && move.stage() == MoveQueue.Stage.PREPARING && target != null) {
            this.moves.missed(target);
            postpone(key, "member " + target + " did not respond in time", true);
        }
    }

    public void receive(Message.ChildrenPrepared prepared) {
        prepared.ready().forEach((key) -> proceed(key, prepared.member()));
        prepared.failures().forEach((key, reason) -> {
            if (this.moves.isPreparing(key, prepared.member())) {
                onRejected(key, "member " + prepared.member() + " cannot accept the child: " + reason);
            }
        });
    }

    /**
     * A draining member would now stop the child without a prepared bean. The target may
     * have just stopped accepting children, so give the move time to start over with
     * another.
     */
    private void onRejected(ChildKey key, String reason) {
        MoveQueue.Move move = Objects.requireNonNull(this.moves.find(key));
        if (this.member.isDraining()) {
            this.member.later(RETARGET_TIME, () -> {
                if (this.moves.find(key) == move && move.stage() == MoveQueue.Stage.PREPARING) {
                    postpone(key, reason, true);
                }
            });
        }
        else {
            postpone(key, reason, true);
        }
    }

    private void proceed(ChildKey key, MemberId member) {
        MoveQueue.Move move = this.moves.find(key);
        LocalChild child = this.children.get(key);
        if (move == null || child == null || !this.moves.isPreparing(key, member)) {
            return;
        }
        if (child.phase() != ChildPhase.RUNNING) {
            this.moves.cancel(key);
            this.member.work().soon(key);
        }
        else if (this.roles.handsOver(child)) {
            this.work.await(child, move, () -> freeze(child, move));
        }
        else {
            this.work.await(child, move, () -> retire(child, move));
        }
    }

    /** Transfer the claim while the child keeps running. */
    private void retire(LocalChild child, MoveQueue.Move move) {
        warnIfForced(child);
        move.retire();
        this.member.outbox().add(new Effect.ResumeWork(child.key(), child.startEpoch(), child.incarnation(), false));
        this.member.later(this.strategies.retention(), () -> retireAnyway(child.key(), move));
        this.member.work().soon(child.key());
    }

    /** Return whether a child has deferred its move for too long. */
    private boolean warnIfForced(LocalChild child) {
        boolean forced = !this.member.isDraining()
                && !this.moves.mayDefer(child.key(), this.member.now(), this.strategies.maxDeferTime());
        if (forced) {
            this.member
                .warn("Child " + child.key() + " has deferred its migration for " + this.strategies.maxDeferTime()
                        + " and is now forced to move (processhub.migration.hot-swap.max-defer-time).");
        }
        return forced;
    }

    /** Ask the child to hand over its state. The move continues when it has ended. */
    private void freeze(LocalChild child, MoveQueue.Move move) {
        leaves(move);
        this.children.freeze(child, this.member.isDraining() || warnIfForced(child));
    }

    /** Resume a child that has deferred its move or cannot hand over its state. */
    public void onMoveRejected(CoordinatorInput.MoveRejected refused) {
        LocalChild child = this.children.find(refused.key(), refused.epoch(), refused.incarnation());
        if (child == null || !child.run().resume()) {
            return;
        }
        this.member.work().soon(refused.key());
        ChildRecord row = this.view.get(refused.key());
        if (row != null && row.isPaused()) {
            // The child is not moving. PausedChildren decides what happens next.
            return;
        }
        if (refused.deferred()) {
            this.moves.defer(refused.key(), this.member.now());
        }
        postpone(refused.key(), refused.reason(), refused.deferred());
    }

    /**
     * Postpone a move that cannot proceed. A draining member cannot keep the child, so it
     * stops the child anyway. The state is still saved if possible, because saving does
     * not need the target member.
     * @param exportable whether the child's state can still be handed over
     */
    private void postpone(ChildKey key, String reason, boolean exportable) {
        LocalChild child = this.children.get(key);
        MoveQueue.Move move = this.moves.find(key);
        if (this.member.isDraining() && child != null && move != null && child.phase() == ChildPhase.RUNNING) {
            leaveAnyway(child, move, reason, exportable);
            return;
        }
        // Count the child as arrived, so that it does not throttle the other moves.
        this.moves.arrived(key);
        Duration pause = this.strategies.moveRetryInterval();
        this.moves.retryAt(key, this.member.now().plus(pause));
        this.member.publishEvent(new ProcessHubEvent.MigrationDeferred(key, reason));
        this.member.later(pause, () -> this.children.reconsider(key));
    }

    private void leaveAnyway(LocalChild child, MoveQueue.Move move, String reason, boolean exportable) {
        if (exportable && this.roles.handsOver(child)) {
            this.work.await(child, move, () -> freeze(child, move));
            return;
        }
        if (this.roles.handsOver(child)) {
            this.member.warn("Child " + child.key() + " cannot hand over its state, but this member is leaving. "
                    + "It will restart on another member from its last checkpoint, or without state. Reason: "
                    + reason);
            this.member.publishEvent(new ProcessHubEvent.HandoverDelivered(child.key(), child.epoch(),
                    ProcessHubEvent.HandoverOutcome.WITHOUT_STATE, 0, reason));
        }
        this.work.await(child, move, () -> leave(child, move));
    }

    /** Handle the notification that children are running on their new member. */
    public void receive(Message.Arrived arrived) {
        for (ChildKey key : arrived.keys()) {
            this.moves.runsOn(arrived.member(), key);
            if (this.successors.reported(key, arrived.member())) {
                endRetirement(key);
            }
        }
    }

    private void endRetirement(ChildKey key) {
        MoveQueue.Move move = this.moves.find(key);
        if (move != null && move.stage() == MoveQueue.Stage.RETIRING) {
            retired(key, move);
        }
    }

    /**
     * Stop waiting for the new instance of a child once the strategy's retention time has
     * elapsed. Either that instance is not up yet, or its notification was lost. A wait
     * for its first heartbeat continues, but no longer delays other moves.
     */
    private void retireAnyway(ChildKey key, MoveQueue.Move move) {
        MemberId target = move.target();
        if (this.moves.find(key) == move && this.successors.isAwaited(key)) {
            this.moves.suspend(key);
        }
        else if (this.moves.find(key) == move && target != null) {
            this.moves.missed(target);
            this.moves.arrived(key);
            retired(key, move);
        }
    }

    /**
     * Stop the old instance if the claim has been transferred. Otherwise the move has
     * failed and may be retried.
     */
    private void retired(ChildKey key, MoveQueue.Move move) {
        LocalChild child = this.children.get(key);
        if (this.moves.find(key) != move || child == null) {
            return;
        }
        this.moves.cancel(key);
        Claim claim = this.view.claimOf(key, this.member.self());
        boolean given = move.hasArrived() || claim == null || claim.epoch() != child.epoch();
        if (child.phase() == ChildPhase.RUNNING && given) {
            this.children.stopToMove(child);
        }
        this.children.reconsider(key);
    }

}
