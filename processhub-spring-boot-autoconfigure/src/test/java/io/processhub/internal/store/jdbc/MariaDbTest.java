package io.processhub.internal.store.jdbc;

import javax.sql.DataSource;

import io.processhub.support.MariaDbServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * Runs the registry, state, entity and arbiter contracts on MariaDB, with both the
 * MariaDB and the MySQL driver.
 */
@Tag("extended")
class MariaDbTest {

    @AutoClose
    private static MariaDbServer server;

    @BeforeAll
    static void start() {
        server = MariaDbServer.startOrSkip();
    }

    @Nested
    class RegistryWithMariaDbDriver extends JdbcRegistryContract {

        @Override
        DataSource database() {
            return server.database("mariadb");
        }

    }

    @Nested
    class StatesWithMariaDbDriver extends JdbcStatesContract {

        @Override
        DataSource database() {
            return server.database("mariadb");
        }

    }

    @Nested
    class ArbiterWithMariaDbDriver extends ArbiterContract {

        @Override
        DataSource database() {
            return server.database("mariadb");
        }

    }

    @Nested
    class RegistryWithMySqlDriver extends JdbcRegistryContract {

        @Override
        DataSource database() {
            return server.database("mysql");
        }

    }

    @Nested
    class StatesWithMySqlDriver extends JdbcStatesContract {

        @Override
        DataSource database() {
            return server.database("mysql");
        }

    }

    @Nested
    class ArbiterWithMySqlDriver extends ArbiterContract {

        @Override
        DataSource database() {
            return server.database("mysql");
        }

    }

    @Nested
    class EntitiesWithMariaDbDriver extends JdbcEntityContract {

        @Override
        DataSource database() {
            return server.database("mariadb");
        }

    }

    @Nested
    @Tag("long")
    class EntitiesWithMySqlDriver extends JdbcEntityContract {

        @Override
        DataSource database() {
            return server.database("mysql");
        }

    }

    @Nested
    @Tag("long")
    class EntityMigration extends EntityMigrationContract {

        @Override
        DataSource database() {
            return server.database("mariadb");
        }

    }

    @Nested
    @Tag("long")
    class TransactionMigration extends TransactionMigrationContract {

        @Override
        DataSource database() {
            return server.database("mariadb");
        }

    }

    @Nested
    class Busy extends BusyMySqlContract {

        @Override
        String url() {
            return server.url();
        }

    }

    @Nested
    class Discovery extends DiscoveryContract {

        @Override
        String url() {
            return server.url();
        }

    }

}
