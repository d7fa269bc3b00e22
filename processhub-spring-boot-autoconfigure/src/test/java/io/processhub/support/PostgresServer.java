package io.processhub.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import javax.sql.DataSource;

import io.processhub.test.FreePorts;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.FileSystemUtils;

import static org.awaitility.Awaitility.await;

/**
 * A PostgreSQL server for a test, on a free loopback port. It is started from the
 * installation in {@code PROCESSHUB_POSTGRES_HOME}, or else from the system's.
 */
public final class PostgresServer implements AutoCloseable {

    private static final String MISSING = "not tested with PostgreSQL: initdb and postgres are not installed"
            + " (.ci/tools installs them if permitted; Debian: postgresql)";

    private final Path programs;

    private final Path directory;

    private final int port;

    private DatabaseProcess server;

    /**
     * Start the server, or skip the test with a message if PostgreSQL is not installed.
     */
    public static PostgresServer startOrSkip() {
        String home = System.getenv("PROCESSHUB_POSTGRES_HOME");
        return (home != null) ? new PostgresServer(Path.of(home, "bin"), null) : startSystemVersionOrSkip();
    }

    /** Start a server that ignores {@code PROCESSHUB_POSTGRES_HOME}. */
    public static PostgresServer startSystemVersionOrSkip() {
        Optional<Path> initdb = DatabaseProcess.program("initdb");
        Prerequisites.require(initdb.isPresent(), MISSING);
        try {
            return new PostgresServer(initdb.orElseThrow().toRealPath().getParent(), null);
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private PostgresServer(Path programs, @Nullable PostgresServer primary) {
        this.programs = programs;
        try {
            this.directory = Files.createTempDirectory("processhub-postgres");
            this.port = FreePorts.first(1);
            DatabaseProcess.chown(this.directory, "postgres");
            DatabaseProcess.run((primary != null)
                    ? primary.client("pg_basebackup", "-D", data(), "-R", "-c", "fast", "--no-sync")
                    : command("initdb", "-D", data(), "-U", "test", "-A", "trust", "-E", "UTF8", "-k", "--no-sync"));
            this.server = startServer();
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        awaitReady();
    }

    private List<String> command(String program, String... arguments) {
        return DatabaseProcess.commandAs("postgres", this.programs.resolve(program).toString(), arguments);
    }

    private List<String> client(String program, String... arguments) {
        List<String> command = command(program, "-h", "127.0.0.1", "-p", String.valueOf(this.port), "-U", "test");
        command.addAll(List.of(arguments));
        return command;
    }

    public void configure(String setting) {
        new JdbcTemplate(database()).execute("alter system set " + setting);
        new JdbcTemplate(database()).execute("select pg_reload_conf()");
    }

    private void awaitTrue(String query) {
        await().atMost(TestApplications.LONG)
            .until(() -> new JdbcTemplate(database()).queryForObject(query, Boolean.class));
    }

    /** Start a streaming replica of this server. */
    public PostgresServer startReplica(boolean synchronous) {
        PostgresServer replica = new PostgresServer(this.programs, this);
        if (synchronous) {
            configure("synchronous_standby_names = '*'");
            awaitTrue("select count(*) = 1 from pg_stat_replication where sync_state = 'sync'");
        }
        return replica;
    }

    /** Wait until this replica receives its primary's commits. */
    public void awaitStreaming() {
        awaitTrue("select count(*) = 1 from pg_stat_wal_receiver where status = 'streaming'");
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

    /** Stop this server, promote its standby, and return as that one's standby. */
    public void switchOverTo(PostgresServer standby) throws IOException {
        new JdbcTemplate(database())
            .execute("alter system set primary_conninfo = 'host=127.0.0.1 user=test port=" + standby.port + "'");
        DatabaseProcess.run(DatabaseProcess.commandAs("postgres", "pg_ctl", "kill", "INT",
                Files.readAllLines(Path.of(data(), "postmaster.pid")).getFirst()));
        await().until(() -> Files.notExists(Path.of(data(), "postmaster.pid")));
        kill();
        standby.promote();
        Files.createFile(Path.of(data(), "standby.signal"));
        restart();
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

    /** Copy another server's database with this server's {@code pg_dump}. */
    public void restoreDumpOf(PostgresServer source, String... options) throws IOException {
        String file = this.directory.resolve("dump").toString();
        List<String> dump = client("pg_dump", "-Fc", "-f", file, "-d", source.connectionString());
        dump.addAll(List.of(options));
        DatabaseProcess.run(dump);
        DatabaseProcess.run(client("pg_restore", "-d", "postgres", file));
    }

    /**
     * Restart another server for logical replication, and subscribe to all its tables.
     */
    public void subscribeTo(PostgresServer source) throws IOException {
        source.configure("wal_level = logical");
        source.shutDown();
        source.restart();
        restoreDumpOf(source, "--schema-only");
        new JdbcTemplate(source.database()).execute("create publication upgrade for all tables");
        new JdbcTemplate(database())
            .execute("create subscription upgrade connection '" + source.connectionString() + "' publication upgrade");
        awaitTrue("select bool_and(srsubstate = 'r') from pg_subscription_rel");
    }

    /** Replace this server's data with that of another, by {@code pg_upgrade}. */
    public void upgradeFrom(PostgresServer source) throws IOException {
        source.shutDown();
        shutDown();
        List<String> upgrade = new ArrayList<>(List.of("env", "-C", this.directory.toString()));
        upgrade.addAll(command("pg_upgrade", "-U", "test", "-b", source.programs.toString(), "-d", source.data(), "-D",
                data(), "--no-sync"));
        DatabaseProcess.run(upgrade);
        restart();
    }

    /** Stop the server once its standbys and subscribers have all commits. */
    public void shutDown() throws IOException {
        DatabaseProcess.run(command("pg_ctl", "stop", "-D", data()));
        kill();
    }

    private String connectionString() {
        return "host=127.0.0.1 user=test dbname=postgres port=" + this.port;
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
        return new DatabaseProcess("QUIT", command("postgres", "-D", data(), "-h", "127.0.0.1", "-p",
                String.valueOf(this.port), "-k", this.directory.toString(), "-F"), this.directory.resolve("log"));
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
