package io.processhub.internal.protocol;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Predicate;

import io.processhub.MemberId;

/** Members that have left, and whether they may come back. Remembers the newest ones. */
final class Departures {

    private static final int REMEMBERED = 10_000;

    private final Map<MemberId, Instant> gone = new LinkedHashMap<>();

    /** Holders this member has never met, and when it heard of them first. */
    private final Map<MemberId, Instant> strangers = new LinkedHashMap<>();

    /**
     * Addresses of members that said goodbye, or went when they were about to, until
     * someone else comes from there.
     */
    private final SequencedSet<String> goodbyes = new LinkedHashSet<>();

    /** Members that said goodbye themselves, and so never come back. */
    private final Map<MemberId, Instant> left = new LinkedHashMap<>();

    private Instant last = Instant.EPOCH;

    /**
     * When an id was noted first; the oldest notes are dropped when there are too many.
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

    /** Whether a member was here and has left. */
    boolean has(MemberId id) {
        return this.gone.containsKey(id);
    }

    /** When a member left; long ago, if it was never here. */
    Instant timeOf(MemberId id) {
        return this.gone.getOrDefault(id, Instant.EPOCH);
    }

    /** When anybody left last. */
    Instant last() {
        return this.last;
    }

    /** Whether nobody has introduced a member for so long since it was heard of. */
    boolean isUnknownSince(MemberId id, Instant now, Duration silence) {
        return !now.isBefore(noted(this.strangers, id, now).plus(silence));
    }

    /**
     * A member introduces itself.
     * @param here whether its node is in the cluster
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

    /** Whether a member at this address said goodbye, and nobody has come there since. */
    boolean saidGoodbye(String address) {
        return this.goodbyes.contains(address);
    }

    /** Whether somebody left after a time without a goodbye, and has no successor. */
    boolean missSomebody(Instant since, Predicate<MemberId> hasSuccessor) {
        return this.gone.entrySet()
            .stream()
            .anyMatch((lost) -> lost.getValue().isAfter(since) && !saidGoodbye(lost.getKey().address())
                    && !hasSuccessor.test(lost.getKey()));
    }

}
