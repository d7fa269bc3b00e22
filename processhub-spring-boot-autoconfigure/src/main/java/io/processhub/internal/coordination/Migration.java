package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.migration.MoveQueue;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.Outbox;
import io.processhub.internal.registry.RegistryView;

/**
 * Moves children of this member to others, a few at a time, as the migration strategy
 * says. <em>Cold</em>: the child stops, then its claim is given away. <em>Hot</em>: the
 * new owner builds the bean first; then, with handover, the child is frozen, its state is
 * kept, and its claim is given away; without, the claim is given away while it runs, and
 * it stops when the new one is up, or its retention is over. Whoever has the claim goes
 * on, at whatever step anybody dies.
 */
final class Migration {

    /** Longest time a child that was given away keeps another one from moving. */
    private static final Duration ARRIVAL_TIME = Duration.ofSeconds(3);

    /**
     * Longest time a child that was told to stop, and waits, keeps another from moving.
     */
    private static final Duration ENDING_TIME = Duration.ofMillis(500);

    private final LocalMember member;

    private final LocalChildren children;

    private final RegistryView view;

    private final StrategyCalls strategies;

    private final Roles roles;

    private final MoveQueue moves = new MoveQueue(RegistryView::bucket);

    /** Children whose beans are to be prepared, by node, until the end of the round. */
    private final Map<String, List<ChildSpec>> toPrepare = new LinkedHashMap<>();

    /** When another round is due although nothing has happened. */
    private Instant nextRound = Instant.MIN;

    Migration(LocalMember member, LocalChildren children, RegistryView view, StrategyCalls strategies, Roles roles) {
        this.member = member;
        this.children = children;
        this.view = view;
        this.strategies = strategies;
        this.roles = roles;
    }

    /**
     * A child that runs here belongs elsewhere. If it was about to go, and the one that
     * was to have it does not take it any more, it begins anew.
     */
    void want(ChildRecord row, Claim held, List<Member> owners) {
        MemberId target = (this.roles.heir(row, held, owners) == null) ? Roles.ownerWithoutClaim(row, owners) : null;
        if (isRetiring(row)) {
            this.moves.cancel(row.key());
        }
        this.moves.want(row.key(), target, this.member.isDraining() ? Instant.MAX : this.member.now());
    }

    /**
     * Whether the claim of a child is to be given away while it runs on: never to nobody,
     * since somebody else could take it.
     */
    boolean isGivenAway(ChildRecord row, List<Member> owners) {
        return isRetiring(row) && Roles.ownerWithoutClaim(row, owners) != null;
    }

    /**
     * The child has left. Its place is taken by the next one when it runs elsewhere: a
     * member that has just come is slow, and what waits for it runs nowhere. Who leaves
     * waits in vain only once: what is left when its time is over loses its state.
     */
    void gone(ChildKey key) {
        MoveQueue.Move move = this.moves.find(key);
        MemberId target = (move != null) ? move.awaitedAt() : null;
        ChildRecord row = this.view.row(key);
        boolean inVain = target != null && this.member.isDraining() && this.moves.isSilent(target);
        if (target != null && !inVain && row != null && row.claimOf(target) != null) {
            this.moves.gone(key, target, this.member.now().plus(ARRIVAL_TIME));
        }
        else if (target != null) {
            // or a replica that stood by has its place: there is nobody to wait for
            this.moves.arrived(key);
        }
        this.moves.end(key);
    }

    /** The child stays after all. */
    void end(ChildKey key) {
        this.moves.end(key);
    }

    /** Whether a child is on its way, or waits for that. */
    boolean isMoving() {
        return this.moves.waiting() > 0 || this.moves.moving().stream().anyMatch((key) -> !this.children.isStuck(key));
    }

    /**
     * Whether the claim of a child is given away, or was, while it runs on for a while.
     */
    boolean isRetiring(ChildRecord row) {
        MoveQueue.Move move = this.moves.find(row.key());
        return move != null && move.isRetiring(row, this.member.self());
    }

