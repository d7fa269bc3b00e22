package io.processhub.internal.protocol;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Predicate;

import io.processhub.MemberId;

/**
 * Tracks the members that have left, and whether they may return. Only the most recent
 * departures are retained.
 */
final class Departures {

    private static final int REMEMBERED = 10_000;

    private final Map<MemberId, Instant> gone = new LinkedHashMap<>();

    /**
     * Holders that have never introduced themselves to this member, and when they were
     * first encountered.
     */
    private final Map<MemberId, Instant> strangers = new LinkedHashMap<>();

    /**
     * Addresses of members that sent a goodbye message, or that disconnected while
     * leaving. An address is removed when another member joins from it.
     */
    private final SequencedSet<String> goodbyes = new LinkedHashSet<>();

    /** Members that sent a goodbye message, and so never return. */
    private final Map<MemberId, Instant> left = new LinkedHashMap<>();

    private Instant last = Instant.EPOCH;

    /**
     * Record an ID and return when it was first recorded. Evicts the oldest entry if the
     * map is full.
     */
    private static Instant noted(Map<MemberId, Instant> notes, MemberId id, Instant now) {
        Instant since = notes.computeIfAbsent(id, (unknown) -> now);
        if (notes.size() > REMEMBERED) {
            notes.remove(notes.keySet().iterator().next());
        }
        return since;
    }

    void add(MemberId id, Instant now) {
        noted(this.gone, id, now);
        this.last = now;
    }

    /** Return whether a member was present and has left. */
    boolean has(MemberId id) {
        return this.gone.containsKey(id);
    }

    /** Return when a member left, or {@link Instant#EPOCH} if it was never present. */
    Instant timeOf(MemberId id) {
        return this.gone.getOrDefault(id, Instant.EPOCH);
    }

    /** Return the time of the most recent departure. */
    Instant last() {
        return this.last;
    }

    /**
     * Return whether a member has remained unknown for the given time since it was first
     * encountered.
     */
    boolean isUnknownSince(MemberId id, Instant now, Duration silence) {
        return !now.isBefore(noted(this.strangers, id, now).plus(silence));
    }

    /**
     * Record that a member has introduced itself.
     * @param here whether the member's node is in the cluster
     */
    void comesBack(MemberId id, boolean here) {
        if (here) {
            this.gone.remove(id);
        }
        this.strangers.remove(id);
        this.goodbyes.remove(id.address());
    }

    void neverComesBack(MemberId id, Instant now) {
        noted(this.left, id, now);
    }

    boolean hasLeftForGood(MemberId id) {
        return this.left.containsKey(id);
    }

    void goodbye(String address) {
        this.goodbyes.add(address);
        if (this.goodbyes.size() > REMEMBERED) {
            this.goodbyes.removeFirst();
        }
    }

    /**
     * Return whether the member at an address left gracefully, and no member has joined
     * from that address since.
     */
    boolean saidGoodbye(String address) {
        return this.goodbyes.contains(address);
    }

    /**
     * Return whether a member was lost after the given time without a goodbye message,
     * and has no successor.
     */
    boolean missSomebody(Instant since, Predicate<MemberId> hasSuccessor) {
        return this.gone.entrySet()
            .stream()
            .anyMatch((lost) -> lost.getValue().isAfter(since) && !saidGoodbye(lost.getKey().address())
                    && !hasSuccessor.test(lost.getKey()));
    }

}
