package io.processhub.internal.core.migration;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the local children that belong on another member: those that are waiting to
 * move, those that are moving, and those that have deferred their move.
 */
public final class MoveQueue {

    /** The maximum time for which moves wait for Hazelcast's partition migration. */
    public static final Duration REPARTITIONING_TIME = Duration.ofSeconds(5);

    /** How many children may move to a member before any of them is running there. */
    private static final int INITIAL_LIMIT = 1;

    /** How many more children may move to a member per child that already runs there. */
    private static final int GROWTH = 2;

    /**
     * Sorts children by where their data is stored. Children that are stored together
     * then move together, which needs a few map calls instead of one per child.
     */
    private final Comparator<ChildKey> order;

    /** The route of each waiting child, as of its latest reconciliation. */
    private final Map<ChildKey, Route> waiting = new HashMap<>();

    /** The waiting children by route, so that a blocked route is skipped as a whole. */
    private final Map<Route, NavigableSet<ChildKey>> routes = new LinkedHashMap<>();

    private final Map<ChildKey, Move> moving = new LinkedHashMap<>();

    /**
     * The moves that wait for slow work or a heartbeat. They do not delay other moves.
     */
    private final Map<ChildKey, Move> suspended = new HashMap<>();

    /** The children whose moves were canceled while their work was held back. */
    private final List<ChildKey> released = new ArrayList<>();

    /** When each child first deferred its move. */
    private final Map<ChildKey, Instant> deferredSince = new HashMap<>();

    private final Map<ChildKey, Instant> notBefore = new HashMap<>();

    /** The children that have left and are not yet known to run on their target. */
    private final Map<ChildKey, Away> away = new HashMap<>();

    /** How many children have arrived at each member since the queue was last idle. */
    private final Map<MemberId, Integer> arrivals = new HashMap<>();

    /** The members that have missed a timeout and have not started a child since. */
    private final Set<MemberId> unresponsive = new HashSet<>();

    /** The time at which partition migration is considered finished. */
    private Instant repartitioningEndsAt = Instant.MIN;

    /**
     * Create an empty queue.
     * @param bucket returns the bucket in which a child's record is stored
     */
    public MoveQueue(ToIntFunction<ChildKey> bucket) {
        this.order = Comparator.comparingInt(bucket).thenComparing(Comparator.naturalOrder());
    }

    private record Route(String type, @Nullable MemberId target) {
    }

    private record Away(MemberId target, Instant until) {
    }

    /** The progress of a move. */
    public enum Stage {

        /**
         * The child is still running while the new owner creates the bean, if necessary.
         */
        PREPARING,

        /** The child is finishing its running work. */
        FINISHING,

        /** The child has been asked to stop. The move continues when it has ended. */
        LEAVING,

        /**
         * The claim is being, or has been, transferred. The old instance runs until the
         * new one is up.
         */
        RETIRING

    }

    /** The move of one child. */
    public static final class Move {

        private final @Nullable MemberId target;

        private Stage stage = Stage.PREPARING;

        private Instant since = Instant.MAX;

        private boolean holdsWork;

        /**
         * Whether the target has reported that the child is running. The report can
         * arrive before the registry map confirms the transfer to this member, because
         * the target also reads the map.
         */
        private boolean arrived;

        Move(@Nullable MemberId target) {
            this.target = target;
        }

        public @Nullable MemberId target() {
            return this.target;
        }

        public Stage stage() {
            return this.stage;
        }

        /** Record that the child has been asked to finish its running work. */
        public void finish(Instant now) {
            this.stage = Stage.FINISHING;
            this.since = now;
            this.holdsWork = true;
        }

        /** Return whether the child was asked to finish at or before the given time. */
        public boolean isFinishingSince(Instant time) {
            return this.stage == Stage.FINISHING && !this.since.isAfter(time);
        }

        private boolean isPreliminary() {
            return this.stage == Stage.PREPARING || this.stage == Stage.FINISHING;
        }

        /** Record that the child has been asked to stop. */
        public void leave(Instant now) {
            this.stage = Stage.LEAVING;
            this.since = now;
        }

        /** Return whether the child was asked to stop at or before the given time. */
        public boolean isLeavingSince(Instant time) {
            return this.stage == Stage.LEAVING && !this.since.isAfter(time);
        }

        /**
         * Return whether the child is still running although its claim is being, or has
         * been, transferred.
         */
        public boolean isRetiring(ChildRecord row, MemberId self) {
            return this.stage == Stage.RETIRING && !row.isRemoved()
                    && (row.claims().isEmpty() || row.claims()
                        .stream()
                        .map(Claim::member)
                        .anyMatch((member) -> member.equals(self) || member.equals(this.target)));
        }

