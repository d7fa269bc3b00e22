package io.processhub.internal.storage.jdbc;

import java.util.Map;

import javax.sql.DataSource;

import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the registry, state, entity and arbiter contracts on MariaDB, with both the
 * MariaDB and the MySQL driver.
 */
@Tag("database")
@Tag("extended")
class MariaDbTest {

    @AutoClose
    private static TestDatabase server;

    @BeforeAll
    static void start() {
        server = TestDatabase.mariaDb();
    }

    private static DataSource withMySqlDriver() {
        return new DriverManagerDataSource(server.url().replace("mariadb", "mysql"));
    }

    @Nested
    class RegistryWithMariaDbDriver extends JdbcRegistryContract {

        @Override
        DataSource database() {
            return server.database();
        }

    }

    @Nested
    class StatesWithMariaDbDriver extends JdbcStatesContract {

        @Override
        DataSource database() {
            return server.database();
        }

    }

    @Nested
    class ArbiterWithMariaDbDriver extends ArbiterContract {

        @Override
        DataSource database() {
            return server.database();
        }

    }

    @Tag("long")
    @Nested
    class RegistryWithMySqlDriver extends JdbcRegistryContract {

        @Override
        DataSource database() {
            return withMySqlDriver();
        }

    }

    @Tag("long")
    @Nested
    class StatesWithMySqlDriver extends JdbcStatesContract {

        @Override
        DataSource database() {
            return withMySqlDriver();
        }

    }

    @Tag("long")
    @Nested
    class ArbiterWithMySqlDriver extends ArbiterContract {

        @Override
        DataSource database() {
            return withMySqlDriver();
        }

    }

    @Nested
    class EntitiesWithMariaDbDriver extends JdbcEntityContract {

        @Override
        DataSource database() {
            return server.database();
        }

    }

    @Nested
    @Tag("long")
    class EntitiesWithMySqlDriver extends JdbcEntityContract {

        @Override
        DataSource database() {
            return withMySqlDriver();
        }

    }

    @Nested
    @Tag("long")
    class EntityMigration extends EntityMigrationContract {

        @Override
        DataSource database() {
            return server.database();
        }

    }

    @Nested
    @Tag("long")
    class TransactionMigration extends TransactionMigrationContract {

        @Override
        DataSource database() {
            return server.database();
        }

    }

    @Nested
    class Busy extends BusyMySqlContract {

        @Test
        void writeOfAnEntityCreatesNoTemporaryTableOnDisk() {
            runScript();
            String status = "show global status like 'Created_tmp_disk_tables'";
            write("entity", database(), "a", 1, TestApplications.LONG);
            Map<String, Object> before = jdbc().queryForMap(status);

            write("entity", database(), "a", 2, TestApplications.LONG);

            assertThat(jdbc().queryForList("select epoch from PROCESSHUB_ENTITY", Long.class)).containsExactly(2L);
            assertThat(jdbc().queryForMap(status)).isEqualTo(before);
        }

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
