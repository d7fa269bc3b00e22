package io.processhub.internal.storage.jdbc;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.CallOptions;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.Schemas;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.test.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import stored.Stored;
import stored.Stored.CounterApi;
import stored.Stored.WalletApi;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Adds transactions and messages to a database that has the tables and the data of
 * release 932fd9df.
 */
@Tag("upgrades")
@Tag("database")
@Tag("transactions")
@Tag("messages")
abstract class TransactionMigrationContract {

    static final Instant ALARM = Instant.parse("2099-01-01T00:00:00Z");

    /** Starts shortly after the dump was made, so that its keys have not expired. */
    final TestClock clock = new TestClock(Instant.parse("2026-12-27T12:00:00Z"));

    private String prefix = DurableTables.PREFIX;

    private int rounds;

    /** The rounds that have used keys, which need a {@code State}. */
    private final List<Integer> keyedRounds = new ArrayList<>();

    private boolean acceptsKeys;

    abstract DataSource database();

    @ParameterizedTest
    @ValueSource(strings = { DurableTables.PREFIX, "released.Hub_" })
    void releasedDatabaseFailsStartupAndOpensAfterTheScript(String tablePrefix) {
        installRelease(tablePrefix);
        DurableTables tables = new DurableTables(tablePrefix);
        List<String> missing = tables.findMissing(database());
        runner(Stored.WithState.class).run((context) -> assertThat(context).getFailure()
            .rootCause()
            .hasMessageContainingAll(tablePrefix + "ENTITY.written_at", tablePrefix + "MESSAGE",
                    Schemas.script(database())));
        assertThat(tables.findMissing(database())).isEqualTo(missing);
        migrate();
        run(Stored.WithState.class, (hub) -> {
            hub.send(HubMessage.toEntity(WalletApi.class, "plain", (wallet) -> wallet.add(3))
                .after(Duration.ofSeconds(1)));
            assertIntact(hub);
            hub.send(HubMessage.toChild(CounterApi.class, "held", CounterApi::next));
            await().untilAsserted(() -> {
                this.clock.advance(Duration.ofSeconds(1));
                assertThat(new JdbcTemplate(database())
                    .queryForList("select receiver, status, last_error from " + tablePrefix + "MESSAGE")).isEmpty();
            });
            assertThat(hub.entity(WalletApi.class, "plain").add(0)).isEqualTo(10);
            assertThat(hub.client(CounterApi.class, "held").next()).isEqualTo(this.rounds + 3);
            assertKeysAreHonored(hub);
        });
    }

    @RepeatedTest(5)
    void membersCreateTheTablesTogether() {
        dropTables();
        createTablesConcurrently();
        assertThat(new JdbcTemplate(database()).queryForList(
                "select written_at, reply, poll_at from PROCESSHUB_ENTITY, PROCESSHUB_KEY, PROCESSHUB_MESSAGE"))
            .isEmpty();
    }

