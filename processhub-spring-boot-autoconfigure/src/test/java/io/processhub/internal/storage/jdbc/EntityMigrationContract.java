package io.processhub.internal.storage.jdbc;

import java.time.Duration;
import java.util.List;

import javax.sql.DataSource;

import io.processhub.ChildContext;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.storage.jdbc.Notes.NoteApi;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.H2Databases;
import io.processhub.support.Schemas;
import io.processhub.support.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Adds entities to a database that has the tables and the data of release 244d26c. */
@Tag("upgrades")
@Tag("database")
@Tag("entities")
abstract class EntityMigrationContract {

    abstract DataSource database();

    @Test
    void releasedDatabaseFailsStartupAndOpensAfterTheScript() {
        // The wrapper prevents the application from closing the pool.
        DataSource database = new DelegatingDataSource(database());
        installRelease(database);
        ApplicationContextRunner released = new ApplicationContextRunner().withUserConfiguration(Application.class)
            .withBean(DataSource.class, () -> database)
            .withPropertyValues(new TestCluster().properties("processhub.hub-id=uptime-monitor",
                    "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=never",
                    "processhub.durability.cluster-settle=100ms"));
        released.run((context) -> assertThat(context).getFailure()
            .rootCause()
            .isInstanceOf(HubStartException.class)
            .hasMessageContainingAll("PROCESSHUB_ENTITY", Schemas.script(database)));
        Schemas.runScript(database);
        ApplicationContextRunner withEntities = released.withUserConfiguration(Entities.class);
        withEntities.run((context) -> {
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            assertChildrenAreIntact(hub);
            hub.entity(NoteApi.class, "a").save("text");
            assertThat(new JdbcTemplate(database).queryForList("select child_key from PROCESSHUB_ENTITY", String.class))
                .containsExactly("@entity/page/a");
        });
    }

    /** The tables of children and their states have not changed since the release. */
    private static void installRelease(DataSource database) {
        restore("244d26c", database, DurableTables.PREFIX, List.of("CHILD", "STATE"), () -> {
            JdbcTemplate jdbc = new JdbcTemplate(database);
            jdbc.execute("drop table if exists PROCESSHUB_CHILD, PROCESSHUB_STATE");
            Schemas.runScript(database);
            jdbc.execute("drop table PROCESSHUB_MEMBER, PROCESSHUB_ENTITY, PROCESSHUB_KEY, PROCESSHUB_MESSAGE");
        });
    }

    /**
     * The dump is of H2. Elsewhere, its rows go into tables with the released columns.
     */
    static void restore(String release, DataSource database, String prefix, List<String> tables, Runnable create) {
        boolean direct = SchemaCheck.dialectOf(database).product().equals("H2") && prefix.equals(DurableTables.PREFIX);
        JdbcTemplate dump = new JdbcTemplate(direct ? database : H2Databases.inMemory());
        dump.execute("runscript from 'classpath:/released/durable-h2-" + release + ".sql'");
        if (!direct) {
            create.run();
            tables.forEach((table) -> dump.queryForList("select * from PROCESSHUB_" + table)
                .forEach((row) -> new JdbcTemplate(database).update("insert into " + prefix + table + " ("
                        + String.join(", ", row.keySet()) + ") values (?" + ", ?".repeat(row.size() - 1) + ")",
                        row.values().toArray())));
        }
    }

    private static void assertChildrenAreIntact(ProcessHubTemplate hub) {
        await().untilAsserted(() -> assertThat(hub.children()).filteredOn((child) -> !child.isPending())
            .extracting((child) -> child.key().value())
            .containsExactlyInAnyOrder("EUR.USD", "flaky:1", "0042", "paused-one"));
        hub.children()
            .forEach((child) -> assertThat(hub.client(MonitorApi.class, child.key().value()).log())
                .startsWith("17982923"));
    }

    @PlainApplication
    @Import(Monitor.class)
    static class Application {

    }

    @Import(Notes.Page.class)
    static class Entities {

    }

    interface MonitorApi {

        String log();

    }

    /** Stands in for the type in the dump, and only returns its state. */
    @HubProcess("uptime-monitor")
    static class Monitor implements MonitorApi, Handover<Monitor.State> {

        record Args(String url, Duration interval) {
        }

        record State(String log) {
        }

        private volatile State state;

        Monitor(ChildContext<Args> child) {
            this.state = new State("no state for " + child.key());
        }

        @Override
        public String log() {
            return this.state.log();
        }

        @Override
        public State exportState() {
            return this.state;
        }

        @Override
        public void importState(State state) {
            this.state = state;
        }

    }

}
