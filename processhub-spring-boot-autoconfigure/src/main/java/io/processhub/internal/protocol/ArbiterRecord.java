package io.processhub.internal.protocol;

import java.time.Duration;
import java.time.Instant;

/**
 * The voter set as stored by an arbiter outside the cluster. Voters regularly
 * <em>confirm</em> the record, which updates its timestamp to show that they are alive.
 *
 * @param voterSet the voter set, which is empty if all members have left
 * @param seen whether a voter has confirmed this record since it was written; if so, no
 * member can still act under the previous record
 * @param confirmedAt when the record was written or last confirmed, on the arbiter's
 * clock; every confirmation changes this value
 * @param readAt when the record was read, on the arbiter's clock, which may have been
 * adjusted since {@code confirmedAt}
 * @param timeout how long after the last write all leases expire unless the record is
 * confirmed again, or zero if the strategy's outage time applies
 */
public record ArbiterRecord(VoterSet voterSet, boolean seen, Instant confirmedAt, Instant readAt, Duration timeout) {

    /** Return the record's number, which increases each time the record is replaced. */
    public long number() {
        return this.voterSet.term().ballot();
    }

}
