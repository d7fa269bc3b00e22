package io.processhub.internal.core.loop;

import java.time.Duration;
import java.time.Instant;

import io.processhub.internal.core.protocol.VoterSet;

/**
 * The voter set as stored by an arbiter outside the cluster. Voters regularly
 * <em>confirm</em> the record, which updates its timestamp to show that they are alive.
 *
 * @param voterSet the voter set, which is empty if all members have left
 * @param seen whether a voter has confirmed this record since it was written; if so, no
 * member can still act under the previous record
 * @param confirmedAt when the record was written or last confirmed, on the arbiter's
 * clock; every write changes this value
 * @param readAt when the record was read, on the arbiter's clock, which may have been
 * adjusted since {@code confirmedAt}
 * @param timeout how long after the last write all leases expire unless the record is
 * confirmed again, or zero if the strategy's outage time applies
 * @param committed whether the request that returned the record has also written it, and
 * the arbiter has acknowledged that commit
 * @param vacantFor for how long the arbiter has certainly listed no voter, which a
 * restored backup cannot show
 */
public record ArbiterRecord(VoterSet voterSet, boolean seen, Instant confirmedAt, Instant readAt, Duration timeout,
        boolean committed, Duration vacantFor) {

    /**
     * Return whether some member has committed this record. Otherwise it may exist only
     * on a former primary, which shows writes that no standby has received.
     */
    public boolean isProven() {
        return this.seen || this.committed;
    }

    /**
     * Return a copy of a record without voters, for an arbiter that has not been restored
     * for the given time.
     */
    public ArbiterRecord unrestoredFor(Duration time) {
        Duration age = Duration.between(this.confirmedAt, this.readAt);
        return new ArbiterRecord(this.voterSet, this.seen, this.confirmedAt, this.readAt, this.timeout, this.committed,
                (age.compareTo(time) < 0) ? age : time);
    }

    /** Return the record's number, which increases each time the record is replaced. */
    public long number() {
        return this.voterSet.term().ballot();
    }

}
