package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.util.Optional;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.Values;

/**
 * The database strategy with a shorter timeout for a voter that is alone, so that a
 * successor can replace it soon.
 *
 * @param outage how long several connected voters continue without the database
 * @param loneOutage how long the only voter does
 */
public record LoneVoterArbiter(Duration outage, Duration loneOutage) implements PartitionToleranceStrategy {

    public LoneVoterArbiter {
        Values.check(loneOutage.isPositive() && loneOutage.compareTo(outage) <= 0, "lone-outage", loneOutage,
                "more than 0, at most the outage of " + outage);
    }

    @Override
    public int quorum(int members) {
        return members;
    }

    @Override
    public Optional<Duration> arbiterOutage() {
        return Optional.of(this.outage);
    }

}
