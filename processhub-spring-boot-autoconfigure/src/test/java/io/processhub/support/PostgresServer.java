package io.processhub.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import javax.sql.DataSource;

import io.processhub.test.FreePorts;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.FileSystemUtils;

import static org.awaitility.Awaitility.await;

/**
 * A PostgreSQL server for a test, started from the local installation on a free loopback
 * port.
 */
public final class PostgresServer implements AutoCloseable {

    private static final String MISSING = "not tested with PostgreSQL: initdb and postgres are not installed"
            + " (.ci/tools installs them if permitted; Debian: postgresql)";

    private final Path directory;

    private final int port;

    private DatabaseProcess server;

    /**
     * Start the server, or skip the test with a message if PostgreSQL is not installed.
     */
    public static PostgresServer startOrSkip() {
        Prerequisites.require(
                DatabaseProcess.program("initdb").isPresent() && DatabaseProcess.program("postgres").isPresent(),
                MISSING);
        return new PostgresServer(null);
    }

    private PostgresServer(@Nullable PostgresServer primary) {
        try {
            this.directory = Files.createTempDirectory("processhub-postgres");
            this.port = FreePorts.first(1);
            DatabaseProcess.chown(this.directory, "postgres");
            DatabaseProcess
                .run((primary != null) ? primary.client("pg_basebackup", "-D", data(), "-R", "-c", "fast", "--no-sync")
                        : DatabaseProcess.commandAs("postgres", "initdb", "-D", data(), "-U", "test", "-A", "trust",
                                "-E", "UTF8", "--no-sync"));
            this.server = startServer();
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        awaitReady();
    }

    private List<String> client(String program, String... arguments) {
        List<String> command = DatabaseProcess.commandAs("postgres", program, "-h", "127.0.0.1", "-p",
                String.valueOf(this.port), "-U", "test");
        command.addAll(List.of(arguments));
        return command;
    }

    private void configure(String setting) {
        new JdbcTemplate(database()).execute("alter system set " + setting);
        new JdbcTemplate(database()).execute("select pg_reload_conf()");
    }

    private void awaitTrue(String query) {
        await().atMost(TestApplications.LONG)
            .until(() -> new JdbcTemplate(database()).queryForObject(query, Boolean.class));
    }

    /** Start a streaming replica of this server. */
    public PostgresServer startReplica(boolean synchronous) {
        PostgresServer replica = new PostgresServer(this);
        if (synchronous) {
            configure("synchronous_standby_names = '*'");
            awaitTrue("select count(*) = 1 from pg_stat_replication where sync_state = 'sync'");
        }
        return replica;
    }

    /** Let this replica receive the primary's commits so far, and no later ones. */
    public void stopReplicating(PostgresServer primary) {
        String position = new JdbcTemplate(primary.database()).queryForObject("select pg_current_wal_flush_lsn()::text",
                String.class);
        awaitTrue("select pg_last_wal_replay_lsn() >= '" + position + "'");
        configure("primary_conninfo = ''");
        awaitTrue("select count(*) = 0 from pg_stat_wal_receiver");
    }

    public void promote() {
        awaitTrue("select pg_promote()");
    }

    public void backUp() throws IOException {
        DatabaseProcess.run(client("pg_dump", "-Fc", "-f", this.directory.resolve("backup").toString(), "postgres"));
    }

    /**
     * Restore the backup in one transaction, which can lose a deadlock with the clients.
     */
    public void restore() {
        await().atMost(TestApplications.LONG)
            .untilAsserted(() -> DatabaseProcess.run(client("pg_restore", "--clean", "--single-transaction", "-d",
                    "postgres", this.directory.resolve("backup").toString())));
    }

    public DataSource database() {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(url());
        return database;
    }

    public String url() {
        return "jdbc:postgresql://127.0.0.1:" + this.port + "/postgres?user=test&connectTimeout=2";
    }

    /** Require a password from every user but {@code test}. */
    public void requirePasswords() throws IOException {
        Files.writeString(Path.of(data(), "pg_hba.conf"),
                "host all test 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n");
        new JdbcTemplate(database()).execute("select pg_reload_conf()");
    }

    /** Kill the server to simulate a crash. */
    public void kill() {
        this.server.kill();
    }

    /** Restart the server with the same data and port. */
    public void restart() {
        try {
            this.server = startServer();
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        awaitReady();
    }

    private DatabaseProcess startServer() throws IOException {
        return new DatabaseProcess("QUIT",
                DatabaseProcess.commandAs("postgres", "postgres", "-D", data(), "-h", "127.0.0.1", "-p",
                        String.valueOf(this.port), "-k", this.directory.toString(), "-F"),
                this.directory.resolve("log"));
    }

    private void awaitReady() {
        await().atMost(TestApplications.LONG)
            .ignoreExceptions()
            .until(() -> new JdbcTemplate(database()).queryForList("select 1").size() == 1);
    }

    private String data() {
        return this.directory.resolve("data").toString();
    }

    @Override
    public void close() {
        try {
            this.server.stop();
            FileSystemUtils.deleteRecursively(this.directory);
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

}
