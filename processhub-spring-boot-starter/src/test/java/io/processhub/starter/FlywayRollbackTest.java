package io.processhub.starter;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.support.TestDatabase;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Migrates a database as the successive releases of an application do at startup. */
@Tag("database")
@Tag("upgrades")
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class FlywayRollbackTest {

    private static final String OWN = "classpath:db/application";

    @Test
    void h2() throws Exception {
        verify("h2", "jdbc:h2:mem:rollback;DB_CLOSE_DELAY=-1", 1);
    }

    @Test
    void postgres() throws Exception {
        try (TestDatabase server = TestDatabase.postgres()) {
            verify("postgresql", server.url(), 3);
        }
    }

    @Tag("long")
    @Test
    void mySql(CapturedOutput output) throws Exception {
        try (TestDatabase server = TestDatabase.mySql()) {
            verify("mysql", server.url(), 3);

            int before = output.getAll().length();
            migrate(server.database(), OWN, "classpath:io/processhub/schema/mysql",
                    "classpath:io/processhub/flyway/mysql");
            assertThat(output.getAll().substring(before)).doesNotContain("already exists");
        }
    }

    @Test
    void callbackUsesTablesInAnotherSchemaAndNeedsNoRightsIfTheyAreComplete() {
        try (TestDatabase server = TestDatabase.postgres()) {
            String callback = "classpath:io/processhub/flyway/postgresql";
            JdbcTemplate jdbc = server.jdbc();
            jdbc.execute("create schema hub; alter database "
                    + jdbc.queryForObject("select current_database()", String.class)
                    + " set search_path = public, hub");
            new DurableTables("hub.PROCESSHUB_").create(server.database());
            jdbc.execute("drop table hub.PROCESSHUB_MEMBER, hub.PROCESSHUB_KEY, hub.PROCESSHUB_MESSAGE");
            assertThat(migrate(server.database(), OWN, callback)).isOne();
            assertThat(jdbc.queryForList("select schemaname from pg_tables where tablename like 'processhub%'",
                    String.class))
                .hasSize(7)
                .containsOnly("hub");

            jdbc.execute(
                    "create role migrator login; grant usage on schema hub to migrator; grant select, insert, update, delete on all tables in schema hub, public to migrator");
            assertThat(migrate(new DriverManagerDataSource(server.url().replace("user=test", "user=migrator")), OWN,
                    callback))
                .isZero();
        }
    }

    private static void verify(String vendor, String url, int members) throws Exception {
        DataSource database = new DriverManagerDataSource(url);
        JdbcTemplate jdbc = new JdbcTemplate(database);
        assertThat(migrate(database, OWN)).isOne();

        Callable<Integer> withStarter = () -> migrate(database, OWN, "classpath:io/processhub/flyway/" + vendor);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Integer>> starts = threads.invokeAll(Collections.nCopies(members, withStarter));
            for (Future<Integer> start : starts) {
                start.get();
            }
        }
        assertThat(jdbc.queryForList("select written_at from PROCESSHUB_ENTITY, PROCESSHUB_MESSAGE")).isEmpty();
        assertThat(migrate(database, OWN)).as("the previous release").isZero();

        // A history that lists another version of the repeatable migration stays valid.
        String repeatable = "classpath:io/processhub/schema/" + vendor;
        assertThat(migrate(database, OWN, repeatable)).isOne();
        jdbc.update("update %1$sflyway_schema_history%1$s set %1$schecksum%1$s = 1 where %1$sversion%1$s is null"
            .formatted(vendor.equals("h2") ? "\"" : ""));
        assertThat(migrate(database, OWN, repeatable)).isOne();
    }

    private static int migrate(DataSource database, String... locations) {
        return Flyway.configure().dataSource(database).locations(locations).load().migrate().migrationsExecuted;
    }

}
