package io.processhub.internal.storage.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ChildKey;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.session.HubConnectionPool;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.runtime.EntityStore;
import io.processhub.runtime.NotStoredException;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.PermissionDeniedDataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Runs the registry, state, entity and arbiter contracts on PostgreSQL. */
@Tag("database")
@Tag("extended")
class PostgresTest {

    private static final String SERIALIZABLE = "&options=-c%20default_transaction_isolation=serializable";

    @AutoClose
    private static PostgresServer postgres;

    @BeforeAll
    static void start() {
        postgres = PostgresServer.startOrSkip();
    }

    @Test
    void unreadableTablesAreNotReportedAsMissing() {
        DurableTables tables = new DurableTables("GUARDED_");
        tables.create(postgres.database());
        new JdbcTemplate(postgres.database()).execute("create role stranger login");
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(postgres.url());
        database.setUser("stranger");
        assertThatExceptionOfType(PermissionDeniedDataAccessException.class)
            .isThrownBy(() -> tables.isComplete(database))
            .withMessageContaining("permission denied for table guarded_child");
    }

    @Test
    void textThatTheEncodingLacksIsEscapedInArraysToo() {
        new JdbcTemplate(postgres.database())
            .execute("create database latin template template0 locale 'C' encoding 'LATIN1'");
        Sql query = new Sql("select unnest(?::text[])", Sql.textColumns(List.of(List.of(Sql.escapable("\u0416")))));
        List<String> stored = new SqlExecutor(
                new DriverManagerDataSource(postgres.url().replace("/postgres", "/latin")), TestApplications.LONG)
            .execute((session) -> session.query(query, (row) -> row.getString(1)));
        assertThat(stored).containsExactly("\\u0416");
    }

    @Nested
    class StatesWithDefaults extends JdbcStatesContract {

        @Override
        DataSource database() {
            return postgres.database();
        }

    }

    @Nested
    class ArbiterWithDefaults extends ArbiterContract {

        @Override
        DataSource database() {
            return postgres.database();
        }

    }

    @Nested
    class RegistryWithDefaults extends JdbcRegistryContract {

        @Override
        DataSource database() {
            return postgres.database();
        }

        @Test
        void serverCrashRejectsWritesAndLosesNoCommittedWrite() {
            JdbcRegistryStore store = new JdbcRegistryStore(postgres.database(),
                    new DurableTables(DurableTables.PREFIX), "hub", Set.of(), Duration.ofSeconds(5));
            store.save(7, List.of(row("a", 1, 1, 1, 0)), List.of());
            postgres.kill();
            assertThatExceptionOfType(NotStoredException.class)
                .isThrownBy(() -> store.save(7, List.of(row("b", 1, 1, 1, 0)), List.of()));
            assertThatExceptionOfType(NotStoredException.class).isThrownBy(() -> store.load(7))
                .withMessageStartingWith("The processhub.durability database operation failed: ");

            postgres.restart();
            await().ignoreExceptions().untilAsserted(() -> store.save(7, List.of(row("c", 1, 1, 1, 0)), List.of()));
            assertThat(store.load(7)).extracting((row) -> row.key().value()).containsExactlyInAnyOrder("a", "c");
        }

    }

    @Nested
    class EntitiesWithDefaults extends JdbcEntityContract {

        @Override
        DataSource database() {
            return postgres.database();
        }

    }

    @Nested
    @Tag("long")
    class EntityMigration extends EntityMigrationContract {

        @Override
        DataSource database() {
            return postgres.database();
        }

    }

    @Nested
    @Tag("long")
    class TransactionMigration extends TransactionMigrationContract {

        @Override
        DataSource database() {
            return postgres.database();
        }

    }

    @Nested
    class Busy extends BusyDatabaseContract {

        @Override
        String url() {
            return postgres.url();
        }

