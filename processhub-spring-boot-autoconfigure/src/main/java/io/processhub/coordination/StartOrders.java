package io.processhub.coordination;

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

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.ProcessHubEvent;
import io.processhub.Quorum;
import io.processhub.Role;
import io.processhub.protocol.Message;
import io.processhub.protocol.RegistryCommand;
import org.jspecify.annotations.Nullable;

/**
 * Starts that other members, or this one, have asked this member for, because it owns the
 * children.
 */
final class StartOrders {

    /**
     * How often a request is passed on before whoever has it serves it; a move puts right
     * what was wrong.
     */
    private static final int MAX_HOPS = 3;

    private static final int PATIENCE_SECONDS = 30;

    private static final Duration LONGEST_BUILDING = Duration.ofMinutes(10);

    private final HubState state;

    private final Map<ChildKey, Deque<Order>> orders = new HashMap<>();

    StartOrders(HubState state) {
        this.state = state;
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
        if (this.state.strategies.trustsCaller() && isAdmitted(message.specs())) {
            message.specs().forEach((spec) -> accept(message, spec));
            return;
        }
        Map<ChildKey, List<Member>> owners = this.state.owners(message.specs());
        if (owners == null) {
            message.specs()
                .forEach((spec) -> this.state.outbox()
                    .failed(message.replyTo(), message.request(), unknown(spec.key())));
            return;
        }
        Map<String, List<ChildSpec>> elsewhere = new LinkedHashMap<>();
        for (ChildSpec spec : message.specs()) {
            List<Member> owning = owners.getOrDefault(spec.key(), List.of());
            if (owning.isEmpty()) {
                this.state.outbox().failed(message.replyTo(), message.request(), nobody(this.state, spec.key()));
            }
            else if (ClaimDecisions.placeIn(owning, this.state.self()) >= 0
                    || message.hops() >= MAX_HOPS && this.state.directory().self().isUp()) {
                accept(message, spec);
            }
            else {
                elsewhere.computeIfAbsent(owning.getFirst().node(), (node) -> new ArrayList<>()).add(spec);
            }
        }
        elsewhere.forEach((node, specs) -> {
            this.state.send(node, message.passedOn(specs));
            this.state.tell(new ProcessHubEvent.StartsForwarded(node, specs.stream().map(ChildSpec::key).toList()));
        });
    }

    static ChildError nobody(HubState state, ChildKey key) {
        return new ChildError.Refused(key,
                state.directory().up().isEmpty() ? "no member takes children at the moment; try again when one is up"
                        : "the distribution strategy names no member for it");
    }

    static ChildError unknown(ChildKey key) {
        return new ChildError.Refused(key, "the distribution strategy failed, so it has no owner; see the log");
    }

    private boolean isAdmitted(List<ChildSpec> specs) {
        Member self = this.state.directory().self();
        return self.isUp() && specs.stream().allMatch(self::canRun);
    }

    private void accept(Message.StartChildren message, ChildSpec spec) {
        this.orders.computeIfAbsent(spec.key(), (key) -> new ArrayDeque<>(1))
            .add(new Order(message, spec, this.state.now().plusSeconds(PATIENCE_SECONDS)));
        this.state.work().soon(spec.key());
    }

