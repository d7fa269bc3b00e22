package io.processhub.partition;

import java.time.Duration;
import java.util.Optional;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.Values;

/**
 * {@link PartitionToleranceStrategy} that uses a database as arbiter. The database holds
 * the list of voters. If a network partition outlasts {@code
 * processhub.cluster.silence-timeout}, each side tries to remove the other side from that
 * list. The side that succeeds first continues, and the other side stops its children.
 * The strategy works with any number of members, including one or two.
 * <p>
 * <strong>Warning:</strong> if the database loses its most recent writes, for example in
 * a failover to an asynchronous replica, both sides of a partition may continue. Use
 * synchronous replication.
 * <p>
 * {@code docs/reference/partition-tolerance.md#using-a-database-as-arbiter} has the exact
 * rules.
 *
 * @param outage how long connected members continue while the database is unreachable, 10
 * s to 1 day
 */
public record DatabaseArbiter(Duration outage) implements PartitionToleranceStrategy {

    private static final Duration MIN_OUTAGE = Duration.ofSeconds(10);

    private static final Duration MAX_OUTAGE = Duration.ofDays(1);

    /**
     * Create a strategy with the given outage tolerance.
     * @throws IllegalArgumentException if {@code outage} is out of range
     */
    public DatabaseArbiter {
        Values.check(outage.compareTo(MIN_OUTAGE) >= 0 && outage.compareTo(MAX_OUTAGE) <= 0, "outage", outage,
                "10 s to 1 day");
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