        /**
         * A session keeps the setting with which it began, as one on a demoted server
         * does.
         */
        @Test
        void readOnlySessionsServeReadsAndAreReplaced() {
            TABLES.create(database());
            jdbc().execute(
                    "create role demoted superuser login; alter role demoted set default_transaction_read_only = on");
            DataSource driver = new DriverManagerDataSource(url().replace("user=test", "user=demoted"));
            try (HubConnectionPool pool = new HubConnectionPool(driver, new PrimaryServer(), () -> driver,
                    new HubConnectionPool.Settings(2, TestApplications.LONG, Duration.ofHours(1)))) {
                JdbcEntityStore store = TestEntityStores.of(pool, TABLES, "hub", TestApplications.LONG);
                Set<ChildKey> keys = Set.of(ChildKey.of("a"));
                Runnable write = () -> store.update(keys, (_, _) -> new EntityStore.Entry(1, 1, null, null));
                assertThatExceptionOfType(NotStoredException.class).isThrownBy(write::run)
                    .withMessageContaining("read-only");
                assertThat(store.read(keys)).isEmpty();

                jdbc().execute("alter role demoted reset default_transaction_read_only");

                await().ignoreException(NotStoredException.class).untilAsserted(write::run);
                assertThat(store.read(keys)).hasSize(1);
            }
        }

        @Test
        void currentSchemaIsNotLockedAtStartup() throws SQLException {
            Runnable create = () -> TABLES.create(database());
            create.run();
            try (Connection vacuum = database().getConnection(); Statement statement = vacuum.createStatement()) {
                vacuum.setAutoCommit(false);
                statement.execute(
                        "lock PROCESSHUB_CHILD, PROCESSHUB_STATE, PROCESSHUB_ENTITY, PROCESSHUB_RULING in share update exclusive mode");

                assertThat(CompletableFuture.runAsync(create)).succeedsWithin(TestApplications.LONG);
            }
        }

        @Test
        void concurrentWritesSucceedIfTheDefaultIsolationIsSerializable() {
            TABLES.create(database());
            try (HikariDataSource pool = new HikariDataSource()) {
                pool.setJdbcUrl(url() + SERIALIZABLE);
                pool.setAutoCommit(false);
                Race.run(IntStream.range(0, 9).<Runnable>mapToObj((writer) -> () -> {
                    for (int i = 0; i < 30; i++) {
                        for (String store : List.of("entity", "state", "registry")) {
                            write(store, pool, writer + "-" + i / 2, i, TestApplications.LONG);
                        }
                    }
                }).toArray(Runnable[]::new));

                assertThat(jdbc().queryForList("select 1 from PROCESSHUB_ENTITY where epoch % 2 = 1")).hasSize(9 * 15);
                assertThat(new JdbcTemplate(pool).queryForObject("show transaction_isolation", String.class))
                    .isEqualTo("serializable");
            }
        }

        /**
         * The application's pool cannot reconnect at all, so the hub must not wait for
         * it.
         */
        @Test
        void writesResumeAfterARestartBeforeTheApplicationsPoolRecovers() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url());
            pool.setAllowPoolSuspension(true);
            new ApplicationContextRunner().withUserConfiguration(Application.class)
                .withBean(DataSource.class, () -> pool)
                .withPropertyValues(new TestCluster().properties("processhub.durability.store=jdbc",
                        "processhub.durability.initialize-schema=always"))
                .run((context) -> {
                    List<Notes.NoteApi> notes = notes(context.getBean(ProcessHubTemplate.class), "n", 2);
                    postgres.kill();
                    pool.getHikariPoolMXBean().suspendPool();
                    postgres.restart();

                    assertThat(onEach(notes, (note) -> note.save("second"))).succeedsWithin(TestApplications.LONG);
                });
        }

    }

    @Test
    void arbitersConfirmConcurrentlyIfTheDefaultIsolationIsSerializable() {
        DataSource database = new DriverManagerDataSource(postgres.url() + SERIALIZABLE);
        DurableTables tables = new DurableTables("SERIAL_");
        tables.create(database);
        new JdbcTemplate(database).update("insert into SERIAL_RULING values ('hub', 1, '', 0, 1, 0)");
        Runnable member = () -> {
            JdbcArbiter arbiter = new JdbcArbiter(database, PrimaryServer.of(database), tables, "hub",
                    TestApplications.LONG, false);
            for (int i = 0; i < 200; i++) {
                assertThat(arbiter.ask(new Effect.CallArbiter(1, null, Duration.ZERO)).toCompletableFuture().join())
                    .isNotNull();
            }
            arbiter.release();
        };

        Race.run(member, member, member, member);
    }

    @Nested
    class Discovery extends DiscoveryContract {

        @Override
        String url() {
            return postgres.url();
        }

    }

}
