package io.processhub.internal.storage.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

import javax.sql.DataSource;

import io.processhub.support.Counters;
import io.processhub.support.Counters.CounterApi;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Runs the script while a member serves calls and another session has locked its tables.
 */
@Tag("database")
@Tag("extended")
class SchemaLocksClusterTest {

    private static final List<String> TABLES = List.of("CHILD", "STATE", "RULING", "MEMBER", "ENTITY", "KEY",
            "MESSAGE");

    @Test
    void postgres() throws Exception {
        try (TestDatabase server = TestDatabase.postgres()) {
            verify(server.url(), "postgresql", "lock_timeout", "Run the script again when no backup");
        }
    }

    @Tag("long")
    @Test
    void mariaDb() throws Exception {
        try (TestDatabase server = TestDatabase.mariaDb()) {
            verify(server.url(), "mariadb", "lock_wait_timeout", "rerun_after_backups");
        }
    }

    @Test
    @Tag("long")
    void mySql() throws Exception {
        try (TestDatabase server = TestDatabase.mySql()) {
            verify(server.url(), "mysql", "lock_wait_timeout", "rerun_after_backups");
        }
    }

    @SuppressWarnings("try")
    private static void verify(String url, String vendor, String setting, String advice) throws Exception {
        ResourceDatabasePopulator script = new ResourceDatabasePopulator(
                new ClassPathResource("io/processhub/schema/" + vendor + "/R__processhub.sql"));
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        String showSetting = (vendor.equals("postgresql") ? "show " : "select @@") + setting;
        try (TestApplications cluster = TestApplications.withPreset(url);
                SingleConnectionDataSource migration = new SingleConnectionDataSource(url, true);
                SingleConnectionDataSource backup = new SingleConnectionDataSource(url, true)) {
            JdbcTemplate jdbc = new JdbcTemplate(migration);
            jdbc.execute("set session " + setting + " = 54321");
            String original = jdbc.queryForObject(showSetting, String.class);
            script.execute(migration);
            CounterApi counter = cluster.startHub(Counters.Worker.class).entity(CounterApi.class, "a");
            await().ignoreExceptions().until(() -> counter.add(0) == 0);

            // These locks include those of a backup and those of a writer.
            whileLocked(backup, "delete from %s where 1 = 0", () -> {
                Future<?> unnecessary = start(() -> script.execute(migration));
                callUntilDone(counter, unnecessary);
                assertThat(unnecessary.state()).isEqualTo(Future.State.SUCCESS);
            });
            assertThat(jdbc.queryForObject(showSetting, String.class)).isEqualTo(original);
            cluster.close();

            jdbc.execute("alter table PROCESSHUB_ENTITY drop column last_error, drop column written_at");
            JdbcTemplate writer = new JdbcTemplate(new DriverManagerDataSource(url));
            whileLocked(backup, "select 1 from %s", () -> {
                Future<?> upgrade = start(() -> tables.create(migration));
                // No member starts on this table, but those of an earlier version write
                // to it.
                await().until(() -> writer.update("update PROCESSHUB_ENTITY set version = version + 1") > 0
                        && upgrade.isDone());
                assertThatThrownBy(upgrade::get).hasStackTraceContaining(advice);
            });
            assertThat(jdbc.queryForObject(showSetting, String.class)).isEqualTo(original);

            script.execute(migration);
            assertThat(jdbc.queryForList("select last_error, written_at from PROCESSHUB_ENTITY")).isNotEmpty();
        }
    }

    private static void whileLocked(DataSource other, String statement, Runnable action) throws SQLException {
        Connection connection = other.getConnection();
        connection.setAutoCommit(false);
        try {
            TABLES.forEach((table) -> new JdbcTemplate(other).execute(statement.formatted("PROCESSHUB_" + table)));
            action.run();
        }
        finally {
            connection.rollback();
        }
    }

    private static Future<?> start(Runnable script) {
        FutureTask<Boolean> task = new FutureTask<>(script, true);
        Thread.startVirtualThread(task);
        return task;
    }

    private static void callUntilDone(CounterApi counter, Future<?> script) {
        await().until(() -> counter.add(1) > 0 && script.isDone());
    }

}
