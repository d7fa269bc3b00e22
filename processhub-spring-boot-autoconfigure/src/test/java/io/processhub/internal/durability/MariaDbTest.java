package io.processhub.internal.durability;

import javax.sql.DataSource;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;

/**
 * Runs the registry, state and arbiter contracts on MariaDB, with both the MariaDB and
 * the MySQL driver.
 */
class MariaDbTest {

    @AutoClose
    private static MariaDb server;

    @BeforeAll
    static void start() {
        server = MariaDb.startOrSkip();
    }

    @Nested
    class OfTheRegistry extends RegistryStoreContract {

        @Override
        DataSource database() {
            return server.database("mariadb");
        }

    }

    @Nested
    class OfStates extends StatesContract {

        @Override
        DataSource database() {
            return server.database("mariadb");
        }

    }

    @Nested
    class OfTheArbiter extends ArbiterContract {

        @Override
        DataSource database() {
            return server.database("mariadb");
        }

    }

    @Nested
    class OfTheRegistryByTheDriverOfMysql extends RegistryStoreContract {

        @Override
        DataSource database() {
            return server.database("mysql");
        }

    }

    @Nested
    class OfStatesByTheDriverOfMysql extends StatesContract {

        @Override
        DataSource database() {
            return server.database("mysql");
        }

    }

    @Nested
    class OfTheArbiterByTheDriverOfMysql extends ArbiterContract {

        @Override
        DataSource database() {
            return server.database("mysql");
        }

    }

}
