package io.processhub.internal.coordination;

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
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.EffectiveSettings;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * Moves that someone wants: calls of the application on this member, and orders for
 * children that this member holds. A child that was moved stays where it is until members
 * come or go.
 */
final class MoveRequests {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final LocalMember member;

    private final LocalChildren children;

    private final RegistryView view;

    private final StrategyCalls strategies;

    private final EffectiveSettings agreement;

    /** Calls without an answer, by child and request. */
    private final Map<ChildKey, Map<Long, CoordinatorInput.Move>> pending = new HashMap<>();

    private final Map<ChildKey, Order> orders = new HashMap<>();

    /** Children that were, or are to be, moved here although they belong elsewhere. */
    private final Set<ChildKey> guests = new HashSet<>();

    private List<MemberId> members = List.of();

    MoveRequests(LocalMember member, LocalChildren children, RegistryView view, StrategyCalls strategies,
            EffectiveSettings agreement) {
        this.member = member;
        this.children = children;
        this.view = view;
        this.strategies = strategies;
        this.agreement = agreement;
    }

    /** Where a child is to go, and who wanted it last. */
    private record Order(MemberId target, Instant since) {
    }

    void begin(CoordinatorInput.Move call) {
        ChildRecord row = this.view.row(call.key());
        Claim claim = (row == null) ? null : row.active().orElse(null);
        String refusal = refusal(call, row, claim);
        if (refusal != null || claim == null) {
            complete(call.request(), refusal);
            return;
        }
        this.pending.computeIfAbsent(call.key(), (key) -> new LinkedHashMap<>()).put(call.request(), call);
        this.member.later(PATIENCE, () -> expire(call));
        Message.MoveChild order = new Message.MoveChild(call.key(), claim.epoch(), call.target());
        if (claim.member().equals(this.member.self())) {
            receive(order);
        }
        else {
            this.member.directory()
                .members()
                .stream()
                .filter((member) -> member.id().equals(claim.member()))
                .forEach((holder) -> this.member.send(holder.node(), order));
        }
    }

    private @Nullable String refusal(CoordinatorInput.Move call, @Nullable ChildRecord row, @Nullable Claim claim) {
        if (row == null || row.isRemoved()) {
            return "there is no such child";
        }
        Member target = up(call.target());
        if (target == null) {
            return "no member " + call.target() + " takes children (expected: one of "
                    + this.member.directory().up().stream().map(Member::id).toList() + ")";
        }
        if (claim == null) {
            return "no member holds it; it is about to start where it belongs";
        }
        if (row.claimOf(call.target()) != null) {
            return "it is on " + call.target() + " already";
        }
        if (!target.knows(row.spec().type())) {
            return call.target() + " does not have its type '" + row.spec().type() + "'";
        }
        return row.spec().placement().admits(target) ? null : "its placement does not admit " + call.target();
    }

    private @Nullable Member up(MemberId id) {
        return this.member.directory()
            .up()
            .stream()
            .filter((member) -> member.id().equals(id))
            .findFirst()
            .orElse(null);
    }

    /** A child of this member is to go elsewhere, or one of another member comes here. */
    void receive(Message.MoveChild order) {
        if (order.target().equals(this.member.self())) {
            this.guests.add(order.key());
            return;
        }
        ChildRecord row = this.view.row(order.key());
        Claim claim = (row == null) ? null : row.claimOf(this.member.self());
        Member target = up(order.target());
        if (claim == null || claim.epoch() != order.epoch() || target == null) {
            return;
        }
        this.member.send(target.node(), order);
        this.guests.remove(order.key());
        Order latest = new Order(order.target(), this.member.now());
        this.orders.put(order.key(), latest);
        this.children.reconsider(order.key());
        this.member.later(PATIENCE, () -> {
            if (this.orders.remove(order.key(), latest)) {
                this.children.reconsider(order.key());
            }
        });
    }