    /**
     * While parts of the maps are on their way to a member that has come, a child on its
     * way would wait for them: it goes on where it is, and moves later.
     */
    void repartitioning(boolean on) {
        this.moves.repartitioning(on, this.member.now());
        if (on) {
            this.member.wakeAfter(MoveQueue.REPARTITIONING_TIME);
        }
    }

    /** Begins as many moves as the strategy admits and their targets can take. */
    void round() {
        if (!this.member.isDraining() && this.moves.waitsForPartitions(this.member.now())) {
            return;
        }
        int away = this.moves.away(this.member.now());
        if (away > 0 && this.moves.waiting() > 0 && !this.member.now().isBefore(this.nextRound)) {
            this.nextRound = this.member.now().plus(ARRIVAL_TIME);
            this.member.later(ARRIVAL_TIME, () -> this.nextRound = Instant.MIN);
        }
        Set<ChildKey> slow = slow();
        int moving = this.moves.moving().size() - slow.size() + away;
        int admitted = this.strategies.admit(moving, this.moves.waiting(), this.member.isDraining());
        (this.member.isDraining() ? this.moves.begin(admitted) : this.moves.beginSlowly(admitted, slow))
            .forEach(this::begin);
        this.toPrepare.forEach((node, specs) -> Outbox.chunks(specs)
            .forEach((chunk) -> this.member.send(node,
                    new Message.PrepareChildren(this.member.directory().self().node(), chunk))));
        this.toPrepare.clear();
    }

