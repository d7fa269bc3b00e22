package io.processhub.internal.core.quorum;

import io.processhub.internal.support.size.Size;

/**
 * Tracks which of this member's {@link Holdings} one voter has received. A few changes
 * are repeated until the voter confirms them, so that a lost request does no harm. Many
 * changes are sent once, and again only if the voter reports that it lacks them.
 */
final class HoldingsCursor {

    /** The number of entries that a message may repeat at every renewal. */
    static final Size MAX_REPEATED = Size.of("HoldingsCursor.MAX_REPEATED", 64);

    private long confirmed = -1;

    private long sent = -1;

    /** The sequence number of the latest request. */
    private long latest;

    /** The rejections of requests up to this sequence number have been acted on. */
    private long rewoundAt;

    /** The highest base of a request since the last rewind. */
    private long assumed = -1;

    /**
     * Return the version on which a new request builds, or -1 if it must list all
     * holdings.
     */
    long nextBase(Holdings holdings, long sequence) {
        long unconfirmed = (this.confirmed < 0) ? holdings.size() : holdings.version() - this.confirmed;
        long base = (unconfirmed <= MAX_REPEATED.get()) ? this.confirmed : Math.max(this.sent, this.confirmed);
        this.assumed = Math.max(this.assumed, base);
        this.sent = holdings.version();
        this.latest = sequence;
        return holdings.remembers(base) ? base : -1;
    }

    void confirm(long version) {
        this.confirmed = Math.max(this.confirmed, version);
    }

    /**
     * Go back because the voter lacks the base of a request, and return whether that
     * changes the next request.
     */
    boolean rewind(long sequence) {
        if (sequence <= this.rewoundAt) {
            return false;
        }
        // If nothing was in flight, the voter has discarded what it had confirmed.
        this.confirmed = (this.assumed > this.confirmed) ? this.confirmed : -1;
        this.sent = -1;
        this.assumed = -1;
        this.rewoundAt = this.latest;
        return true;
    }

}
