package io.processhub.internal.migration;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Children of this member that belong elsewhere: those that wait for their move, those on
 * their way, and those that asked for time.
 */
public final class MoveQueue {

    /** Longest time that children wait for parts of the maps, which move first. */
    public static final Duration REPARTITIONING_TIME = Duration.ofSeconds(5);

    /** Children that a member gets before any of them runs there. */
    private static final int FIRST = 1;

    /** How many more it gets for each that does. */
    private static final int GROWTH = 2;

    /**
     * Those whose rows and states are kept together go together: it takes a few calls to
     * the maps then, and not one for each.
     */
    private final SortedSet<ChildKey> waiting;

    private final Map<ChildKey, Move> moving = new LinkedHashMap<>();

    /** Where children should go, as of the last look. */
    private final Map<ChildKey, MemberId> targets = new HashMap<>();

    /** When children that may not move yet asked for time first. */
    private final Map<ChildKey, Instant> deferredSince = new HashMap<>();

    private final Map<ChildKey, Instant> notBefore = new HashMap<>();

    /** Children that have gone, and are waited for to run elsewhere. */
    private final Map<ChildKey, Away> away = new HashMap<>();

    /** How many children have arrived at each member since nothing was moved last. */
    private final Map<MemberId, Integer> arrivals = new HashMap<>();

    /** Members that were waited for in vain, and have started nothing since. */
    private final Set<MemberId> silent = new HashSet<>();

    /** When no part of the maps is on its way any more. */
    private Instant calmAt = Instant.MIN;

    /**
     * None yet.
     * @param bucket where the row of a child is kept
     */
    public MoveQueue(ToIntFunction<ChildKey> bucket) {
        this.waiting = new TreeSet<>(Comparator.comparingInt(bucket).thenComparing(Comparator.naturalOrder()));
    }

    private record Away(MemberId target, Instant until) {
    }

    /** How far a move has got. */
    public enum Step {

        /** The new owner builds the bean, if it has to; the child runs. */
        PREPARING,

        /** The child was told to stop; the rest follows when it has. */
        LEAVING,

        /**
         * The new owner has the claim, or gets it; the child runs until it does there.
         */
        RETIRING

    }

    /** One child on its way. */
    public static final class Move {

        private final @Nullable MemberId target;

        private Step step = Step.PREPARING;

        private Instant since = Instant.MAX;

        /** Can be heard before the map has answered: the new owner reads the map too. */
        private boolean arrived;

        Move(@Nullable MemberId target) {
            this.target = target;
        }

        public @Nullable MemberId target() {
            return this.target;
        }

        public Step step() {
            return this.step;
        }

        /** The child was told to stop. */
        public void leave(Instant now) {
            this.step = Step.LEAVING;
            this.since = now;
        }

        /** Whether the child was told to stop before a time. */
        public boolean isLeavingSince(Instant time) {
            return this.step == Step.LEAVING && !this.since.isAfter(time);
        }

        /** Whether a claim is given away, or was, while the child runs on for a while. */
        public boolean isRetiring(ChildRecord row, MemberId self) {
            return this.step == Step.RETIRING && !row.isRemoved()
                    && (row.claims().isEmpty() || row.claims()
                        .stream()
                        .map(Claim::member)
                        .anyMatch((member) -> member.equals(self) || member.equals(this.target)));
        }

        /** Where the child is waited for once it has left; null if nowhere. */
        public @Nullable MemberId awaitedAt() {
            return (this.step == Step.LEAVING && !this.arrived) ? this.target : null;
        }

        /** Whether the target has said that the child runs there. */
        public boolean hasArrived() {
            return this.arrived;
        }

        /** The child runs on while the new owner gets the claim. */
        public void retire() {
            this.step = Step.RETIRING;
        }

    }

    /**
     * A child that runs here belongs elsewhere.
     * @param target where it should go, null if nobody takes it
     */
    public void want(ChildKey key, @Nullable MemberId target, Instant now) {
        if (target == null) {
            this.targets.remove(key);
        }
        else {
            this.targets.put(key, target);
        }
        Move move = this.moving.get(key);
        if (move != null && move.step() == Step.PREPARING && target != null && !target.equals(move.target())) {
            this.moving.remove(key);
            move = null;
        }
        if (move == null && !now.isBefore(this.notBefore.getOrDefault(key, Instant.MIN))) {
            this.waiting.add(key);
        }
    }

    /** The child has left, or stays after all. */
    public void end(ChildKey key) {
        cancel(key);
        this.targets.remove(key);
        this.deferredSince.remove(key);
        this.notBefore.remove(key);
    }

