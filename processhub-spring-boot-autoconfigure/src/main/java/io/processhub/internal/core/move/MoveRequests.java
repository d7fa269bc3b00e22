package io.processhub.internal.core.move;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.Relocations;
import io.processhub.internal.core.local.StrategyCalls;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.EffectiveSettings;
import org.jspecify.annotations.Nullable;

/**
 * Handles manual moves. The member on which the application requests a move sends an
 * order to the member that runs the child; this class implements both sides. A moved
 * child is <em>pinned</em>: it stays on its new member until the membership changes or a
 * rebalance is requested. {@link Relocations} extends that for a relocated child, and for
 * the active role of a child with standbys.
 */
public final class MoveRequests {

    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final String PAUSED = "the child is paused; resume it first";

    private final LocalMember member;

    private final LocalChildren children;

    private final RegistryView view;

    private final StrategyCalls strategies;

    private final EffectiveSettings effectiveSettings;

    private final Relocations relocations;

    /** The requests that have not completed, by child and request number. */
    private final Map<ChildKey, Map<Long, CoordinatorInput.Move>> pending = new HashMap<>();

    private final Map<ChildKey, Order> orders = new HashMap<>();

    /**
     * The children that were moved here and stay here, even if the distribution strategy
     * selects another member.
     */
    private final Set<ChildKey> pinned = new HashSet<>();

    /** The children that this member borrows to prove itself (see {@code Probation}). */
    private final Set<ChildKey> borrowed = new HashSet<>();

    /** The former loans that stay pinned during a deployment, so that they move once. */
    private final Set<ChildKey> deployed = new HashSet<>();

    private boolean deploying;

    /** Whether this member has borrowed children, and has not proved itself. */
    private boolean onProbation;

    private List<MemberId> members = List.of();

    public MoveRequests(LocalMember member, LocalChildren children, RegistryView view, StrategyCalls strategies,
            EffectiveSettings effectiveSettings, Relocations relocations) {
        this.member = member;
        this.children = children;
        this.view = view;
        this.strategies = strategies;
        this.effectiveSettings = effectiveSettings;
        this.relocations = relocations;
    }

    /** The target of a move, and when the move was last requested. */
    private record Order(MemberId target, Instant since) {
    }

    public void begin(CoordinatorInput.Move call) {
        ChildRecord row = this.view.get(call.key());
        Claim claim = (row == null) ? null : row.active().orElse(null);
        String refusal = rejectionReason(call, row, claim);
        if (refusal != null || claim == null) {
            this.member.outbox().add(new Effect.CompleteMove(call.request(), refusal));
            return;
        }
        this.pending.computeIfAbsent(call.key(), (key) -> new LinkedHashMap<>()).put(call.request(), call);
        this.member.later(TIMEOUT, () -> expire(call));
        sendOrder(call.key(), claim, call.target());
    }

    private void sendOrder(ChildKey key, Claim claim, MemberId target) {
        Message.MoveChild order = new Message.MoveChild(key, claim.epoch(), target);
        if (claim.member().equals(this.member.self())) {
            receive(order);
        }
        else {
            this.member.membership()
                .members()
                .stream()
                .filter((member) -> member.id().equals(claim.member()))
                .forEach((holder) -> this.member.send(holder.node(), order));
        }
    }

    public Set<ChildKey> borrowed() {
        return this.borrowed;
    }

    /** Replace the children that stay on this unproven member, and return the others. */
    public void borrow(Set<ChildKey> keys) {
        this.borrowed.stream().filter((key) -> !keys.contains(key)).sorted().forEach(this.children::endLoan);
        this.borrowed.clear();
        this.borrowed.addAll(keys);
        this.onProbation |= !keys.isEmpty();
        if (this.onProbation) {
            // A child can arrive after its loan has ended.
            this.children.keys().stream().filter((key) -> !keys.contains(key)).forEach(this.children::reconsider);
        }
    }

    /** End the loans of a member that has proved itself. */
    public void keepBorrowed() {
        if (this.deploying) {
            this.pinned.addAll(this.borrowed);
            this.deployed.addAll(this.borrowed);
        }
        borrow(Set.of());
        this.onProbation = false;
    }

    /**
     * Return whether a local child is on loan, or is to move to a member other than the
     * target.
     */
    public boolean isPromisedToOther(ChildKey key, MemberId target) {
        Order order = this.orders.get(key);
        return this.borrowed.contains(key) || (order != null && !order.target().equals(target));
    }

    /** Move the given local children, and no others, to an unproven member. */
    public void lend(MemberId borrower, Set<ChildKey> wanted) {
        for (ChildKey key : new TreeSet<>(this.orders.keySet())) {
            if (!wanted.contains(key) && Objects.requireNonNull(this.orders.get(key)).target().equals(borrower)) {
                this.orders.remove(key);
                this.children.reconsider(key);
            }
        }
        for (ChildKey key : new TreeSet<>(wanted)) {
            boolean held = this.view.find(key)
                .flatMap(ChildRecord::active)
                .map(Claim::member)
                .filter(this.member.self()::equals)
                .isPresent();
            if (held && !isPromisedToOther(key, borrower)) {
                order(key, borrower);
            }
        }
    }

