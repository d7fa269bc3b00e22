package io.processhub.internal.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;

/**
 * Digests of another member's view against those of this one, over time. News on its way
 * makes two views differ for a moment, in every bucket when much is going on; sending all
 * rows then would only add to it. So a bucket counts as different when neither side has
 * changed between two digests, or when it has differed many times in a row.
 */
final class Comparison {

    /** Digests in a row after which a bucket counts even though it keeps changing. */
    private static final int PATIENCE = 4;

    /** Sooner, another digest says nothing new: what was sent is on its way. */
    private final Duration pause;

    private Instant notedAt = Instant.MIN;

    private List<Long> theirs = List.of();

    private List<Long> ours = List.of();

    private final int[] differed = new int[RegistryView.BUCKETS];

    Comparison(Duration pause) {
        this.pause = pause;
    }

    /**
     * Takes note of two digests; answers the buckets whose rows should be exchanged.
     */
    BitSet different(List<Long> theirs, List<Long> ours, Instant now) {
        if (now.isBefore(this.notedAt.plus(this.pause))) {
            return new BitSet();
        }
        this.notedAt = now;
        boolean first = this.theirs.isEmpty();
        BitSet different = new BitSet(RegistryView.BUCKETS);
        for (int i = 0; i < RegistryView.BUCKETS; i++) {
            boolean differs = !theirs.get(i).equals(ours.get(i));
            this.differed[i] = differs ? this.differed[i] + 1 : 0;
            boolean still = !first && theirs.get(i).equals(this.theirs.get(i)) && ours.get(i).equals(this.ours.get(i));
            different.set(i, differs && (still || this.differed[i] >= PATIENCE));
        }
        this.theirs = theirs;
        this.ours = ours;
        return different;
    }

}
