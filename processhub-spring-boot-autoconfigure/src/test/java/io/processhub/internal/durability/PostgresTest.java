package io.processhub.internal.durability;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import javax.sql.DataSource;

import io.processhub.durability.DurableTables;
import io.processhub.durability.JdbcRegistryStore;
import io.processhub.runtime.NotStoredException;
import io.processhub.support.PostgresServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.dao.PermissionDeniedDataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Runs the registry, state, entity and arbiter contracts on PostgreSQL. */
@Tag("extended")
class PostgresTest {

    @AutoClose
    private static PostgresServer postgres;

    @BeforeAll
    static void start() {
        postgres = PostgresServer.startOrSkip();
    }

    /** Many applications enable this driver option for performance. */
    private static DataSource rewritingBatches() {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(postgres.url() + "&reWriteBatchedInserts=true");
        return database;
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
            .isThrownBy(() -> tables.isMissingFrom(database))
            .withMessageContaining("permission denied for table guarded_child");
    }

    @Nested
    class StatesWithRewrittenBatches extends JdbcStatesContract {

        @Override
        DataSource database() {
            return rewritingBatches();
        }

    }

    @Nested
    class RegistryWithRewrittenBatches extends JdbcRegistryContract {

        @Override
        DataSource database() {
            return rewritingBatches();
        }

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
    class EntitiesWithRewrittenBatches extends JdbcEntityContract {

        @Override
        DataSource database() {
            return rewritingBatches();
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

}
