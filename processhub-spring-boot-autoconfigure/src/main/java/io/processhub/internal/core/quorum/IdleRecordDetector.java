package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;

import io.processhub.internal.core.loop.ArbiterRecord;
import org.jspecify.annotations.Nullable;

/**
 * Measures for how long no voter has confirmed the {@link ArbiterRecord}. The record's
 * timestamp is only compared with its previous value, and time is measured on this
 * member's clock. Adjusting the arbiter's clock therefore has no effect.
 */
final class IdleRecordDetector {

    private final Duration outage;

    /**
     * Whether the age at the first read also counts toward a short timeout, so that a
     * successor's startup time does.
     */
    private final boolean countsAge;

    private @Nullable ArbiterRecord last;

    private Instant unchangedSince = Instant.MAX;

    private Duration ageAtFirstRead = Duration.ZERO;

    private Instant seenSince = Instant.MAX;

    private boolean started;

    private boolean changed;

    IdleRecordDetector(Duration outage, boolean countsAge) {
        this.countsAge = countsAge;
        this.outage = outage;
    }

    /** Record a response of the arbiter that has just arrived. */
    void observe(@Nullable ArbiterRecord arbiterRecord, Instant sentAt, Instant now) {
        ArbiterRecord before = this.last;
        if (arbiterRecord == null || before == null || arbiterRecord.number() != before.number()
                || !arbiterRecord.confirmedAt().equals(before.confirmedAt())) {
            this.unchangedSince = now;
            this.changed = this.started;
            this.ageAtFirstRead = (arbiterRecord == null || this.started) ? Duration.ZERO : age(arbiterRecord, sentAt);
        }
        if (arbiterRecord == null || before == null || arbiterRecord.number() != before.number() || !before.seen()) {
            this.seenSince = now;
        }
        this.started = true;
        this.last = arbiterRecord;
    }

    /**
     * Return the record's age at the first read. The age is computed with this member's
     * clock and with the arbiter's, and the smaller result is used. A member that starts
     * long after all others died then need not wait for the whole outage time again.
     */
    private static Duration age(ArbiterRecord arbiterRecord, Instant sentAt) {
        Instant earlier = sentAt.isBefore(arbiterRecord.readAt()) ? sentAt : arbiterRecord.readAt();
        return earlier.isAfter(arbiterRecord.confirmedAt()) ? Duration.between(arbiterRecord.confirmedAt(), earlier)
                : Duration.ZERO;
    }

    /** Return when this member first read the record as confirmed, if it is confirmed. */
    Instant seenSince() {
        return this.seenSince;
    }

    /**
     * Return whether any member has written the record since this member first read it.
     */
    boolean hasChanged() {
        return this.changed;
    }

    /**
     * Return whether the record's timeout has elapsed. If so, the voters have stopped,
     * unless they have confirmed the record since it was last read.
     */
    boolean isExpired(Instant now) {
        ArbiterRecord arbiterRecord = this.last;
        if (arbiterRecord == null) {
            return false;
        }
        Duration idle = Duration.between(this.unchangedSince, now);
        Duration age = idle.plus(this.ageAtFirstRead);
        return age.compareTo(this.outage) > 0 || (arbiterRecord.timeout().isPositive()
                && (this.countsAge ? age : idle).compareTo(arbiterRecord.timeout()) > 0);
    }

}
