package io.processhub.internal.storage.jdbc;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * Runs the registry, state, entity and arbiter contracts on MySQL, with the driver
 * options that change how parameters are sent and how rows are counted.
 */
@Tag("database")
@Tag("extended")
class MySqlTest {

    @AutoClose
    private static TestDatabase server;

    @AutoClose
    private static HikariDataSource serverPrepared;

    @AutoClose
    private static HikariDataSource affectedRows;

    @BeforeAll
    static void start() {
        server = TestDatabase.mySql();
        serverPrepared = pool("useServerPrepStmts=true&cachePrepStmts=true");
        affectedRows = pool("useAffectedRows=true&rewriteBatchedStatements=true");
    }

    private static HikariDataSource pool(String options) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(server.url() + "&" + options);
        pool.setMinimumIdle(0);
        return pool;
    }

    @Nested
    class RegistryWithServerPreparedStatements extends JdbcRegistryContract {

        @Override
        DataSource database() {
            return serverPrepared;
        }

    }

    @Nested
    class StatesWithServerPreparedStatements extends JdbcStatesContract {

        @Override
        DataSource database() {
            return serverPrepared;
        }

    }

    @Nested
    class ArbiterWithServerPreparedStatements extends ArbiterContract {

        @Override
        DataSource database() {
            return serverPrepared;
        }

    }

    @Tag("long")
    @Nested
    class RegistryWithAffectedRowsAndRewrittenBatches extends JdbcRegistryContract {

        @Override
        DataSource database() {
            return affectedRows;
        }

    }

    @Tag("long")
    @Nested
    class StatesWithAffectedRowsAndRewrittenBatches extends JdbcStatesContract {

        @Override
        DataSource database() {
            return affectedRows;
        }

    }

    @Tag("long")
    @Nested
    class ArbiterWithAffectedRowsAndRewrittenBatches extends ArbiterContract {

        @Override
        DataSource database() {
            return affectedRows;
        }

    }

    @Nested
    class EntitiesWithServerPreparedStatements extends JdbcEntityContract {

        @Override
        DataSource database() {
            return serverPrepared;
        }

    }

    @Nested
    @Tag("long")
    class EntitiesWithAffectedRowsAndRewrittenBatches extends JdbcEntityContract {

        @Override
        DataSource database() {
            return affectedRows;
        }

    }

    @Nested
    @Tag("long")
    class EntityMigration extends EntityMigrationContract {

        @Override
        DataSource database() {
            return serverPrepared;
        }

    }

    @Nested
    @Tag("long")
    class TransactionMigration extends TransactionMigrationContract {

        @Override
        DataSource database() {
            return serverPrepared;
        }

    }

    @Nested
    class Busy extends BusyMySqlContract {

        @Override
        String url() {
            return server.url();
        }

    }

    @Tag("long")
    @Nested
    class Discovery extends DiscoveryContract {

        @Override
        String url() {
            return server.url();
        }

    }

}
