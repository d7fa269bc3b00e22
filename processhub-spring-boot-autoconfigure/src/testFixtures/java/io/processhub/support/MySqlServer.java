package io.processhub.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.awaitility.Awaitility.await;

/**
 * A MySQL server. The path is not searched, because MariaDB also installs a
 * {@code mysqld}.
 */
public final class MySqlServer extends DatabaseServer {

    /** The scripts use {@code HOME}, which a container can set apart from the user's. */
    private static final String HOME = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));

    private static final Path PROGRAM = Path
        .of(System.getenv().getOrDefault("PROCESSHUB_MYSQL_HOME", HOME + "/.cache/processhub/mysql"), "bin", "mysqld");

    /** Start the server, or skip the test with a message if MySQL is not installed. */
    public static MySqlServer startOrSkip(String... options) {
        Prerequisites.require(Files.isExecutable(PROGRAM), "not tested with MySQL: " + PROGRAM + " does not exist"
                + " (.ci/run installs it if micromamba is available; or set PROCESSHUB_MYSQL_HOME to an installation)");
        return new MySqlServer(options);
    }

    /**
     * Start a server of a replication group in multi-primary mode.
     * @param seedPort the first server's {@code groupPort}
     */
    public static MySqlServer startPrimaryOfGroupOrSkip(int groupPort, int seedPort) {
        MySqlServer server = startOrSkip("--log-bin=binlog", "--performance-schema=on", "--server-id=" + groupPort,
                "--gtid-mode=on", "--enforce-gtid-consistency=on", "--report-host=127.0.0.1",
                "--plugin-load-add=group_replication.so", "--group-replication-group-name=" + new UUID(1, seedPort),
                "--group-replication-start-on-boot=off", "--group-replication-single-primary-mode=off",
                "--group-replication-local-address=127.0.0.1:" + groupPort,
                "--group-replication-group-seeds=127.0.0.1:" + seedPort,
                "--group-replication-bootstrap-group=" + (groupPort == seedPort));
        server.jdbc().execute("reset binary logs and gtids");
        server.jdbc().execute("start group_replication user = 'root'");
        await().until(() -> server.jdbc().queryForList("select @@read_only", Integer.class).contains(0));
        return server;
    }

    private MySqlServer(String... options) {
        super(System.getProperty("user.name"));
        run(server("--initialize-insecure"));
        List<String> command = server("--bind-address=127.0.0.1", "--port=" + port(),
                "--socket=" + this.directory.resolve("socket"), "--mysqlx=off");
        command.addAll(List.of(options));
        start("KILL", command);
    }

    private List<String> server(String... arguments) {
        List<String> command = command(PROGRAM.toString(), "--no-defaults", "--user=" + System.getProperty("user.name"),
                "--datadir=" + this.directory.resolve("data"), "--tmpdir=" + this.directory, "--skip-log-bin",
                "--performance-schema=off", "--innodb-flush-log-at-trx-commit=2", "--innodb-flush-method=nosync",
                "--innodb-doublewrite=off", "--innodb-redo-log-capacity=32M");
        command.addAll(List.of(arguments));
        return command;
    }

    @Override
    void probe() {
        new JdbcTemplate(new DriverManagerDataSource(url().replace("/hub", "/")))
            .execute("create database if not exists hub");
    }

    @Override
    public String url() {
        return "jdbc:mysql://127.0.0.1:" + port() + "/hub?user=root&sslMode=DISABLED";
    }

}
