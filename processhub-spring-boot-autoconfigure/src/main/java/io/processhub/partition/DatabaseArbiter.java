package io.processhub.partition;

import java.time.Duration;
import java.util.Optional;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.Values;

/**
 * {@link PartitionToleranceStrategy} that uses a database as arbiter. The database holds
 * the list of voters. A voter renews its lease from all voters, or else by a commit to
 * that list. If a network partition outlasts {@code processhub.cluster.silence-timeout},
 * each side tries to remove the other side from that list. The side that succeeds first
 * continues, and the other side stops its children. The strategy works with any number of
 * members, including one or two.
 * <p>
 * <strong>Warning:</strong> if the database loses its most recent writes, for example in
 * a failover to an asynchronous replica, both sides of a partition may continue. Use
 * synchronous replication.
 * <p>
 * The larger side normally continues, because the smaller one waits longer before it
 * evicts. An evicted member stops its children when it learns of the eviction, and they
 * are inactive once its lease has expired. Members measure time with their own clocks, so
 * a step of the database's clock does not affect running members.
 * <p>
 * With HikariCP, the arbiter's two connections are opened outside the pool, so an
 * exhausted pool causes no delay. They use the pool's driver, driver properties, catalog,
 * schema and {@code connection-init-sql}, and the current credentials for every
 * reconnect.
 * <p>
 * A proxy or wrapper around HikariCP is bypassed only if a check at startup passes: both
 * connections must have the same database, user, catalog and schema, and the arbiter's
 * table must be readable. The check fails if the database is down. If it fails, and with
 * any other {@code DataSource}, one connection is borrowed permanently. If that breaks
 * while the pool is exhausted, the database counts as unreachable until the pool provides
 * another.
 * <p>
 * A request that fails or has no effect is retried after a quarter of a lease duration.
 * The delay doubles up to one lease duration.
 *
 * <h2>Rare cases</h2>
 * <ul>
 * <li>A member's children wait if another member and the database are slow at the same
 * time.</li>
 * <li>If two members cannot reach each other but both reach a third, the children of one
 * may stay down or restart until the network recovers.</li>
 * <li>Successors of killed members need not wait for the outage timeout if you call
 * {@code resetClusterSize}. Members that restart on the same machines and addresses
 * resume within seconds, if they are alone or have kept their {@code java.io.tmpdir}.
 * After a graceful shutdown, successors wait only if the last member could not record its
 * departure.</li>
 * <li>An evicted member rejoins before its states in memory are merged. A child whose
 * copies were all on evicted members can therefore start empty, even on its former
 * member. It loses its new changes when the earlier state returns.</li>
 * </ul>
 *
 * @param outage how long connected members continue while the database is unreachable, 10
 * s to 1 day. A member that is not a voter and cannot reach any voter waits equally long
 * before it replaces them. While a member that was removed for not responding is expected
 * to return, the timeout is three lease durations instead, or
 * {@code processhub.partition-tolerance.database.lone-outage} if that is set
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
