package io.processhub.internal.storage.store;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;

import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.TestEntityStores;
import io.processhub.internal.support.time.Time;
import io.processhub.support.FrozenTime;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("entities")
@Tag("database")
@Tag("extended")
class DurableAlarmIndexTest {

    @Test
    void firedAlarmsBehindALongSnapshotAreNotReadOnEveryPoll() throws SQLException {
        try (TestDatabase server = TestDatabase.postgres();
                SingleConnectionDataSource database = new SingleConnectionDataSource(server.url(), true);
                Connection backup = DriverManager.getConnection(server.url())) {
            DurableTables tables = new DurableTables(DurableTables.PREFIX);
            tables.create(database);
            backup.setAutoCommit(false);
            backup.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            new JdbcTemplate(new SingleConnectionDataSource(backup, true)).execute("select 1");
            JdbcTemplate jdbc = new JdbcTemplate(database);
            String insert = "insert into PROCESSHUB_ENTITY (hub_id, child_key, epoch, version, alarm_at)"
                    + " select 'hub', concat(?::text, n), 1, 1, n from generate_series(?, ?) n";
            jdbc.update(insert, "fired", 1, 50_000);
            jdbc.update("delete from PROCESSHUB_ENTITY");
            jdbc.update(insert, "due", 60_000, 60_000);
            DelegatingDataSource slow = new DelegatingDataSource(database) {
                @Override
                public Connection getConnection() throws SQLException {
                    Time.advance(Duration.ofMillis(20));
                    return super.getConnection();
                }
            };
            AlarmIndex alarms = new DurableAlarmIndex(TestEntityStores.of(slow, tables, "hub", TestApplications.LONG));
            Instant now = Instant.ofEpochMilli(70_000);

            try (FrozenTime _ = new FrozenTime()) {
                assertThat(alarms.due(now)).toIterable().hasSize(1);
                long before = entriesRead(jdbc);
                assertThat(alarms.due(now)).toIterable().hasSize(1);
                assertThat(entriesRead(jdbc) - before).isBetween(1L, 10L);
            }

            jdbc.update(insert, "past", 5, 5);
            await().untilAsserted(() -> assertThat(alarms.due(now)).toIterable().hasSize(2));
        }
    }

    private static long entriesRead(JdbcTemplate jdbc) {
        jdbc.execute("select pg_stat_force_next_flush()");
        return jdbc.queryForObject("select sum(idx_tup_read) from pg_stat_user_indexes", Long.class);
    }

}
