package io.processhub.internal.core.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;

/**
 * Finds the differences between this member's copy of the registry and another member's.
 * The records are divided by key into <em>buckets</em>, and a <em>digest</em> is the list
 * of the buckets' hashes.
 * <p>
 * Updates in flight make two copies differ briefly, and under load they do so in every
 * bucket. Sending all records at that point would only add to the load. A bucket
 * therefore counts as different only if neither side has changed it between two digests,
 * or if it has differed several times in a row.
 */
final class DigestComparison {

    /**
     * The number of consecutive hash mismatches after which a group of records is
     * exchanged even though it keeps changing.
     */
    private static final int MAX_MISMATCHES = 4;

    /**
     * The minimum time between comparisons, which lets the records sent after the
     * previous comparison arrive.
     */
    private final Duration pause;

    private Instant notedAt = Instant.MIN;

    private List<Long> theirs = List.of();

    private List<Long> ours = List.of();

    private final int[] differed = new int[RegistryView.BUCKETS];

    DigestComparison(Duration pause) {
        this.pause = pause;
    }

    /** Record two digests and return the buckets whose records should be exchanged. */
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
            different.set(i, differs && (still || this.differed[i] >= MAX_MISMATCHES));
            // A bucket that keeps changing must not be sent again at every comparison.
            this.differed[i] = different.get(i) ? 0 : this.differed[i];
        }
        this.theirs = theirs;
        this.ours = ours;
        return different;
    }

}
