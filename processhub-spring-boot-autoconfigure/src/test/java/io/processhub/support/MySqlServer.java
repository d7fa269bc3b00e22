package io.processhub.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * A MySQL server. The path is not searched, because MariaDB also installs a
 * {@code mysqld}.
 */
public final class MySqlServer extends DatabaseServer {

    private static final Path PROGRAM = Path.of(
            System.getenv()
                .getOrDefault("PROCESSHUB_MYSQL_HOME", System.getProperty("user.home") + "/.cache/processhub/mysql"),
            "bin", "mysqld");

    /** Start the server, or skip the test with a message if MySQL is not installed. */
    public static MySqlServer startOrSkip() {
        Prerequisites.require(Files.isExecutable(PROGRAM), "not tested with MySQL: " + PROGRAM + " does not exist"
                + " (.ci/run installs it if micromamba is available; or set PROCESSHUB_MYSQL_HOME to an installation)");
        return new MySqlServer();
    }

    private MySqlServer() {
        super(System.getProperty("user.name"));
        run(server("--initialize-insecure"));
        start("KILL", server("--bind-address=127.0.0.1", "--port=" + port(),
                "--socket=" + this.directory.resolve("socket"), "--mysqlx=off"));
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