    /** Children that take long to end, or do not, and keep no others from moving. */
    private Set<ChildKey> slow() {
        Instant before = this.member.now().minus(ENDING_TIME);
        return this.moves.moving((key, move) -> {
            LocalChild child = this.children.get(key);
            return child != null
                    && (child.isStuck() || child.phase() == ChildPhase.STOPPING && move.isLeavingSince(before));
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
        Member member = (target == null || this.member.isDraining() && this.moves.isSilent(target)) ? null
                : this.member.directory().findUp(target);
        boolean hands = this.roles.handsOver(child.role());
        if (!this.roles.movesHot(child.role()) || member == null && !hands) {
            leave(child, move);
        }
        else if (member == null) {
            // whoever gets it has a replica already, comes later, or keeps silent
            freeze(child, move);
        }
        else {
            this.toPrepare.computeIfAbsent(member.node(), (node) -> new ArrayList<>()).add(child.spec());
            this.member.later(this.strategies.migrationTimeout(), () -> giveUp(key, move));
        }
    }

    /** First step of a cold move; the rest follows when the child has ended. */
    private void leave(LocalChild child, MoveQueue.Move move) {
        leaves(move);
        this.children.stopToMove(child);
    }

    private void leaves(MoveQueue.Move move) {
        move.leave(this.member.now());
        if (this.moves.waiting() > 0) {
            this.member.wakeAfter(ENDING_TIME);
        }
    }

    /** The new owner keeps silent. */
    private void giveUp(ChildKey key, MoveQueue.Move move) {
        MemberId target = move.target();
        if (this.moves.find(key) == move && move.step() == MoveQueue.Step.PREPARING && target != null) {
            this.moves.missed(target);
            stay(key, target + " did not answer", true);
        }
    }

    void receive(Message.ChildrenPrepared prepared) {
        prepared.ready().forEach((key) -> proceed(key, prepared.member()));
        prepared.failures().forEach((key, reason) -> {
            if (this.moves.isPreparing(key, prepared.member())) {
                stay(key, prepared.member() + " cannot take it: " + reason, true);
            }
        });
    }

    private void proceed(ChildKey key, MemberId member) {
        MoveQueue.Move move = this.moves.find(key);
        LocalChild child = this.children.get(key);
        if (move == null || child == null || !this.moves.isPreparing(key, member)) {
            return;
        }
        if (child.phase() == ChildPhase.RUNNING && this.roles.handsOver(child.role())) {
            // the rest follows when it has ended
            freeze(child, move);
            return;
        }
        if (child.phase() == ChildPhase.RUNNING) {
            move.retire();
            this.member.later(this.strategies.retention(), () -> retireAnyway(key, move));
        }
        else {
            this.moves.cancel(key);
        }
        this.member.work().soon(key);
    }

    private void freeze(LocalChild child, MoveQueue.Move move) {
        leaves(move);
        boolean patient = this.moves.mayAskForTime(child.key(), this.member.now(), this.strategies.maxDeferTime());
        if (!patient) {
            this.member.warn("child " + child.key() + " has asked for time for " + this.strategies.maxDeferTime()
                    + " (max-defer-time): it moves all the same");
        }
        this.children.freeze(child, this.member.isDraining() || !patient);
    }

    /** The child asked for time, or its state cannot be handed over: it goes on here. */
    void refused(CoordinatorInput.MoveRefused refused) {
        LocalChild child = this.children.get(refused.key());
        if (child == null || !child.is(refused.epoch(), refused.incarnation()) || !child.goOn()) {
            return;
        }
        this.member.work().soon(refused.key());
        if (child.isBehind()) {
            this.member.outbox().add(child.changeClaim());
        }
        if (refused.deferred()) {
            this.moves.defer(refused.key(), this.member.now());
        }
        stay(refused.key(), refused.reason(), refused.deferred());
    }

    /**
     * A member that leaves does not keep its children: what cannot move hot moves cold,
     * but with its state, which needs nobody else.
     * @param exportable whether its state may yet be handed over
     */
    private void stay(ChildKey key, String reason, boolean exportable) {
        LocalChild child = this.children.get(key);
        MoveQueue.Move move = this.moves.find(key);
        if (this.member.isDraining() && child != null && move != null && child.phase() == ChildPhase.RUNNING) {
            leaveAnyway(child, move, reason, exportable);
            return;
        }
        // nobody waits for it: the others must not go one by one because of it
        this.moves.arrived(key);
        Duration pause = this.strategies.moveRetryInterval();
        this.moves.retryAt(key, this.member.now().plus(pause));
        this.member.tell(new ProcessHubEvent.MigrationDeferred(key, reason));
        this.member.later(pause, () -> this.children.reconsider(key));
    }

    private void leaveAnyway(LocalChild child, MoveQueue.Move move, String reason, boolean exportable) {
        if (exportable && this.roles.handsOver(child.role())) {
            freeze(child, move);
            return;
        }
        if (this.roles.handsOver(child.role())) {
            this.member.warn("child " + child.key()
                    + " goes on elsewhere from its last checkpoint, or anew, since this member leaves: " + reason);
            this.member.tell(new ProcessHubEvent.HandoverDelivered(child.key(), child.epoch(),
                    ProcessHubEvent.HandoverOutcome.WITHOUT_STATE, 0, reason));
        }
        leave(child, move);
    }

    /** The new one runs. */
    void receive(Message.Arrived arrived) {
        for (ChildKey key : arrived.keys()) {
            this.moves.runsOn(arrived.member(), key);
            MoveQueue.Move move = this.moves.find(key);
            if (move != null && move.step() == MoveQueue.Step.RETIRING) {
                retired(key, move);
            }
        }
    }

    /** The new one does not run yet, or the message that says so was lost. */
    private void retireAnyway(ChildKey key, MoveQueue.Move move) {
        MemberId target = move.target();
        if (this.moves.find(key) == move && target != null) {
            this.moves.missed(target);
            this.moves.arrived(key);
            retired(key, move);
        }
    }

    /**
     * The old one has to end now, if the claim has gone; otherwise the move has failed,
     * and may be tried again.
     */
    private void retired(ChildKey key, MoveQueue.Move move) {
        LocalChild child = this.children.get(key);
        if (this.moves.find(key) != move || child == null) {
            return;
        }
        this.moves.cancel(key);
        ChildRecord row = this.view.row(key);
        Claim claim = (row == null) ? null : row.claimOf(this.member.self());
        boolean given = move.hasArrived() || claim == null || claim.epoch() != child.epoch();
        if (child.phase() == ChildPhase.RUNNING && given) {
            this.children.stopToMove(child);
        }
        this.children.reconsider(key);
    }

}
