package io.processhub.internal.feature.message.limit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.HubMessage.Priority;
import io.processhub.internal.core.protocol.LimitMessage.Limit;
import io.processhub.internal.core.protocol.LimitMessage.TurnState;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/**
 * Decides which receiver under one limit has the next turn. The priorities share the
 * turns by their weights. Within a priority, the groups take turns, then a group's lanes,
 * and then a lane's receivers.
 * <p>
 * The backlog stays in the database, and each lane has only a {@link LaneWindow} here.
 * Nothing in this queue is needed for safety, so a new one can replace it at any time.
 * <p>
 * This class performs no I/O and reads no clock. Parameters named {@code now} are in
 * nanoseconds, and {@code millis} is the application's time. It is not thread-safe.
 */
final class FairQueue {

    /**
     * Beyond this number, a lane gives up its place after its turn, and polling finds it
     * again.
     */
    static final int MAX_LANES = 20_000;

    /**
     * Beyond this number of waiting receivers, the lanes share only a tenth more, but
     * each can have one.
     */
    private static final int MAX_WAITING = 20_000;

    private static final Size MAX_READ_AHEAD = Size.of("FairQueue.MAX_READ_AHEAD", 64);

    private static final Size GROUPS_PER_QUERY = Size.of("FairQueue.GROUPS_PER_QUERY", 32);

    /** How often pauses and postponed turns are checked. */
    private static final Duration RECHECK = Duration.ofMillis(250);

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /**
     * An idle lane keeps its cursor this long, so that rows that cannot run are rarely
     * read again.
     */
    private static final long RETENTION = Duration.ofMinutes(1).toNanos();

    /**
     * The delay after a rejected turn or a read without a result, so that neither spins.
     */
    private static final long BRAKE = Duration.ofMillis(10).toNanos();

    /**
     * How many rows behind a cursor are retried per second, besides two for each attempt.
     */
    private static final int PROBES_PER_SECOND = 20;

    private static final int MAX_PROBES = 1000;

    private final Limit limit;

    private final int maxLanes;

    /** How many turns may wait for a permit, in front of any new message. */
    private final int maxUnconfirmed;

    private final Map<Flow, LaneWindow> lanes = new HashMap<>();

    private final List<Rotation> priorities = List.of(new Rotation(Priority.HIGH, 1), new Rotation(Priority.NORMAL, 3),
            new Rotation(Priority.LOW, 9));

    private final Map<ChildKey, Offer> busy = new HashMap<>();

    private final Set<ChildKey> unconfirmed = new HashSet<>();

    private final Pace total;

    private final Map<String, Pace> groups = new HashMap<>();

    private long virtualTime;

    private int waiting;

    private int probes = MAX_PROBES;

    private long reviewedAt;

    /** The millisecond at which an idle lane has a due row, or pauses are checked. */
    private long nextDue = Long.MAX_VALUE;

    private long readsAllowedAt;

    private Predicate<Flow> paused = (_) -> false;

    /** Whether a lane with due messages has left the turns because of a pause. */
    private boolean anyPaused;

    /** What the dispatcher does next. */
    sealed interface Decision {

    }

    /**
     * Read up to {@code limit} rows after a position, to find {@code wanted} new
     * receivers.
     */
    record Read(Flow flow, long after, int limit, int wanted, long millis) implements Decision {
    }

    /** Offer a receiver a turn. */
    record Offer(Flow flow, ChildKey receiver) implements Decision {
    }

    /** Wait for an event, or at most this long. */
    record Wait(long nanos) implements Decision {
    }

    /**
     * The groups of one priority that have due messages, in the order of their next
     * turns.
     */
    private static final class Rotation {

        private final SequencedMap<String, SequencedSet<LaneWindow>> groups = new LinkedHashMap<>();

        private final Priority priority;

        /** What a turn costs this priority. */
        private final int stride;

        private long pass;

        Rotation(Priority priority, int stride) {
            this.priority = priority;
            this.stride = stride;
        }

    }

