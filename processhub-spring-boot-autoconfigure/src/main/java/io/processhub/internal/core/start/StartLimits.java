package io.processhub.internal.core.start;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many children of a type start per second in the cluster. Each start needs a
 * <em>permit</em>.
 * <p>
 * Members announce their limits in their profiles, and the lowest one applies. The oldest
 * member that announces a limit for a type, and is not leaving, is its
 * {@link PermitIssuer}. A member has one open request per type, and accepts one response
 * to it. Lost and duplicated messages therefore only waste permits, and a paused member
 * cannot collect them.
 * <p>
 * A running child obtains its permit before it begins to move, and passes it to the
 * target, so that it is not down while it waits. The same holds for an update or a
 * requested restart. The promotion of a standby counts as a start.
 */
public final class StartLimits {

    /** The interval at which an open request is repeated. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

    /** How long a permit is available to moves, unless they wait for the voters. */
    private static final Duration SPARE_TIME = Duration.ofMillis(250);

    /** How long a permit that was obtained in advance is valid. */
    private static final Duration PERMIT_TIME = Duration.ofSeconds(10);

    /** How long an issuer may leave a request without any response. */
    private static final Duration SILENCE = Duration.ofSeconds(5);

    /** How long the queue must take to start before it is logged. */
    private static final Duration LOG_DELAY = Duration.ofSeconds(2);

    private static final Duration LOG_INTERVAL = Duration.ofMinutes(10);

    private final LocalMember member;

    private final Map<String, Limit> limits = new TreeMap<>();

    /** The children that have a permit in advance, with the time at which it expires. */
    private final Map<ChildKey, Instant> permitted = new HashMap<>();

    /**
     * The children whose permits have yet to be passed on, by the node of their target.
     */
    private final Map<String, List<ChildKey>> moving = new LinkedHashMap<>();

    private Instant pacesMovesUntil = Instant.MAX;

    public StartLimits(LocalMember member) {
        this.member = member;
    }

    /** This member's view of the limit of one type. */
    private static final class Limit {

        private final SequencedMap<ChildKey, BooleanSupplier> queue = new LinkedHashMap<>();

        /** The running children that wait for a permit to restart. */
        private final SequencedMap<ChildKey, BooleanSupplier> restarts = new LinkedHashMap<>();

        private Duration interval = Duration.ZERO;

        private String issuerNode = "";

        /** The issuer, if that is this member. */
        private @Nullable PermitIssuer issuer;

        /** The number of the open request, or 0 if there is none. */
        private long request;

        private Instant nextRequest = Instant.MIN;

        /** When the issuer last responded. */
        private Instant respondedAt = Instant.MIN;

        private Instant nextLog = Instant.MIN;

        /** The permits that no local child needed. */
        private int spare;

        /** How many moves lacked a permit in the latest round of moves. */
        private int moves;

        private boolean runningNext;

    }

    /** Determine the limits and their issuers. */
    public void membersChanged() {
        Map<String, Duration> intervals = new TreeMap<>();

        for (Member present : this.member.membership().members()) {
            announcedBy(present.id()).forEach((type, interval) -> intervals.merge(type, interval,
                    (one, other) -> (one.compareTo(other) > 0) ? one : other));
        }
        intervals.forEach((type, interval) -> update(this.limits.computeIfAbsent(type, (_) -> new Limit()), interval,
                issuerOf(type)));
        for (String type : List.copyOf(this.limits.keySet())) {
            if (!intervals.containsKey(type)) {
                Limit lifted = Objects.requireNonNull(this.limits.remove(type));
                closeIssuer(lifted);
                startQueued(lifted.queue, Integer.MAX_VALUE);
                startQueued(lifted.restarts, Integer.MAX_VALUE);
            }
        }
    }

    /** A leaving member may stay listed after its event loop has ended. */
    private Member issuerOf(String type) {
        return this.member.membership()
            .members()
            .stream()
            .min(Comparator.comparing(Member::isLeaving)
                .thenComparing((present) -> !announcedBy(present.id()).containsKey(type)))
            .orElseThrow();
    }

