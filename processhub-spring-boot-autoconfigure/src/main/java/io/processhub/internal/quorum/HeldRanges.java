package io.processhub.internal.quorum;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.protocol.EntityRanges;
import io.processhub.internal.protocol.LocalMember;

/**
 * The {@linkplain EntityRanges ranges} that this member holds or has requested. While the
 * voters reserve a range for a member, they grant none of its entities to another one.
 * The member can therefore grant them to itself, and report them with its next lease
 * renewal. It releases a range when the members change, or when another member needs one
 * of its entities.
 */
final class HeldRanges {

    private final LocalMember member;

    private final Lease lease;

    private final Map<ChildKey, Range> ranges = new LinkedHashMap<>();

    /** The ranges to release, each with the entities whose handover waits for that. */
    private final Map<ChildKey, Set<ChildKey>> releasing = new LinkedHashMap<>();

    HeldRanges(LocalMember member, Lease lease) {
        this.member = member;
        this.lease = lease;
    }

    private static final class Range {

        /** The highest epoch that this member has used or requested within the range. */
        private long epoch;

        /**
         * The version of the lease's holdings that includes all entities of the range.
         */
        private long version;

        /** Whether the members have changed since the range was requested. */
        private boolean outdated;

    }

    /**
     * Return an epoch greater than {@code above} for an entity, or 0 if its range does
     * not permit one.
     */
    long grant(ChildKey entity, long above) {
        ChildKey key = EntityRanges.of(entity);
        Range range = this.ranges.get(key);
        if (range == null || !this.lease.coversRange(key) || this.releasing.containsKey(key)) {
            return 0;
        }
        long epoch = Math.max(range.epoch, above) + 1;
        if (epoch > this.lease.epochOf(key) + EntityRanges.EPOCHS) {
            release(key);
            return 0;
        }
        range.epoch = epoch;
        range.version = this.lease.holdWithin(key, entity, epoch);
        return epoch;
    }

    /**
     * Record a request to the voters, so that later epochs within its range are greater.
     */
    void requested(ChildKey key, long epoch) {
        Range range = EntityRanges.isRange(key) ? this.ranges.computeIfAbsent(key, (_) -> new Range())
                : this.ranges.get(rangeOf(key));
        if (range != null) {
            range.epoch = Math.max(range.epoch, epoch);
            range.outdated &= !EntityRanges.isRange(key);
        }
    }

    private static ChildKey rangeOf(ChildKey key) {
        return EntityKeys.isEntity(key) ? EntityRanges.of(key) : key;
    }

    /**
     * Begin to release a range, or the range of an entity, and return whether it is still
     * held.
     */
    boolean release(ChildKey key) {
        ChildKey range = rangeOf(key);
        boolean held = this.ranges.containsKey(range) && this.lease.epochOf(range) > 0;
        if (held && this.releasing.putIfAbsent(range, new LinkedHashSet<>()) == null) {
            this.lease.renewSoon();
        }
        return held;
    }

    /**
     * Return whether a handover has to wait for the release of a range. The child is then
     * queued again.
     */
    boolean delaysHandover(ChildKey key) {
        boolean held = release(key);
        if (held) {
            Objects.requireNonNull(this.releasing.get(rangeOf(key))).add(key);
        }
        return held;
    }

    void releaseAll() {
        this.ranges.values().forEach((range) -> range.outdated = true);
        this.ranges.keySet().forEach(this::release);
    }

    /** Release a range whose request was in flight during {@link #releaseAll()}. */
    void granted(ChildKey key) {
        Range range = this.ranges.get(key);
        if (range != null && range.outdated) {
            release(key);
        }
    }

    /**
     * Complete the release of the ranges whose entities the voters reserve individually.
     */
    void flush() {
        this.releasing.entrySet().removeIf((range) -> {
            boolean reported = this.lease.isReported(Objects.requireNonNull(this.ranges.get(range.getKey())).version);
            if (reported) {
                this.lease.release(range.getKey());
                this.lease.renewSoon();
                this.member.work().soon(range.getValue());
            }
            return reported;
        });
    }

}
