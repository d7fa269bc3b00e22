package io.processhub.internal.core.request;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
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
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.local.StrategyCalls;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.metadata.Pauses;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.quorum.LeaseTimes;
import io.processhub.internal.core.quorum.QuorumProtocol;
import io.processhub.internal.core.registry.MapCalls;
import io.processhub.internal.core.registry.Registry;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.start.StartLimits;
import io.processhub.internal.core.takeover.ClaimDecisions;
import org.jspecify.annotations.Nullable;

/**
 * Handles the start requests that this member receives as a child's owner. They can come
 * from any member, including this one. {@link StartRequests} is the sending side.
 */
public final class StartRequestHandler {

    /**
     * The maximum number of times that a request is forwarded. After that, the receiver
     * starts the child even if it is not the owner, and a migration corrects the
     * placement.
     */
    static final int MAX_HOPS = 3;

    private static final Duration SYNC_POLL = Duration.ofMillis(50);

    /** How long a request is kept at least, and at most while this member drains. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration BEAN_CREATION_TIMEOUT = Duration.ofMinutes(10);

    private final LocalMember member;

    private final LocalChildren children;

    private final MapCalls calls;

    private final QuorumProtocol quorum;

    private final StrategyCalls strategies;

    private final Roles roles;

    private final LeaseTimes times;

    private final Registry registry;

    private final StartLimits limits;

    private final Map<ChildKey, Deque<Order>> orders = new HashMap<>();

    public StartRequestHandler(LocalMember member, LocalChildren children, MapCalls calls, QuorumProtocol quorum,
            StrategyCalls strategies, Roles roles, LeaseTimes times, Registry registry, StartLimits limits) {
        this.registry = registry;
        this.limits = limits;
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

        private final Instant receivedAt;

        private final Duration timeout;

        /**
         * Until when the response waits for the child to run, although the caller does
         * not require that.
         */
        private final Instant pacedUntil;

        /**
         * Until when a failure of the map is retried. The other half of the caller's
         * timeout is left for the last attempt.
         */
        private final Instant retriedUntil;

        private final boolean awaitBuilt;

        private final boolean unlessStopped;

        /**
         * A stop after this time ends the request, if the child existed on its arrival.
         * Another member may have responded meanwhile, for example while this one was
         * frozen. The time allows for a difference between the clocks.
         */
        private final long stoppedAfter;

        private boolean confirmed;

        /**
         * The claim whose acknowledgment is being paced. The start has succeeded even if
         * the child ends meanwhile.
         */
        private @Nullable Claim withheld;

        /** Whether the command that creates the record has been issued. */
        private boolean begun;

        /** Whether that command may have been executed without a response. */
        private boolean inDoubt;

        /**
         * Why the bean could not be created. Reported once the record has been removed.
         */
        private @Nullable String unbuilt;

        /** When to check again whether the child's previous start has ended. */
        private @Nullable Instant refreshAt;

