package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.cluster.transport.RequestCorrelator;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.protocol.LimitMessage.Activity;
import io.processhub.internal.core.protocol.LimitMessage.Inquiry;
import io.processhub.internal.core.protocol.LimitMessage.ReceiverStatus;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.feature.message.limit.Members;
import io.processhub.internal.feature.message.limit.MessageLimits;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Knows what this member's receivers are doing, and queries the other members about
 * theirs. Storing that would add a statement to each delivery. Thread-safe.
 */
final class ReceiverActivity {

    /** How long an attempt counts as recent. */
    private static final Duration RECENT = Duration.ofSeconds(10);

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int MAX_ADMITTED = 20_000;

    private final Map<ChildKey, TurnProgress> turns = new ConcurrentHashMap<>();

    private final Map<ChildKey, String> admitted = new ConcurrentHashMap<>();

    /** Until when the last attempt of each type is recent. */
    private final Map<String, Long> advancing = new ConcurrentHashMap<>();

    private final RequestCorrelator<Activity> inquiries = new RequestCorrelator<>();

    private final Receivers receivers;

    private final Members members;

    private final MessageLimits limits;

    ReceiverActivity(Receivers receivers, Members members, MessageLimits limits) {
        this.receivers = receivers;
        this.members = members;
        this.limits = limits;
    }

    /**
     * Begin a receiver's turn, and return {@code false} if it has one already. While a
     * deployment adds or removes a limit, an ordinary and a limited turn could otherwise
     * execute the same message.
     */
    boolean beginTurn(ChildKey receiver) {
        return this.turns.putIfAbsent(receiver, new TurnProgress()) == null;
    }

    void endTurn(ChildKey receiver) {
        this.turns.remove(receiver);
    }

    /**
     * Record that a message has its permits, so that its limit excuses no further wait.
     */
    void admit(StoredMessage message) {
        if (this.admitted.size() >= MAX_ADMITTED) {
            this.admitted.clear();
        }
        this.admitted.put(message.receiver(), message.id());
    }

    void endAdmission(ChildKey receiver) {
        this.admitted.remove(receiver);
    }

    /** Record that the receiver's thread checks whether a message may begin. */
    void preparing(ChildKey receiver) {
        update(receiver, (turn) -> turn.preparing = true);
    }

    void started(StoredMessage message) {
        ChildKey receiver = message.receiver();
        endAdmission(receiver);
        update(receiver, (turn) -> {
            turn.running = message.id();
            turn.productive = true;
        });
    }

    /** Record that a message has left its receiver's mailbox. */
    void left(ChildKey receiver) {
        update(receiver, (turn) -> {
            turn.running = null;
            turn.preparing = false;
        });
    }

    private void update(ChildKey receiver, Consumer<TurnProgress> change) {
        Optional.ofNullable(this.turns.get(receiver)).ifPresent(change);
    }

    /** Record that an attempt has had an outcome. */
    void advanced(ChildKey receiver) {
        endAdmission(receiver);
        this.advancing.put(this.receivers.locator().typeOf(receiver), Time.after(RECENT));
    }

    /** Return whether this member runs a message of a type, or recently has. */
    boolean isWorkingOn(String type) {
        return advancingTypes().contains(type) || this.turns.entrySet()
            .stream()
            .anyMatch((turn) -> turn.getValue().running != null
                    && this.receivers.locator().typeOf(turn.getKey()).equals(type));
    }

    /**
     * Return whether this member has to decide about a provisional dead letter, and does
     * not run it.
     */
    boolean isLost(StoredMessage message) {
        MemberId responsible = this.members.view().responsibleFor(message.receiver());
        TurnProgress turn = this.turns.get(message.receiver());
        return this.members.self().equals(responsible) && (turn == null || !message.id().equals(turn.running));
    }

    private List<String> advancingTypes() {
        this.advancing.values().removeIf(Time::hasPassed);
        return List.copyOf(this.advancing.keySet());
    }

    private ReceiverStatus statusOf(ChildKey receiver) {
        TurnProgress turn = Objects.requireNonNullElseGet(this.turns.get(receiver), TurnProgress::new);
        ChildMailbox mailbox = this.receivers.host().activeMailbox(receiver);
        boolean busy = turn.productive || (!turn.preparing && mailbox != null && mailbox.isExecuting());
        return new ReceiverStatus(receiver, mailbox == null && !EntityKeys.isEntity(receiver), busy, turn.running,
                this.admitted.get(receiver));
    }

