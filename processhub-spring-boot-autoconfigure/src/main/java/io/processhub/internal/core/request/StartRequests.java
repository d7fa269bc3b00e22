package io.processhub.internal.core.request;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.local.StrategyCalls;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.quorum.QuorumStatus;
import io.processhub.internal.core.registry.Registry;

/**
 * Tracks the application's start requests on this member until all responses have arrived
 * and all children have their replicas. Only the first owner of a child responds (see
 * {@link StartRequestHandler}). This member learns of the other replicas from the child's
 * registry record.
 */
public final class StartRequests {

    private final LocalMember member;

    private final Registry registry;

    private final QuorumStatus quorums;

    private final StrategyCalls strategies;

    private final Roles roles;

    private final Map<Long, PendingStart> pending = new LinkedHashMap<>();

    /** The requests of the children that have started but still lack replicas. */
    private final Map<ChildKey, PendingStart> awaitingReplicas = new HashMap<>();

    /** The requests that are waiting for the first quorum. */
    private final List<CoordinatorInput.Start> waiting = new ArrayList<>();

    private final LateStarts lateStarts;

    public StartRequests(LocalMember member, Registry registry, QuorumStatus quorums, StrategyCalls strategies,
            Roles roles, LateStarts lateStarts) {
        this.member = member;
        this.registry = registry;
        this.quorums = quorums;
        this.strategies = strategies;
        this.roles = roles;
        this.lateStarts = lateStarts;
    }

    public void begin(CoordinatorInput.Start call) {
        List<ChildKey> existing = (call.checkExisting() && !this.quorums.isMissing()) ? call.specs()
            .stream()
            .map(ChildSpec::key)
            .filter((key) -> this.registry.view().find(key).isPresent())
            .toList() : List.of();
        if (existing.isEmpty()) {
            decide(call);
        }
        else {
            this.registry.freshReads().read(existing, call.timeout(), () -> decide(call));
        }
    }

    private void decide(CoordinatorInput.Start call) {
        PendingStart start = new PendingStart(call);
        this.lateStarts.resume(call);
        if (this.quorums.isMissing()) {
            await(start);
            return;
        }
        if (call.checkExisting() && rejectExisting(start)) {
            complete(start);
            return;
        }
        long request = call.request();
        this.pending.put(request, start);
        start.restartTimeout(this.member.now());
        this.member.later(call.timeout(), () -> expire(request));
        this.strategies.refusals(start.unacknowledged())
            .forEach((key, reason) -> start.fail(new ChildError.Refused(key, reason)));
        sendNext(start);
        if (call.specs().stream().anyMatch((spec) -> this.strategies.copies(spec) > 1)) {
            this.member.later(call.timeout().dividedBy(2), () -> seekReplicas(request));
        }
        completeIfDone(start);
    }

    /**
     * Queue a request if the first quorum has not formed yet, and reject it otherwise.
     */
    private void await(PendingStart start) {
        if (!this.quorums.isAwaited()) {
            rejectForLackOfQuorum(start);
            return;
        }
        this.waiting.add(start.call());
        long request = start.call().request();
        this.member.later(start.call().timeout(), () -> onQuorumTimeout(request));
    }

    private void onQuorumTimeout(long request) {
        for (CoordinatorInput.Start call : List.copyOf(this.waiting)) {
            if (call.request() == request) {
                this.waiting.remove(call);
                rejectForLackOfQuorum(new PendingStart(call));
            }
        }
    }

    private void rejectForLackOfQuorum(PendingStart start) {
        start.unacknowledged().forEach((spec) -> start.fail(this.quorums.noQuorumError(spec.key())));
        complete(start);
    }

    /** Begin the requests that were waiting for the first quorum. */
    void quorumChanged() {
        if (!this.quorums.isMissing()) {
            List<CoordinatorInput.Start> ready = List.copyOf(this.waiting);
            this.waiting.clear();
            ready.forEach(this::begin);
        }
    }

    private boolean rejectExisting(PendingStart start) {
        boolean refused = false;
        for (ChildSpec spec : start.unacknowledged()) {
            ChildRecord row = this.registry.view().get(spec.key());
            if (row != null && !row.isRemoved()) {
                start.fail(new ChildError.AlreadyExists(spec.key(), row.claims()));
                refused = true;
            }
        }
        return refused;
    }

    /**
     * Send more children as earlier ones complete, so that a bulk start cannot overload
     * the owners or the database.
     */
    private void sendNext(PendingStart start) {
        for (List<ChildSpec> next = start.next(this.member.now()); !next.isEmpty(); next = start
            .next(this.member.now())) {
            route(start, next, 0);
        }
    }

    private void route(PendingStart start, List<ChildSpec> specs, int hops) {
        specs.forEach((spec) -> start.recipientLeft(spec.key()));
        Map<ChildKey, List<Member>> owners = specs.isEmpty() ? Map.of() : this.strategies.owners(specs);
        if (owners == null) {
            specs.forEach((spec) -> start.fail(StrategyCalls.unknownOwner(spec.key())));
            return;
        }
        Map<Member, List<ChildSpec>> byOwner = new LinkedHashMap<>();
        for (ChildSpec spec : specs) {
            List<Member> owning = owners.getOrDefault(spec.key(), List.of());
            if (owning.isEmpty()) {
                start.fail(this.strategies.noOwner(spec.key()));
            }
            else {
                start.setOwners(spec.key(), owning);
                byOwner.computeIfAbsent(owning.getFirst(), (owner) -> new ArrayList<>()).add(spec);
            }
        }
        byOwner.forEach((owner, owned) -> send(start, owner, owned, hops));
    }