    /** The bean of a child is built. */
    void up(ChildKey key) {
        if (this.orders.containsKey(key)) {
            this.state.work().soon(key);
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
        LocalChild child = this.state.children.get(order.spec.key());
        if (order.unbuilt == null && child != null) {
            order.unbuilt = child.unbuilt();
        }
        if (order.unbuilt == null) {
            return false;
        }
        if (child != null && !child.phase().hasThread()) {
            child.awaitStart();
        }
        this.state.calls
            .add(new RegistryCommand.Withdraw(row.key(), order.request, Math.max(1, this.state.now().toEpochMilli())));
        return true;
    }

    /** Whether a child that runs here, or is about to, is waited for. */
    private boolean isAwaited(Order order, ChildRecord row) {
        LocalChild child = this.state.children.get(row.key());
        return order.awaitBuilt && row.claimOf(this.state.self()) != null && (child == null || !child.isUp());
    }

    /** A bean may take longer than a start, unless this member is about to leave. */
    private boolean isLate(Order order) {
        boolean patient = order.awaitBuilt && !this.state.isDraining();
        return order.unbuilt == null
                && order.deadline.plus(patient ? LONGEST_BUILDING : Duration.ZERO).isBefore(this.state.now());
    }

    private boolean answer(Order order, @Nullable ChildRecord row) {
        if (order.unbuilt != null) {
            this.state.outbox()
                .failed(order.replyTo, order.request,
                        new ChildError.Refused(order.spec.key(), "it could not be built, " + order.unbuilt));
            return true;
        }
        if (row != null && row.isRemoved() && (order.unlessStopped || row.startId() == order.request)) {
            // to start it once more would undo the stop
            this.state.outbox()
                .failed(order.replyTo, order.request, new ChildError.Refused(row.key(), Message.StartAnswer.STOPPED));
            return true;
        }
        if (row == null || row.isRemoved() || row.startId() == order.request && isAwaited(order, row)) {
            return false;
        }
        if (row.startId() == order.request) {
            List<Claim> live = this.state.roles.live(row);
            if (!live.isEmpty()) {
                this.state.outbox().started(order.replyTo, order.request, row.key(), live.getFirst());
            }
            return !live.isEmpty();
        }
        if (order.confirmed) {
            this.state.outbox()
                .failed(order.replyTo, order.request, new ChildError.AlreadyExists(row.key(), row.claims()));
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
            this.state.calls.restore(row);
            return true;
        }
        long above = (row == null) ? 0 : row.epoch();
        Role role = this.state.strategies.role(0);
        long epoch = this.state.roles.epochFor(order.spec.key(), role, above,
                Math.max(above + 1, this.state.freshEpoch()));
        if (epoch > 0) {
            order.confirmed = true;
            order.begun = true;
            this.state.calls.add(new RegistryCommand.Create(order.spec, order.request, this.state.self(), role, epoch,
                    order.unlessStopped));
            return true;
        }
        return this.state.grants.isRefused(order.spec.key()) && askWhoHas(order, row);
    }

    /** Somebody holds a child of which this member does not know: the map may. */
    private boolean askWhoHas(Order order, @Nullable ChildRecord row) {
        if (row != null || order.confirmed) {
            return false;
        }
        order.confirmed = true;
        this.state.calls.add(RegistryCommand.read(order.spec.key()));
        return true;
    }

    /**
     * There is no quorum any more. If there is none a lease later either, what has not
     * begun is refused, so that nobody waits until the time of the call is over.
     */
    void quorumLost() {
        this.state.later(this.state.settings.lease().duration(), () -> {
            if (this.state.quorums.isMissing()) {
                Set.copyOf(this.orders.keySet()).forEach(this::refuseForLackOfQuorum);
            }
        });
    }

    private void refuseForLackOfQuorum(ChildKey key) {
        Quorum quorum = this.state.quorums.published();
        Deque<Order> waiting = this.orders.getOrDefault(key, new ArrayDeque<>());
        waiting.removeIf((order) -> {
            if (!order.begun) {
                this.state.outbox()
                    .failed(order.replyTo, order.request,
                            new ChildError.NoQuorum(key, quorum.visible(), quorum.required()));
            }
            return !order.begun;
        });
        if (waiting.isEmpty()) {
            this.orders.remove(key);
        }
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
        Deque<Order> waiting = this.orders.getOrDefault(key, new ArrayDeque<>());
        waiting.removeIf((order) -> {
            if (order.unbuilt == null) {
                this.state.outbox().failed(order.replyTo, order.request, error);
            }
            return order.unbuilt == null;
        });
        if (waiting.isEmpty()) {
            this.orders.remove(key);
        }
    }

}
