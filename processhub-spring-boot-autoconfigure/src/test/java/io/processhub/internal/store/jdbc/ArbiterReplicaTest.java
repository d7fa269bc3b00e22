package io.processhub.internal.store.jdbc;

import java.time.Duration;
import java.util.LinkedHashMap;

import javax.sql.DataSource;

import io.processhub.durability.DurableTables;
import io.processhub.internal.protocol.Effect.CallArbiter;
import io.processhub.internal.protocol.VoterSet;
import io.processhub.support.MariaDbServer;
import io.processhub.support.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A replica may not know of an eviction yet, so reading the arbiter's record from it must
 * renew no lease.
 */
@Tag("extended")
class ArbiterReplicaTest {

    private static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void aPostgresReplicaReturnsNoRecordUntilItIsPromoted() {
        try (PostgresServer primary = PostgresServer.startOrSkip()) {
            createRecord(primary.database());
            try (PostgresServer replica = primary.startReplica(false)) {
                assertNoRecordUntil(replica.database(), replica::promote);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "mariadb", "mysql" })
    void aReadOnlyMariaDbServerReturnsNoRecordUntilItIsWritable(String driver) {
        try (MariaDbServer server = MariaDbServer.startOrSkip()) {
            DataSource database = server.database(driver);
            createRecord(database);
            new JdbcTemplate(database).execute("set global read_only = on");
            assertNoRecordUntil(database, () -> new JdbcTemplate(database).execute("set global read_only = off"));
        }
    }

    private static void createRecord(DataSource database) {
        TABLES.createForArbiter(database);
        JdbcArbiter arbiter = new JdbcArbiter(database, TABLES, "hub", TIMEOUT);
        VoterSet empty = VoterSet.arbitrated(1, new LinkedHashMap<>(), 0);
        assertThat(arbiter.ask(new CallArbiter(0, empty, Duration.ZERO))).succeedsWithin(TIMEOUT).isNotNull();
        arbiter.release();
    }

    private static void assertNoRecordUntil(DataSource database, Runnable promotion) {
        JdbcArbiter arbiter = new JdbcArbiter(database, TABLES, "hub", TIMEOUT, true);
        try {
            assertThat(new JdbcTemplate(database).queryForList("select ruling from " + TABLES.arbiterTable()))
                .hasSize(1);
            await().untilAsserted(() -> assertThat(arbiter.read()).succeedsWithin(TIMEOUT).isNull());

            promotion.run();

            await().untilAsserted(() -> assertThat(arbiter.read()).succeedsWithin(TIMEOUT).isNotNull());
        }
        finally {
            arbiter.release();
        }
    }

}
