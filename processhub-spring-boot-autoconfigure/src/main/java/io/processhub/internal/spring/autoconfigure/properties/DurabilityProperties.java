package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;

import io.processhub.internal.Values;
import io.processhub.internal.core.settings.RecoverySettings;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcTransactionalStore;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties for persisting children, so that they survive a restart of all members. They
 * must be the same on all members.
 *
 * @param store Where to persist children so that they survive a restart of all members.
 * Defaults to jdbc with the preset, or with embedded H2 and no cluster settings. Without
 * a database, it must be set for a State or an idempotency key to be accepted.
 * @param initializeSchema When to create or upgrade the tables at application startup.
 * Defaults to always for the database of a container.
 * @param tablePrefix Prefix of the table names. May include a database schema.
 * @param timeLimit Maximum time to wait for the database to persist a start or stop
 * before the operation is rejected. Also the timeout of each response to the hub's other
 * statements. Defaults to 90% of processhub.cluster.silence-timeout.
 * @param connections Maximum number of database connections that the hub opens outside
 * the pool of the DataSource. If 0, the hub borrows connections from that pool.
 * @param checkpointDelay Maximum time for which checkpoints are buffered so that they can
 * be written in batches, in whole seconds. Buffered checkpoints are lost if all members
 * fail at once. If 0, each checkpoint is written before it is considered saved.
 * @param clusterSettle Time that the first members wait for other members after a restart
 * of the whole cluster, before they take over the persisted children.
 * @param recoveryRate Maximum number of persisted children that one member takes over per
 * second after a restart of the whole cluster.
 * @param keyRetention Time for which the database retains idempotency keys, and dead
 * letters that have been compensated. Must be at least one minute.
 * @param transactionIdleTimeout Maximum time between two statements of a child's Spring
 * transaction, unless the transaction has a longer timeout. The database then ends the
 * transaction, so that a frozen member cannot keep its locks.
 */
public record DurabilityProperties(@DefaultValue("none") Store store,
        @DefaultValue("embedded") SchemaInitialization initializeSchema,
        @DefaultValue(DurableTables.PREFIX) String tablePrefix, @Nullable Duration timeLimit,
        @DefaultValue("4") int connections, @DefaultValue("1s") Duration checkpointDelay,
        @DefaultValue("3s") Duration clusterSettle, @DefaultValue("500") int recoveryRate,
        @DefaultValue("24h") Duration keyRetention, @DefaultValue("30s") Duration transactionIdleTimeout) {

    private static final Duration MAX_CHECKPOINT_DELAY = Duration.ofHours(1);

    private static final Duration MAX_TIME_LIMIT = Duration.ofMinutes(1);

    /** Where children are persisted. */
    public enum Store {

        /**
         * Do not persist children. After a restart of all members, only the configured
         * children start.
         */
        NONE,

        /** Persist children in the database of the application's {@code DataSource}. */
        JDBC,

        /**
         * Persist children through the application's {@code RegistryStore},
         * {@code DurableStates} and {@code EntityStore} beans.
         */
        CUSTOM

    }

    /** When the tables are created or upgraded. */
    public enum SchemaInitialization {

        /** Run the schema script only in an embedded database. */
        EMBEDDED,

        /** Run the schema script in any database. */
        ALWAYS,

        /** Never run the schema script. */
        NEVER

    }

    /**
     * Return the settings for taking over persisted children.
     * @throws IllegalArgumentException if a property is invalid
     */
    public RecoverySettings toRecovery() {
        return new RecoverySettings(this.clusterSettle, this.recoveryRate);
    }

    /**
     * Return the tables with the configured prefix.
     * @throws IllegalArgumentException if the prefix is invalid
     */
    public DurableTables toTables() {
        return new DurableTables(this.tablePrefix);
    }

    /**
     * Return the validated checkpoint delay.
     * @throws IllegalArgumentException if it is invalid
     */
    public Duration checkedCheckpointDelay() {
        Values.check(
                !this.checkpointDelay.isNegative() && this.checkpointDelay.toNanosPart() == 0
                        && this.checkpointDelay.compareTo(MAX_CHECKPOINT_DELAY) <= 0,
                "checkpoint-delay", this.checkpointDelay, "whole seconds, at most 1 hour");
        return this.checkpointDelay;
    }

    DurabilityProperties withDefaultTimeLimit(Duration limit) {
        return (this.timeLimit != null) ? this
                : new DurabilityProperties(this.store, this.initializeSchema, this.tablePrefix, limit, this.connections,
                        this.checkpointDelay, this.clusterSettle, this.recoveryRate, this.keyRetention,
                        this.transactionIdleTimeout);
    }

    /**
     * Return the validated database timeout.
     * @throws IllegalArgumentException if it is invalid
     */
    public Duration checkedTimeLimit() {
        if (this.timeLimit == null || !this.timeLimit.isPositive() || this.timeLimit.compareTo(MAX_TIME_LIMIT) > 0) {
            throw new IllegalArgumentException("time-limit: " + this.timeLimit + " (expected: more than 0, at most "
                    + MAX_TIME_LIMIT.toSeconds() + " s)");
        }
        return this.timeLimit;
    }

    /**
     * Return the timeout of a call to the registry map. It outlasts the database's, so
     * that a start is rejected instead of ending with an unknown outcome.
     */
    public Duration registryTimeout() {
        return (this.store == Store.NONE) ? HazelcastRegistryMap.DEFAULT_TIMEOUT
                : Collections.max(List.of(HazelcastRegistryMap.DEFAULT_TIMEOUT, checkedTimeLimit().plusSeconds(5)));
    }

    /**
     * Return the validated number of connections.
     * @throws IllegalArgumentException if it is invalid
     */
    public int checkedConnections() {
        Values.check(this.connections >= 0, "connections", this.connections, "0 or more");
        return this.connections;
    }

    /**
     * Return the settings for transactions and idempotency keys.
     * @throws IllegalArgumentException if a property is invalid
     */
    public JdbcTransactionalStore.Settings toTransactions(InstantSource clock) {
        Values.check(this.keyRetention.toMinutes() >= 1 && this.keyRetention.toDays() <= 3650, "key-retention",
                this.keyRetention, "1 minute to 3650 days");
        Values.check(this.transactionIdleTimeout.toSeconds() >= 1 && this.transactionIdleTimeout.toHours() <= 24,
                "transaction-idle-timeout", this.transactionIdleTimeout, "1 second to 24 hours");
        return new JdbcTransactionalStore.Settings(checkedTimeLimit(), this.transactionIdleTimeout, this.keyRetention,
                clock);
    }

}