    FairQueue(Limit limit, int maxLanes, long now) {
        this.maxLanes = maxLanes;
        double rate = limit.total().maxPerSecond();
        this.limit = limit;
        this.maxUnconfirmed = (rate > 0) ? Math.clamp((long) (rate / 5), 2, 256) : 64;
        this.total = new Pace(limit.total(), now);
        this.reviewedAt = now;
        this.readsAllowedAt = now;
    }

    /** Return whether nothing can happen before the next report of a message. */
    boolean isEmpty() {
        return this.lanes.isEmpty() && this.busy.isEmpty();
    }

    boolean hasDueMessages() {
        return this.anyPaused || this.priorities.stream().anyMatch((rotation) -> !rotation.groups.isEmpty());
    }

    /** Record that a message has just been committed or rescheduled. */
    void written(Flow flow, long time, long now, long millis) {
        // A full queue still has room for new messages, which a user may be waiting for.
        LaneWindow lane = lane(flow, this.maxLanes + this.maxLanes / 4, now);
        if (lane != null) {
            lane.written(time);
            enter(lane, millis);
        }
    }

    /**
     * Record a message that polling has found. If its lane's cursor has passed it, it has
     * been lost, or it cannot run yet. Few such messages are offered while few succeed.
     * @param certain whether its receiver has just found that it can run
     */
    void found(Flow flow, long time, ChildKey receiver, boolean certain, long now, long millis) {
        LaneWindow lane = lane(flow, this.maxLanes, now);
        if (lane == null) {
            return;
        }
        if (!lane.expect(time) && !lane.contains(receiver) && lane.size() < LaneWindow.MAX_RECEIVERS && hasRoom(lane)
                && (certain || this.probes > 0 && !this.busy.containsKey(receiver))) {
            this.probes -= certain ? 0 : 1;
            add(lane, receiver, now);
        }
        enter(lane, millis);
    }

    private boolean isCrowded() {
        return this.lanes.size() > this.maxLanes * 3 / 4;
    }

    private @Nullable LaneWindow lane(Flow flow, int max, long now) {
        return (this.lanes.size() < max && !(isCrowded() && this.paused.test(flow)))
                ? this.lanes.computeIfAbsent(flow, (_) -> new LaneWindow(flow, now)) : this.lanes.get(flow);
    }

    private boolean hasRoom(LaneWindow lane) {
        return this.waiting < MAX_WAITING || lane.size() < Math.max(1, MAX_WAITING / 10 / this.lanes.size());
    }

    private void add(LaneWindow lane, ChildKey receiver, long notBefore) {
        this.waiting -= lane.size();
        lane.add(receiver, notBefore);
        this.waiting += lane.size();
    }

    /** Let a lane with due messages join its group's turns, unless it has already. */
    private void enter(LaneWindow lane, long millis) {
        if (!leaves(lane, millis)) {
            Lane id = lane.flow().lane();
            rotationOf(id).groups.computeIfAbsent(id.groupKey(), (_) -> new LinkedHashSet<>(2)).add(lane);
        }
    }

    private Rotation rotationOf(Lane lane) {
        return switch (lane.priority()) {
            case HIGH -> this.priorities.get(0);
            case NORMAL -> this.priorities.get(1);
            case LOW -> this.priorities.get(2);
        };
    }

    /**
     * Return the next step.
     * @param unavailable whether a receiver's member takes no turns at the moment
     */
    Decision next(Predicate<Flow> paused, Predicate<ChildKey> unavailable, long now, long millis) {
        this.paused = paused;
        if (now - this.reviewedAt >= SECOND || millis >= this.nextDue) {
            review(now, millis);
        }
        long delay = (this.unconfirmed.size() >= this.maxUnconfirmed) ? Long.MAX_VALUE
                : this.total.delay(Priority.HIGH, now);
        if (delay > 0) {
            return new Wait(Math.min(delay, SECOND));
        }
        long wait = SECOND;
        // A priority that has been idle has saved up no turns.
        this.priorities.forEach((rotation) -> rotation.pass = Math.max(rotation.pass, this.virtualTime));
        for (Rotation rotation : this.priorities.stream()
            .filter((each) -> this.total.delay(each.priority, now) == 0)
            .sorted(Comparator.comparingLong((each) -> each.pass))
            .toList()) {
            Decision step = nextIn(rotation, unavailable.or(this.busy::containsKey), now, millis);
            if (!(step instanceof Wait(long nanos))) {
                return step;
            }
            wait = Math.min(wait, nanos);
        }
        return new Wait(Math.min(wait, Duration.ofMillis(Math.min(this.nextDue - millis, 1000)).toNanos()));
    }

