package io.processhub.internal.spring.autoconfigure;

import java.sql.SQLException;
import java.time.Duration;

import javax.sql.DataSource;

import io.processhub.internal.spring.autoconfigure.properties.DurabilityProperties;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.SchemaCheck;
import io.processhub.internal.storage.jdbc.dialect.SqlFailure;
import io.processhub.internal.storage.jdbc.session.ServerSessions;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.startup.StartupWait;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.PermissionDeniedDataAccessException;
import org.springframework.jdbc.datasource.init.ScriptException;

/** Creates or verifies the hub's tables at startup, for every feature that uses one. */
final class DatabaseSchema {

    /** The advice for an application that has got the preset without asking for it. */
    static final String WITHOUT_DATABASE = " If the hub should not use the database, set processhub.durability.store"
            + " to none, and do not set processhub.preset.";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

    private final DataSource database;

    private final DurableTables tables;

    DatabaseSchema(DataSource database, DurableTables tables) {
        this.database = database;
        this.tables = tables;
    }

    DurableTables tables() {
        return this.tables;
    }

    /**
     * Wait for the database, which may be starting together with the application, and
     * return its URL.
     */
    String awaitDatabase() {
        try (StartupWait wait = StartupWait.begin("for the database (up to 30 s)")) {
            return ServerSessions.connect(this.database, CONNECT_TIMEOUT, Duration.ofSeconds(1),
                    (ex) -> SqlFailure.STARTING.matches(ex) && !wait.isInterrupted(), (connection) -> {
                        try (connection) {
                            return String.valueOf(connection.getMetaData().getURL());
                        }
                    });
        }
        catch (SQLException ex) {
            throw new HubStartException(
                    "This member needs the database to join its cluster, but cannot connect: "
                            + FailureText.withRoot(ex),
                    adviseOn(ex, "Check that the database is running, and the spring.datasource properties."), ex);
        }
    }

    /** Return the given advice, unless the server has run out of connections. */
    static String adviseOn(Exception failure, String otherwise) {
        return SqlFailure.TOO_MANY_CONNECTIONS.isCauseOf(failure)
                ? "Raise the connection limit of the server or its user, or lower spring.datasource.hikari.maximum-pool-size."
                        + " Each member opens up to twelve connections besides those of that pool."
                : otherwise;
    }

    /**
     * Require the complete schema, and create or upgrade it if the properties allow that.
     * Otherwise, nothing is changed.
     * @throws HubStartException if the schema remains incomplete, or may not be read
     * @see DurableTables#isComplete
     */
    void prepare(DurabilityProperties properties) {
        try {
            if (this.tables.isComplete(this.database)) {
                return;
            }
            if (!mayRunScript(properties)) {
                throw new HubStartException(
                        "The ProcessHub tables are missing or outdated: the database lacks "
                                + String.join(", ", this.tables.findMissing(this.database)) + ". The script " + script()
                                + " in the ProcessHub jar creates or upgrades them.",
                        adviseOnScript() + " Alternatively, set processhub.durability.initialize-schema to always."
                                + " If members are running without these tables, stop them all first."
                                + WITHOUT_DATABASE);
            }
            this.tables.create(this.database);
        }
        catch (PermissionDeniedDataAccessException ex) {
            throw new HubStartException(
                    "The DataSource's user is not allowed to read the ProcessHub tables: " + ex.getMessage() + ".",
                    adviseOnSchema() + "Grant select, insert, update and delete on all tables that " + script()
                            + " creates.",
                    ex);
        }
        catch (ScriptException ex) {
            throw new HubStartException(
                    "Failed to create or upgrade the ProcessHub tables with " + script() + ": "
                            + NestedExceptionUtils.getMostSpecificCause(ex).getMessage(),
                    adviseOnSchema()
                            + "Run that script from the ProcessHub jar as a user with DDL rights, on a writable"
                            + " database, when no backup or long transaction is using the tables.",
                    ex);
        }
    }

    String memberTable() {
        return this.tables.prefix() + "MEMBER";
    }

    private boolean mayRunScript(DurabilityProperties properties) {
        return switch (properties.initializeSchema()) {
            case EMBEDDED -> DurableTables.isEmbedded(this.database);
            case ALWAYS -> true;
            case NEVER -> false;
        };
    }

    private String script() {
        return SchemaCheck.dialectOf(this.database).script();
    }

    private String adviseOnScript() {
        if (!this.tables.prefix().equalsIgnoreCase(DurableTables.PREFIX)) {
            return "The script ignores processhub.durability.table-prefix. Copy it into a migration of your own, and"
                    + " change its names or schema.";
        }
        return "Run that script manually, or as an sqlFile with Liquibase. With Flyway, add classpath:io/processhub/flyway/"
                + SchemaCheck.dialectOf(this.database).vendor()
                + " to spring.flyway.callback-locations if that is set, and otherwise to spring.flyway.locations.";
    }

    private String adviseOnSchema() {
        return SchemaCheck.adviseOnSchema(this.database, this.tables.prefix() + "CHILD");
    }

}