    private void send(PendingStart start, Member owner, List<ChildSpec> specs, int hops) {
        for (List<ChildSpec> chunk : Outbox.chunks(specs)) {
            this.member.send(owner.node(),
                    new Message.StartChildren(this.member.node(), start.call().request(), chunk, hops,
                            start.call().awaitBuilt(), start.call().unlessStopped(), start.paceMillis(),
                            start.call().timeout().toMillis()));
        }
    }

    public void receive(Message.StartResponse answer) {
        PendingStart start = this.pending.get(answer.request());
        if (start == null) {
            return;
        }
        answer.started().forEach((key, claim) -> {
            ChildSpec spec = start.awaited(key);
            if (spec != null) {
                addToView(spec, claim, answer.request());
                start.lacksReplicas(key, List.of(claim));
                checkReplicas(start, key);
            }
        });
        answer.errors().forEach(start::fail);
        if (start.isLarge()) {
            start.extendTimeout(answer, this.member.now());
            sendNext(start);
        }
        completeIfDone(start);
    }

    /**
     * Add a child whose start was acknowledged to this member's copy of the registry. The
     * child then survives even if all other members that have its record die before the
     * record arrives here. Version 0 ensures that the real record replaces this one.
     */
    private void addToView(ChildSpec spec, Claim claim, long request) {
        this.registry.apply(new ChildRecord(spec, claim.epoch(), 0, List.of(claim), request, 0));
    }

    /** Check the replicas of a child whose record may have changed. */
    public void recordChanged(ChildKey key) {
        PendingStart start = this.awaitingReplicas.get(key);
        if (start != null) {
            checkReplicas(start, key);
            completeIfDone(start);
        }
    }

    /**
     * Keep waiting for a child only if it lacks replicas and is still registered under
     * this request.
     */
    private void checkReplicas(PendingStart start, ChildKey key) {
        ChildRecord row = this.registry.view().get(key);
        boolean runs = row != null && !row.isRemoved() && !row.isPaused() && row.startId() == start.call().request();
        if (row != null && runs && start.lacksReplicas(key, this.roles.live(row))) {
            PendingStart former = this.awaitingReplicas.put(key, start);
            if (former != null && former != start) {
                former.close(key);
                completeIfDone(former);
            }
        }
        else {
            this.awaitingReplicas.remove(key, start);
            start.close(key);
        }
    }

    /**
     * Broadcast and re-read the records of children that still lack replicas. The other
     * owners may have missed the record, or this member may have missed their claims.
     */
    private void seekReplicas(long request) {
        PendingStart start = this.pending.get(request);
        if (start == null || this.quorums.isMissing()) {
            return;
        }
        for (ChildSpec spec : start.awaitingReplicas()) {
            ChildRecord row = this.registry.view().get(spec.key());
            if (row != null && !this.registry.calls().isBusy(spec.key())) {
                this.member.outbox().publish(row);
                this.registry.calls().add(RegistryCommand.read(spec.key()));
            }
        }
    }

    /**
     * If a request was sent to a member that has left, resend it to the child's new
     * owner. That member must not forward it, because it may not know of the departure
     * yet.
     */
    public void membersChanged() {
        for (PendingStart start : List.copyOf(this.pending.values())) {
            route(start, start.inFlight().stream().filter((spec) -> {
                Member asked = start.recipient(spec.key());
                return asked == null || !this.member.membership().isPresent(asked.id());
            }).toList(), StartRequestHandler.MAX_HOPS);
            sendNext(start);
            expectReplicas(start, start.awaitingReplicas());
            completeIfDone(start);
        }
    }

    private void expectReplicas(PendingStart start, List<ChildSpec> specs) {
        Map<ChildKey, List<Member>> owners = specs.isEmpty() ? Map.of() : this.strategies.owners(specs);
        if (owners != null) {
            specs.forEach((spec) -> {
                start.expect(spec.key(), owners.getOrDefault(spec.key(), List.of()));
                checkReplicas(start, spec.key());
            });
        }
    }

    private void expire(long request) {
        PendingStart start = this.pending.get(request);
        if (start != null && this.member.now().isBefore(start.deadline())) {
            seekReplicas(request);
            this.member.timers().at(start.deadline(), () -> expire(request));
        }
        else if (start != null) {
            start.awaitingReplicas().forEach((spec) -> this.awaitingReplicas.remove(spec.key(), start));
            start.expire();
            completeIfDone(start);
        }
    }

    private void completeIfDone(PendingStart start) {
        if (start.isComplete() && this.pending.remove(start.call().request()) != null) {
            complete(start);
        }
    }

    private void complete(PendingStart start) {
        // Track failed starts that may still take effect, so that they can be undone.
        // Skip requests that never restart a stopped child: they are harmless at any
        // time, and undoing one would mark the child as stopped.
        // Skip entities too, because one that is activated late is passivated again.
        if (!start.call().unlessStopped()) {
            this.lateStarts.add(start.call().request(),
                    start.inDoubt().stream().filter((key) -> !ChildTraits.of(key).startsOnDemand()).toList());
        }
        this.member.outbox().add(new Effect.CompleteStart(start.call().request(), start.result()));
    }

}
