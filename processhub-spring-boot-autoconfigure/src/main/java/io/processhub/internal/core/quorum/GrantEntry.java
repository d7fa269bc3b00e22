package io.processhub.internal.core.quorum;

import java.time.Instant;

import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * A voter's record of the grant of one child. The <em>holder</em> is the member for which
 * the child is reserved. An entry is tentative until the holder reports that a quorum has
 * granted the child, which makes the entry {@link #firm}. A tentative entry links to the
 * entry that it replaced ({@link #before}). That entry is restored if the request is
 * withdrawn.
 */
final class GrantEntry {

    final MemberId holder;

    final long epoch;

    Instant since;

    /**
     * Sequence number of the holder's request for this grant, or 0 if another member
     * requested it.
     */
    long requestSequence;

    @Nullable GrantEntry before;

    boolean firm;

    boolean free;

    /** Whether the holder itself has requested the child for another member. */
    boolean handedOver;

    GrantEntry(MemberId holder, long epoch, Instant since, @Nullable GrantEntry before) {
        this.holder = holder;
        this.epoch = epoch;
        this.since = since;
        this.before = before;
    }

    boolean isOf(MemberId member) {
        return this.holder.equals(member);
    }

    /**
     * Return the entry that the holder has confirmed, or {@code null} if there is none.
     * While this entry is tentative, that can be a replaced entry of the same holder.
     */
    @Nullable GrantEntry held() {
        GrantEntry entry = this;
        while (entry != null && !entry.firm) {
            entry = entry.beforeOfSame();
        }
        return entry;
    }

    /**
     * Return whether a member has confirmed that it holds the child. A tentative entry
     * does not count, because it may be left over from a delayed request that is no
     * longer relevant.
     */
    boolean isHeld() {
        GrantEntry entry = this;
        while (entry != null && !entry.firm && !entry.free) {
            entry = entry.before;
        }
        return entry != null && !entry.free;
    }

    private @Nullable GrantEntry beforeOfSame() {
        return (this.before != null && this.before.isOf(this.holder) && !this.before.free) ? this.before : null;
    }

    /**
     * Return the entry with the given epoch among the entries of the same holder, or
     * {@code null}.
     */
    @Nullable GrantEntry under(long epoch) {
        GrantEntry entry = this;
        while (entry != null && entry.epoch != epoch) {
            entry = entry.beforeOfSame();
        }
        return entry;
    }

    /**
     * Release a member's grant in this entry and in the entries that it replaced, so that
     * a withdrawal cannot restore the grant.
     */
    void free(MemberId member) {
        for (GrantEntry entry = this; entry != null; entry = entry.before) {
            entry.free |= entry.isOf(member);
        }
    }

    /** Record that a member hands the child over, here and in the replaced entries. */
    void handOver(MemberId member) {
        for (GrantEntry entry = this; entry != null; entry = entry.before) {
            entry.handedOver |= entry.isOf(member);
        }
    }

    /**
     * Mark this entry as granted by a quorum, and discard the entries that it replaced.
     */
    void confirm() {
        this.firm = true;
        this.handedOver = false;
        this.before = null;
    }

    /** Insert an earlier entry into the chain of replaced entries, in epoch order. */
    void insert(GrantEntry earlier) {
        GrantEntry later = this;
        while (later.before != null && later.before.epoch >= earlier.epoch) {
            later = later.before;
        }
        if (later.epoch > earlier.epoch) {
            earlier.before = later.before;
            later.before = earlier;
        }
    }

    /**
     * Return whether the epoch is acceptable for a member: it must be greater than this
     * entry's epoch, or equal to it if the member is this entry's holder.
     */
    boolean allows(MemberId member, long epoch) {
        return epoch > this.epoch || epoch == this.epoch && isOf(member);
    }

}
