package io.processhub.coordination;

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
import io.processhub.Quorum;
import io.processhub.protocol.Effect;
import io.processhub.protocol.Message;
import io.processhub.protocol.Outbox;
import io.processhub.protocol.RegistryCommand;
import io.processhub.protocol.Signal;

/**
 * Starts that the application on this member has asked for, until all answers are in and
 * the children have their replicas: the first owner of a child answers, and its row tells
 * of the others.
 */
final class StartRequests {

    private final HubState state;

    private final Map<Long, PendingStart> pending = new LinkedHashMap<>();

    /** Starts of children that have yet to get some of their replicas. */
    private final Map<ChildKey, PendingStart> growing = new HashMap<>();

    /** Calls that wait for the first quorum. */
    private final List<Signal.Start> waiting = new ArrayList<>();

    private final LateStarts late;

    StartRequests(HubState state) {
        this.state = state;
        this.late = new LateStarts(state);
    }

    /** Starts that may happen though they were answered as failed. */
    LateStarts late() {
        return this.late;
    }

    void begin(Signal.Start call) {
        PendingStart start = new PendingStart(call);
        this.late.wanted(call);
        if (this.state.quorums.isMissing()) {
            await(start);
            return;
        }
        if (call.checkExisting() && refuseExisting(start)) {
            complete(start);
            return;
        }
        long request = call.request();
        this.pending.put(request, start);
        this.state.later(call.timeout(), () -> expire(request));
        this.state.strategies.refusals(start.unanswered(), this.state.placements())
            .forEach((key, reason) -> start.fail(new ChildError.Refused(key, reason)));
        route(start, start.unanswered());
        if (this.state.copies() > 1) {
            this.state.later(call.timeout().dividedBy(2), () -> seekReplicas(request));
        }
        completeIfDone(start);
    }

    /** Refuses a start, unless there has been no quorum yet: then it waits for one. */
    private void await(PendingStart start) {
        if (!this.state.quorums.isAwaited()) {
            refuseForLackOfQuorum(start);
            return;
        }
        this.waiting.add(start.call());
        long request = start.call().request();
        this.state.later(start.call().timeout(), () -> giveUp(request));
    }

    private void giveUp(long request) {
        for (Signal.Start call : List.copyOf(this.waiting)) {
            if (call.request() == request) {
                this.waiting.remove(call);
                refuseForLackOfQuorum(new PendingStart(call));
            }
        }
    }

    private void refuseForLackOfQuorum(PendingStart start) {
        Quorum quorum = this.state.quorums.published();
        start.unanswered()
            .forEach((spec) -> start.fail(new ChildError.NoQuorum(spec.key(), quorum.visible(), quorum.required())));
        complete(start);
    }

    /** Starts what has waited for the first quorum. */
    void quorumChanged() {
        if (!this.state.quorums.isMissing()) {
            List<Signal.Start> ready = List.copyOf(this.waiting);
            this.waiting.clear();
            ready.forEach(this::begin);
        }
    }

    private boolean refuseExisting(PendingStart start) {
        boolean refused = false;
        for (ChildSpec spec : start.unanswered()) {
            ChildRecord row = this.state.view.row(spec.key());
            if (row != null && !row.isRemoved()) {
                start.fail(new ChildError.AlreadyExists(spec.key(), row.claims()));
                refused = true;
            }
        }
        return refused;
    }

    private void route(PendingStart start, List<ChildSpec> specs) {
        Map<ChildKey, List<Member>> owners = specs.isEmpty() ? Map.of() : this.state.owners(specs);
        if (owners == null) {
            specs.forEach((spec) -> start.fail(StartOrders.unknown(spec.key())));
            return;
        }
        Map<Member, List<ChildSpec>> byOwner = new LinkedHashMap<>();
        for (ChildSpec spec : specs) {
            List<Member> owning = owners.getOrDefault(spec.key(), List.of());
            if (owning.isEmpty()) {
                start.fail(StartOrders.nobody(this.state, spec.key()));
            }
            else {
                start.ask(spec.key(), owning);
                byOwner.computeIfAbsent(owning.getFirst(), (owner) -> new ArrayList<>()).add(spec);
            }
        }
        byOwner.forEach((owner, owned) -> send(start, owner, owned));
    }

