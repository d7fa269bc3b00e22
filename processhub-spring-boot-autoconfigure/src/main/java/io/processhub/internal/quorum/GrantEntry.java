package io.processhub.internal.quorum;

import java.time.Instant;

import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Grant of a child. It is firm once its holder has said that a quorum granted it.
 * {@code before} is what it replaced, to come back if it is withdrawn.
 */
final class GrantEntry {

    final MemberId holder;

    final long epoch;

    Instant since;

    /** Number of its holder's request for it; 0 if somebody else asked. */
    long asked;

    @Nullable GrantEntry before;

    boolean firm;

    boolean free;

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
     * What its holder has said it holds: this one, or one before it while this one is
     * only asked for.
     */
    @Nullable GrantEntry held() {
        GrantEntry entry = this;
        while (entry != null && !entry.firm) {
            entry = entry.beforeOfSame();
        }
        return entry;
    }

    /**
     * Whether a member says so. One that was only asked for may be what a request has
     * left that came when all was over.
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

    /** The entry under this epoch, among those of the same holder. */
    @Nullable GrantEntry under(long epoch) {
        GrantEntry entry = this;
        while (entry != null && entry.epoch != epoch) {
            entry = entry.beforeOfSame();
        }
        return entry;
    }

    /**
     * A member gives it up, also where it would come back when a later grant is
     * withdrawn.
     */
    void free(MemberId member) {
        for (GrantEntry entry = this; entry != null; entry = entry.before) {
            entry.free |= entry.isOf(member);
        }
    }

    /** Its holder says that a quorum granted it: nothing before it comes back. */
    void confirm() {
        this.firm = true;
        this.before = null;
    }

    /** Puts an earlier one where it would come back. */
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

    /** Whether a member may go on under an epoch that nobody holds any more. */
    boolean allows(MemberId member, long epoch) {
        return epoch > this.epoch || epoch == this.epoch && isOf(member);
    }

}