    private Map<String, Duration> announcedBy(MemberId id) {
        return this.member.membership().profile(id).startIntervals();
    }

    private void update(Limit limit, Duration interval, Member issuer) {
        boolean issues = issuer.id().equals(this.member.self());
        if (!issues || !interval.equals(limit.interval)) {
            closeIssuer(limit);
        }
        if (issues && limit.issuer == null) {
            limit.issuer = new PermitIssuer(this.member, interval);
        }
        else if (limit.issuer != null) {
            limit.issuer.membersChanged();
        }
        limit.interval = interval;
        limit.issuerNode = issuer.node();
    }

    private static void closeIssuer(Limit limit) {
        if (limit.issuer != null) {
            limit.issuer.close();
            limit.issuer = null;
        }
    }

    public boolean isLimited(String type) {
        return this.limits.containsKey(type);
    }

    /** Return whether the issuer for a type does not respond to this member. */
    boolean isIssuerSilent(String type) {
        Limit limit = this.limits.get(type);
        return limit != null && this.member.hasElapsed(SILENCE, limit.respondedAt);
    }

    /**
     * Queue the start of a child, unless it needs no permit or already has one. Children
     * that have moved here or are in screening go first.
     * @param start called when there is a permit; returns whether it was used
     * @return whether the start was queued
     */
    boolean enqueue(LocalChild child, BooleanSupplier start) {
        Limit limit = this.limits.get(child.spec().type());
        if (limit == null || this.permitted.remove(child.key()) != null) {
            return false;
        }
        if (child.isArriving() || child.current().condition().isSuspect()) {
            limit.queue.putFirst(child.key(), start);
        }
        else {
            limit.queue.put(child.key(), start);
        }
        return true;
    }

    /**
     * Return whether a standby may become active, and use its permit. Otherwise it goes
     * first in the queue, because the child is down.
     */
    boolean admitsPromotion(LocalChild child) {
        Limit limit = this.limits.get(child.spec().type());
        if (limit == null || this.permitted.remove(child.key()) != null) {
            return true;
        }
        if (limit.queue.replace(child.key(), () -> permitRunning(child)) == null) {
            limit.queue.putFirst(child.key(), () -> permitRunning(child));
        }
        child.queuePromotion();
        return false;
    }

    /** Return whether a running child has a permit for its next start, or request one. */
    boolean admitsRestart(LocalChild child) {
        Limit limit = this.limits.get(child.spec().type());
        if (limit == null || this.permitted.containsKey(child.key())) {
            return true;
        }
        limit.restarts.put(child.key(), () -> permitRunning(child));
        return false;
    }

    private boolean permitRunning(LocalChild child) {
        boolean needed = child.phase() == ChildPhase.RUNNING && !this.permitted.containsKey(child.key());
        if (needed) {
            permit(List.of(child.key()));
        }
        this.member.work().soon(child.key());
        return needed;
    }

    private static int startQueued(SequencedMap<ChildKey, BooleanSupplier> queue, int permits) {
        int left = permits;
        while (left > 0 && !queue.isEmpty()) {
            left -= queue.pollFirstEntry().getValue().getAsBoolean() ? 1 : 0;
        }
        return left;
    }

    /**
     * Begin a round of moves, in which {@link #admitsMove} counts the waiting ones again.
     * @param awaitedVoters whether the previous round had to wait for the voters
     */
    public void beginMoves(boolean awaitedVoters) {
        for (Limit limit : this.limits.values()) {
            limit.moves = 0;
            if (!awaitedVoters && this.member.hasElapsed(SPARE_TIME, limit.respondedAt)) {
                limit.spare = 0;
            }
        }
    }

