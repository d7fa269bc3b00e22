package io.processhub.internal.autoconfigure;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.autoconfigure.properties.DurabilityProperties;
import io.processhub.internal.autoconfigure.properties.PropertyValidation;
import io.processhub.internal.hazelcast.TrainingRun;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.runtime.ChildTable;
import io.processhub.internal.runtime.HubStartException;
import io.processhub.internal.runtime.StartupWait;
import io.processhub.internal.store.StateRows;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.store.WriteMonitor;
import io.processhub.internal.store.jdbc.DurableTables;
import io.processhub.internal.store.jdbc.JdbcChildTable;
import io.processhub.internal.store.jdbc.JdbcTransactionalStore;
import io.processhub.internal.store.jdbc.SchemaCheck;
import io.processhub.internal.store.jdbc.dialect.Dialect;
import io.processhub.internal.store.jdbc.dialect.UnsupportedDatabaseException;
import io.processhub.internal.store.jdbc.session.HubConnectionPool;
import io.processhub.internal.store.jdbc.session.SqlExecutor;
import io.processhub.runtime.NotStoredException;
import org.slf4j.Logger;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.PermissionDeniedDataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The application's database and the tables that store durable children.
 *
 * @param source the {@code DataSource} bean
 * @param connections the connections that the stores use
 * @param timeout the timeout for database operations
 * @param hubId the {@code hub_id} of the hub's rows
 */
