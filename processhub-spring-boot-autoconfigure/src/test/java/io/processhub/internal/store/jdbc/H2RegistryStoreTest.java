package io.processhub.internal.store.jdbc;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

import javax.sql.DataSource;

import io.processhub.ChildRecord;
import io.processhub.durability.DurableTables;
import io.processhub.durability.JdbcRegistryStore;
import io.processhub.runtime.NotStoredException;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.FreePorts;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.h2.tools.Server;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.processhub.internal.store.jdbc.JdbcRegistryContract.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

class H2RegistryStoreTest {

    private static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    @Nested
    class InMemory extends JdbcRegistryContract {

        @Override
        DataSource database() {
            return H2Databases.inMemory();
        }

    }

    @Nested
    class InAFile extends JdbcRegistryContract {

        @TempDir
        private Path directory;

        private @Nullable JdbcConnectionPool pool;

        @Override
        DataSource database() {
            JdbcConnectionPool opened = H2Databases.inFile(this.directory);
            this.pool = opened;
            return opened;
        }

        @AfterEach
        void close() {
            if (this.pool != null) {
                this.pool.dispose();
            }
        }

    }

    @Nested
    class OnAServer {

        @TempDir
        private Path directory;

        private Server server;

        private int port;

        private JdbcRegistryStore store;

        @BeforeEach
        void start() throws SQLException {
            startServer(FreePorts.first(1));
            JdbcDataSource database = new JdbcDataSource();
            database.setUrl("jdbc:h2:tcp://127.0.0.1:" + this.port + "/./children");
            TABLES.create(database);
            this.store = new JdbcRegistryStore(database, TABLES, "hub", Set.of(), TestApplications.LONG);
        }

        private void startServer(int port) throws SQLException {
            this.server = Server
                .createTcpServer("-tcpPort", String.valueOf(port), "-ifNotExists", "-baseDir",
                        this.directory.toString())
                .start();
            this.port = this.server.getPort();
        }

        @AfterEach
        void stop() {
            this.server.stop();
        }

        @Test
        void writesFailWhileServerIsDownAndSucceedAfterRestart() throws SQLException {
            this.store.save(7, List.of(row("a", 1, 1, 1, 0)), List.of());
            this.server.stop();
            assertThatExceptionOfType(NotStoredException.class)
                .isThrownBy(() -> this.store.save(7, List.of(row("b", 1, 1, 1, 0)), List.of()))
                .withMessageStartingWith("The processhub.durability database operation failed: ");
            assertThatExceptionOfType(NotStoredException.class).isThrownBy(() -> this.store.load(7));
            startServer(this.port);
            await().ignoreExceptions()
                .untilAsserted(() -> this.store.save(7, List.of(row("c", 1, 1, 1, 0)), List.of()));
            assertThat(this.store.load(7)).extracting((row) -> row.key().value()).containsExactlyInAnyOrder("a", "c");
        }

    }

    @Test
    void recordsSurviveReopeningDatabase(@TempDir Path directory) {
        ChildRecord row = row("a", 1, 1, 1, 0);
        JdbcConnectionPool first = H2Databases.inFile(directory);
        TABLES.create(first);
        new JdbcRegistryStore(first, TABLES, "hub", Set.of(), TestApplications.LONG).save(7, List.of(row), List.of());
        first.dispose();
        JdbcConnectionPool second = H2Databases.inFile(directory);
        TABLES.create(second);
        assertThat(new JdbcRegistryStore(second, TABLES, "hub", Set.of(), TestApplications.LONG).load(7))
            .extracting(ChildRecord::spec)
            .containsExactly(row.spec());
        second.dispose();
    }

}