    @RepeatedTest(5)
    void membersMigrateTogetherWithoutLosingConcurrentWrites() {
        installRelease(DurableTables.PREFIX);
        JdbcTemplate jdbc = new JdbcTemplate(database());
        AtomicInteger rows = new AtomicInteger(jdbc.queryForList("select 1 from PROCESSHUB_ENTITY").size());
        AtomicBoolean migrated = new AtomicBoolean();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(database()));
            while (!migrated.get()) {
                Throwable failure = catchThrowable(() -> transaction.executeWithoutResult((_) -> jdbc.update(
                        "insert into PROCESSHUB_ENTITY (hub_id, child_key, epoch, version) values ('stored', ?, 1, 1)",
                        UUID.randomUUID().toString())));
                rows.addAndGet((failure == null) ? 1 : 0);
                LockSupport.parkNanos(200_000);
            }
        }, Thread.ofPlatform()::start);
        try {
            await().until(() -> rows.get() > 20);
            createTablesConcurrently();
        }
        finally {
            migrated.set(true);
            writer.join();
        }
        assertThat(
                jdbc.queryForObject("select count(*) from PROCESSHUB_ENTITY where written_at is null", Integer.class))
            .isEqualTo(rows.get());
    }

    private void createTablesConcurrently() {
        DurableTables tables = new DurableTables(this.prefix);
        CompletableFuture
            .allOf(Stream
                .generate(() -> CompletableFuture.runAsync(() -> tables.create(database()), Thread.ofPlatform()::start))
                .limit(4)
                .toArray(CompletableFuture[]::new))
            .join();
    }

    private ApplicationContextRunner runner(Class<?> style) {
        return new ApplicationContextRunner().withUserConfiguration(Stored.Application.class, style)
            // The wrapper prevents the application from closing the pool.
            .withBean(DataSource.class, () -> new DelegatingDataSource(database()))
            .withBean(Clock.class, () -> this.clock)
            .withPropertyValues(new TestCluster().properties("processhub.hub-id=stored",
                    "processhub.cluster.join.mode=single", "processhub.durability.store=jdbc",
                    "processhub.durability.initialize-schema=never",
                    "processhub.durability.table-prefix=" + this.prefix, "processhub.durability.cluster-settle=100ms"));
    }

    /** Start a member with one style of types, and check its data before the action. */
    void run(Class<?> style, Consumer<ProcessHubTemplate> action) {
        this.acceptsKeys = style == Stored.WithState.class;
        runner(style).run((context) -> {
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            await().until(() -> hub.find("held").isPresent()
                    && hub.find("@schedule/daily").filter((child) -> !child.isPending()).isPresent());
            if (this.rounds == 0) {
                assertThat(hub.find("held").orElseThrow().isPaused()).isTrue();
                hub.resume("held").join().orThrow();
            }
            assertIntact(hub);
            assertThat(context.getBean(Stored.Application.class).dailyRuns).hasValue(0);
            action.accept(hub);
        });
    }

    /** Check the dump and all earlier rounds, and add a write to each type. */
    private void assertIntact(ProcessHubTemplate hub) {
        assertThat(wallet(hub, "plain", CallOptions.defaults()).add(0)).isEqualTo(7);
        assertThat(wallet(hub, "alarmed", CallOptions.defaults()).reminder()).isEqualTo(ALARM);
        this.rounds++;
        assertThat(wallet(hub, "alarmed", CallOptions.defaults()).add(1)).isEqualTo(this.rounds);
        if (this.acceptsKeys) {
            this.keyedRounds.add(this.rounds);
        }
        else {
            assertThatThrownBy(() -> wallet(hub, "Zoë/42", CallOptions.idempotent("new")).add(1))
                .hasMessageContaining("State");
            assertThat(wallet(hub, "Zoë/42", CallOptions.defaults()).add(1)).isEqualTo(520 + this.rounds);
            assertThat(hub.client(CounterApi.class, "held", CallOptions.defaults().withTimeout(TestApplications.LONG))
                .next()).isEqualTo(1 + this.rounds);
        }
        assertKeysAreHonored(hub);
    }

    private void assertKeysAreHonored(ProcessHubTemplate hub) {
        // The newest key comes first, so that repeating all calls cannot restore a lost
        // state.
        for (int round : this.keyedRounds.reversed()) {
            CallOptions key = CallOptions.idempotent("round-" + round).withTimeout(TestApplications.LONG);
            assertThat(wallet(hub, "Zoë/42", key).add(1)).as("entity in round %d", this.rounds).isEqualTo(520 + round);
            assertThat(hub.client(CounterApi.class, "held", key).next()).as("child in round %d", this.rounds)
                .isEqualTo(1 + round);
        }
        assertThat(wallet(hub, "Zoë/42", CallOptions.idempotent("first")).add(500)).isEqualTo(500);
        assertThat(wallet(hub, "Zoë/42", CallOptions.idempotent("second")).add(20)).isEqualTo(520);
    }

    private static WalletApi wallet(ProcessHubTemplate hub, String id, CallOptions options) {
        return hub.entity(WalletApi.class, id, options.withTimeout(TestApplications.LONG));
    }

    void migrate() {
        new DurableTables(this.prefix).create(database());
    }

    void installRelease(String tablePrefix) {
        this.prefix = tablePrefix;
        EntityMigrationContract.restore("932fd9df", database(), tablePrefix, List.of("CHILD", "STATE", "ENTITY"),
                () -> {
                    new JdbcTemplate(database()).execute("create schema if not exists released");
                    dropTables();
                    new DurableTables(tablePrefix).create(database());
                    JdbcTemplate jdbc = new JdbcTemplate(database());
                    jdbc.execute("drop table %1$sMEMBER, %1$sKEY, %1$sMESSAGE".formatted(tablePrefix));
                    Stream.of("last_error", "written_at")
                        .forEach((column) -> jdbc
                            .execute("alter table " + tablePrefix + "ENTITY drop column " + column));
                });
    }

    @AfterEach
    void dropTables() {
        Stream.of("CHILD", "STATE", "RULING", "MEMBER", "ENTITY", "KEY", "MESSAGE")
            .forEach((table) -> new JdbcTemplate(database()).execute("drop table if exists " + this.prefix + table));
    }

}