    private Decision nextIn(Rotation rotation, Predicate<ChildKey> skipped, long now, long millis) {
        long wait = Long.MAX_VALUE;
        for (var entries = rotation.groups.entrySet().iterator(); entries.hasNext();) {
            Map.Entry<String, SequencedSet<LaneWindow>> group = entries.next();
            if (group.getValue().removeIf((lane) -> leaves(lane, millis)) && group.getValue().isEmpty()) {
                entries.remove();
                continue;
            }
            Pace pace = this.groups.get(group.getKey());
            long delay = (pace != null) ? pace.delay(rotation.priority, now) : 0;
            Decision step = (delay > 0) ? new Wait(delay) : nextIn(group.getValue(), skipped, now, millis);
            if (step instanceof Offer offer) {
                rotation.groups.putLast(group.getKey(), group.getValue());
                this.virtualTime = rotation.pass;
                rotation.pass += rotation.stride;
                begin(offer, now);
            }
            if (!(step instanceof Wait(long nanos))) {
                return step;
            }
            wait = Math.min(wait, nanos);
        }
        return new Wait(wait);
    }

    /** A paused lane leaves until the next review, or each turn would have to skip it. */
    private boolean leaves(LaneWindow lane, long millis) {
        if (lane.isIdle(millis)) {
            this.nextDue = Math.min(this.nextDue, lane.unreadFrom());
            return true;
        }
        if (this.paused.test(lane.flow())) {
            this.anyPaused = true;
            this.nextDue = Math.min(this.nextDue, millis + RECHECK.toMillis());
            return true;
        }
        return !lane.equals(this.lanes.get(lane.flow()));
    }

    private Decision nextIn(SequencedSet<LaneWindow> group, Predicate<ChildKey> skipped, long now, long millis) {
        long wait = RECHECK.toNanos();
        for (LaneWindow lane : group) {
            boolean unread = lane.canRead(millis) && hasRoom(lane);
            boolean braked = lane.size() > 0 && now - this.readsAllowedAt < 0;
            ChildKey receiver = (unread && !braked && lane.isRoundOver()) ? null : lane.take(now, skipped);
            if (receiver != null) {
                this.waiting--;
                group.addLast(lane);
                return new Offer(lane.flow(), receiver);
            }
            if (unread && !braked) {
                return lane.beginRead(wanted(lane), millis);
            }
            wait = unread ? BRAKE : wait;
        }
        return new Wait(wait);
    }

    private int wanted(LaneWindow lane) {
        int share = (this.waiting < MAX_WAITING) ? MAX_WAITING / 10 / this.lanes.size() : 1;
        // A lane that catches up has no turns, so it must not need many queries.
        int room = Math.min(MAX_WAITING - this.waiting, LaneWindow.MAX_RECEIVERS - lane.size());
        return (lane.isCatchingUp() && !isCrowded()) ? Math.clamp(room, 1, LaneWindow.MAX_PAGE.get())
                : Math.clamp(share, 1, MAX_READ_AHEAD.get());
    }

    /**
     * Return a read that has just begun, and begin those that the following groups need
     * for their turns. Small groups would otherwise need one query per turn.
     */
    List<Read> batchOf(Read first) {
        Lane id = first.flow().lane();
        int rows = MAX_READ_AHEAD.get();
        List<Read> batch = new ArrayList<>(List.of(first));
        rotationOf(id).groups.entrySet()
            .stream()
            .dropWhile((group) -> !group.getKey().equals(id.groupKey()))
            .limit(GROUPS_PER_QUERY.get())
            .flatMap((group) -> group.getValue().stream())
            .filter((lane) -> !lane.flow().equals(first.flow()) && lane.equals(this.lanes.get(lane.flow()))
                    && lane.needsShortRead(rows, first.millis()) && hasRoom(lane) && !this.paused.test(lane.flow()))
            .forEach((lane) -> batch.add(lane.beginRead(Math.min(wanted(lane), rows), first.millis())));
        return batch;
    }

