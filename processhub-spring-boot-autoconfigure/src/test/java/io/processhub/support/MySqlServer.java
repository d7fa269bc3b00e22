package io.processhub.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.test.FreePorts;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

import static org.awaitility.Awaitility.await;

/**
 * A MySQL server for one test class, on a free loopback port. The path is not searched,
 * because MariaDB also installs a {@code mysqld}.
 */
public final class MySqlServer implements AutoCloseable {

    private static final Path PROGRAM = Path.of(
            System.getenv()
                .getOrDefault("PROCESSHUB_MYSQL_HOME", System.getProperty("user.home") + "/.cache/processhub/mysql"),
            "bin", "mysqld");

    private static final String MISSING = "not tested with MySQL: " + PROGRAM + " does not exist"
            + " (.ci/run installs it if micromamba is available; or set PROCESSHUB_MYSQL_HOME to an installation)";

    private final Path directory;

    private final int port;

    private DatabaseProcess server;

    /** Start the server, or skip the test with a message if MySQL is not installed. */
    public static MySqlServer startOrSkip() {
        Prerequisites.require(Files.isExecutable(PROGRAM), MISSING);
        return new MySqlServer();
    }

    private MySqlServer() {
        try {
            this.directory = Files.createTempDirectory("processhub-mysql");
            this.port = FreePorts.first(1);
            DatabaseProcess.run(command("--initialize-insecure"));
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        restart();
    }

    /** Kill the server to simulate a crash. */
    public void kill() {
        this.server.kill();
    }

    /** Start the server with the same data and port. */
    public void restart() {
        try {
            this.server = new DatabaseProcess("KILL",
                    command("--bind-address=127.0.0.1", "--port=" + this.port,
                            "--socket=" + this.directory.resolve("socket"), "--mysqlx=off"),
                    this.directory.resolve("log"));
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url(""), "root", ""));
        await().atMost(TestApplications.LONG).ignoreExceptions().until(() -> jdbc.queryForList("select 1").size() == 1);
        jdbc.execute("create database if not exists hub");
    }

    private List<String> command(String... arguments) {
        return Stream.concat(
                Stream.of(PROGRAM.toString(), "--no-defaults", "--user=" + System.getProperty("user.name"),
                        "--datadir=" + this.directory.resolve("data"), "--tmpdir=" + this.directory, "--skip-log-bin",
                        "--performance-schema=off", "--innodb-flush-log-at-trx-commit=2",
                        "--innodb-flush-method=nosync", "--innodb-doublewrite=off", "--innodb-redo-log-capacity=32M"),
                Stream.of(arguments))
            .toList();
    }

    /**
     * Create a connection pool, which the caller closes.
     * @param options the query string of the JDBC URL
     */
    public HikariDataSource pool(String options) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url("hub?" + options));
        pool.setUsername("root");
        pool.setMinimumIdle(0);
        return pool;
    }

    private String url(String path) {
        return "jdbc:mysql://127.0.0.1:" + this.port + "/" + path;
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
        return url("hub?user=root&sslMode=DISABLED");
    }

}
