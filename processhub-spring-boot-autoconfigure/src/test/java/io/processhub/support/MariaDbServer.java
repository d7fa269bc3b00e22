package io.processhub.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import javax.sql.DataSource;

import io.processhub.test.FreePorts;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

import static org.awaitility.Awaitility.await;

/**
 * A MariaDB server for one test class, started from the local installation on a free
 * loopback port. It also accepts connections from the MySQL driver.
 */
public final class MariaDbServer implements AutoCloseable {

    private static final String MISSING = "not tested with MariaDB: mariadbd is not installed"
            + " (.ci/tools installs it if permitted; Debian: mariadb-server)";

    private final Path directory;

    private final int port;

    private final DatabaseProcess server;

    /** Start the server, or skip the test with a message if MariaDB is not installed. */
    public static MariaDbServer startOrSkip(String... options) {
        Prerequisites.require(DatabaseProcess.program("mariadbd").isPresent(), MISSING);
        MariaDbServer server = new MariaDbServer(List.of(options));
        new JdbcTemplate(server.database("mysql", "")).execute("create database hub");
        return server;
    }

    /**
     * Start a node of a Galera cluster, which keeps its quorum without the first node.
     * @param groupPort the first of three ports for replication
     * @param seedPort the first node's {@code groupPort}
     */
    public static MariaDbServer startGaleraNodeOrSkip(int groupPort, int seedPort) {
        Path provider = Path.of("/usr/lib/galera/libgalera_smm.so");
        Prerequisites.require(Files.exists(provider) && DatabaseProcess.program("mariadbd").isPresent(),
                "not tested with Galera: it is not installed (Debian: mariadb-server and galera-4)");
        MariaDbServer node = new MariaDbServer(
                List.of("--wsrep-on", "--wsrep-provider=" + provider, "--binlog-format=row",
                        "--innodb-autoinc-lock-mode=2", "--wsrep-sst-receive-address=127.0.0.1:" + (groupPort + 2),
                        "--wsrep-sync-wait=1", "--wsrep-node-address=127.0.0.1:" + groupPort,
                        "--wsrep-cluster-address=gcomm://" + ((groupPort == seedPort) ? "" : "127.0.0.1:" + seedPort),
                        "--wsrep-provider-options=gcache.size=8M;gmcast.listen_addr=tcp://127.0.0.1:" + groupPort
                                + ";pc.weight=" + ((groupPort == seedPort) ? 1 : 2)));
        await().atMost(TestApplications.LONG)
            .ignoreExceptions()
            .untilAsserted(
                    () -> new JdbcTemplate(node.database("mysql", "")).execute("create database if not exists hub"));
        return node;
    }

    private MariaDbServer(List<String> options) {
        try {
            this.directory = Files.createTempDirectory("processhub-mariadb");
            this.port = FreePorts.first(1);
            DatabaseProcess.chown(this.directory, "mysql");
            String data = "--datadir=" + this.directory.resolve("data");
            // A starting server deletes all temporary tables in this directory, which
            // would crash another server that shares it.
            String temporary = "--tmpdir=" + this.directory;
            DatabaseProcess.run(DatabaseProcess.commandAs("mysql", "mariadb-install-db", "--no-defaults", data,
                    temporary, "--skip-test-db", "--auth-root-authentication-method=normal"));
            List<String> command = DatabaseProcess.commandAs("mysql", "mariadbd", "--no-defaults", data, temporary,
                    "--bind-address=127.0.0.1", "--port=" + this.port, "--socket=" + this.directory.resolve("socket"),
                    "--innodb-flush-log-at-trx-commit=0");
            command.addAll(options);
            this.server = new DatabaseProcess("KILL", command, this.directory.resolve("log"));
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        await().atMost(TestApplications.LONG)
            .ignoreExceptions()
            .until(() -> new JdbcTemplate(database("mysql", "")).queryForList("select 1").size() == 1);
    }

    /**
     * Return a data source that uses the given driver, {@code mariadb} or {@code mysql}.
     */
    public DataSource database(String driver) {
        return database(driver, "hub");
    }

    private DataSource database(String driver, String name) {
        return new DriverManagerDataSource("jdbc:" + driver + "://127.0.0.1:" + this.port + "/" + name, "root", "");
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

    public String url() {
        return "jdbc:mariadb://127.0.0.1:" + this.port + "/hub?user=root";
    }

    /** Return the URL of a user who, unlike root, cannot write to a read-only server. */
    public String unprivilegedUrl() {
        jdbc().batchUpdate("create user if not exists app@localhost", "grant all on hub.* to app@localhost");
        return url().replace("user=root", "user=app");
    }

    /**
     * Start a replica of this server, which needs a binary log and an ID other than 1.
     */
    public MariaDbServer startReplica() {
        MariaDbServer replica = new MariaDbServer(List.of("--read-only"));
        replica.jdbc("")
            .batchUpdate("set global gtid_slave_pos = ''",
                    "change master to master_host = '127.0.0.1', master_user = 'root', master_use_gtid = slave_pos, master_port = "
                            + this.port,
                    "start slave");
        return replica;
    }

    /** Make the primary read-only, and this replica writable once it has every commit. */
    public void takeOverFrom(MariaDbServer primary) {
        primary.jdbc().execute("set global read_only = on");
        String position = primary.jdbc().queryForObject("select @@gtid_binlog_pos", String.class);
        await().until(() -> position.equals(jdbc("").queryForObject("select @@gtid_slave_pos", String.class)));
        jdbc().batchUpdate("stop slave", "set global read_only = off");
    }

    private JdbcTemplate jdbc() {
        return jdbc("hub");
    }

    private JdbcTemplate jdbc(String database) {
        return new JdbcTemplate(database("mariadb", database));
    }

    /** Kill the server to simulate a crash. */
    public void kill() {
        this.server.kill();
    }

    public void backUp() throws IOException {
        runClient("mariadb-dump", "--result-file=" + this.directory.resolve("backup"));
    }

    public void restore() throws IOException {
        runClient("mariadb", "--execute=source " + this.directory.resolve("backup"));
    }

    private void runClient(String program, String option) throws IOException {
        DatabaseProcess.run(DatabaseProcess.commandAs("mysql", program, "--no-defaults", "--host=127.0.0.1",
                "--port=" + this.port, "--user=root", option, "hub"));
    }

}