    private @Nullable String rejectionReason(CoordinatorInput.Move call, @Nullable ChildRecord row,
            @Nullable Claim claim) {
        if (row == null || row.isRemoved()) {
            return "the child does not exist";
        }
        if (row.isPaused()) {
            return PAUSED;
        }
        Member target = this.member.membership().findUp(call.target());
        if (target == null || target.isUnproven()) {
            return "member " + call.target() + " is unknown or not accepting children; choose one of "
                    + this.member.membership().up().stream().filter(Member::isUp).map(Member::id).toList();
        }
        if (claim == null) {
            return "no member holds the child; it is about to start on its owner";
        }
        Claim there = row.claimOf(call.target());
        if (there != null && there.role() == Role.ACTIVE) {
            return "the child is already on member " + call.target();
        }
        if (there != null && there.condition() != Claim.Condition.HEALTHY) {
            return "its standby on member " + call.target() + " is failing: " + there.error();
        }
        if (!target.knows(row.spec().type())) {
            return "member " + call.target() + " does not have the child type '" + row.spec().type() + "'";
        }
        return row.spec().placement().admits(target) ? null
                : "the child's placement does not allow member " + call.target();
    }

    /** Handle a move order, either on the member that runs the child or on the target. */
    public void receive(Message.MoveChild order) {
        if (order.target().equals(this.member.self())) {
            receive(new Message.PinChild(order.key(), null));
            return;
        }
        Claim claim = this.view.claimOf(order.key(), this.member.self());
        Member target = this.member.membership().findUp(order.target());
        if (claim == null || claim.epoch() != order.epoch() || target == null) {
            return;
        }
        boolean hasStandby = this.view.find(order.key())
            .stream()
            .flatMap((row) -> row.claims().stream())
            .anyMatch((other) -> other.role() == Role.PASSIVE);
        this.member.send(target.node(), new Message.PinChild(order.key(), hasStandby ? this.member.self() : null));
        order(order.key(), target.id());
    }

    public void receive(Message.PinChild pin) {
        this.pinned.add(pin.key());
        this.relocations.recordArrival(pin);
    }

    private void order(ChildKey key, MemberId target) {
        unpin(key);
        Order latest = new Order(target, this.member.now());
        this.orders.put(key, latest);
        this.children.reconsider(key);
        this.member.later(TIMEOUT, () -> {
            if (this.orders.remove(key, latest)) {
                this.children.reconsider(key);
            }
        });
    }

    /**
     * Keep the active role on another member, as if the child had been relocated there.
     */
    public void pinRole(ChildKey key, MemberId holder) {
        Member target = this.member.membership().findUp(holder);
        if (target != null) {
            this.member.send(target.node(), new Message.PinChild(key, this.member.self()));
        }
    }

    void unpin(ChildKey key) {
        this.pinned.remove(key);
    }

    /** Return whether a child is to move manually from this member. */
    boolean isMoving(ChildKey key) {
        return this.orders.containsKey(key);
    }

    static boolean isActiveOn(MemberId member, ChildRecord row) {
        Claim claim = row.claimOf(member);
        return claim != null && claim.role() == Role.ACTIVE;
    }

    /**
     * Return the members on which a child should run. These are the given owners,
     * adjusted for manual moves, paused moves and cordoning. During a manual move only
     * the target is returned. Otherwise a standby on another member would be promoted
     * instead. If the target has a standby, this member follows it and keeps its replica.
     */
    public List<Member> redirected(ChildRecord row, List<Member> owners) {
        if (this.pinned.contains(row.key()) || this.borrowed.contains(row.key()) && !isMoving(row.key())) {
            return withSelf(row, owners, 0);
        }
        Order wanted = this.orders.get(row.key());
        Member target = (wanted == null) ? null : this.member.membership().findUp(wanted.target());
        if (target == null || row.claimOf(this.member.self()) == null || isActiveOn(target.id(), row)) {
            this.orders.remove(row.key());
            if (this.onProbation && !owners.isEmpty()) {
                // A loan returns even if moves are paused or this member is cordoned.
                return owners;
            }
            if (this.effectiveSettings.areMovesPaused()) {
                return holdersFirst(row, owners);
            }
            boolean keeps = this.member.membership().findUp(this.member.self()) == null;
            return keeps ? withSelf(row, owners, owners.size()) : owners;
        }
        return (row.claimOf(target.id()) == null || this.member.isDraining()) ? List.of(target)
                : List.of(target, this.member.membership().self());
    }

    /** Add this member to the owners, so that the child stays here. */
    private List<Member> withSelf(ChildRecord row, List<Member> owners, int place) {
        Member self = this.member.membership().self();
        if (self.isLeaving() || row.isRemoved() || row.claimOf(self.id()) == null || owners.contains(self)) {
            return owners;
        }
        List<Member> extended = new ArrayList<>(owners);
        extended.add(place, self);
        return extended;
    }