    private void begin(Offer offer, long now) {
        this.busy.put(offer.receiver(), offer);
        this.unconfirmed.add(offer.receiver());
        Priority priority = offer.flow().lane().priority();
        this.total.begin(priority, now);
        String group = offer.flow().lane().groupKey();
        if (!group.isEmpty() && this.limit.perGroup().isLimited()) {
            this.groups.computeIfAbsent(group, (_) -> new Pace(this.limit.perGroup(), now)).begin(priority, now);
        }
        if (this.lanes.size() >= this.maxLanes) {
            this.waiting -= Objects.requireNonNull(this.lanes.remove(offer.flow())).size();
        }
    }

    /** Apply the result of a read, which is {@code null} if it has failed. */
    void read(Read read, @Nullable List<MessageStore.InLane> rows, Predicate<ChildKey> own, long now) {
        LaneWindow lane = Objects.requireNonNull(this.lanes.get(read.flow()));
        if (rows == null) {
            lane.readFailed();
            return;
        }
        this.waiting -= lane.size();
        if (lane.endRead(read, rows, own, now)) {
            this.readsAllowedAt = now + BRAKE;
        }
        this.waiting += lane.size();
    }

    /** Record the state of a receiver's turn. */
    void report(ChildKey receiver, TurnState state, long now, long millis) {
        if (state != TurnState.WAITING) {
            this.unconfirmed.remove(receiver);
        }
        Offer offer = state.hasEnded() ? this.busy.remove(receiver) : null;
        if (offer == null) {
            return;
        }
        boolean attempted = state == TurnState.DONE || state == TurnState.MORE;
        Priority priority = offer.flow().lane().priority();
        this.total.end(priority, attempted);
        Optional.ofNullable(this.groups.get(offer.flow().lane().groupKey()))
            .ifPresent((pace) -> pace.end(priority, attempted));
        this.probes = Math.min(MAX_PROBES, this.probes + (attempted ? 2 : 0));
        if (state == TurnState.LATER) {
            this.total.delayBy(BRAKE, now);
        }
        LaneWindow lane = this.lanes.get(offer.flow());
        if (lane != null && state != TurnState.DONE && state != TurnState.EMPTY) {
            add(lane, receiver, (state == TurnState.LATER) ? now + SECOND : now);
            enter(lane, millis);
        }
    }

    /** Wake the lanes whose rows have become due, and forget what is no longer used. */
    private void review(long now, long millis) {
        if (now - this.reviewedAt >= SECOND) {
            this.reviewedAt = now;
            this.probes = Math.min(MAX_PROBES, this.probes + PROBES_PER_SECOND);
            this.groups.values().removeIf((pace) -> pace.isUnused(now));
            Set<Flow> running = this.busy.values().stream().map(Offer::flow).collect(Collectors.toSet());
            for (var all = this.lanes.values().iterator(); all.hasNext();) {
                LaneWindow lane = all.next();
                // A paused lane would never give up its place.
                boolean unused = isCrowded() ? lane.isIdle(millis) || this.paused.test(lane.flow())
                        : lane.isIdle(Long.MAX_VALUE - 1) && now - lane.usedAt() >= RETENTION;
                if (unused && !running.contains(lane.flow())) {
                    this.waiting -= lane.size();
                    all.remove();
                }
            }
        }
        this.nextDue = Long.MAX_VALUE;
        this.anyPaused = false;
        this.lanes.values().forEach((lane) -> enter(lane, millis));
        // Each review visits all lanes.
        this.nextDue = Math.max(this.nextDue, millis + this.lanes.size() / 100);
    }

}
