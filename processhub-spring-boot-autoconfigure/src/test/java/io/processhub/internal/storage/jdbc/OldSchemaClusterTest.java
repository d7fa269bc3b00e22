package io.processhub.internal.storage.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ProcessHubTemplate;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.H2Databases;
import io.processhub.support.Schemas;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import io.processhub.test.TestClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import stored.Stored;
import stored.Stored.WalletApi;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.ColumnMapRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowMapperResultSetExtractor;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.THROWABLE;
import static org.awaitility.Awaitility.await;

/** Starts a member on the tables of an earlier version, before the script has run. */
@Tag("database")
@Tag("upgrades")
class OldSchemaClusterTest {

    private static final String STORE = "processhub.durability.store=jdbc";

    private static final String ALWAYS = "processhub.durability.initialize-schema=always";

    @ParameterizedTest
    @ValueSource(strings = { "38d1d94", "244d26c", "932fd9df", "c429e318", "e946f6d5" })
    void oldH2SchemaFailsStartupUntilTheScriptHasRun(String release) {
        verifyRejection(release, h2(), h2());
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = { "c212cecf", "1193e669" })
    void oldPostgresSchemaFailsStartupUntilTheScriptHasRun(String release) {
        try (TestDatabase old = TestDatabase.postgres(); TestDatabase empty = TestDatabase.postgres()) {
            verifyRejection(release, old.database(), empty.database());
        }
    }

    private static void verifyRejection(String release, DataSource database, DataSource empty) {
        Schemas.restore(release, database);
        assertRejected(database, database, STORE);

        Schemas.runScript(database);
        Schemas.runScript(empty);
        assertThat(structure(database)).isEqualTo(structure(empty));
    }

    @Tag("variation")
    @ParameterizedTest
    @ValueSource(
            strings = { "processhub.partition-tolerance.strategy=database", "processhub.cluster.join.mode=database" })
    void featureThatUsesOneTableRequiresAll(String feature) {
        DataSource database = h2();
        Schemas.restore("e946f6d5", database);
        assertRejected(database, database, feature);
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = { "h2", "postgresql", "mysql" })
    void userWithoutDdlRightsStartsOnlyAfterTheOwnerHasRunTheScript(String vendor) {
        String grant = "grant select, insert, update, delete on ";
        if (vendor.equals("h2")) {
            DriverManagerDataSource owner = h2();
            verifyWithoutDdlRights(owner, new DriverManagerDataSource(owner.getUrl().split(";")[0], "no_ddl", "x"),
                    "create user no_ddl password 'x'", grant + "schema public to no_ddl");
            return;
        }
        boolean postgres = vendor.equals("postgresql");
        try (TestDatabase server = postgres ? TestDatabase.postgres() : TestDatabase.mySql()) {
            verifyWithoutDdlRights(server.database(),
                    new DriverManagerDataSource(server.url().replaceAll("user=\\w+", "user=no_ddl")),
                    "create user no_ddl", grant + (postgres ? "all tables in schema public" : "*") + " to no_ddl");
        }
    }

    private static void verifyWithoutDdlRights(DataSource owner, DataSource user, String... grants) {
        Schemas.runScript(owner);
        JdbcTemplate jdbc = new JdbcTemplate(owner);
        jdbc.execute("alter table PROCESSHUB_MESSAGE drop column last_attempt");
        List.of(grants).forEach(jdbc::execute);
        assertRejected(user, owner, STORE, ALWAYS);

        Schemas.runScript(owner);
        runner(user, STORE, ALWAYS).run((context) -> await().ignoreExceptions()
            .until(() -> context.getBean(ProcessHubTemplate.class).entity(WalletApi.class, "a").add(0) == 0));
    }

    @Test
    @Tag("extended")
    void memberThatStartsDuringAnOutageWaitsAndThenNamesTheScript() {
        DataSource database = h2();
        Schemas.restore("932fd9df", database);
        AtomicInteger attempts = new AtomicInteger();
        DataSource interrupted = new DelegatingDataSource(database) {
            @Override
            public Connection getConnection() throws SQLException {
                if (attempts.incrementAndGet() <= 2) {
                    throw new SQLException("Connection refused", "08001");
                }
                return super.getConnection();
            }
        };
        assertRejected(interrupted, database, STORE);
    }

    private static void assertRejected(DataSource user, DataSource owner, String... properties) {
        List<String> before = content(owner);
        runner(user, properties).run((context) -> assertThat(
                Stream.iterate(context.getStartupFailure(), Objects::nonNull, Throwable::getCause))
            .filteredOn(HubStartException.class::isInstance)
            .singleElement(THROWABLE)
            .hasMessageContaining(Schemas.script(owner)));
        assertThat(content(owner)).isEqualTo(before);
    }

    private static ApplicationContextRunner runner(DataSource database, String... properties) {
        return new ApplicationContextRunner().withUserConfiguration(Stored.Application.class, Stored.WithState.class)
            .withBean(DataSource.class, () -> database)
            .withBean(Clock.class, () -> new TestClock(Instant.parse("2026-12-27T12:00:00Z")))
            .withPropertyValues(new TestCluster().properties("processhub.hub-id=stored",
                    "processhub.cluster.join.mode=single", "processhub.durability.initialize-schema=never",
                    "processhub.durability.cluster-settle=100ms"))
            .withPropertyValues(properties);
    }

    private static DriverManagerDataSource h2() {
        return new DriverManagerDataSource(H2Databases.url(), "sa", "");
    }

    /** Return the structure and all rows. */
    private static List<String> content(DataSource database) {
        List<String> content = new ArrayList<>(structure(database));
        for (String table : tables(database)) {
            new JdbcTemplate(database).queryForList("select * from " + table)
                .forEach((row) -> content.add(Arrays.deepToString(row.values().toArray())));
        }
        return content;
    }

    /** Return the columns and the indexes. */
    private static List<String> structure(DataSource database) {
        List<String> structure = new ArrayList<>();
        for (String table : tables(database)) {
            structure.addAll(describe(database, (about, catalog) -> about.getColumns(catalog, null, table, null),
                    "TABLE_NAME", "COLUMN_NAME", "TYPE_NAME", "COLUMN_SIZE", "IS_NULLABLE"));
            structure
                .addAll(describe(database, (about, catalog) -> about.getIndexInfo(catalog, null, table, false, true),
                        "TABLE_NAME", "COLUMN_NAME", "ORDINAL_POSITION", "NON_UNIQUE"));
        }
        return structure.stream().sorted().toList();
    }

    private static List<String> tables(DataSource database) {
        return describe(database, (about, catalog) -> about.getTables(catalog, null, null, new String[] { "TABLE" }),
                "TABLE_NAME")
            .stream()
            .filter((name) -> name.toUpperCase(Locale.ROOT).startsWith(DurableTables.PREFIX))
            .toList();
    }

    private static List<String> describe(DataSource database, MetaDataQuery query, String... columns) {
        return new JdbcTemplate(database).execute((Connection connection) -> {
            try (ResultSet rows = query.run(connection.getMetaData(), connection.getCatalog())) {
                return new RowMapperResultSetExtractor<>(new ColumnMapRowMapper()).extractData(rows)
                    .stream()
                    .map((row) -> Stream.of(columns)
                        .map(row::get)
                        .map(String::valueOf)
                        .collect(Collectors.joining(" ")))
                    .toList();
            }
        });
    }

    private interface MetaDataQuery {

        ResultSet run(DatabaseMetaData about, String catalog) throws SQLException;

    }

}
