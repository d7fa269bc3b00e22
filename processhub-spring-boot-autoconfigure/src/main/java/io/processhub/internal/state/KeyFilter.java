package io.processhub.internal.state;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

import io.processhub.internal.size.Size;
import org.jspecify.annotations.Nullable;

/**
 * The hashes of a child's stored idempotency keys, which show without a query that a key
 * is new. That holds only while the row belongs to this instance, which
 * {@link KeyAdmission} checks. This class performs no I/O. It is thread-safe.
 */
final class KeyFilter {

    /** A listing costs no more than this many rows for each lookup that preceded it. */
    private static final int ROWS_PER_LOOKUP = 100;

    private static final Size MAX_KEYS = Size.of("KeyFilter.MAX_KEYS", 12_800);

    /** An instance that receives only one keyed call gains nothing from a listing. */
    private static final int FIRST_LISTING = 2;

    /** Sorted, or {@code null} once there are too many keys. */
    private int @Nullable [] hashes = new int[0];

    private boolean complete;

    private long lookups;

    private long nextListing = FIRST_LISTING;

    private int generation;

    /** A request to list up to a number of keys. */
    record Listing(int limit, int generation) {
    }

    /** Record keys before they are written. */
    synchronized void add(Collection<UUID> keys) {
        int[] known = this.hashes;
        if (known == null) {
            return;
        }
        int[] added = keys.stream()
            .mapToInt(UUID::hashCode)
            .filter((hash) -> Arrays.binarySearch(known, hash) < 0)
            .sorted()
            .toArray();
        if (known.length + added.length > MAX_KEYS.get()) {
            this.hashes = null;
            return;
        }
        int[] merged = Arrays.copyOf(known, known.length + added.length);
        int end = known.length;
        for (int i = added.length - 1; i >= 0; i--) {
            int at = -Arrays.binarySearch(known, added[i]) - 1;
            System.arraycopy(known, at, merged, at + i + 1, end - at);
            merged[at + i] = added[i];
            end = at;
        }
        this.hashes = merged;
    }

    /** Return whether the table certainly has none of the keys. */
    synchronized boolean lacks(List<UUID> keys) {
        int[] known = this.hashes;
        return this.complete && known != null
                && keys.stream().allMatch((key) -> Arrays.binarySearch(known, key.hashCode()) < 0);
    }

    /** Count a lookup in the table, and return the listing that is due, if any. */
    synchronized @Nullable Listing lookedUp(boolean mayList) {
        this.lookups++;
        if (!mayList || this.complete || this.hashes == null || this.lookups < this.nextListing) {
            return null;
        }
        this.nextListing = 8 * this.lookups;
        return new Listing((int) Math.min(this.lookups * ROWS_PER_LOOKUP, MAX_KEYS.get()), this.generation);
    }

    synchronized void listed(Listing listing, @Nullable List<UUID> keys) {
        if (keys != null && keys.size() < listing.limit() && listing.generation() == this.generation) {
            add(keys);
            this.complete = true;
        }
    }

    /** Require a new listing. The hashes stay, because a write may be in flight. */
    synchronized void invalidate() {
        this.complete = false;
        this.generation++;
        this.lookups = 0;
        this.nextListing = FIRST_LISTING;
    }

    synchronized long bytes() {
        return (this.hashes != null) ? (long) Integer.BYTES * this.hashes.length : 0;
    }

}
