package io.processhub.internal.core.membership;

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

    private final Map<MemberId, Instant> departed = new LinkedHashMap<>();

    /**
     * Members that appear in a claim but have never sent this member a hello message,
     * with the time at which each was first seen.
     */
    private final Map<MemberId, Instant> unknownHolders = new LinkedHashMap<>();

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
    private static Instant recordFirst(Map<MemberId, Instant> notes, MemberId id, Instant now) {
        Instant since = notes.computeIfAbsent(id, (unknown) -> now);
        if (notes.size() > REMEMBERED) {
            notes.remove(notes.keySet().iterator().next());
        }
        return since;
    }

    void add(MemberId id, Instant now) {
        recordFirst(this.departed, id, now);
        this.last = now;
    }

    /** Return whether a member was present and has left. */
    boolean has(MemberId id) {
        return this.departed.containsKey(id);
    }

    /** Return when a member left, or {@link Instant#EPOCH} if it was never present. */
    Instant timeOf(MemberId id) {
        return this.departed.getOrDefault(id, Instant.EPOCH);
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
        return !now.isBefore(recordFirst(this.unknownHolders, id, now).plus(silence));
    }

    /**
     * Record that a member has sent a hello message.
     * @param here whether the member's node is in the cluster
     */
    void markIntroduced(MemberId id, boolean here) {
        if (here) {
            this.departed.remove(id);
        }
        this.unknownHolders.remove(id);
        this.goodbyes.remove(id.address());
    }

    void markLeftPermanently(MemberId id, Instant now) {
        recordFirst(this.left, id, now);
    }

    boolean hasLeftPermanently(MemberId id) {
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
     * Return whether a member disappeared after the given time without a goodbye message,
     * and no other member has taken its address.
     */
    boolean hasLostMember(Instant since, Predicate<MemberId> hasSuccessor) {
        return this.departed.entrySet()
            .stream()
            .anyMatch((lost) -> lost.getValue().isAfter(since) && !saidGoodbye(lost.getKey().address())
                    && !hasSuccessor.test(lost.getKey()));
    }

}
