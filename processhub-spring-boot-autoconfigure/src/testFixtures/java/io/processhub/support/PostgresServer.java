package io.processhub.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

import org.springframework.util.function.ThrowingSupplier;

import static org.awaitility.Awaitility.await;

/**
 * A PostgreSQL server, started from the installation in {@code PROCESSHUB_POSTGRES_HOME},
 * or else from the system's.
 */
public final class PostgresServer extends DatabaseServer {

    private static final String LOOPBACK = "127.0.0.1";

    private final Path programs;

    private final String host;

    /**
     * Start the server, or skip the test with a message if PostgreSQL is not installed.
     */
    public static PostgresServer startOrSkip() {
        return startOrSkip(LOOPBACK);
    }

    /**
     * Start a server that also listens on another address of this machine.
     * @param environment variables of the server's process, as {@code NAME=value}
     */
    public static PostgresServer startOrSkip(String host, String... environment) {
        String home = System.getenv("PROCESSHUB_POSTGRES_HOME");
        return new PostgresServer((home != null) ? Path.of(home, "bin") : systemPrograms(), host, null, environment);
    }

    /** Start a server that ignores {@code PROCESSHUB_POSTGRES_HOME}. */
    public static PostgresServer startSystemVersionOrSkip() {
        return new PostgresServer(systemPrograms(), LOOPBACK, null);
    }

    private static Path systemPrograms() {
        Optional<Path> initdb = program("initdb");
        Prerequisites.require(initdb.isPresent(), "not tested with PostgreSQL: initdb and postgres are not installed"
                + " (.ci/tools installs them if permitted; Debian: postgresql)");
        return ThrowingSupplier.of(() -> initdb.orElseThrow().toRealPath().getParent()).get();
    }

    private PostgresServer(Path programs, String host, @Nullable PostgresServer primary, String... environment) {
        super("postgres");
        this.programs = programs;
        this.host = host;
        run((primary != null) ? primary.client("pg_basebackup", "-D", data(), "-R", "-c", "fast", "--no-sync")
                : tool("initdb", "-D", data(), "-U", "test", "-A", "trust", "-E", "UTF8", "-k", "--no-sync"));
        if (!host.equals(LOOPBACK)) {
            ThrowingSupplier
                .of(() -> Files.writeString(Path.of(data(), "pg_hba.conf"), "host all all samenet trust\n",
                        StandardOpenOption.APPEND))
                .get();
        }
        List<String> server = command("env", environment);
        server.addAll(List.of(programs.resolve("postgres").toString(), "-D", data(), "-h",
                host.equals(LOOPBACK) ? host : LOOPBACK + "," + host, "-p", String.valueOf(port()), "-k",
                this.directory.toString(), "-N", "400", "-F"));
        start("QUIT", server);
    }

    private List<String> tool(String program, String... arguments) {
        return command(this.programs.resolve(program).toString(), arguments);
    }

    private List<String> client(String program, String... arguments) {
        List<String> command = tool(program, "-h", LOOPBACK, "-p", String.valueOf(port()), "-U", "test");
        command.addAll(List.of(arguments));
        return command;
    }

    public void configure(String setting) {
        jdbc().execute("alter system set " + setting);
        jdbc().execute("select pg_reload_conf()");
    }

    private void awaitTrue(String query) {
        await().until(() -> jdbc().queryForObject(query, Boolean.class));
    }

    /** Start a streaming replica of this server. */
    public PostgresServer startReplica(boolean synchronous) {
        PostgresServer replica = new PostgresServer(this.programs, LOOPBACK, this);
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
        String position = primary.jdbc().queryForObject("select pg_current_wal_flush_lsn()::text", String.class);
        awaitTrue("select pg_last_wal_replay_lsn() >= '" + position + "'");
        configure("primary_conninfo = ''");
        awaitTrue("select count(*) = 0 from pg_stat_wal_receiver");
    }

    public void promote() {
        awaitTrue("select pg_promote()");
    }

    /** Stop this server, promote its standby, and return as that one's standby. */
    public void switchOverTo(PostgresServer standby) throws IOException {
        jdbc().execute("alter system set primary_conninfo = 'host=127.0.0.1 user=test port=" + standby.port() + "'");
        run(tool("pg_ctl", "kill", "INT", Files.readAllLines(Path.of(data(), "postmaster.pid")).getFirst()));
        await().until(() -> Files.notExists(Path.of(data(), "postmaster.pid")));
        kill();
        standby.promote();
        Files.createFile(Path.of(data(), "standby.signal"));
        restart();
    }

    public void backUp() {
        run(client("pg_dump", "-Fc", "-f", this.directory.resolve("backup").toString(), "postgres"));
    }

    /**
     * Restore the backup in one transaction. It looks for a deadlock later than the
     * clients do, so that they usually lose it. Otherwise it is repeated.
     */
    public void restore() {
        await().untilAsserted(() -> run(client("pg_restore", "--clean", "--single-transaction", "-d",
                "dbname=postgres options=-cdeadlock_timeout=5s", this.directory.resolve("backup").toString())));
    }

    /** Copy another server's database with this server's {@code pg_dump}. */
    public void restoreDumpOf(PostgresServer source, String... options) {
        String file = this.directory.resolve("dump").toString();
        List<String> dump = client("pg_dump", "-Fc", "-f", file, "-d", source.connectionString());
        dump.addAll(List.of(options));
        run(dump);
        run(client("pg_restore", "-d", "postgres", file));
    }

    /**
     * Restart another server for logical replication, and subscribe to all its tables.
     */
    public void subscribeTo(PostgresServer source) {
        source.configure("wal_level = logical");
        source.shutDown();
        source.restart();
        restoreDumpOf(source, "--schema-only");
        source.jdbc().execute("create publication upgrade for all tables");
        jdbc()
            .execute("create subscription upgrade connection '" + source.connectionString() + "' publication upgrade");
        awaitTrue("select bool_and(srsubstate = 'r') from pg_subscription_rel");
    }

    /** Replace this server's data with that of another, by {@code pg_upgrade}. */
    public void upgradeFrom(PostgresServer source) {
        source.shutDown();
        shutDown();
        List<String> upgrade = new ArrayList<>(List.of("env", "-C", this.directory.toString()));
        upgrade.addAll(tool("pg_upgrade", "-U", "test", "-b", source.programs.toString(), "-d", source.data(), "-D",
                data(), "--no-sync"));
        run(upgrade);
        restart();
    }

    /** Stop the server once its standbys and subscribers have all commits. */
    public void shutDown() {
        run(tool("pg_ctl", "stop", "-D", data()));
        kill();
    }

    private String connectionString() {
        return "host=127.0.0.1 user=test dbname=postgres port=" + port();
    }

    @Override
    public String url() {
        return "jdbc:postgresql://" + this.host + ":" + port() + "/postgres?user=test&connectTimeout=2";
    }

    /** Require a password from every user but {@code test}. */
    public void requirePasswords() throws IOException {
        Files.writeString(Path.of(data(), "pg_hba.conf"),
                "host all test 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n");
        jdbc().execute("select pg_reload_conf()");
    }

    private String data() {
        return this.directory.resolve("data").toString();
    }

}