        Order(Message.StartChildren from, ChildSpec spec, Instant now, boolean exists) {
            this.replyTo = from.replyTo();
            this.request = from.request();
            this.spec = spec;
            this.receivedAt = now;
            Duration minimum = MIN_TIMEOUT.plus(from.awaitBuilt() ? BEAN_CREATION_TIMEOUT : Duration.ZERO);
            this.timeout = Duration.ofMillis(Math.max(minimum.toMillis(), from.timeoutMillis()));
            this.pacedUntil = now.plusMillis(from.paceMillis());
            this.retriedUntil = now.plusMillis(from.timeoutMillis() / 2);
            this.awaitBuilt = from.awaitBuilt();
            this.unlessStopped = from.unlessStopped();
            this.stoppedAfter = exists ? now.plusSeconds(1).toEpochMilli() : Long.MAX_VALUE;
        }

    }

    /** Return the children that have pending requests. */
    Set<ChildKey> keys() {
        return this.orders.keySet();
    }

    public boolean isEmpty() {
        return this.orders.isEmpty();
    }

    /** Accept the children that this member owns, and forward the others. */
    public void receive(Message.StartChildren message) {
        if (message.paceMillis() > 0) {
            this.member.later(Duration.ofMillis(message.paceMillis()),
                    () -> message.specs().forEach((spec) -> up(spec.key())));
        }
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
            else if (ClaimDecisions.ownerIndex(owning, this.member.self()) >= 0
                    || message.hops() >= MAX_HOPS && this.member.membership().self().isUp()) {
                accept(message, spec);
            }
            else {
                elsewhere.computeIfAbsent(owning.getFirst().node(), (node) -> new ArrayList<>()).add(spec);
            }
        }
        elsewhere.forEach((node, specs) -> {
            this.member.send(node, message.passedOn(specs));
            this.member
                .publishEvent(new ProcessHubEvent.StartsForwarded(node, specs.stream().map(ChildSpec::key).toList()));
        });
    }

    private boolean isAdmitted(List<ChildSpec> specs) {
        Member self = this.member.membership().self();
        return self.isUp() && specs.stream().allMatch(self::canRun);
    }

    private void accept(Message.StartChildren message, ChildSpec spec) {
        this.orders.computeIfAbsent(spec.key(), (key) -> new ArrayDeque<>(1))
            .add(new Order(message, spec, this.member.now(), this.registry.view().find(spec.key()).isPresent()));
        this.member.work().soon(spec.key());
    }

    /** Continue the requests for a child whose bean has been created. */
    public void up(ChildKey key) {
        if (this.orders.containsKey(key)) {
            this.member.work().soon(key);
        }
    }

    /**
     * Advance the requests for a child.
     * @return whether a registry command was issued
     */
    boolean reconcile(ChildKey key, @Nullable ChildRecord row) {
        Deque<Order> waiting = this.orders.get(key);
        if (waiting != null && withdrawUnbuilt(waiting.element(), row)) {
            return true;
        }
        boolean responded = false;
        while (waiting != null && !waiting.isEmpty()) {
            Order order = waiting.element();
            if (expire(order) || tryRespond(order, row)) {
                waiting.remove();
                responded = true;
            }
            else if (isOrphaned(order, row)) {
                return false;
            }
            else if (responded && row != null && !row.isRemoved()) {
                // A steady stream of requests must not keep the child from starting or
                // moving.
                this.member.work().soon(key);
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
     * Return whether the same request has already created the child's record, typically
     * on another member that has since died. The request is then acknowledged once the
     * child has been taken over.
     */
    private boolean isOrphaned(Order order, @Nullable ChildRecord row) {
        return row != null && !row.isRemoved() && row.startId() == order.request;
    }

    /**
     * Undo a start if the caller is waiting for the child's bean and the bean could not
     * be created. The result is as if the child had never been started.
     */
    private boolean withdrawUnbuilt(Order order, @Nullable ChildRecord row) {
        if (!order.awaitBuilt || row == null || row.isRemoved() || row.startId() != order.request) {
            return false;
        }
        LocalChild child = this.children.get(order.spec.key());
        // Another recipient of the request may have acknowledged a child that has run.
        if (order.unbuilt == null && child != null && !child.isResumed()) {
            order.unbuilt = child.creationError();
        }
        if (order.unbuilt == null) {
            return false;
        }
        if (child != null && !child.phase().hasThread()) {
            child.awaitStart();
        }
        this.calls.add(new RegistryCommand.Withdraw(row.key(), order.request, this.member.nowAsRemoval(),
                Ending.failed(order.unbuilt)));
        return true;
    }

    /** Return whether the response must wait until the local bean has been created. */
    private boolean isAwaited(Order order, ChildRecord row) {
        LocalChild child = this.children.get(row.key());
        boolean paced = this.member.now().isBefore(order.pacedUntil) && !this.limits.isLimited(row.spec().type());
        return (order.awaitBuilt || paced) && !(row.isPaused() && Pauses.isDeclared(order.spec))
                && row.claimOf(this.member.self()) != null && (child == null || !child.condition().isUp());
    }

    /**
     * Fail a request if it has expired, and return whether it has. Its caller may still
     * be waiting, if this member drains or other responses have restarted the timeout.
     */
    private boolean expire(Order order) {
        boolean expired = order.unbuilt == null
                && order.receivedAt.plus(this.member.isDraining() ? MIN_TIMEOUT : order.timeout)
                    .isBefore(this.member.now());
        if (expired) {
            fail(order, new ChildError.TimedOut(order.spec.key(), this.member.self().value()));
        }
        return expired;
    }

    private boolean tryRespond(Order order, @Nullable ChildRecord row) {
        if (order.withheld != null && (row == null || row.isRemoved() || row.isPaused())) {
            this.member.outbox().started(order.replyTo, order.request, order.spec.key(), order.withheld);
            return true;
        }
        if (!order.awaitBuilt && row != null && !row.isRemoved() && row.startId() == order.request) {
            order.withheld = row.claimOf(this.member.self());
        }
        if (order.unbuilt != null) {
            fail(order, new ChildError.Refused(order.spec.key(), "the bean could not be created: " + order.unbuilt));
            return true;
        }
        if (row != null && row.isRemoved()
                && (order.unlessStopped || row.startId() == order.request || row.removedAt() > order.stoppedAfter)) {
            // The child has been stopped. Reject the request, which would undo that stop.
            fail(order, new ChildError.Refused(row.key(), "it was stopped before its start was answered",
                    ChildError.Refused.Cause.STOPPED));
            return true;
        }
        if (row != null && row.isPaused() && row.startId() == order.request && this.roles.live(row).isEmpty()) {
            // No member claims a paused child, so there is no claim to wait for.
            fail(order, new ChildError.Refused(row.key(), "it was paused while it was starting; resume or stop it"));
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
     * Issue the next registry command for a request. If this member's copy of the
     * registry already has the child, first confirm the record with the registry map,
     * which may have lost it.
     */
    private boolean call(Order order, @Nullable ChildRecord row) {
        if (row != null && row.isRemoved() && !row.claims().isEmpty()) {
            return refreshStopping(order, row);
        }
        if (row != null && !row.isRemoved()) {
            Objects.requireNonNull(this.orders.get(row.key())).forEach((waiting) -> waiting.confirmed = true);
            this.calls.restore(row);
            return true;
        }
        if (row == null && !this.registry.firstSync().isComplete() && !this.quorum.voting().isRequired()
                && !ChildTraits.of(order.spec.key()).startsOnDemand()) {
            // The map may have lost the record, and a second start would replace the
            // state of the running child. With a quorum, the child's grant prevents that.
            this.member.later(SYNC_POLL, () -> up(order.spec.key()));
            return false;
        }
        long above = (row == null) ? 0 : row.epoch();
        Role role = this.strategies.role(0);
        OptionalLong granted = this.roles.requestEpoch(order.spec.key(), role, above,
                Math.max(above + 1, this.member.freshEpoch()));
        if (granted.isPresent()) {
            order.confirmed = true;
            order.begun = true;
            this.calls.add(new RegistryCommand.Create(order.spec, order.request, this.member.self(), role,
                    granted.getAsLong(), order.unlessStopped));
            return true;
        }
        return this.quorum.grants().isAwaitingRetry(order.spec.key()) && readHolder(order, row);
    }

    /**
     * Broadcast and re-read the record of a child that another member has yet to release,
     * at doubling intervals. That member may have missed the stop, or this one the
     * release: after a merge, records reach only the members that their writer knows yet.
     */
    private boolean refreshStopping(Order order, ChildRecord row) {
        Instant now = this.member.now();
        if (row.claimOf(this.member.self()) != null || (order.refreshAt != null && now.isBefore(order.refreshAt))) {
            return false;
        }
        boolean due = order.refreshAt != null;
        Duration delay = HubSettings.RETRY_DELAY.plus(Duration.between(order.receivedAt, now));
        order.refreshAt = now.plus(delay);
        this.member.later(delay, () -> up(row.key()));
        if (due) {
            this.member.outbox().publish(row);
            this.calls.add(RegistryCommand.read(row.key()));
        }
        return due;
    }

    /**
     * Read the child's record from the registry map if this member has no copy of it. The
     * voters reserve the child for another member, so the record probably exists.
     */
    private boolean readHolder(Order order, @Nullable ChildRecord row) {
        if (row != null || order.confirmed) {
            return false;
        }
        order.confirmed = true;
        this.calls.add(RegistryCommand.read(order.spec.key()));
        return true;
    }

    /**
     * Handle the loss of the quorum. If it is still missing one lease duration later,
     * requests that have not begun or are being retried are rejected, so that callers do
     * not have to wait for their timeout.
     */
    void quorumLost() {
        this.member.later(this.times.duration(), () -> {
            if (this.quorum.status().isMissing()) {
                new TreeSet<>(this.orders.keySet()).forEach((key) -> fail(key, this.quorum.status().noQuorumError(key),
                        (order) -> !order.begun || order.inDoubt && order.unbuilt == null));
            }
        });
    }

    /** Fail the requests for a child that the durable store has rejected. */
    public void onRejected(ChildKey key, String reason) {
        failWithUnknownOutcome(key, (order) -> order.inDoubt);
        fail(key, new ChildError.NotStored(key, reason));
    }

    /**
     * Handle a command to which the map did not respond. Requests whose callers have time
     * are retried, and the others report an unknown outcome.
     */
    public void mapFailed(ChildKey key) {
        failWithUnknownOutcome(key,
                (order) -> this.member.isDraining() || !this.member.now().isBefore(order.retriedUntil));
        if (this.quorum.status().isMissing()) {
            fail(key, this.quorum.status().noQuorumError(key));
        }
        for (Order order : this.orders.getOrDefault(key, new ArrayDeque<>())) {
            order.confirmed = false;
            order.inDoubt = order.begun;
        }
    }

    private void failWithUnknownOutcome(ChildKey key, Predicate<Order> concerned) {
        fail(key, new ChildError.TimedOut(key, "the registry map"), concerned.and((order) -> order.unbuilt == null));
    }

    /**
     * Fail the requests for a child, except those whose bean could not be created. Those
     * fail when their record has been withdrawn.
     */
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
