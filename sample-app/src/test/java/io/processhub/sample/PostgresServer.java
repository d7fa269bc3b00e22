package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

import io.processhub.test.FreePorts;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

import static io.processhub.sample.AwaitDefaults.await;

/**
 * A PostgreSQL server. It stops when its standard input closes, so it also ends if the
 * test's JVM dies.
 */
final class PostgresServer implements AutoCloseable {

    /**
     * Arguments: directory, pg_ctl, preloaded library, port, host. PostgreSQL rejects
     * root.
     */
    private static final String SERVER = """
            cd "$1"
            if [ "$(id -u)" = 0 ]; then
                chown postgres .
                as="setpriv --reuid=postgres --regid=postgres --clear-groups"
            fi
            $as "$2" initdb -D data -o '-U test -A trust --no-sync'
            echo 'host all all samenet trust' >> data/pg_hba.conf
            $as env LD_PRELOAD="$3" FAKETIME_TIMESTAMP_FILE="$1/offset" FAKETIME_NO_CACHE=1 DONT_FAKE_MONOTONIC=1 \\
                "$2" start -D data -o "-h $5 -N 400 -p $4 -k $1 -F"
            read -r end
            $as "$2" stop -D data -m immediate
            """;

    private final Path directory = Files.createTempDirectory("processhub-postgres");

    private final int port = FreePorts.first(1);

    private final String host;

    private final Path programs;

    private final Process process;

    /** Start the server, or skip the test if it is not installed. */
    static PostgresServer startOrSkip(String host) throws IOException {
        return new PostgresServer(findControl(), "", host);
    }

    /**
     * Start a server that supports {@link #setClockOffset}. Use it only in short tests:
     * libfaketime allocates memory in signal handlers, which can crash the server.
     */
    static PostgresServer startWithSettableClockOrSkip() throws IOException {
        return new PostgresServer(findControl(), find("/usr/lib/*/faketime/libfaketime.so.1", "faketime"), "127.0.0.1");
    }

    private static String findControl() throws IOException {
        return find(System.getenv().getOrDefault("PROCESSHUB_POSTGRES_HOME", "/usr/lib/postgresql/*") + "/bin/pg_ctl",
                "postgresql");
    }

    private static String find(String pattern, String debianPackage) throws IOException {
        String path = Shell.run(List.of("ls " + pattern + " | tail -1")).strip();
        Prerequisites.require(path.startsWith("/"), "requires the Debian package " + debianPackage);
        return path;
    }

    private PostgresServer(String control, String preload, String host) throws IOException {
        this.host = host;
        this.programs = Path.of(control).getParent();
        writeOffset(Duration.ZERO);
        Path log = Files.createDirectories(Path.of("target", "members")).resolve("postgres-" + this.port + ".log");
        this.process = new ProcessBuilder("sh", "-c", SERVER, "sh", this.directory.toString(), control, preload,
                String.valueOf(this.port), host)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
        awaitOffset(Duration.ZERO);
    }

    /** Start a standby that must confirm every commit. Close it before this server. */
    SynchronousStandby startStandby() throws IOException {
        return new SynchronousStandby(this, this.directory, this.programs);
    }

    int port() {
        return this.port;
    }

    String url() {
        return "jdbc:postgresql://" + this.host + ":" + this.port + "/postgres?user=test";
    }

    /** Set the server's clock to the real time plus an offset. */
    void setClockOffset(Duration offset) throws IOException {
        writeOffset(offset);
        awaitOffset(offset);
    }

    private void writeOffset(Duration offset) throws IOException {
        Path next = Files.writeString(this.directory.resolve("offset.next"), "%+d%n".formatted(offset.toSeconds()));
        Files.move(next, this.directory.resolve("offset"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void awaitOffset(Duration offset) {
        JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(url()));
        await().ignoreExceptions().until(() -> {
            Long seconds = database.queryForObject("select extract(epoch from now())::bigint", Long.class);
            return Math.abs(Objects.requireNonNull(seconds) - Instant.now().plus(offset).getEpochSecond()) < 5;
        });
    }

    @Override
    public void close() throws IOException {
        this.process.getOutputStream().close();
        this.process.onExit().join();
        FileSystemUtils.deleteRecursively(this.directory);
    }

}
