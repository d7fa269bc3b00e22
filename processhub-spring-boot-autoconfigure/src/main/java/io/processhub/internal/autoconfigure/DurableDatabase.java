package io.processhub.internal.autoconfigure;

import java.time.Duration;
import java.util.List;

import javax.sql.DataSource;

import io.processhub.durability.DurableTables;
import io.processhub.durability.UnsupportedDatabaseException;
import io.processhub.internal.autoconfigure.properties.DurabilityProperties;
import io.processhub.internal.autoconfigure.properties.Setting;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.HubStartException;
import io.processhub.internal.runtime.StartupWait;
import org.slf4j.Logger;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.PermissionDeniedDataAccessException;
import org.springframework.jdbc.core.JdbcOperations;

/**
 * The application's database, with the tables.
 *
 * @param source where it is
 * @param tables which tables
 * @param timeLimit how long it may take
 * @param hubId the {@code hub_id} of the hub's rows
 */
record DurableDatabase(DataSource source, DurableTables tables, Duration timeLimit, String hubId) {

    static final String PREFIX = "processhub.durability";

    private static final Logger log = EscapingLogger.of(DurableDatabase.class);

    /**
     * Finds the database and makes sure that it has the tables.
     * @throws HubStartException if there is none, or it cannot be used
     */
    static DurableDatabase prepare(DurabilityProperties properties, String hubId, ObjectProvider<DataSource> databases,
            ListableBeanFactory beans) {
        DataSource database = databases.getIfUnique();
        if (database == null) {
            throw noneOf(List.of(beans.getBeanNamesForType(DataSource.class)));
        }
        // Flyway, Liquibase or spring.sql.init may make the tables: Boot lets them do so
        // before it gives out whatever talks JDBC
        beans.getBeanProvider(JdbcOperations.class).forEach((any) -> {
        });
        DurableTables tables = Setting.under(PREFIX, properties::toTables);
        Duration limit = Setting.under(PREFIX, properties::checkedTimeLimit);
        try (StartupWait _ = StartupWait.begin("for the database of " + PREFIX)) {
            if (isCreated(properties, database)) {
                tables.create(database);
            }
            requireTables(tables, database);
        }
        catch (UnsupportedDatabaseException ex) {
            throw new HubStartException(PREFIX + ".store is jdbc: " + ex.getMessage() + ".",
                    "Let the DataSource name another database, or set " + PREFIX + ".store to none.", ex);
        }
        catch (PermissionDeniedDataAccessException ex) {
            throw new HubStartException(
                    PREFIX + ".store is jdbc, and the database does not let the user of the DataSource read the tables "
                            + tables.prefix() + "CHILD and " + tables.prefix() + "STATE: " + ex.getMessage() + ".",
                    "Grant this user select, insert, update and delete on both tables.", ex);
        }
        return new DurableDatabase(database, tables, limit, TestRows.idForChildren(hubId, database, tables, beans));
    }

    static boolean isCreated(DurabilityProperties properties, DataSource database) {
        return switch (properties.initializeSchema()) {
            case EMBEDDED -> DurableTables.isEmbedded(database);
            case ALWAYS -> true;
            case NEVER -> false;
        };
    }

    private static void requireTables(DurableTables tables, DataSource database) {
        boolean missing;
        try {
            missing = tables.isMissingFrom(database);
        }
        catch (PermissionDeniedDataAccessException ex) {
            throw ex;
        }
        catch (DataAccessException | IllegalStateException ex) {
            log.warn("the database of {} does not answer: starts and stops are refused until it does ({})", PREFIX,
                    String.valueOf(NestedExceptionUtils.getMostSpecificCause(ex).getMessage()));
            return;
        }
        if (missing) {
            throw new HubStartException(
                    PREFIX + ".store is jdbc, and the database has no table " + tables.prefix() + "CHILD or no table "
                            + tables.prefix() + "STATE.",
                    "Set " + PREFIX + ".initialize-schema to always, or create the tables by the script"
                            + " io/processhub/durability/schema-*.sql in the jar of this library.",
                    null);
        }
    }

    private static HubStartException noneOf(List<String> names) {
        String problem = names.isEmpty() ? "there is no DataSource"
                : "there are several DataSources, of which none is @Primary: " + String.join(", ", names);
        String action = names.isEmpty()
                ? "Add org.springframework.boot:spring-boot-starter-jdbc and a driver, and set spring.datasource.url;"
                        + " or define a bean of type DataSource; or set " + PREFIX + ".store to none."
                : "Mark one of them with @Primary, or set " + PREFIX + ".store to none.";
        return new HubStartException(PREFIX + ".store is jdbc, and " + problem + ".", action, null);
    }

}
