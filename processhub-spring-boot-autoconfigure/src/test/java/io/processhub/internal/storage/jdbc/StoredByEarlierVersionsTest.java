package io.processhub.internal.storage.jdbc;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.Effect.CallArbiter;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.runtime.StoredState;
import io.processhub.support.H2Databases;
import io.processhub.support.Schemas;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Checks that data stored by earlier versions is read completely. Add a database dump for
 * each release that changes the tables.
 */
@Tag("upgrades")
@Tag("database")
@Tag("state")
class StoredByEarlierVersionsTest {

    private static final String HUB = "uptime-monitor";

    /** An upper bound for the number of buckets. */
    private static final int BUCKETS = 1024;

    private static DataSource upgrade(String release) {
        DataSource database = H2Databases.inMemory();
        Schemas.restore(release, database);
        Schemas.runScript(database);
        return database;
    }

    @Test
    void childrenAndStatesOf38d1d94AreRead() {
        DataSource database = upgrade("38d1d94");
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        JdbcRegistryStore children = new JdbcRegistryStore(database, tables, HUB, Set.of(), Duration.ofSeconds(30));
        List<ChildRecord> rows = IntStream.range(0, BUCKETS)
            .boxed()
            .flatMap((bucket) -> children.load(bucket).stream())
            .toList();
        assertThat(rows).extracting((row) -> row.key().value())
            .containsExactlyInAnyOrder("0042", "EUR.USD", "flaky:1", "stopped-one");
        assertThat(rows).allSatisfy((row) -> {
            assertThat(row.isRemoved()).isEqualTo(row.key().value().equals("stopped-one"));
            assertThat(row.epoch()).isEqualTo(63668055542784L);
            assertThat(row.startId()).isEqualTo(-615396231790723071L);
            assertThat(row.spec().type()).isEqualTo(HUB);
            assertThat(row.spec().args()).asString().startsWith("{\"url\":\"self:/demo/");
        });
        JdbcStates states = new JdbcStates(database, tables, HUB, Duration.ofSeconds(30));
        assertThat(List.of("0042", "EUR.USD", "flaky:1")).allSatisfy((child) -> {
            StoredState state = Objects.requireNonNull(states.load(ChildKey.of(child)));
            assertThat(state.version()).isEqualTo(3);
            assertThat(new String(Objects.requireNonNull(state.bytes()), StandardCharsets.UTF_8))
                .startsWith("{\"results\":[{\"time\":\"2026-12-21T15:04:0");
        });
    }

    @Test
    void childrenStatesAndVotersOf244d26cAreRead() {
        DataSource database = upgrade("244d26c");
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        JdbcRegistryStore children = new JdbcRegistryStore(database, tables, HUB, Set.of(), Duration.ofSeconds(30));
        List<ChildRecord> rows = IntStream.range(0, BUCKETS)
            .boxed()
            .flatMap((bucket) -> children.load(bucket).stream())
            .toList();
        assertThat(rows)
            .extracting((row) -> row.key().value(), ChildRecord::epoch, ChildRecord::startId, ChildRecord::isRemoved)
            .containsExactlyInAnyOrder(tuple("EUR.USD", 64105205058560L, 2520007447439998977L, false),
                    tuple("flaky:1", 64105205629952L, 2520007447439998978L, false),
                    tuple("0042", 64105205804032L, 2520007447439998979L, false),
                    tuple("paused-one", 64105206019072L, 2520007447439998980L, false),
                    tuple("stopped-one", 64105206086656L, 2520007447439998981L, true));
        assertThat(rows.getFirst().spec())
            .isEqualTo(ChildSpec.of("EUR.USD", HUB, new Json("{\"url\":\"self:/actuator/info\",\"interval\":\"PT1S\"}"))
                .tag("fx")
                .tag("major"));
        JdbcStates states = new JdbcStates(database, tables, HUB, Duration.ofSeconds(30));
        assertThat(rows).filteredOn((row) -> !row.isRemoved()).allSatisfy((row) -> {
            StoredState state = Objects.requireNonNull(states.load(row.key()));
            assertThat(state.epoch()).isEqualTo(row.epoch());
            assertThat(new String(Objects.requireNonNull(state.bytes()), StandardCharsets.UTF_8))
                .startsWith("{\"log\":\"17982923")
                .endsWith("\"paused\":" + row.key().value().equals("paused-one") + "}");
        });
        JdbcArbiter arbiter = new JdbcArbiter(database, PrimaryServer.of(database), tables, HUB, Duration.ofSeconds(30),
                false);
        ArbiterRecord ruling = Objects
            .requireNonNull(arbiter.ask(new CallArbiter(-1, null, Duration.ZERO)).toCompletableFuture().join());
        arbiter.release();
        assertThat(ruling.number()).isEqualTo(64105204104192L);
        assertThat(ruling.voterSet().admitted().values())
            .containsExactly(new MemberId("127.0.0.1:5701#00000eb7b51d515e"));
    }

}