        /**
         * Return the member whose report that the child is running is still awaited, or
         * {@code null} if there is none.
         */
        public @Nullable MemberId awaitedAt() {
            return (this.stage == Stage.LEAVING && !this.arrived) ? this.target : null;
        }

        /** Return whether the target has reported that the child is running. */
        public boolean hasArrived() {
            return this.arrived;
        }

        /** Keep the child running while its claim is transferred. */
        public void retire() {
            this.stage = Stage.RETIRING;
        }

    }

    /**
     * Queue the move of a running child that belongs on another member.
     * @param target the destination, or {@code null} if there is none
     */
    public void enqueue(ChildKey key, String type, @Nullable MemberId target, Instant now) {
        Move move = find(key);
        if (move != null && move.isPreliminary() && target != null && !target.equals(move.target())) {
            cancel(key);
            move = null;
        }
        boolean waited = dequeue(key) != null;
        if (waited || move == null && !now.isBefore(this.notBefore.getOrDefault(key, Instant.MIN))) {
            Route route = new Route(type, target);
            this.waiting.put(key, route);
            this.routes.computeIfAbsent(route, (_) -> new TreeSet<>(this.order)).add(key);
        }
    }

    private @Nullable Route dequeue(ChildKey key) {
        Route route = this.waiting.remove(key);
        if (route != null) {
            Set<ChildKey> keys = Objects.requireNonNull(this.routes.get(route));
            keys.remove(key);
            if (keys.isEmpty()) {
                this.routes.remove(route);
            }
        }
        return route;
    }

    /** Stop tracking a child that has left or no longer needs to move. */
    public void end(ChildKey key) {
        cancel(key);
        this.deferredSince.remove(key);
        this.notBefore.remove(key);
    }

    /**
     * Record that a child was transferred. It counts as moving until it runs on the
     * target, or until the given time.
     */
    public void awaitArrival(ChildKey key, MemberId target, Instant until) {
        this.away.put(key, new Away(target, until));
    }

    /** Count a child as arrived at its target. */
    public void arrived(ChildKey key) {
        Away gone = this.away.remove(key);
        Move move = this.moving.get(key);
        count(this.arrivals, (gone != null) ? gone.target() : (move != null) ? move.target() : null);
    }

    /** Record that a member did not complete its part of a move in time. */
    public void missed(MemberId member) {
        this.unresponsive.add(member);
    }

    /** Record that a child has started on a member. */
    public void runsOn(MemberId member, ChildKey key) {
        this.unresponsive.remove(member);
        arrived(key);
        Move move = this.moving.get(key);
        if (move != null && !move.isPreliminary() && member.equals(move.target)) {
            move.arrived = true;
        }
    }

    /** Return whether a member is unresponsive and not worth waiting for. */
    public boolean isUnresponsive(MemberId member) {
        return this.unresponsive.contains(member);
    }

    /**
     * Return how many transferred children are not running yet. Children whose timeout
     * has expired count as arrived, because the notification may have been lost.
     */
    public int away(Instant now) {
        Map<ChildKey, MemberId> late = new HashMap<>();
        this.away.forEach((key, child) -> {
            if (!now.isBefore(child.until())) {
                late.put(key, child.target());
            }
        });
        late.forEach((key, target) -> {
            missed(target);
            arrived(key);
        });
        return this.away.size();
    }

    /**
     * Replace the move of a retiring child with one to another member, and return that.
     */
    public Move redirect(ChildKey key, MemberId target) {
        Move move = new Move(target);
        move.retire();
        move.holdsWork = true;
        this.suspended.remove(key);
        this.moving.put(key, move);
        return move;
    }

    /** End the current attempt to move a child. */
    public void cancel(ChildKey key) {
        Move move = find(key);
        if (move != null && move.holdsWork) {
            this.released.add(key);
        }
        dequeue(key);
        this.moving.remove(key);
        this.suspended.remove(key);
    }

    /** Return the children that may begin work again, each only once. */
    public List<ChildKey> takeReleased() {
        List<ChildKey> keys = List.copyOf(this.released);
        this.released.clear();
        return keys;
    }

    /** Stop counting a move against the limits, because it may wait for long. */
    public void suspend(ChildKey key) {
        arrived(key);
        this.suspended.put(key, Objects.requireNonNull(this.moving.remove(key)));
    }

    /** Count a move again, if it was suspended. */
    public void resume(ChildKey key) {
        Optional.ofNullable(this.suspended.remove(key)).ifPresent((move) -> this.moving.put(key, move));
    }

    public boolean hasSuspended() {
        return !this.suspended.isEmpty();
    }

    /** End the current attempt, and allow no other before the given time. */
    public void retryAt(ChildKey key, Instant time) {
        cancel(key);
        this.notBefore.put(key, time);
    }