record DurableDatabase(DataSource source, DataSource connections, DurableTables tables, Duration timeout,
        String hubId) implements DisposableBean {

    static final String PREFIX = "processhub.durability";

    private static final Logger log = EscapingLogger.of(DurableDatabase.class);

    /**
     * Find the database, and create or verify the tables.
     * @throws HubStartException if the database is missing or unusable
     */
    static DurableDatabase prepare(DurabilityProperties properties, String hubId, ObjectProvider<DataSource> databases,
            ListableBeanFactory beans) {
        DataSource database = HubDataSources.select(beans, databases);
        if (database == null) {
            throw noneOf(List.of(beans.getBeanNamesForType(DataSource.class)));
        }
        HubDataSources.reportIfOnlyCandidate(beans);
        HubDataSources.runInitializers(beans);
        DurableTables tables = PropertyValidation.under(PREFIX, properties::toTables);
        Duration limit = PropertyValidation.under(PREFIX, properties::checkedTimeLimit);
        int size = PropertyValidation.under(PREFIX, properties::checkedConnections);
        DataSource connections;
        try (StartupWait _ = StartupWait.begin("for the database of " + PREFIX)) {
            if (shouldCreateSchema(properties, database)) {
                createTables(tables, database);
            }
            boolean dedicated = HubDataSources.isDedicated(database, beans, databases);
            boolean reachable = requireTables(tables, database, dedicated);
            connections = HubDataSources.forStores(database, size, limit, dedicated, tables, reachable);
            if (reachable && connections instanceof HubConnectionPool own) {
                own.awaitFirstConnection();
            }
        }
        catch (UnsupportedDatabaseException ex) {
            throw new HubStartException(PREFIX + ".store is jdbc, but " + ex.getMessage() + ".",
                    "Point the DataSource at a supported database, or set " + PREFIX + ".store to none.", ex);
        }
        catch (PermissionDeniedDataAccessException ex) {
            throw new HubStartException(
                    PREFIX + ".store is jdbc, but the DataSource's user is not allowed to read the tables "
                            + tables.prefix() + "CHILD and " + tables.prefix() + "STATE: " + ex.getMessage() + ".",
                    SchemaCheck.adviseOnSchema(database, tables.prefix() + "CHILD")
                            + "If they are this application's tables, grant select, insert, update and delete.",
                    ex);
        }
        return new DurableDatabase(database, connections, tables, limit,
                TestRows.idForChildren(hubId, database, tables, beans));
    }

    /**
     * Create or check the table of durable entities.
     * @throws HubStartException if the table is missing or may not be read
     */
    void requireEntityTable(DurabilityProperties properties) {
        String table = this.tables.entityTable();
        try (StartupWait _ = StartupWait.begin("for the database of " + PREFIX)) {
            if (shouldCreateSchema(properties, this.source)) {
                this.tables.createForEntities(this.source);
            }
            if (this.tables.isEntityTableMissingFrom(this.source)) {
                throw new HubStartException(
                        "The application has durable entities, but the database has no table " + table + ".",
                        "Set " + PREFIX + ".initialize-schema to always, or create the table with the script"
                                + " io/processhub/durability/entity-*.sql in the ProcessHub jar.");
            }
            SchemaCheck.reportCollation(this.source, table);
            SchemaCheck.reportAlarmIndex(this.source, table);
        }
        catch (PermissionDeniedDataAccessException ex) {
            throw new HubStartException(
                    "The DataSource's user is not allowed to read the table " + table + ": " + ex.getMessage() + ".",
                    SchemaCheck.adviseOnSchema(this.source, table)
                            + "If it is this application's table, grant select, insert, update and delete.",
                    ex);
        }
        catch (DataAccessResourceFailureException | IllegalStateException ex) {
            log.warn("The table {} could not be checked; calls to entities fail until the database is reachable: {}",
                    table, String.valueOf(NestedExceptionUtils.getMostSpecificCause(ex).getMessage()));
        }
    }

    /**
     * Return the rows of states, keys and messages. The application also starts without
     * the tables of the last two.
     */
    StateRows stateRows(DurabilityProperties properties, InstantSource clock, ListableBeanFactory beans,
            WriteMonitor monitor) {
        JdbcTransactionalStore store = new JdbcTransactionalStore(this.connections, this.tables, this.hubId,
                PropertyValidation.under(PREFIX, () -> properties.toTransactions(clock)));
        try (StartupWait _ = StartupWait.begin("for the database of " + PREFIX)) {
            if (shouldCreateSchema(properties, this.source)) {
                createForTransactions(store);
            }
            if (!store.checkInstalled()) {
                log.info("Each child retains at most 1,000 idempotency keys, and messages are unavailable, because {}.",
                        TransactionalStore.NOT_INSTALLED);
            }
        }
        catch (DataAccessException | NotStoredException | IllegalStateException ex) {
            log.warn(
                    "The tables for transactions and messages could not be created or checked. They are used as soon as they are found: {}",
                    FailureText.withRoot(ex));
        }
        TestRows.cleanUpEntities(this, beans);
        return new StateRows(store.states(), store, monitor, clock);
    }

    private void createForTransactions(JdbcTransactionalStore store) {
        try {
            this.tables.createForTransactions(this.source);
        }
        catch (DataAccessException ex) {
            if (!store.checkInstalled()) {
                throw ex;
            }
            log.warn(
                    "Failed to upgrade the table of messages; the hub uses it unchanged. Run failure-*.sql (on MySQL and MariaDB, failure-mysql-v2.sql) from io/processhub/durability in the ProcessHub jar: {}",
                    FailureText.withRoot(ex));
        }
    }

    ChildTable childTable(Set<ChildKey> retainedKeys, WriteMonitor monitor) {
        return new JdbcChildTable(new SqlExecutor(this.connections, this.timeout), this.tables.prefix() + "CHILD",
                this.hubId, retainedKeys, monitor);
    }

    static boolean shouldCreateSchema(DurabilityProperties properties, DataSource database) {
        return switch (properties.initializeSchema()) {
            case EMBEDDED -> DurableTables.isEmbedded(database);
            case ALWAYS -> true;
            case NEVER -> false;
        };
    }

    private static void createTables(DurableTables tables, DataSource database) {
        try {
            tables.create(database);
        }
        catch (DataAccessResourceFailureException | IllegalStateException ex) {
            // A training run usually has no database, and never starts the hub.
            if (!TrainingRun.isActive()) {
                throw ex;
            }
        }
    }

    /** Verify the tables, and return whether the database is reachable. */
    private static boolean requireTables(DurableTables tables, DataSource database, boolean dedicated) {
        boolean missing;
        Dialect dialect;
        Dialect.UnsafeSetting unsafe;
        try {
            missing = tables.isMissingFrom(database);
            dialect = SchemaCheck.dialectOf(database);
            unsafe = dialect.findUnsafeSetting(database);
        }
        catch (PermissionDeniedDataAccessException ex) {
            throw ex;
        }
        catch (DataAccessException | IllegalStateException ex) {
            log.warn("The database for {} is unreachable. Starts and stops are rejected until it responds: {}", PREFIX,
                    String.valueOf(NestedExceptionUtils.getMostSpecificCause(ex).getMessage()));
            return false;
        }
        if (unsafe != null) {
            throw new HubStartException(PREFIX + ".store is jdbc, but " + unsafe.problem() + ".", unsafe.action());
        }
        if (missing) {
            throw new HubStartException(
                    PREFIX + ".store is jdbc, but the database has no table " + tables.prefix() + "CHILD or no table "
                            + tables.prefix() + "STATE.",
                    "Set " + PREFIX + ".initialize-schema to always, or create the tables with the script"
                            + " io/processhub/durability/schema-*.sql in the ProcessHub jar.",
                    null);
        }
        SchemaCheck.reportCollation(database, tables.prefix() + "CHILD");
        SchemaCheck.reportCollation(database, tables.prefix() + "STATE");
        dialect.reportSettings(new JdbcTemplate(database), tables.prefix() + "CHILD");
        if (!dedicated && dialect.hasPooler(database)) {
            log.warn("The hub and the application reach the database through the same pooler, such as PgBouncer."
                    + " If the application's transactions hold all its server connections, the hub can neither save states"
                    + " nor reach its arbiter. Define a DataSource bean with @ProcessHubDataSource that bypasses the"
                    + " pooler, or uses another user or database alias.");
        }
        return true;
    }

    private static HubStartException noneOf(List<String> names) {
        String problem = names.isEmpty() ? "there is no DataSource"
                : "there are several DataSources and none is @Primary: " + String.join(", ", names);
        String action = names.isEmpty()
                ? "Add org.springframework.boot:spring-boot-starter-jdbc and a driver, and set spring.datasource.url;"
                        + " or define a bean of type DataSource; or set " + PREFIX + ".store to none."
                : "Mark one of them with @Primary or @ProcessHubDataSource, or set " + PREFIX + ".store to none.";
        return new HubStartException(PREFIX + ".store is jdbc, but " + problem + ".", action, null);
    }

    @Override
    public void destroy() {
        if (this.connections instanceof HubConnectionPool pool) {
            pool.close();
        }
    }

}
