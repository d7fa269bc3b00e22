package io.processhub.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.awaitility.Awaitility.await;

/** A MariaDB server, started from the local installation. */
public final class MariaDbServer extends DatabaseServer {

    private final boolean replica;

    /** Start the server, or skip the test with a message if MariaDB is not installed. */
    public static MariaDbServer startOrSkip(String... options) {
        Prerequisites.require(program("mariadbd").isPresent(), "not tested with MariaDB: mariadbd is not installed"
                + " (.ci/tools installs it if permitted; Debian: mariadb-server)");
        return new MariaDbServer(false, options);
    }

    /**
     * Start a node of a Galera cluster, which keeps its quorum without the first node.
     * @param groupPort the first of three ports for replication
     * @param seedPort the first node's {@code groupPort}
     */
    public static MariaDbServer startGaleraNodeOrSkip(int groupPort, int seedPort) {
        Path provider = Path.of("/usr/lib/galera/libgalera_smm.so");
        Prerequisites.require(Files.exists(provider),
                "not tested with Galera: it is not installed (Debian: mariadb-server and galera-4)");
        return startOrSkip("--wsrep-on", "--wsrep-provider=" + provider, "--binlog-format=row",
                "--innodb-autoinc-lock-mode=2", "--wsrep-sst-receive-address=127.0.0.1:" + (groupPort + 2),
                "--wsrep-sync-wait=1", "--wsrep-node-address=127.0.0.1:" + groupPort,
                "--wsrep-cluster-address=gcomm://" + ((groupPort == seedPort) ? "" : "127.0.0.1:" + seedPort),
                "--wsrep-provider-options=gcache.size=8M;gmcast.listen_addr=tcp://127.0.0.1:" + groupPort
                        + ";pc.weight=" + ((groupPort == seedPort) ? 1 : 2));
    }

    private MariaDbServer(boolean replica, String... options) {
        super("mysql");
        this.replica = replica;
        String data = "--datadir=" + this.directory.resolve("data");
        // A starting server deletes all temporary tables in this directory, which would
        // crash another server that shares it.
        String temporary = "--tmpdir=" + this.directory;
        run(command("mariadb-install-db", "--no-defaults", data, temporary, "--skip-test-db",
                "--auth-root-authentication-method=normal"));
        List<String> command = command("mariadbd", "--no-defaults", data, temporary, "--bind-address=127.0.0.1",
                "--port=" + port(), "--socket=" + this.directory.resolve("socket"),
                "--innodb-flush-log-at-trx-commit=0");
        command.addAll(List.of(options));
        start("KILL", command);
    }

    @Override
    void probe() {
        withoutDatabase().execute(this.replica ? "select 1" : "create database if not exists hub");
    }

    private JdbcTemplate withoutDatabase() {
        return new JdbcTemplate(new DriverManagerDataSource(url().replace("/hub", "/")));
    }

    @Override
    public String url() {
        return "jdbc:mariadb://127.0.0.1:" + port() + "/hub?user=root";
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
        MariaDbServer replica = new MariaDbServer(true, "--read-only");
        replica.withoutDatabase()
            .batchUpdate("set global gtid_slave_pos = ''",
                    "change master to master_host = '127.0.0.1', master_user = 'root', master_use_gtid = slave_pos, master_port = "
                            + port(),
                    "start slave");
        return replica;
    }

    /** Make the primary read-only, and this replica writable once it has every commit. */
    public void takeOverFrom(MariaDbServer primary) {
        primary.jdbc().execute("set global read_only = on");
        String position = primary.jdbc().queryForObject("select @@gtid_binlog_pos", String.class);
        await().until(() -> position.equals(withoutDatabase().queryForObject("select @@gtid_slave_pos", String.class)));
        jdbc().batchUpdate("stop slave", "set global read_only = off");
    }

    public void backUp() {
        runClient("mariadb-dump", "--result-file=" + this.directory.resolve("backup"));
    }

    public void restore() {
        runClient("mariadb", "--execute=source " + this.directory.resolve("backup"));
    }

    private void runClient(String program, String option) {
        run(command(program, "--no-defaults", "--host=127.0.0.1", "--port=" + port(), "--user=root", option, "hub"));
    }

}
