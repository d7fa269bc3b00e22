package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.ProcessHubEvent;
import io.processhub.Role;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.quorum.LeaseTimes;
import io.processhub.internal.quorum.QuorumProtocol;
import io.processhub.internal.registry.MapCalls;
import org.jspecify.annotations.Nullable;

/**
 * Starts that other members, or this one, have asked this member for, because it owns the
 * children.
 */
final class StartRequestHandler {

    /**
     * How often a request is passed on before whoever has it serves it; a move puts right
     * what was wrong.
     */
    private static final int MAX_HOPS = 3;

    private static final int PATIENCE_SECONDS = 30;

    private static final Duration LONGEST_BUILDING = Duration.ofMinutes(10);

    private final LocalMember member;

    private final LocalChildren children;

    private final MapCalls calls;

    private final QuorumProtocol quorum;

    private final StrategyCalls strategies;

    private final Roles roles;

    private final LeaseTimes times;

    private final Map<ChildKey, Deque<Order>> orders = new HashMap<>();

    StartRequestHandler(LocalMember member, LocalChildren children, MapCalls calls, QuorumProtocol quorum,
            StrategyCalls strategies, Roles roles, LeaseTimes times) {
        this.member = member;
        this.children = children;
        this.calls = calls;
        this.quorum = quorum;
        this.strategies = strategies;
        this.roles = roles;
        this.times = times;
    }

    private static final class Order {

        private final String replyTo;

        private final long request;

        private final ChildSpec spec;

        private final Instant deadline;

        private final boolean awaitBuilt;

        private final boolean unlessStopped;

        private boolean confirmed;

        /** Whether the map was asked to create the child. */
        private boolean begun;

        /** Why the child could not be built; it is answered when its row is removed. */
        private @Nullable String unbuilt;

        Order(Message.StartChildren from, ChildSpec spec, Instant deadline) {
            this.replyTo = from.replyTo();
            this.request = from.request();
            this.spec = spec;
            this.deadline = deadline;
            this.awaitBuilt = from.awaitBuilt();
            this.unlessStopped = from.unlessStopped();
        }

    }

    /** Children for which something is left to do. */
    Set<ChildKey> keys() {
        return this.orders.keySet();
    }

    boolean isEmpty() {
        return this.orders.isEmpty();
    }

    /** Takes the children that this member owns, and passes on the others. */
    void receive(Message.StartChildren message) {
        if (this.strategies.trustsCaller() && isAdmitted(message.specs())) {
            message.specs().forEach((spec) -> accept(message, spec));
            return;
        }
        Map<ChildKey, List<Member>> owners = this.strategies.owners(message.specs());
        if (owners == null) {
            message.specs().forEach((spec) -> fail(message, StrategyCalls.unknownOwner(spec.key())));
            return;
        }
        Map<String, List<ChildSpec>> elsewhere = new LinkedHashMap<>();
        for (ChildSpec spec : message.specs()) {
            List<Member> owning = owners.getOrDefault(spec.key(), List.of());
            if (owning.isEmpty()) {
                fail(message, this.strategies.noOwner(spec.key()));
            }
            else if (ClaimDecisions.placeIn(owning, this.member.self()) >= 0
                    || message.hops() >= MAX_HOPS && this.member.directory().self().isUp()) {
                accept(message, spec);
            }
            else {
                elsewhere.computeIfAbsent(owning.getFirst().node(), (node) -> new ArrayList<>()).add(spec);
            }
        }
        elsewhere.forEach((node, specs) -> {
            this.member.send(node, message.passedOn(specs));
            this.member.tell(new ProcessHubEvent.StartsForwarded(node, specs.stream().map(ChildSpec::key).toList()));
        });
    }

    private boolean isAdmitted(List<ChildSpec> specs) {
        Member self = this.member.directory().self();
        return self.isUp() && specs.stream().allMatch(self::canRun);
    }

    private void accept(Message.StartChildren message, ChildSpec spec) {
        this.orders.computeIfAbsent(spec.key(), (key) -> new ArrayDeque<>(1))
            .add(new Order(message, spec, this.member.now().plusSeconds(PATIENCE_SECONDS)));
        this.member.work().soon(spec.key());
    }

    /** The bean of a child is built. */
    void up(ChildKey key) {
        if (this.orders.containsKey(key)) {
            this.member.work().soon(key);
        }
    }

    /**
     * Goes on with the orders for a child; answers whether a call to the map was begun.
     */
    boolean settle(ChildKey key, @Nullable ChildRecord row) {
        Deque<Order> waiting = this.orders.get(key);
        if (waiting != null && withdrawUnbuilt(waiting.element(), row)) {
            return true;
        }
        while (waiting != null && !waiting.isEmpty()) {
            Order order = waiting.element();
            if (isLate(order) || answer(order, row)) {
                waiting.remove();
            }
            else if (isOrphaned(order, row)) {
                return false;
            }
            else {
                return call(order, row);
            }
        }
        this.orders.remove(key);
        return false;
    }

    /**
     * Whoever was asked first has started the child, and is gone: it is answered when
     * somebody has taken it over.
     */
    private boolean isOrphaned(Order order, @Nullable ChildRecord row) {
        return row != null && !row.isRemoved() && row.startId() == order.request;
    }