    private Activity describe(long request, List<ChildKey> keys) {
        return new Activity(request,
                keys.stream()
                    .map(this::statusOf)
                    .filter((status) -> !status.equals(ReceiverStatus.idle(status.key())))
                    .toList(),
                advancingTypes(), starvedTypes());
    }

    private List<String> starvedTypes() {
        Set<String> limited = this.limits.current().byType().keySet();
        return limited.stream().filter(this.members.connections()::lacksConnections).toList();
    }

    void receive(Inquiry inquiry) {
        Threads.virtual("processhub-inquiry")
            .start(() -> this.members.cluster()
                .send(inquiry.replyTo(), describe(inquiry.request(), inquiry.receivers())));
    }

    void receive(Activity activity) {
        this.inquiries.receive(activity.request(), activity);
    }

    /** Query the members of some receivers. This method blocks. */
    Snapshot inquire(List<ChildKey> keys) {
        Snapshot snapshot = new Snapshot();
        Map<MemberId, List<ChildKey>> shares = new HashMap<>();
        List<Member> all = this.members.view().members();
        all.forEach((member) -> shares.put(member.id(), new ArrayList<>()));
        for (ChildKey key : keys) {
            List<ChildKey> share = shares.get(this.members.view().responsibleFor(key));
            if (share != null) {
                share.add(key);
            }
            else {
                snapshot.receivers().put(key, new ReceiverStatus(key, true, false, null, null));
            }
        }
        // Any member may be using a limit.
        boolean limited = keys.stream()
            .map(this.receivers.locator()::typeOf)
            .distinct()
            .anyMatch((type) -> this.limits.of(type) != null);
        Map<MemberId, CompletableFuture<Optional<Activity>>> responses = new HashMap<>();
        for (Member member : all) {
            List<ChildKey> share = shares.getOrDefault(member.id(), List.of());
            if (limited || !share.isEmpty()) {
                responses.put(member.id(), request(member, share));
            }
        }
        responses.forEach((member, response) -> response.join()
            .ifPresent((activity) -> snapshot.add(shares.getOrDefault(member, List.of()), activity)));
        return snapshot;
    }

    private CompletableFuture<Optional<Activity>> request(Member member, List<ChildKey> keys) {
        if (member.id().equals(this.members.self())) {
            return CompletableFuture.completedFuture(Optional.of(describe(0, keys)));
        }
        Optional<Member> self = this.members.view()
            .membersWithSelf()
            .stream()
            .filter((known) -> known.id().equals(this.members.self()))
            .findFirst();
        if (self.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return this.inquiries
            .send(TIMEOUT.plus(this.members.cluster().roundTrip().multipliedBy(3)),
                    (number) -> this.members.cluster()
                        .send(member.node(), new Inquiry(self.get().node(), number, List.copyOf(keys))))
            .handle((activity, _) -> Optional.ofNullable(activity));
    }

    /**
     * The responses of the members.
     */
    static final class Snapshot {

        /** The status of each receiver whose member has responded. */
        private final Map<ChildKey, ReceiverStatus> receivers = new HashMap<>();

        /** The types of which an attempt has recently ended. */
        private final Set<String> advancing = new HashSet<>();

        /** The types that lack connections on each receiver's member. */
        private final Map<ChildKey, List<String>> starved = new HashMap<>();

        Map<ChildKey, ReceiverStatus> receivers() {
            return this.receivers;
        }

        Set<String> advancing() {
            return this.advancing;
        }

        Map<ChildKey, List<String>> starved() {
            return this.starved;
        }

        private void add(List<ChildKey> requested, Activity activity) {
            requested.forEach((key) -> this.receivers.put(key, ReceiverStatus.idle(key)));
            activity.receivers().forEach((status) -> this.receivers.put(status.key(), status));
            this.advancing.addAll(activity.advancing());
            requested.forEach((key) -> this.starved.put(key, activity.starved()));
        }

    }

    private static final class TurnProgress {

        private volatile boolean preparing;

        private volatile @Nullable String running;

        /** Whether a message has begun, so that the receiver is also busy between two. */
        private volatile boolean productive;

    }

}