    /**
     * Return whether a running child may begin to move, and pass a permit to its target
     * if it needs one.
     * @param room how many moves can begin at once
     */
    public boolean admitsMove(LocalChild child, MemberId target, int room) {
        Limit limit = this.limits.get(child.spec().type());
        if (limit == null || !this.member.now().isBefore(this.pacesMovesUntil)) {
            return true;
        }
        if (limit.spare == 0) {
            limit.moves = Math.min(limit.moves + 1, room);
            return false;
        }
        limit.spare--;
        Member receiver = this.member.membership().findUp(target);
        if (receiver != null) {
            this.moving.computeIfAbsent(receiver.node(), (_) -> new ArrayList<>()).add(child.key());
        }
        return true;
    }

    /**
     * Let children move without a permit after a delay, because this member is about to
     * stop. They then wait on their targets, and do not lose their state.
     */
    public void stopPacingMoves(Duration delay) {
        this.pacesMovesUntil = this.member.now().plus(delay);
        this.member.wakeAfter(delay);
    }

    public void receive(Message.StartPermitRequest request) {
        Limit limit = this.limits.get(request.type());
        if (limit != null && limit.issuer != null) {
            limit.issuer.receive(request);
        }
    }

    public void receive(Message.StartPermits permits) {
        Limit limit = this.limits.get(permits.type());
        if (limit == null || limit.request != permits.request()) {
            return;
        }
        limit.respondedAt = this.member.now();
        // Children that keep failing must not take all permits from the running ones.
        int forRunning = 0;
        for (int i = 0; i < permits.count() && forRunning < limit.moves + limit.restarts.size(); i++) {
            limit.runningNext = !limit.runningNext;
            forRunning += limit.runningNext ? 1 : 0;
        }
        forRunning += startQueued(limit.queue, permits.count() - forRunning);
        int forMoves = Math.min(forRunning, limit.moves);
        limit.spare = forMoves + startQueued(limit.restarts, forRunning - forMoves);
        if (permits.count() > 0) {
            limit.request = 0;
        }
    }

    public void receive(Message.PermittedMoves moves) {
        permit(moves.keys());
    }

    private void permit(List<ChildKey> keys) {
        Instant end = this.member.now().plus(PERMIT_TIME);
        keys.forEach((key) -> this.permitted.put(key, end));
        this.member.timers().at(end, () -> keys.forEach((key) -> this.permitted.remove(key, end)));
    }

    /** Request the permits that are needed, and pass on those of moves. */
    public void flush() {
        this.moving.forEach((node, keys) -> this.member.send(node, new Message.PermittedMoves(keys)));
        this.moving.clear();
        this.limits.forEach(this::request);
    }

    private void request(String type, Limit limit) {
        Instant now = this.member.now();
        int needed = limit.queue.size() + limit.restarts.size() + limit.moves;
        if (needed > 0 && (limit.request == 0 || !now.isBefore(limit.nextRequest))) {
            limit.request = (limit.request == 0) ? this.member.nextSequence() : limit.request;
            limit.nextRequest = now.plus(RETRY_INTERVAL);
            this.member.wakeAfter(RETRY_INTERVAL);
            this.member.send(limit.issuerNode,
                    new Message.StartPermitRequest(this.member.node(), limit.request, type, needed));
            logBacklog(type, limit);
        }
    }

    private void logBacklog(String type, Limit limit) {
        if (limit.interval.multipliedBy(limit.queue.size() - 1L).compareTo(LOG_DELAY) >= 0
                && !this.member.now().isBefore(limit.nextLog)) {
            limit.nextLog = this.member.now().plus(LOG_INTERVAL);
            BigDecimal rate = BigDecimal.valueOf(1e9 / limit.interval.toNanos()).round(new MathContext(5));
            this.member
                .info(("%d children of type %s are waiting to start on this member. The cluster starts %s of them"
                        + " per second (@HubProcess maxStartsPerSecond).")
                    .formatted(limit.queue.size(), type, rate.stripTrailingZeros().toPlainString()));
        }
    }

}