    /**
     * A child that is to be built before its start is answered, and cannot be, is to be
     * as if it had never been started.
     */
    private boolean withdrawUnbuilt(Order order, @Nullable ChildRecord row) {
        if (!order.awaitBuilt || row == null || row.isRemoved() || row.startId() != order.request) {
            return false;
        }
        LocalChild child = this.children.get(order.spec.key());
        if (order.unbuilt == null && child != null) {
            order.unbuilt = child.unbuilt();
        }
        if (order.unbuilt == null) {
            return false;
        }
        if (child != null && !child.phase().hasThread()) {
            child.awaitStart();
        }
        this.calls.add(new RegistryCommand.Withdraw(row.key(), order.request, this.member.nowAsRemoval()));
        return true;
    }

    /** Whether a child that runs here, or is about to, is waited for. */
    private boolean isAwaited(Order order, ChildRecord row) {
        LocalChild child = this.children.get(row.key());
        return order.awaitBuilt && row.claimOf(this.member.self()) != null && (child == null || !child.isUp());
    }

    /** A bean may take longer than a start, unless this member is about to leave. */
    private boolean isLate(Order order) {
        boolean patient = order.awaitBuilt && !this.member.isDraining();
        return order.unbuilt == null
                && order.deadline.plus(patient ? LONGEST_BUILDING : Duration.ZERO).isBefore(this.member.now());
    }

    private boolean answer(Order order, @Nullable ChildRecord row) {
        if (order.unbuilt != null) {
            fail(order, new ChildError.Refused(order.spec.key(), "it could not be built, " + order.unbuilt));
            return true;
        }
        if (row != null && row.isRemoved() && (order.unlessStopped || row.startId() == order.request)) {
            // to start it once more would undo the stop
            fail(order, new ChildError.Refused(row.key(), Message.StartAnswer.STOPPED));
            return true;
        }
        if (row == null || row.isRemoved() || row.startId() == order.request && isAwaited(order, row)) {
            return false;
        }
        if (row.startId() == order.request) {
            List<Claim> live = this.roles.live(row);
            if (!live.isEmpty()) {
                this.member.outbox().started(order.replyTo, order.request, row.key(), live.getFirst());
            }
            return !live.isEmpty();
        }
        if (order.confirmed) {
            fail(order, new ChildError.AlreadyExists(row.key(), row.claims()));
            return true;
        }
        return false;
    }

    /**
     * Asks the map. A row that the view has, but the map may have lost, is confirmed
     * before it is relied on.
     */
    private boolean call(Order order, @Nullable ChildRecord row) {
        if (row != null && row.isRemoved() && !row.claims().isEmpty()) {
            return false;
        }
        if (row != null && !row.isRemoved()) {
            order.confirmed = true;
            this.calls.restore(row);
            return true;
        }
        long above = (row == null) ? 0 : row.epoch();
        Role role = this.strategies.role(0);
        long epoch = this.roles.epochFor(order.spec.key(), role, above, Math.max(above + 1, this.member.freshEpoch()));
        if (epoch > 0) {
            order.confirmed = true;
            order.begun = true;
            this.calls.add(new RegistryCommand.Create(order.spec, order.request, this.member.self(), role, epoch,
                    order.unlessStopped));
            return true;
        }
        return this.quorum.grants().isRefused(order.spec.key()) && askWhoHas(order, row);
    }

    /** Somebody holds a child of which this member does not know: the map may. */
    private boolean askWhoHas(Order order, @Nullable ChildRecord row) {
        if (row != null || order.confirmed) {
            return false;
        }
        order.confirmed = true;
        this.calls.add(RegistryCommand.read(order.spec.key()));
        return true;
    }

    /**
     * There is no quorum any more. If there is none a lease later either, what has not
     * begun is refused, so that nobody waits until the time of the call is over.
     */
    void quorumLost() {
        this.member.later(this.times.duration(), () -> {
            if (this.quorum.quorums().isMissing()) {
                new TreeSet<>(this.orders.keySet())
                    .forEach((key) -> fail(key, this.quorum.quorums().refusal(key), (order) -> !order.begun));
            }
        });
    }

    /** The durable store did not take the child. */
    void refused(ChildKey key, String reason) {
        fail(key, new ChildError.NotStored(key, reason));
    }

    /**
     * The map did not answer: whoever asked has to be told that the outcome is unknown.
     */
    void mapFailed(ChildKey key) {
        fail(key, new ChildError.TimedOut(key, "the registry map"));
    }

    /** But for children that are not there yet, or still, though they cannot be built. */
    private void fail(ChildKey key, ChildError error) {
        fail(key, error, (order) -> order.unbuilt == null);
    }

    private void fail(ChildKey key, ChildError error, Predicate<Order> concerned) {
        Deque<Order> waiting = this.orders.getOrDefault(key, new ArrayDeque<>());
        waiting.stream().filter(concerned).forEach((order) -> fail(order, error));
        waiting.removeIf(concerned);
        if (waiting.isEmpty()) {
            this.orders.remove(key);
        }
    }

    private void fail(Order order, ChildError error) {
        this.member.outbox().failed(order.replyTo, order.request, error);
    }

    private void fail(Message.StartChildren message, ChildError error) {
        this.member.outbox().failed(message.replyTo(), message.request(), error);
    }

}
