package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.hazelcast.TrainingRun;
import io.processhub.internal.spring.autoconfigure.properties.DurabilityProperties;
import io.processhub.internal.spring.autoconfigure.properties.PropertyValidation;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcChildTable;
import io.processhub.internal.storage.jdbc.JdbcOwnership;
import io.processhub.internal.storage.jdbc.JdbcTransactionalStore;
import io.processhub.internal.storage.jdbc.SchemaCheck;
import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.UnsupportedDatabaseException;
import io.processhub.internal.storage.jdbc.session.HubConnectionPool;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.StateRows;
import io.processhub.internal.storage.store.WriteMonitor;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.startup.StartupWait;
import io.processhub.runtime.NotStoredException;
import org.slf4j.Logger;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The application's database and the tables that store durable children.
 */
final class DurableDatabase implements DisposableBean {

    static final String PREFIX = "processhub.durability";

    private static final Logger log = EscapingLogger.of(DurableDatabase.class);

    private final DataSource source;

    private final DataSource connections;

    private final DurableTables tables;

    private final Duration timeout;

    private final String hubId;

    /**
     * Create an instance.
     * @param source the {@code DataSource} bean
     * @param connections the connections that the stores use
     * @param timeout the timeout for database operations
     * @param hubId the {@code hub_id} of the hub's rows
     */
    DurableDatabase(DataSource source, DataSource connections, DurableTables tables, Duration timeout, String hubId) {
        this.source = source;
        this.connections = connections;
        this.tables = tables;
        this.timeout = timeout;
        this.hubId = hubId;
    }

    DataSource source() {
        return this.source;
    }

    DataSource connections() {
        return this.connections;
    }

    DurableTables tables() {
        return this.tables;
    }

    Duration timeout() {
        return this.timeout;
    }

    String hubId() {
        return this.hubId;
    }

    /**
     * Find the database, and create or verify the tables.
     * @throws HubStartException if the database is missing or unusable
     */
    static DurableDatabase prepare(DurabilityProperties properties, String hubId, ObjectProvider<DataSource> databases,
            ListableBeanFactory beans) {
        DataSource database = HubDataSources.select(beans, databases);
        if (database == null) {
            throw new HubStartException(PREFIX + ".store is jdbc, but " + HubDataSources.describeAbsence(beans) + ".",
                    StartupChecks.adviseOnDataSource(beans) + DatabaseSchema.WITHOUT_DATABASE);
        }
        HubDataSources.reportIfOnlyCandidate(beans);
        DurableTables tables = PropertyValidation.under(PREFIX, properties::toTables);
        if (!TrainingRun.isActive()) {
            // Only the database shows whose hub this is, and which members are running.
            new DatabaseSchema(database, tables).awaitDatabase();
        }
        HubDataSources.runInitializers(beans);
        Duration limit = PropertyValidation.under(PREFIX, properties::checkedTimeLimit);
        int size = PropertyValidation.under(PREFIX, properties::checkedConnections);
        DataSource connections;
        try (StartupWait _ = StartupWait.begin("for the database of " + PREFIX)) {
            boolean dedicated = HubDataSources.isDedicated(database, beans, databases);
            boolean reachable = requireTables(properties, tables, database, dedicated);
            connections = HubDataSources.forStores(database, size, limit, dedicated, tables, reachable);
            if (reachable && connections instanceof HubConnectionPool own) {
                own.awaitFirstConnection();
            }
        }
        catch (UnsupportedDatabaseException ex) {
            throw new HubStartException(PREFIX + ".store is jdbc, but " + ex.getMessage() + ".",
                    "Point the DataSource at a supported database, or set " + PREFIX + ".store to none.", ex);
        }
        return new DurableDatabase(database, connections, tables, limit,
                TestRows.idForChildren(hubId, database, tables, beans));
    }

    /** Return whether this member runs on a database that other processes can use. */
    boolean isShared() {
        return !TrainingRun.isActive() && !DurableTables.isEmbedded(this.connections);
    }

    JdbcOwnership ownership() {
        return new JdbcOwnership(new SqlExecutor(this.connections, this.timeout), this.tables.prefix() + "STATE");
    }

    /** Return the rows of states, keys and messages. */
    StateRows stateRows(DurabilityProperties properties, InstantSource clock, ListableBeanFactory beans,
            WriteMonitor monitor) {
        JdbcTransactionalStore store = new JdbcTransactionalStore(this.connections, this.tables, this.hubId,
                PropertyValidation.under(PREFIX, () -> properties.toTransactions(clock)));
        try (StartupWait _ = StartupWait.begin("for the database of " + PREFIX)) {
            store.requireSchema();
        }
        catch (NotStoredException | IllegalStateException ex) {
            log.debug("Failed to verify the tables; will retry when the hub uses them.", ex);
        }
        TestRows.cleanUpEntities(this, beans);
        return new StateRows(store.states(), store, monitor, clock);
    }

    ChildTable childTable(Set<ChildKey> retainedKeys, WriteMonitor monitor) {
        return new JdbcChildTable(new SqlExecutor(this.connections, this.timeout), this.tables.prefix() + "CHILD",
                this.hubId, retainedKeys, monitor);
    }

    /** Create or verify the tables, and return whether the database is reachable. */
    private static boolean requireTables(DurabilityProperties properties, DurableTables tables, DataSource database,
            boolean dedicated) {
        Dialect dialect;
        Dialect.UnsafeSetting unsafe;
        try {
            new DatabaseSchema(database, tables).prepare(properties);
            dialect = SchemaCheck.dialectOf(database);
            unsafe = dialect.findUnsafeSetting(database);
        }
        catch (DataAccessException | IllegalStateException ex) {
            // Nothing would create the tables later. A training run never starts the hub.
            if (properties.initializeSchema() == DurabilityProperties.SchemaInitialization.ALWAYS
                    && !TrainingRun.isActive()) {
                throw ex;
            }
            log.warn("The database for {} is unreachable. Starts and stops are rejected until it responds: {}", PREFIX,
                    String.valueOf(NestedExceptionUtils.getMostSpecificCause(ex).getMessage()));
            return false;
        }
        if (unsafe != null) {
            throw new HubStartException(PREFIX + ".store is jdbc, but " + unsafe.problem() + ".", unsafe.action());
        }
        SchemaCheck.reportCollation(database, tables.prefix() + "CHILD");
        SchemaCheck.reportCollation(database, tables.prefix() + "STATE");
        SchemaCheck.reportCollation(database, tables.entityTable());
        SchemaCheck.reportAlarmIndex(database, tables.entityTable());
        dialect.reportSettings(new JdbcTemplate(database), tables.prefix() + "CHILD");
        if (!dedicated && dialect.hasPooler(database)) {
            log.warn("The hub and the application reach the database through the same pooler, such as PgBouncer."
                    + " If the application's transactions hold all its server connections, the hub can neither save states"
                    + " nor reach its arbiter. Define a DataSource bean with @ProcessHubDataSource that bypasses the"
                    + " pooler, or uses another user or database alias.");
        }
        return true;
    }

    @Override
    public void destroy() {
        if (this.connections instanceof HubConnectionPool pool) {
            pool.close();
        }
    }

}
