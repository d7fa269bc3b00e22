package io.processhub.internal.spring.autoconfigure;

import javax.sql.DataSource;

import io.processhub.internal.cluster.arbiter.Arbiter;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.spring.autoconfigure.properties.DurabilityProperties;
import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.spring.autoconfigure.properties.PropertyValidation;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcArbiter;
import io.processhub.internal.storage.jdbc.SchemaCheck;
import io.processhub.internal.storage.jdbc.dialect.UnsupportedDatabaseException;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.startup.StartupWait;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessException;
import org.springframework.util.ClassUtils;

/** Creates the arbiter that stores the voter set in the application's database. */
public final class DatabaseArbitration {

    private static final Logger log = EscapingLogger.of(DatabaseArbitration.class);

    private static final String STRATEGY = "processhub.partition-tolerance.strategy";

    private static final String JDBC = "org.springframework.jdbc.core.JdbcTemplate";

    private DatabaseArbitration() {
    }

    /**
     * Return the hub's arbiter, or {@link Arbiter#NONE} if its strategy does not use one.
     * @throws HubStartException if an arbiter is needed and the database is missing or
     * unusable
     */
    public static Arbiter of(ProcessHubProperties properties, HubSettings settings, ListableBeanFactory beans) {
        if (settings.partitionTolerance().arbiterOutage().isEmpty()) {
            return Arbiter.NONE;
        }
        ClassLoader classes = ClassUtils.getDefaultClassLoader();
        if (!ClassUtils.isPresent(JDBC, classes)) {
            throw startFailure("Spring JDBC is not on the class path",
                    "Add org.springframework.boot:spring-boot-starter-jdbc to the application's dependencies", null);
        }
        return Jdbc.arbiter(properties.durability(), settings, beans);
    }

    private static HubStartException startFailure(String problem, String action, @Nullable Throwable cause) {
        return new HubStartException(STRATEGY + " uses a database as arbiter, but " + problem + ".",
                action + ", or choose another strategy.", cause);
    }

    /**
     * Holds the code that needs Spring JDBC, so that the outer class loads without that
     * optional dependency.
     */
    private static final class Jdbc {

        static Arbiter arbiter(DurabilityProperties properties, HubSettings settings, ListableBeanFactory beans) {
            DataSource database = HubDataSources.select(beans, beans.getBeanProvider(DataSource.class));
            if (database == null) {
                throw new HubStartException(
                        STRATEGY + " uses a database as arbiter, but " + HubDataSources.describeAbsence(beans) + ".",
                        StartupChecks.adviseOnDataSource(beans) + " Alternatively, choose another strategy.");
            }
            HubDataSources.runInitializers(beans);
            DurableTables tables = PropertyValidation.under(DurableDatabase.PREFIX, properties::toTables);
            boolean answers = prepare(properties, tables, database);
            // The members of a test share their JVM.
            if (answers && !TestRows.isIsolated(beans) && DurableTables.isEmbedded(database)) {
                log.warn("The arbiter database for {} is embedded, so other members cannot reach it. Run a single"
                        + " member or configure a shared database.", STRATEGY);
            }
            DataSource connections = HubDataSources.forArbiter(database, tables, answers);
            return new JdbcArbiter(connections, PrimaryServer.of(database), tables,
                    TestRows.idForArbiter(settings.hubId(), database, tables, beans),
                    PropertyValidation.under(DurableDatabase.PREFIX, properties::checkedTimeLimit),
                    connections != database);
        }

        /** Create or verify the tables, and return whether the database is reachable. */
        private static boolean prepare(DurabilityProperties properties, DurableTables tables, DataSource database) {
            try (StartupWait _ = StartupWait.begin("for the database of " + STRATEGY)) {
                new DatabaseSchema(database, tables).prepare(properties);
                SchemaCheck.reportCollation(database, tables.arbiterTable());
                return true;
            }
            catch (UnsupportedDatabaseException ex) {
                throw startFailure(String.valueOf(ex.getMessage()), "Point the DataSource at a supported database", ex);
            }
            catch (DataAccessException | IllegalStateException ex) {
                log.warn("Failed to create or read the table for {}. No children run until it is writable: {}",
                        STRATEGY, String.valueOf(NestedExceptionUtils.getMostSpecificCause(ex).getMessage()));
                return false;
            }
        }

    }

}