    private void send(PendingStart start, Member owner, List<ChildSpec> specs) {
        String here = this.state.directory().self().node();
        for (List<ChildSpec> chunk : Outbox.chunks(specs)) {
            this.state.send(owner.node(), new Message.StartChildren(here, start.call().request(), chunk, 0,
                    start.call().awaitBuilt(), start.call().unlessStopped()));
        }
    }

    void receive(Message.StartAnswer answer) {
        PendingStart start = this.pending.get(answer.request());
        if (start == null) {
            return;
        }
        answer.started().forEach((key, claim) -> {
            ChildSpec spec = start.awaited(key);
            if (spec != null) {
                remember(spec, claim, answer.request());
                start.lacksReplicas(key, List.of(claim));
                look(start, key);
            }
        });
        answer.errors().forEach(start::fail);
        completeIfDone(start);
    }

    /**
     * What the application is told, this member knows: even if the news of the new row is
     * late and all who have the row die, the child is not lost. Version 0 gives way to
     * any real row.
     */
    private void remember(ChildSpec spec, Claim claim, long request) {
        this.state.registry.learn(new ChildRecord(spec, claim.epoch(), 0, List.of(claim), request, 0));
    }

    /** The row of a child is another one than before. */
    void rowChanged(ChildKey key) {
        PendingStart start = this.growing.get(key);
        if (start != null) {
            look(start, key);
            completeIfDone(start);
        }
    }

    /** Whoever waits for the replicas of a child that runs no more waits in vain. */
    private void look(PendingStart start, ChildKey key) {
        ChildRecord row = this.state.view.row(key);
        boolean runs = row != null && !row.isRemoved() && row.startId() == start.call().request();
        if (row != null && runs && start.lacksReplicas(key, this.state.roles.live(row))) {
            PendingStart former = this.growing.put(key, start);
            if (former != null && former != start) {
                former.close(key);
                completeIfDone(former);
            }
        }
        else {
            this.growing.remove(key, start);
            start.close(key);
        }
    }

    /**
     * News may have missed those who are to have a replica, or come from them and have
     * missed this member: it tells of the children again, and asks the map for them.
     */
    private void seekReplicas(long request) {
        PendingStart start = this.pending.get(request);
        if (start == null || this.state.quorums.isMissing()) {
            return;
        }
        for (ChildSpec spec : start.growing()) {
            ChildRecord row = this.state.view.row(spec.key());
            if (row != null && !this.state.calls.isBusy(spec.key())) {
                this.state.outbox().publish(row);
                this.state.calls.add(RegistryCommand.read(spec.key()));
            }
        }
    }

    /** Asks others for what those who are gone were asked for. */
    void membersChanged() {
        for (PendingStart start : List.copyOf(this.pending.values())) {
            route(start, start.unanswered().stream().filter((spec) -> {
                Member asked = start.asked(spec.key());
                return asked == null || !this.state.directory().isHere(asked.id());
            }).toList());
            expectReplicas(start, start.growing());
            completeIfDone(start);
        }
    }

    private void expectReplicas(PendingStart start, List<ChildSpec> specs) {
        Map<ChildKey, List<Member>> owners = specs.isEmpty() ? Map.of() : this.state.owners(specs);
        if (owners != null) {
            specs.forEach((spec) -> {
                start.expect(spec.key(), owners.getOrDefault(spec.key(), List.of()));
                look(start, spec.key());
            });
        }
    }

    private void expire(long request) {
        PendingStart start = this.pending.get(request);
        if (start != null) {
            start.growing().forEach((spec) -> this.growing.remove(spec.key(), start));
            start.expire();
            completeIfDone(start);
        }
    }

    private void completeIfDone(PendingStart start) {
        if (start.isOver() && this.pending.remove(start.call().request()) != null) {
            complete(start);
        }
    }

    private void complete(PendingStart start) {
        // one that undoes no stop may come at any time; to withdraw it would be a stop
        if (!start.call().unlessStopped()) {
            this.late.add(start.call().request(), start.doubtful());
        }
        this.state.outbox().add(new Effect.CompleteStart(start.call().request(), start.result()));
    }

}