    /**
     * Return the members on which a child should run while moves are paused: those that
     * already have a claim, up to the number of replicas. The given owners are used only
     * for missing replicas, for example when a member leaves.
     */
    private List<Member> holdersFirst(ChildRecord row, List<Member> owners) {
        if (row.isRemoved()) {
            return owners;
        }
        Map<MemberId, Member> staying = new HashMap<>();
        this.member.membership().staying().forEach((member) -> staying.put(member.id(), member));
        Stream<Member> holders = row.claims()
            .stream()
            .sorted(Comparator.comparing(Claim::role))
            .map((claim) -> staying.get(claim.member()))
            .filter(Objects::nonNull);
        return Stream.concat(holders, owners.stream()).distinct().limit(this.strategies.copies(row.spec())).toList();
    }

    /**
     * Pin an active replica whose number of replicas changes, so that it keeps running
     * even if this member is no longer an owner. A changed placement takes precedence
     * over any pin.
     */
    public void specChanged(ChildRecord row, LocalChild child) {
        if (!row.spec().placement().equals(child.spec().placement())) {
            this.pinned.remove(row.key());
        }
        else if (!row.spec().replicas().equals(child.spec().replicas()) && child.role() == Role.ACTIVE
                && this.strategies.hasOneActive(row.key()) && !this.orders.containsKey(row.key())
                && row.spec().placement().admits(this.member.membership().self())) {
            this.pinned.add(row.key());
        }
    }

    /**
     * Return whether an active role stays here although another member is preferred.
     * During a deployment, that member may run a broken release, or be about to leave.
     */
    boolean keepsRole(ChildKey key) {
        return this.deploying || isPinned(key) || this.borrowed.contains(key);
    }

    /** Return whether a child is pinned to this member. */
    public boolean isPinned(ChildKey key) {
        return this.pinned.contains(key);
    }

    /**
     * Unpin the children that were not relocated if members have joined or left.
     * Cordoning a member does not count as a change.
     */
    public void membersChanged() {
        List<MemberId> now = this.member.membership().staying().stream().map(Member::id).toList();
        if (!now.equals(this.members)) {
            this.members = now;
            boolean wasDeploying = this.deploying;
            this.deploying = this.member.membership()
                .staying()
                .stream()
                .map((other) -> other.application().version())
                .distinct()
                .count() > 1;
            this.deployed.removeIf((key) -> !wasDeploying && !this.deploying);
            Set<ChildKey> relocated = this.relocations.membersChanged();
            this.pinned.removeIf((key) -> !relocated.contains(key) && !this.deployed.contains(key));
            cancelMoves();
        }
    }

    /**
     * Unpin all children and fail pending moves, so that the strategy's placement
     * applies.
     */
    public void reset() {
        this.pinned.clear();
        this.relocations.clear();
        cancelMoves();
    }

    private void cancelMoves() {
        this.orders.clear();
        List<CoordinatorInput.Move> calls = this.pending.values()
            .stream()
            .flatMap((it) -> it.values().stream())
            .toList();
        calls.forEach((call) -> abandon(call,
                "the membership changed or a rebalance was requested, which normally returns the child to its owner"));
    }

    /**
     * Complete the pending moves of a child that has reached its target, or was stopped
     * or paused.
     */
    public void reconcile(ChildKey key, @Nullable ChildRecord row) {
        if (row == null || row.isRemoved() || row.isPaused()) {
            this.pinned.remove(key);
        }
        // An order that has been carried out must not apply again if the child returns.
        this.orders.computeIfPresent(key,
                (_, order) -> (row == null || isActiveOn(order.target(), row)) ? null : order);
        this.relocations.recordChanged(key, row);
        Map<Long, CoordinatorInput.Move> calls = this.pending.get(key);
        List<CoordinatorInput.Move> waiting = (calls == null) ? List.of() : List.copyOf(calls.values());
        waiting.forEach((call) -> {
            if (row == null || row.isRemoved()) {
                end(call, "the child was stopped");
            }
            else if (row.isPaused()) {
                end(call, PAUSED);
            }
            else if (isActiveOn(call.target(), row)) {
                end(call, null);
            }
        });
    }

    private void expire(CoordinatorInput.Move call) {
        abandon(call, "the child has not moved to " + call.target() + " within " + TIMEOUT.toSeconds()
                + " s. Check that both members respond, and see the MigrationDeferred events and the log of its current member");
    }

    /**
     * Stop waiting for a move. Its order cannot be withdrawn: the child's member may be
     * executing it, or may receive it late.
     */
    private void abandon(CoordinatorInput.Move call, String reason) {
        deliver(call, new Effect.CompleteMove(call.request(), reason, true));
    }

    private void end(CoordinatorInput.Move call, @Nullable String failure) {
        deliver(call, new Effect.CompleteMove(call.request(), failure));
    }

    private void deliver(CoordinatorInput.Move call, Effect.CompleteMove result) {
        Map<Long, CoordinatorInput.Move> calls = this.pending.getOrDefault(call.key(), Map.of());
        if (calls.containsKey(call.request())) {
            calls.remove(call.request());
            this.member.outbox().add(result);
        }
        if (calls.isEmpty()) {
            this.pending.remove(call.key());
        }
    }

}