    /**
     * The owners of a child as they are while someone wants it elsewhere: then only that
     * member, or a replica that stands by would become active instead.
     */
    List<Member> redirected(ChildRecord row, List<Member> owners) {
        if (this.guests.contains(row.key())) {
            return withSelf(row, owners, 0);
        }
        Order wanted = this.orders.get(row.key());
        Member target = (wanted == null) ? null : up(wanted.target());
        if (target == null || row.claimOf(this.member.self()) == null || row.claimOf(target.id()) != null) {
            this.orders.remove(row.key());
            if (this.agreement.areMovesPaused()) {
                return holdersFirst(row, owners);
            }
            boolean keeps = up(this.member.self()) == null;
            return keeps ? withSelf(row, owners, owners.size()) : owners;
        }
        return List.of(target);
    }

    /** The child stays here although it belongs elsewhere. */
    private List<Member> withSelf(ChildRecord row, List<Member> owners, int place) {
        Member self = this.member.directory().self();
        if (self.isLeaving() || row.isRemoved() || row.claimOf(self.id()) == null || owners.contains(self)) {
            return owners;
        }
        List<Member> extended = new ArrayList<>(owners);
        extended.add(place, self);
        return extended;
    }

    /**
     * While moves are paused a child belongs where it is, on as many members as it should
     * have; the strategy names those that take the places of who leaves.
     */
    private List<Member> holdersFirst(ChildRecord row, List<Member> owners) {
        if (row.isRemoved()) {
            return owners;
        }
        Map<MemberId, Member> staying = new HashMap<>();
        this.member.directory().staying().forEach((member) -> staying.put(member.id(), member));
        Stream<Member> holders = row.claims()
            .stream()
            .sorted(Comparator.comparing(Claim::role))
            .map((claim) -> staying.get(claim.member()))
            .filter(Objects::nonNull);
        return Stream.concat(holders, owners.stream()).distinct().limit(this.strategies.copies()).toList();
    }

    /** Whether a child is here because somebody wanted it here. */
    boolean isGuest(ChildKey key) {
        return this.guests.contains(key);
    }

    /** Who is cordoned stays, and so do children that were moved by hand. */
    void membersChanged() {
        List<MemberId> now = this.member.directory().staying().stream().map(Member::id).toList();
        if (!now.equals(this.members)) {
            this.members = now;
            forget();
        }
    }

    /** From now on every child belongs where the strategy wants it. */
    void forget() {
        this.guests.clear();
        this.orders.clear();
        List<CoordinatorInput.Move> calls = this.pending.values()
            .stream()
            .flatMap((it) -> it.values().stream())
            .toList();
        calls.forEach((call) -> end(call,
                "members came or went meanwhile, or a rebalance was asked for; it goes where it belongs now"));
    }

    /** Goes on with calls for a child. */
    void settle(ChildKey key, @Nullable ChildRecord row) {
        if (row == null || row.isRemoved()) {
            this.guests.remove(key);
        }
        Map<Long, CoordinatorInput.Move> calls = this.pending.get(key);
        List<CoordinatorInput.Move> waiting = (calls == null) ? List.of() : List.copyOf(calls.values());
        waiting.forEach((call) -> {
            if (row == null || row.isRemoved()) {
                end(call, "it was stopped");
            }
            else if (row.claimOf(call.target()) != null) {
                end(call, null);
            }
        });
    }

    private void expire(CoordinatorInput.Move call) {
        end(call, "it has not moved to " + call.target() + " within " + PATIENCE.toSeconds()
                + " s; MigrationDeferred events and the log of its member say why");
    }

    private void end(CoordinatorInput.Move call, @Nullable String failure) {
        Map<Long, CoordinatorInput.Move> calls = this.pending.getOrDefault(call.key(), Map.of());
        if (calls.containsKey(call.request())) {
            calls.remove(call.request());
            complete(call.request(), failure);
        }
        if (calls.isEmpty()) {
            this.pending.remove(call.key());
        }
    }

    private void complete(long request, @Nullable String failure) {
        this.member.outbox().add(new Effect.CompleteMove(request, failure));
    }

}
