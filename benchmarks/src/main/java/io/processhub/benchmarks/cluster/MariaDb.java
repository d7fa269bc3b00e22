package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import org.springframework.util.FileSystemUtils;

import io.processhub.internal.spring.test.FreePorts;

/**
 * A new MariaDB server from the local installation. It has the default settings, so every
 * commit is flushed to disk.
 */
final class MariaDb implements AutoCloseable {

    private final Path directory = Files.createTempDirectory("benchmark-mariadb");

    private final int port = FreePorts.first(1);

    private final Process server;

    private final Thread shutdownHook = new Thread(this::stop);

    MariaDb() throws IOException {
        if (start("mariadb-install-db", "--auth-root-authentication-method=normal").onExit().join().exitValue() != 0) {
            throw new IllegalStateException("Failed to create the data of MariaDB in " + this.directory);
        }
        this.server = start("mariadbd", "--bind-address=127.0.0.1", "--port=" + this.port,
                "--socket=" + this.directory.resolve("socket"));
        Runtime.getRuntime().addShutdownHook(this.shutdownHook);
        while (!accepts()) {
            if (!this.server.isAlive()) {
                throw new IllegalStateException("MariaDB has exited. See its log in " + this.directory);
            }
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    /** With the default level, concurrent inserts after a locking read would deadlock. */
    String url() {
        return "jdbc:mariadb://127.0.0.1:" + this.port + "/test?user=root&transactionIsolation=READ-COMMITTED";
    }

    private Process start(String program, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(program, "--no-defaults",
                "--datadir=" + this.directory.resolve("data"), "--user=" + System.getProperty("user.name")));
        command.addAll(List.of(options));
        return new ProcessBuilder(command).redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(this.directory.resolve("log").toFile()))
            .start();
    }

    private boolean accepts() {
        try (Connection _ = DriverManager.getConnection(url())) {
            return true;
        }
        catch (SQLException ex) {
            return false;
        }
    }

    private void stop() {
        this.server.destroyForcibly().onExit().join();
        FileSystemUtils.deleteRecursively(this.directory.toFile());
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(this.shutdownHook);
        stop();
    }

}