    /** Record that a child has deferred its move, and return when it first did. */
    public Instant defer(ChildKey key, Instant now) {
        return this.deferredSince.computeIfAbsent(key, (_) -> now);
    }

    /** Return whether a child may still defer its move. */
    public boolean mayDefer(ChildKey key, Instant now, Duration longest) {
        Instant since = this.deferredSince.get(key);
        return since == null || now.isBefore(since.plus(longest));
    }

    /** Return whether the given member is expected to prepare the child. */
    public boolean isPreparing(ChildKey key, MemberId member) {
        Move move = this.moving.get(key);
        return move != null && move.stage() == Stage.PREPARING && member.equals(move.target());
    }

    public @Nullable Move find(ChildKey key) {
        Move move = this.moving.get(key);
        return (move != null) ? move : this.suspended.get(key);
    }

    /** Return the children that are moving. */
    public Set<ChildKey> moving() {
        return this.moving.keySet();
    }

    /** Return the moving children that match a condition. */
    public Set<ChildKey> moving(BiPredicate<ChildKey, Move> condition) {
        Set<ChildKey> moving = new LinkedHashSet<>();
        this.moving.forEach((key, move) -> {
            if (condition.test(key, move)) {
                moving.add(key);
            }
        });
        return moving;
    }

    /** Record that Hazelcast's partition migration has started or finished. */
    public void repartitioning(boolean on, Instant now) {
        this.repartitioningEndsAt = on ? now.plus(REPARTITIONING_TIME) : now;
    }

    public boolean waitsForPartitions(Instant now) {
        return now.isBefore(this.repartitioningEndsAt);
    }

    public int waiting() {
        return this.waiting.size();
    }

    /**
     * Begin the next moves, regardless of how many children their targets have received.
     * @param permitted decides last whether the move of a child to a member begins. After
     * {@code count} rejections for one type and member, their other children are skipped.
     */
    public List<ChildKey> begin(int count, BiPredicate<ChildKey, MemberId> permitted) {
        return begin(select(count, (_) -> true, permitted));
    }

    /**
     * Begin the next moves, ramping up for each target. A newly joined member is slow,
     * and children are down while they wait for it to warm up. It therefore receives few
     * children at first, and more as they start.
     * @param slow the children that are slow to stop, which do not count toward the limit
     * @param permitted as for {@link #begin(int, BiPredicate)}
     */
    public List<ChildKey> beginSlowly(int count, Set<ChildKey> slow, BiPredicate<ChildKey, MemberId> permitted) {
        if (this.waiting.isEmpty() && this.moving.isEmpty() && this.away.isEmpty()) {
            this.arrivals.clear();
            this.unresponsive.clear();
        }
        Map<MemberId, Integer> onTheirWay = new HashMap<>();
        this.moving.forEach((key, move) -> count(onTheirWay, slow.contains(key) ? null : move.target()));
        this.away.values().forEach((child) -> count(onTheirWay, child.target()));
        return begin(select(count, (target) -> onTheirWay.getOrDefault(target, 0) < room(target), (key, target) -> {
            boolean begins = permitted.test(key, target);
            count(onTheirWay, begins ? target : null);
            return begins;
        }));
    }

    /** Merge the routes in the order of their children, until enough may move. */
    private List<ChildKey> select(int count, Predicate<MemberId> hasRoom, BiPredicate<ChildKey, MemberId> permitted) {
        List<ChildKey> selected = new ArrayList<>();
        Map<Route, Integer> rejections = new HashMap<>();
        NavigableSet<ChildKey> heads = new TreeSet<>(this.order);
        this.routes.values().forEach((keys) -> heads.add(keys.first()));
        while (selected.size() < count && !heads.isEmpty()) {
            ChildKey key = heads.removeFirst();
            Route route = Objects.requireNonNull(this.waiting.get(key));
            MemberId target = route.target();
            if (target != null && !hasRoom.test(target)) {
                continue;
            }
            if (target == null || permitted.test(key, target)) {
                selected.add(key);
            }
            else {
                rejections.merge(route, 1, Integer::sum);
            }
            ChildKey next = Objects.requireNonNull(this.routes.get(route)).higher(key);
            if (next != null && rejections.getOrDefault(route, 0) < count) {
                heads.add(next);
            }
        }
        return selected;
    }

    private static void count(Map<MemberId, Integer> children, @Nullable MemberId target) {
        if (target != null) {
            children.merge(target, 1, Integer::sum);
        }
    }

    private int room(MemberId target) {
        return INITIAL_LIMIT + GROWTH * this.arrivals.getOrDefault(target, 0);
    }

    private List<ChildKey> begin(List<ChildKey> next) {
        next.forEach((key) -> this.moving.put(key, new Move(Objects.requireNonNull(dequeue(key)).target())));
        return next;
    }

}
