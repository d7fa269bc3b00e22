package io.processhub.synchronization;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

import io.processhub.Member;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.Values;
import io.processhub.internal.core.synchronization.PubSub;

/**
 * {@link SynchronizationStrategy} that spreads registry changes by gossip. In each round,
 * a member forwards new changes to a few randomly selected members. A change reaches all
 * members after O(log n) rounds, and no member sends more than O(log n) copies of it.
 * <p>
 * <strong>Warning:</strong> a lookup may return data that is several rounds old, and a
 * change can miss a member until members next compare their copies of the registry. See
 * {@code docs/getting-started/strategies.md#gossip}.
 *
 * @param recipients the number of members to which a change is sent in each round, 1 or
 * more
 * @param restrictedInit whether a joining member starts without a full copy of the
 * registry
 * @param interval the time between two rounds
 * @param syncInterval how often members compare their copies of the registry
 */
public record Gossip(int recipients, boolean restrictedInit, Duration interval,
        Duration syncInterval) implements SynchronizationStrategy {

    /** The default {@link #recipients()}. */
    public static final int DEFAULT_RECIPIENTS = 3;

    /** The default {@link #interval()}. */
    public static final Duration DEFAULT_INTERVAL = Duration.ofMillis(100);

    /** The default {@link #syncInterval()}. */
    public static final Duration DEFAULT_SYNC_INTERVAL = PubSub.DEFAULT_SYNC_INTERVAL;

    /**
     * The number of times that each member forwards a change, in addition to ln n times
     * for n members. With this margin, a change misses some member with a probability of
     * about {@code exp(-MARGIN)}.
     */
    private static final double MARGIN = 5;

    /**
     * Create a strategy with the given settings.
     * @throws IllegalArgumentException if {@code recipients} is less than 1, or an
     * interval is not positive or exceeds 365 days
     */
    public Gossip {
        Values.check(recipients >= 1, "recipients", recipients, "1 or more");
        Values.requirePositive("interval", interval);
        Values.requirePositive("sync-interval", syncInterval);
    }

    /** Create a strategy with the default settings. */
    public Gossip() {
        this(DEFAULT_RECIPIENTS, false, DEFAULT_INTERVAL, DEFAULT_SYNC_INTERVAL);
    }

    /** Select distinct recipients with equal probability, using Floyd's algorithm. */
    @Override
    public List<Member> recipients(List<Member> others, long seed) {
        if (others.size() <= this.recipients) {
            return others;
        }
        SequencedSet<Integer> chosen = new LinkedHashSet<>();
        for (int last = others.size() - this.recipients; last < others.size(); last++) {
            int place = (int) Long.remainderUnsigned(mix(seed + last), last + 1);
            chosen.add(chosen.contains(place) ? last : place);
        }
        return chosen.stream().map(others::get).toList();
    }

    /** Scramble a number with the output function of the SplitMix64 generator. */
    private static long mix(long number) {
        long z = number * 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /**
     * Return the number of gossip rounds in which each of n members can forward a change
     * ln n + 5 times. Returns 0 if the first send already reaches all other members.
     */
    @Override
    public int rounds(int members) {
        boolean direct = members - 1 <= this.recipients;
        return direct ? 0 : (int) Math.ceil((Math.log(members) + MARGIN) / this.recipients);
    }

    @Override
    public boolean fillsNewcomers() {
        return !this.restrictedInit;
    }

}
