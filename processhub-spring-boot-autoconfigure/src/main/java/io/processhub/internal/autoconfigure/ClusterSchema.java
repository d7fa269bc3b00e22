package io.processhub.internal.autoconfigure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import io.processhub.internal.autoconfigure.properties.DurabilityProperties;
import io.processhub.internal.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.runtime.HubStartException;
import io.processhub.internal.runtime.StartupWait;
import io.processhub.internal.store.jdbc.DurableTables;
import io.processhub.internal.store.jdbc.SchemaCheck;
import io.processhub.internal.store.jdbc.dialect.Dialect;
import io.processhub.internal.store.jdbc.dialect.SqlFailure;
import io.processhub.internal.store.jdbc.session.ServerSessions;

import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/**
 * Creates or checks the tables that a member needs before it joins a cluster through the
 * database.
 */
record ClusterSchema(DataSource database, DurableTables tables) {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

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
                    "Check that the database is running, and the spring.datasource properties.", ex);
        }
    }

    /**
     * Create the member table if the properties allow that. The hubs then create the
     * others. Otherwise, report all missing tables at once.
     */
    void prepare(ProcessHubProperties properties) {
        Dialect dialect = SchemaCheck.dialectOf(this.database);
        if (DurableDatabase.shouldCreateSchema(properties.durability(), this.database)) {
            createMemberTable(dialect);
            return;
        }
        List<String> needed = new ArrayList<>(List.of("MEMBER"));
        if (properties.partitionTolerance().strategy().equals("database")) {
            needed.add("RULING");
        }
        if (properties.preset() == ProcessHubProperties.Preset.DATABASE
                && properties.durability().store() == DurabilityProperties.Store.JDBC) {
            needed.addAll(List.of("CHILD", "STATE", "ENTITY", "KEY", "MESSAGE"));
        }
        List<String> missing = needed.stream().map(this.tables.prefix()::concat).filter(this::isMissing).toList();
        if (!missing.isEmpty()) {
            String vendor = dialect.vendor();
            String script = "io/processhub/schema/" + vendor + "/R__processhub.sql";
            String action = this.tables.prefix().equalsIgnoreCase(DurableTables.PREFIX)
                    ? "Add classpath:io/processhub/flyway/" + vendor
                            + " to spring.flyway.callback-locations if that is set, and otherwise to spring.flyway.locations. With Liquibase, run "
                            + script + " as an sqlFile."
                    : "The scripts for Flyway and Liquibase ignore processhub.durability.table-prefix. Copy " + script
                            + " into a migration of your own, and change its names or schema.";
            throw new HubStartException("The database lacks the tables " + missing + ", or its user may not read them.",
                    SchemaCheck.adviseOnSchema(this.database, missing.getFirst()) + action
                            + " Alternatively, set processhub.durability.initialize-schema to always.");
        }
    }

    String memberTable() {
        return this.tables.prefix() + "MEMBER";
    }

    private void createMemberTable(Dialect dialect) {
        if (!isMissing(memberTable())) {
            return;
        }
        try {
            String script = new ClassPathResource("io/processhub/durability/" + dialect.script("member"))
                .getContentAsString(StandardCharsets.UTF_8);
            new ResourceDatabasePopulator(new ByteArrayResource(
                    script.replace(DurableTables.PREFIX, this.tables.prefix()).getBytes(StandardCharsets.UTF_8)))
                .execute(this.database);
        }
        catch (IOException | DataAccessException ex) {
            // PostgreSQL fails if another member creates the table at the same time.
            if (isMissing(memberTable())) {
                throw new HubStartException(
                        "Failed to create or read the table " + memberTable() + ": " + FailureText.withRoot(ex),
                        SchemaCheck.adviseOnSchema(this.database, memberTable())
                                + "Connect to a writable database, and check the privileges of its user.",
                        ex);
            }
        }
    }

    private boolean isMissing(String table) {
        try {
            new JdbcTemplate(this.database).queryForList("select 1 from " + table + " where 1 = 0");
            return false;
        }
        catch (BadSqlGrammarException ex) {
            return true;
        }
    }

}
