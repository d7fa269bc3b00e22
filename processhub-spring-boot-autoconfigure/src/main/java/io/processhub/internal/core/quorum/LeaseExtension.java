package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

/**
 * Determines how long a lease this member requests from the voters under an arbiter. The
 * {@linkplain LeaseTimes#voted() usual one} is not enough for a member whose renewals are
 * repeatedly late, which would spend its time waiting for them. A single pause changes
 * nothing, because a longer lease also delays the takeover if this member dies.
 */
final class LeaseExtension {

    private static final Duration WINDOW = Duration.ofSeconds(10);

    private final LeaseTimes times;

    /** The lease that each recent late renewal would have needed, by its time. */
    private final NavigableMap<Instant, Duration> late = new TreeMap<>();

    private @Nullable Instant lastSentAt;

    LeaseExtension(LeaseTimes times) {
        this.times = times;
    }

    /** Record that a renewal has been confirmed, whether or not it came in time. */
    void renewed(Instant sentAt, Instant now) {
        Instant previous = Objects.requireNonNullElse(this.lastSentAt, sentAt);
        Duration needed = Duration.between(previous, now);
        // One pause delays several renewals, but counts once.
        Instant counted = this.late.higherKey(previous);
        if (Duration.between((counted != null) ? this.late.lastKey() : previous, now)
            .compareTo(this.times.voted()) > 0) {
            this.late.put(now, needed);
        }
        this.lastSentAt = sentAt.isAfter(previous) ? sentAt : previous;
    }

    /** Return the lease to request. */
    Duration wanted(Duration usual, Instant now) {
        this.late.headMap(now.minus(WINDOW)).clear();
        if (this.late.size() < 2) {
            return usual;
        }
        Duration twice = Collections.max(this.late.values()).multipliedBy(2);
        return (twice.compareTo(this.times.longest()) < 0) ? twice : this.times.longest();
    }

}
