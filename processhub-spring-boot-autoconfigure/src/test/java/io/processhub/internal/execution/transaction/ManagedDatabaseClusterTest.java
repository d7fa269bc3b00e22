package io.processhub.internal.execution.transaction;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ChildCallException;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.Quorum;
import io.processhub.StoredEntities;
import io.processhub.durability.ProcessHubDataSource;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Entries;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcTransactionalStore;
import io.processhub.internal.storage.jdbc.dialect.PoolerCheck;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.support.Counters;
import io.processhub.support.Counters.CounterApi;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.H2Databases;
import io.processhub.support.MariaDbServer;
import io.processhub.support.MySqlServer;
import io.processhub.support.PgBouncer;
import io.processhub.support.PostgresServer;
import io.processhub.support.Schemas;
import io.processhub.support.TestApplications;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Runs a hub with the roles, settings and proxies that managed databases have. */
@Tag("database")
@Tag("messages")
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class ManagedDatabaseClusterTest {

    private static final String ARBITER = "processhub.partition-tolerance.strategy=database";

    private static final String SESSIONS = "select id from information_schema.processlist where db = 'hub' and id <> connection_id()";

    private static final String SHARED_POOLER = "through the same pooler";

    /** The statements of the manual. */
    private static final String[] GRANTS = """
            -- PostgreSQL
            grant usage on schema hub to app;
            grant select, insert, update, delete on all tables in schema hub to app;
            -- MySQL and MariaDB
            grant select, insert, update, delete on hub.* to app;
            """.split("-- MySQL and MariaDB");

    /** Contains what a driver has to escape. */
    private static final String ODD = "a'b\\c\"d";

    @Test
    void postgresRoleNeedsOnlyDmlRights() throws Exception {
        try (PostgresServer server = PostgresServer.startOrSkip();
                SingleConnectionDataSource owner = new SingleConnectionDataSource(server.url(), true)) {
            JdbcTemplate jdbc = new JdbcTemplate(owner);
            jdbc.execute("create schema hub; set search_path = hub");
            Schemas.runScript(owner);
            jdbc.execute("""
                    drop schema public; create role app login; create schema app authorization app;
                    revoke temporary on database postgres from public;
                    alter role app set search_path = app, hub;
                    alter role app set statement_timeout = '2s';
                    alter role app set lock_timeout = '500ms';
                    alter role app set idle_in_transaction_session_timeout = '3s';
                    alter role app set idle_session_timeout = '2s'""");
            jdbc.execute(GRANTS[0]);
            String url = server.url().replace("user=test", "user=app");
            try (AccountCluster cluster = new AccountCluster(url, ARBITER)) {
                jdbc.execute("begin isolation level repeatable read; select 1");
                MessageStore messages = new JdbcTransactionalStore(new DriverManagerDataSource(url),
                        new DurableTables(DurableTables.PREFIX), "observer", new JdbcTransactionalStore.Settings(
                                TestApplications.LONG, TestApplications.LONG, TestApplications.LONG, cluster.clock()))
                    .messages();
                exercise(cluster);
                await().until(() -> {
                    messages.checkSnapshots();
                    return messages.longSnapshot() != null;
                });
                exercise(cluster);
                jdbc.execute("rollback");

                // The role's shorter limit stays in force.
                Handle account = cluster.create("durable");
                assertThatThrownBy(() -> account.call().transactional(script((a) -> {
                    a.book(1);
                    int pid = Objects.requireNonNull(a.jdbc().queryForObject("select pg_backend_pid()", Integer.class));
                    await().atMost(Duration.ofSeconds(20))
                        .until(() -> jdbc.queryForList("select 1 from pg_stat_activity where pid = ?", pid).isEmpty());
                }))).isInstanceOf(ChildCallException.class).hasMessageNotContaining("ConditionTimeout");
                await().ignoreExceptions().untilAsserted(account::assertBooked);
            }
            assertPresetWorks(url, "processhub.durability.table-prefix=hub.PROCESSHUB_");
        }
    }

    @Test
    void postgresAcceptsOtherSettings() throws Exception {
        try (PostgresServer server = PostgresServer.startOrSkip()) {
            String escapes = "&options=-c%20standard_conforming_strings=off";
            new JdbcTemplate(server.database()).execute("""
                    alter role test set default_transaction_isolation = 'serializable';
                    create table ledger (child text, amount bigint)""");
            for (String options : List.of("&autosave=always&reWriteBatchedInserts=true" + escapes,
                    "&autosave=conservative&preferQueryMode=simple")) {
                try (AccountCluster cluster = new AccountCluster(server.url() + options, ARBITER,
                        "spring.datasource.hikari.auto-commit=false")) {
                    exercise(cluster);
                }
            }
            assertThatThrownBy(() -> assertPresetWorks(server.url() + "&preferQueryMode=simple" + escapes,
                    "processhub.durability.initialize-schema=always"))
                .hasStackTraceContaining("alters binary values");
        }
    }

    /** The letter is part of the encoding, and the emoji is not, except in SQL_ASCII. */
    @ParameterizedTest
    @CsvSource({ "LATIN1, \u00ff", "WIN1252, \u20ac", "EUC_JP, \u65e5", "SQL_ASCII, \u20ac" })
    void postgresAcceptsOtherEncodings(String encoding, String letter) throws Exception {
        String emoji = "\ud83d\ude00";
        try (PostgresServer server = PostgresServer.startOrSkip()) {
            new JdbcTemplate(server.database())
                .execute("create database other template template0 locale 'C' encoding '" + encoding + "'");
            try (AccountCluster cluster = new AccountCluster(server.url().replace("/postgres", "/other"), ARBITER,
                    "processhub.save-timeout=3s")) {
                exercise(cluster);
                List<String> ids = List.of("a", "a~", "a" + letter, "a" + letter + "z", "a" + letter + letter, "b");
                for (String id : ids) {
                    new Handle(cluster, "@entity/durable/" + id).call().plain(script((a) -> a.add(1)));
                }
                StoredEntities<Entries> entities = cluster.hub().entities("durable", Entries.class);
                for (String prefix : Stream.concat(Stream.of("", letter), ids.stream()).toList()) {
                    assertThat(Stream
                        .iterate(entities.list(prefix, null, 2), Objects::nonNull,
                                (page) -> (page.next() != null) ? entities.list(prefix, page.next(), 2) : null)
                        .flatMap((page) -> page.entities().stream())).map(StoredEntities.Item::id)
                        .isEqualTo(ids.stream().filter((id) -> id.startsWith(prefix)).toList());
                }

                // The text of an exception can be anything.
                Handle account = cluster.create("durable");
                Accounts.Script failing = (_) -> {
                    throw new IllegalStateException("Rejected " + emoji);
                };
                cluster.hub().send(account.message(failing));
                cluster.hub().send(account.message(failing).onFailure(account.message((a) -> a.add(1))));
                cluster.advanceUntil(() -> account.inbox().containsAll(List.of("DEAD", "COMPENSATED")));
                account.awaitState(1L);
                cluster.hub().start(ChildSpec.of("tagged", "ordinary", null).metadata("mood", emoji)).join().orThrow();

                Handle foreign = new Handle(cluster, "@entity/durable/" + emoji);
                List<ThrowingCallable> uses = List.of(() -> foreign.call().plain(script((a) -> a.add(1))),
                        () -> entities.list(emoji, null, 1), () -> cluster.hub().send(foreign.message((a) -> a.add(1))),
                        () -> account.call().plain(script((a) -> {
                            a.add(2);
                            a.hub().send(foreign.message((b) -> b.add(1)));
                        })), () -> cluster.hub().start(ChildSpec.of(emoji, "ordinary", null)).join().orThrow());
                if (encoding.equals("SQL_ASCII")) {
                    assertThat(uses).allSatisfy((use) -> assertThatCode(use).doesNotThrowAnyException());
                }
                else {
                    assertThat(uses).allSatisfy(
                            (use) -> assertThatThrownBy(use).hasStackTraceContaining("has no equivalent in encoding"));
                    await().ignoreExceptions().untilAsserted(() -> account.assertState(1L));
                }
                exercise(cluster);
            }
        }
    }

    @Test
    void mariaDbAcceptsOtherSettingsAndDmlRights(CapturedOutput output) throws Exception {
        try (MariaDbServer server = MariaDbServer.startOrSkip("--lower-case-table-names=1",
                "--sql-mode=ANSI,NO_BACKSLASH_ESCAPES,ONLY_FULL_GROUP_BY", "--auto-increment-increment=7",
                "--max-allowed-packet=1M", "--innodb-snapshot-isolation=ON", "--skip-name-resolve")) {
            String url = restrict(server.url());
            try (AccountCluster cluster = new AccountCluster(url, ARBITER,
                    "spring.datasource.hikari.auto-commit=false")) {
                exercise(cluster);
                assertThat(output).contains("max_allowed_packet is 1048576 bytes");

                // Another sender replaces a message after this transaction's snapshot.
                HubMessage message = cluster.create("durable")
                    .message((a) -> a.add(1))
                    .after(Duration.ofDays(1))
                    .named("reminder");
                cluster.hub().send(message);
                assertThatThrownBy(() -> new TransactionTemplate(cluster.bean(PlatformTransactionManager.class))
                    .executeWithoutResult((_) -> {
                        cluster.jdbc().queryForList("select * from ledger");
                        CompletableFuture.runAsync(() -> cluster.hub().send(message), Thread::startVirtualThread)
                            .join();
                        cluster.hub().send(message);
                    })).isInstanceOf(TransientDataAccessException.class).hasMessageContaining("Record has changed");
            }
            assertPresetWorks(url);
        }
    }

    @Test
    void mySqlAcceptsOtherSettingsAndDmlRights() throws Exception {
        try (MySqlServer server = MySqlServer.startOrSkip()) {
            new JdbcTemplate(new DriverManagerDataSource(server.url()))
                .execute("set global sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES', global auto_increment_increment = 7");
            try (AccountCluster cluster = new AccountCluster(restrict(server.url()), ARBITER,
                    "spring.datasource.hikari.auto-commit=false")) {
                exercise(cluster);
            }
        }
    }

    /** Create the tables, and return the URL of a user who cannot alter them. */
    private static String restrict(String url) {
        DataSource owner = new DriverManagerDataSource(url);
        Schemas.runScript(owner);
        new JdbcTemplate(owner).batchUpdate("drop user if exists ''@localhost", "create user app", GRANTS[1],
                "grant create on hub.ledger to app");
        return url.replace("user=root", "user=app") + "&useAffectedRows=true";
    }

    @Test
    void pgBouncerPoolThatCallersExhaustFailsCallsUntilItIsReleased(CapturedOutput output) throws Throwable {
        try (PostgresServer server = PostgresServer.startOrSkip();
                PgBouncer proxy = PgBouncer.startOrSkip(server, 3);
                AccountCluster cluster = new AccountCluster(proxy.url("app"), ARBITER,
                        "processhub.durability.time-limit=3s", "processhub.durability.transaction-idle-timeout=2s")) {
            exercise(cluster);

            assertThat(output).contains(SHARED_POOLER);
            Handle stateless = cluster.create("stateless");
            stateless.call().transactional(script((a) -> {
                a.insert(1);
                awaitTransactionOlderThan(server, 6);
            }));
            assertThat(stateless.rows()).containsExactly(1L);

            Handle account = cluster.create("durable");
            account.call().plain(script((a) -> a.add(1)));
            String add = script((a) -> a.add(2));
            whileExhausted(proxy.url("app"),
                    () -> assertThatThrownBy(() -> account.call().plain(add)).hasMessageContaining("PgBouncer"));
            await().ignoreExceptions().until(() -> account.keyed("3").plain(script((a) -> a.add(3))) > 0);
            assertThat(account.call().amounts()).isIn(List.of(1L, 3L), List.of(1L, 2L, 3L));
        }
    }

    @Test
    void pgBouncerPoolOfItsOwnKeepsTheHubWorking(CapturedOutput output) throws Throwable {
        try (PostgresServer server = PostgresServer.startOrSkip();
                PgBouncer proxy = PgBouncer.startOrSkip(server, 3);
                AccountCluster cluster = new AccountCluster(proxy.url("app"), List.of(Accounts.class, HubPool.class),
                        ARBITER, "test.hub-database=" + proxy.url("hub"))) {
            assertThat(output).doesNotContain(SHARED_POOLER);
            exercise(cluster);
            Handle account = cluster.create("durable");
            whileExhausted(proxy.url("app"), () -> {
                account.call().plain(script((a) -> a.add(1)));
                account.assertState(1L);
            });
        }
    }

    @Test
    void pgBouncerThatSharesNamedStatementsIsRejected() throws Exception {
        try (PostgresServer server = PostgresServer.startOrSkip();
                PgBouncer proxy = PgBouncer.startOrSkip(server, 8);
                DatabaseEndpoint relay = new DatabaseEndpoint(server.url())) {
            assertThat(PoolerCheck.sharesStatements(new DriverManagerDataSource(relay.url()))).isFalse();
            String url = proxy.url("app").replace("&prepareThreshold=0", "");
            assertThatThrownBy(() -> new AccountCluster(url).close())
                .hasStackTraceContaining("passes prepared statements");
            assertThat(PoolerCheck.sharesStatements(new DriverManagerDataSource(url))).isTrue();
        }
    }

    @Test
    void hiddenTablesAndAReplacedDataSourceAreReported(CapturedOutput output) {
        try (PostgresServer server = PostgresServer.startOrSkip()) {
            new JdbcTemplate(server.database())
                .execute("create schema hub; alter database postgres set search_path = public, hub");
            Stream.of("hub.", "public.")
                .forEach((schema) -> new DurableTables(schema + DurableTables.PREFIX).create(server.database()));
            new AccountCluster(server.url(), List.of(Accounts.class, OnlyPool.class)).close();
            assertThat(output).contains("The schemas [public, hub] each have a table", "is the only DataSource");
        }
    }

    private static void awaitTransactionOlderThan(PostgresServer server, int seconds) {
        await().until(() -> !new JdbcTemplate(server.database())
            .queryForList("select 1 from pg_stat_activity where xact_start < now() - ? * interval '1 s'", seconds)
            .isEmpty());
    }

    private static void whileExhausted(String url, Executable action) throws Throwable {
        try (Connection first = DriverManager.getConnection(url);
                Connection second = DriverManager.getConnection(url);
                Connection third = DriverManager.getConnection(url)) {
            for (Connection caller : List.of(first, second, third)) {
                new JdbcTemplate(new SingleConnectionDataSource(caller, true)).execute("begin");
            }
            action.execute();
        }
    }

    @Test
    void galeraTransactionsAreAbortedOnlyIfTheirNodeFails() throws Exception {
        int port = FreePorts.first(6);
        try (MariaDbServer first = MariaDbServer.startGaleraNodeOrSkip(port, port);
                MariaDbServer second = MariaDbServer.startGaleraNodeOrSkip(port + 3, port);
                DatabaseEndpoint endpoint = new DatabaseEndpoint(first.url());
                DatabaseEndpoint toFirst = new DatabaseEndpoint(first.url());
                AccountCluster cluster = new AccountCluster(endpoint.url(), "processhub.durability.time-limit=3s")) {
            exercise(cluster);

            // The hub's connections move to the second node during a long transaction.
            Handle account = cluster.create("durable");
            JdbcTemplate onFirst = new JdbcTemplate(new DriverManagerDataSource(toFirst.url()));
            book(account, onFirst, 1, () -> {
                endpoint.switchTo(second.url());
                onFirst.queryForList(SESSIONS, Long.class).forEach((id) -> killIfPresent(onFirst, id));
                await().until(() -> second.jdbc().queryForList(SESSIONS).size() > 1);
                onFirst.execute("do sleep(8)");
            });
            book(account, onFirst, 2, () -> onFirst.execute("do 0"));

            assertThatThrownBy(() -> book(account, onFirst, 3, () -> {
                toFirst.vanish();
                first.kill();
                onFirst.execute("do 0");
            })).isInstanceOf(ChildCallException.class);
            await().ignoreExceptions().untilAsserted(() -> account.assertBooked(1L, 2L));
        }
    }

    @Test
    void galeraWithSeveralWritersIsRejected() throws Exception {
        int port = FreePorts.first(6);
        try (MariaDbServer first = MariaDbServer.startGaleraNodeOrSkip(port, port);
                MariaDbServer second = MariaDbServer.startGaleraNodeOrSkip(port + 3, port)) {
            assertOnlyOneWriterIsAccepted(first.url(), second.url());
        }
    }

    @Test
    void groupReplicationWithSeveralWritersIsRejected() throws Exception {
        int port = FreePorts.first(2);
        try (MySqlServer first = MySqlServer.startPrimaryOfGroupOrSkip(port, port);
                MySqlServer second = MySqlServer.startPrimaryOfGroupOrSkip(port + 1, port)) {
            assertOnlyOneWriterIsAccepted(first.url(), second.url());
        }
    }

    private static void assertOnlyOneWriterIsAccepted(String first, String second) throws IOException {
        try (DatabaseEndpoint balancer = new DatabaseEndpoint(first);
                TestApplications cluster = TestApplications.withPreset(first)) {
            ProcessHubTemplate hub = cluster.startHub(Counters.Worker.class,
                    "processhub.durability.initialize-schema=always");
            cluster.startHub(Counters.Worker.class, "test.database=" + balancer.url());
            await().until(() -> hub.quorum().equals(new Quorum(true, 2, 2)));
            assertThatThrownBy(() -> cluster.startHub(Counters.Worker.class, "test.database=" + second))
                .hasStackTraceContaining("running members write through");
            assertThat(hub.entity(CounterApi.class, "a").add(1)).isOne();
        }
        try (DatabaseEndpoint balancer = new DatabaseEndpoint(first);
                TestApplications cluster = TestApplications.withPreset(first)) {
            balancer.alternateWith(second);
            assertThatThrownBy(() -> cluster.startHub(Counters.Worker.class, "test.database=" + balancer.url()))
                .hasStackTraceContaining("connections alternate between");

            // A member that was killed before a switch has left its row.
            cluster.jdbc()
                .update("insert into PROCESSHUB_MEMBER (cluster_name, member_id, address, node_id, call_only, certificates, seen_at) values ('@writers/default', 'killed', 'former', 'writer', false, '', ?)",
                        System.currentTimeMillis());
            cluster.startHub(Counters.Worker.class, "test.database=" + second);
        }
    }

    private static void killIfPresent(JdbcTemplate jdbc, long session) {
        try {
            jdbc.execute("kill " + session);
        }
        catch (UncategorizedSQLException ex) {
            assertThat(ex.getSQLException().getErrorCode()).as("the code of an unknown session").isEqualTo(1094);
        }
    }

    private static void book(Handle account, JdbcTemplate jdbc, long amount, Runnable beforeCommit) throws Refused {
        JdbcTransactionManager manager = new JdbcTransactionManager(Objects.requireNonNull(jdbc.getDataSource()));
        account.call().plain(script((a) -> new TransactionTemplate(manager).executeWithoutResult((_) -> {
            jdbc.update("insert into ledger values (?, ?)", account.id(), amount);
            a.add(amount);
            beforeCommit.run();
        })));
    }

    @Test
    void tracingWrapperAndSharedPoolWork() throws Exception {
        try (PostgresServer server = PostgresServer.startOrSkip();
                AccountCluster cluster = new AccountCluster(server.url(), List.of(Accounts.class, Tracing.class),
                        ARBITER, "spring.datasource.hikari.maximum-pool-size=8",
                        "processhub.durability.connections=0")) {
            exercise(cluster);
        }
    }

    @Test
    void presetFormsAClusterOverIpv6() {
        assertPresetWorks(H2Databases.url(), "processhub.cluster.bind-address=::1");
    }

    private static void assertPresetWorks(String url, String... properties) {
        try (TestApplications cluster = TestApplications.withPreset(url)) {
            ProcessHubTemplate first = cluster.startHub(Counters.Worker.class, properties);
            ProcessHubTemplate second = cluster.startHub(Counters.Worker.class, properties);
            await().until(() -> first.members().size() == 2 && second.members().size() == 2);
            await().ignoreExceptions().until(() -> first.entity(CounterApi.class, "a").add(0) == 0);
            first.entity(CounterApi.class, "a").add(1);
            assertThat(second.entity(CounterApi.class, "a").add(1)).isEqualTo(2);
        }
    }

    /** Use the registry, states, keys, messages and alarms. */
    private static void exercise(AccountCluster cluster) throws Refused {
        for (Handle account : List.of(new Handle(cluster, "@entity/durable/" + UUID.randomUUID() + ODD),
                cluster.create("ordinary"))) {
            String booking = script((a) -> a.book(1));
            account.keyed(ODD).transactional(booking);
            account.keyed(ODD).transactional(booking);
            account.keyed("plain").plain(script((a) -> a.add(2)));
            account.call().transactional(script((a) -> {
                a.hub().send(account.message((receiver) -> receiver.add(3)));
                a.hub().send(account.message((receiver) -> receiver.add(4)));
            }));
            account.awaitState(1L, 2L, 3L, 4L);
            account.call().plain(script((a) -> a.wakeAt(cluster.clock().instant().plusSeconds(1), (b) -> b.add(5))));
            cluster.advanceUntil(() -> account.call().amounts().size() == 5);
            account.assertState(1L, 2L, 3L, 4L, 5L);
            assertThat(account.rows()).containsExactly(1L);
            if (account.id().startsWith("@entity")) {
                account.delete();
            }
            else {
                cluster.hub().stop(account.id()).join().orThrow();
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class HubPool {

        @Bean(defaultCandidate = false)
        @ProcessHubDataSource
        DataSource hubDatabase(@Value("${test.hub-database}") String url) {
            return new DriverManagerDataSource(url);
        }

    }

    @Configuration(proxyBeanMethods = false)
    static class OnlyPool {

        @Bean
        @ProcessHubDataSource
        DataSource hubDatabase(@Value("${spring.datasource.url}") String url) {
            return new DriverManagerDataSource(url);
        }

    }

    /** Gives each borrower a new proxy, as tracing libraries do. */
    @Configuration(proxyBeanMethods = false)
    static class Tracing implements BeanPostProcessor {

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            return !(bean instanceof DataSource pool) ? bean : new DelegatingDataSource(pool) {
                @Override
                public Connection getConnection() throws SQLException {
                    ProxyFactory proxy = new ProxyFactory(super.getConnection());
                    proxy.setInterfaces(Connection.class);
                    return (Connection) proxy.getProxy();
                }
            };
        }

    }

}
