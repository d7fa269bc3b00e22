package io.processhub.internal.protocol;

import java.time.Duration;
import java.time.Instant;

/**
 * What an arbiter outside the cluster has decided last: who votes.
 *
 * @param electorate who votes; nobody if all have left
 * @param seen whether one of those who vote has confirmed it since it was made, so that
 * nobody can still go by the one before
 * @param confirmedAt when it was made or last confirmed, by the arbiter's clock; every
 * confirmation changes this value
 * @param at when it was read, by the same clock, which may have stepped in between
 * @param timeout how long after the last write all leases end unless the ruling is
 * confirmed again; zero if the strategy's outage time applies
 */
public record ArbiterRecord(VoterSet electorate, boolean seen, Instant confirmedAt, Instant at, Duration timeout) {

    /** Grows with every ruling. */
    public long number() {
        return this.electorate.term().ballot();
    }

}
