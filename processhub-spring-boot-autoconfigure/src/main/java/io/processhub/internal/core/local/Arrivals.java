package io.processhub.internal.core.local;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.quorum.LeaseTimes;
import io.processhub.internal.core.quorum.QuorumStatus;
import org.jspecify.annotations.Nullable;

/**
 * The receiving side of a migration. It creates the beans of incoming children in
 * advance. It notifies the sending member when a bean is ready, and again when the child
 * is running. If the sending member waits for the child's first heartbeat, the second
 * notification follows that.
 */
public final class Arrivals {

    private final LocalMember member;

    private final LocalChildren children;

    private final QuorumStatus quorums;

    private final StrategyCalls strategies;

    private final LeaseTimes times;

    /** Receives the cause if a bean cannot be created, or not in time. */
    private final BiConsumer<ChildKey, String> onFailure;

    private final Map<ChildKey, Arrival> arrivals = new HashMap<>();

    private final Map<String, PrepareResponse> responses = new LinkedHashMap<>();

    private final Map<String, List<ChildKey>> arrived = new LinkedHashMap<>();

    public Arrivals(LocalMember member, LocalChildren children, QuorumStatus quorums, StrategyCalls strategies,
            LeaseTimes times, BiConsumer<ChildKey, String> onFailure) {
        this.member = member;
        this.children = children;
        this.quorums = quorums;
        this.strategies = strategies;
        this.times = times;
        this.onFailure = onFailure;
    }

    private static final class Arrival {

        private final String from;

        private final Instant deadline;

        private boolean built;

        private boolean started;

        Arrival(String from, Instant deadline) {
            this.from = from;
            this.deadline = deadline;
        }

    }

    private static final class PrepareResponse {

        private final List<ChildKey> ready = new ArrayList<>();

        private final Map<ChildKey, String> failures = new LinkedHashMap<>();

        List<ChildKey> ready() {
            return this.ready;
        }

        Map<ChildKey, String> failures() {
            return this.failures;
        }

    }

    public void receive(Message.PrepareChildren prepare) {
        receive(prepare, this.member.now().plus(this.strategies.migrationTimeout().dividedBy(2)));
    }

    /**
     * Create the beans of the requested children in advance. If this member has no
     * quorum, wait for one until the given time. A member that has just joined gains its
     * quorum a moment later, and rejecting the request would delay the children until the
     * sender's next attempt.
     */
    private void receive(Message.PrepareChildren prepare, Instant patientUntil) {
        if (this.quorums.isMissing() && acceptsChildren() && this.member.now().isBefore(patientUntil)) {
            this.member.later(this.times.interval(), () -> receive(prepare, patientUntil));
            return;
        }
        Instant deadline = this.member.now().plus(this.strategies.migrationTimeout().multipliedBy(2));
        for (ChildSpec spec : prepare.specs()) {
            String refusal = rejectionReason(spec.key());
            if (refusal != null) {
                responseTo(prepare.replyTo()).failures().put(spec.key(), refusal);
                continue;
            }
            Arrival arrival = new Arrival(prepare.replyTo(), deadline);
            Arrival known = this.arrivals.put(spec.key(), arrival);
            if (known == null) {
                this.member.outbox().add(new Effect.PrepareChild(spec));
                this.member.later(this.strategies.migrationTimeout(), () -> {
                    if (this.arrivals.get(spec.key()) == arrival && !arrival.built) {
                        this.onFailure.accept(spec.key(), "Its bean was not created within the timeout of a move.");
                    }
                });
            }
            else if (known.built) {
                arrival.built = true;
                responseTo(prepare.replyTo()).ready().add(spec.key());
            }
        }
        this.member.timers().at(deadline, this::expire);
    }

    private boolean acceptsChildren() {
        return this.member.membership().self().isUp() || this.member.membership().self().isUnproven();
    }

    private @Nullable String rejectionReason(ChildKey key) {
        if (!acceptsChildren()) {
            return "the member is not accepting children";
        }
        if (this.quorums.isMissing()) {
            return "the member has no quorum";
        }
        return this.children.has(key) ? "an earlier instance is still on that member" : null;
    }

    private PrepareResponse responseTo(String node) {
        return this.responses.computeIfAbsent(node, (to) -> new PrepareResponse());
    }

    public void prepared(CoordinatorInput.ChildPrepared prepared) {
        Arrival arrival = this.arrivals.get(prepared.key());
        String failure = prepared.failure();
        if (arrival == null) {
            this.member.outbox().add(new Effect.DiscardPrepared(prepared.key()));
        }
        else if (failure != null) {
            this.arrivals.remove(prepared.key());
            responseTo(arrival.from).failures().put(prepared.key(), failure);
            this.onFailure.accept(prepared.key(), failure);
        }
        else {
            arrival.built = true;
            responseTo(arrival.from).ready().add(prepared.key());
        }
    }

    /** Record that a child is starting, so that its prepared bean is not discarded. */
    public void started(ChildKey key) {
        Arrival arrival = this.arrivals.get(key);
        if (arrival != null) {
            arrival.started = true;
        }
    }

    /**
     * Notify the member that transferred a child that the child is now running. If no
     * member asked to prepare the child, the sender is unknown and all members are
     * notified.
     * @param given whether another member transferred the claim to this member
     */
    public void up(ChildKey key, boolean given) {
        Arrival arrival = this.arrivals.get(key);
        if (arrival != null && arrival.started) {
            this.arrivals.remove(key);
            arrived(arrival.from, key);
        }
        else if (given) {
            this.member.membership().others().forEach((member) -> arrived(member.node(), key));
        }
    }

    /** Postpone the notification about a running child until {@link #endConnecting}. */
    public void beginConnecting(LocalChild child) {
        Arrival arrival = this.arrivals.get(child.key());
        boolean prepared = arrival != null && arrival.started;
        if (prepared) {
            this.arrivals.remove(child.key());
        }
        if (prepared || child.isArriving()) {
            child.beginConnecting();
        }
    }

    /**
     * Report a child's first heartbeat or failure. All members are notified, because the
     * one that waits may have transferred the child to another member than this one.
     */
    public void endConnecting(LocalChild child) {
        if (child.isConnecting()) {
            child.endConnecting();
            this.member.membership().others().forEach((member) -> arrived(member.node(), child.key()));
        }
    }

    private void arrived(String node, ChildKey key) {
        this.arrived.computeIfAbsent(node, (to) -> new ArrayList<>()).add(key);
    }

    private void expire() {
        this.arrivals.entrySet().removeIf((entry) -> {
            boolean expired = !this.member.now().isBefore(entry.getValue().deadline);
            if (expired && !entry.getValue().started) {
                this.member.outbox().add(new Effect.DiscardPrepared(entry.getKey()));
            }
            return expired;
        });
    }

    /** Send the responses and notifications collected since the last call. */
    public void flush() {
        this.responses.forEach((node, answer) -> this.member.send(node,
                new Message.ChildrenPrepared(this.member.self(), answer.ready(), answer.failures())));
        this.arrived.forEach((node, keys) -> this.member.send(node, new Message.Arrived(this.member.self(), keys)));
        this.responses.clear();
        this.arrived.clear();
    }

}
