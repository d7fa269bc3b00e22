package io.processhub.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
    public static MariaDbServer startOrSkip() {
        Prerequisites.require(DatabaseProcess.program("mariadbd").isPresent(), MISSING);
        return new MariaDbServer();
    }

    private MariaDbServer() {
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
            this.server = new DatabaseProcess("KILL",
                    DatabaseProcess.commandAs("mysql", "mariadbd", "--no-defaults", data, temporary,
                            "--bind-address=127.0.0.1", "--port=" + this.port,
                            "--socket=" + this.directory.resolve("socket"), "--innodb-flush-log-at-trx-commit=0"),
                    this.directory.resolve("log"));
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        await().atMost(TestApplications.LONG)
            .ignoreExceptions()
            .until(() -> new JdbcTemplate(database("mysql", "")).queryForList("select 1").size() == 1);
        new JdbcTemplate(database("mysql", "")).execute("create database hub");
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