    /** The child was given to a member; it counts as moving until it runs, or so long. */
    public void gone(ChildKey key, MemberId target, Instant until) {
        this.away.put(key, new Away(target, until));
    }

    /** A child that was given away runs. */
    public void arrived(ChildKey key) {
        Away gone = this.away.remove(key);
        Move move = this.moving.get(key);
        count(this.arrivals, (gone != null) ? gone.target() : (move != null) ? move.target() : null);
    }

    /** A member did not do its part of a move in time. */
    public void missed(MemberId member) {
        this.silent.add(member);
    }

    /** A child has begun to run on a member. */
    public void runsOn(MemberId member, ChildKey key) {
        this.silent.remove(member);
        arrived(key);
        Move move = this.moving.get(key);
        if (move != null && move.step != Step.PREPARING && member.equals(move.target)) {
            move.arrived = true;
        }
    }

    /** Whether there is no use in waiting for a member. */
    public boolean isSilent(MemberId member) {
        return this.silent.contains(member);
    }

    /**
     * Children that were given away, and do not run yet. Those that are not waited for
     * any more count as arrived, since the message that says so may have been lost.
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

    /** This attempt is over. */
    public void cancel(ChildKey key) {
        this.waiting.remove(key);
        this.moving.remove(key);
    }

    /** This attempt is over; the next one follows later. */
    public void retryAt(ChildKey key, Instant time) {
        cancel(key);
        this.notBefore.put(key, time);
    }

    /** The child asked for time. */
    public void defer(ChildKey key, Instant now) {
        this.deferredSince.putIfAbsent(key, now);
    }

    /** Whether a child that asks for time is given some more. */
    public boolean mayAskForTime(ChildKey key, Instant now, Duration longest) {
        Instant since = this.deferredSince.get(key);
        return since == null || now.isBefore(since.plus(longest));
    }

    /** Whether a member is to prepare a child. */
    public boolean isPreparing(ChildKey key, MemberId member) {
        Move move = this.moving.get(key);
        return move != null && move.step() == Step.PREPARING && member.equals(move.target());
    }

    public @Nullable Move find(ChildKey key) {
        return this.moving.get(key);
    }

    /** Children on their way. */
    public Set<ChildKey> moving() {
        return this.moving.keySet();
    }

    /** Those of them that fit a condition. */
    public Set<ChildKey> moving(BiPredicate<ChildKey, Move> condition) {
        Set<ChildKey> moving = new HashSet<>();
        this.moving.forEach((key, move) -> {
            if (condition.test(key, move)) {
                moving.add(key);
            }
        });
        return moving;
    }

    /** Parts of the maps have begun to move, or have ceased. */
    public void repartitioning(boolean on, Instant now) {
        this.calmAt = on ? now.plus(REPARTITIONING_TIME) : now;
    }

    public boolean waitsForPartitions(Instant now) {
        return now.isBefore(this.calmAt);
    }

    public int waiting() {
        return this.waiting.size();
    }

    /** The next children to move, wherever they go. */
    public List<ChildKey> begin(int count) {
        return begin(this.waiting.stream().limit(count).toList());
    }

    /**
     * The next children to move. A member that has just come is slow, so it gets a few
     * first, and more as they run there: what waits for its first steps runs nowhere.
     * @param slow children on their way that keep no place from others
     */
    public List<ChildKey> beginSlowly(int count, Set<ChildKey> slow) {
        if (this.waiting.isEmpty() && this.moving.isEmpty() && this.away.isEmpty()) {
            this.arrivals.clear();
            this.silent.clear();
        }
        Map<MemberId, Integer> onTheirWay = new HashMap<>();
        this.moving.forEach((key, move) -> count(onTheirWay, slow.contains(key) ? null : move.target()));
        this.away.values().forEach((child) -> count(onTheirWay, child.target()));
        return begin(this.waiting.stream().filter((key) -> {
            MemberId target = this.targets.get(key);
            return target == null || count(onTheirWay, target) <= room(target);
        }).limit(count).toList());
    }

    private static int count(Map<MemberId, Integer> children, @Nullable MemberId target) {
        return (target == null) ? 0 : children.merge(target, 1, Integer::sum);
    }

    private int room(MemberId target) {
        return FIRST + GROWTH * this.arrivals.getOrDefault(target, 0);
    }

    private List<ChildKey> begin(List<ChildKey> next) {
        next.forEach(this.waiting::remove);
        next.forEach((key) -> this.moving.put(key, new Move(this.targets.get(key))));
        return next;
    }

}
