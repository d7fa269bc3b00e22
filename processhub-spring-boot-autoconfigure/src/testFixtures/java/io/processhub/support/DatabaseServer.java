package io.processhub.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.internal.spring.test.FreePorts;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.function.ThrowingSupplier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A database server on a free port that ends with the test, even if the test's JVM dies.
 * Only a test that kills, replicates or reconfigures a server starts its own. All others
 * use a {@link TestDatabase}.
 */
public abstract class DatabaseServer implements AutoCloseable {

    /**
     * A script that stops the server when standard input closes. Its first argument is
     * the signal and the rest are the command.
     */
    private static final String WRAPPER_SCRIPT = "signal=$1; shift; \"$@\" </dev/null & server=$!;"
            + " trap 'kill -$signal $server; wait $server' EXIT; read -r end";

    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

    final Path directory = ThrowingSupplier.of(() -> Files.createTempDirectory("processhub-database")).get();

    private final int port = FreePorts.first(1);

    private final String user;

    private final List<String> command = new ArrayList<>();

    private Process process;

    /** Servers do not run as root, so a build that does starts them as the given user. */
    DatabaseServer(String user) {
        this.user = user;
        if (ROOT) {
            run(List.of("chown", user, this.directory.toString()));
        }
    }

    public abstract String url();

    public final int port() {
        return this.port;
    }

    public final DataSource database() {
        return new DriverManagerDataSource(url());
    }

    public final JdbcTemplate jdbc() {
        return new JdbcTemplate(database());
    }

    /** Start the server with a command, and the signal that terminates it abruptly. */
    final void start(String signal, List<String> program) {
        this.command.addAll(List.of("sh", "-c", WRAPPER_SCRIPT, "sh", signal));
        this.command.addAll(program);
        restart();
    }

    /** Start the server again with the same data and port. */
    public final void restart() {
        this.process = ThrowingSupplier
            .of(new ProcessBuilder(this.command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))::start)
            .get();
        await().ignoreExceptions().untilAsserted(this::probe);
    }

    /** Fail unless the server is ready. */
    void probe() {
        jdbc().execute("select 1");
    }

    /** Return what the server has logged. */
    public final String output() {
        return ThrowingSupplier.of(() -> Files.readString(log(), StandardCharsets.ISO_8859_1)).get();
    }

    private Path log() {
        return this.directory.resolve("log");
    }

    /**
     * Kill the server to simulate a crash. PostgreSQL does not start again while one of
     * its processes exists, so it is first kept from creating new ones.
     */
    public final void kill() {
        this.process.children().forEach((server) -> run(List.of("sh", "-c", "kill -STOP " + server.pid())));
        List<ProcessHandle> all = this.process.descendants().toList();
        all.forEach(ProcessHandle::destroyForcibly);
        await().until(() -> all.stream().noneMatch((process) -> process.info().command().isPresent()));
        stop();
    }

    /** Let the parent shell signal the server, and wait until it has reaped it. */
    private void stop() {
        try {
            this.process.getOutputStream().close();
            this.process.onExit().join();
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Stop the server with its signal, so that it can release its shared memory. If it
     * has already ended unexpectedly, fail with its log.
     */
    @Override
    public final void close() {
        // A process that has ended has no command, even before the shell reaps it.
        boolean crashed = this.process.isAlive()
                && this.process.children().noneMatch((server) -> server.info().command().isPresent());
        stop();
        if (crashed) {
            throw new AssertionError("The database server ended unexpectedly:\n" + output());
        }
        FileSystemUtils.deleteRecursively(this.directory.toFile());
    }

    /** Build the command that runs a program as the server's user. */
    final List<String> command(String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (ROOT) {
            command.addAll(List.of("setpriv", "--reuid=" + this.user, "--regid=" + this.user, "--clear-groups"));
        }
        command.add(program(program).orElseThrow().toString());
        command.addAll(Arrays.asList(arguments));
        return command;
    }

    static void run(List<String> command) {
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.onExit().join().exitValue()).as("%s: %s", command, output).isZero();
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Find a program on the path or in Debian's PostgreSQL directories, unless its name
     * is an absolute path.
     */
    static Optional<Path> program(String name) {
        Stream<Path> debian = Stream.ofNullable(Path.of("/usr/lib/postgresql").toFile().listFiles())
            .flatMap(Stream::of)
            .map((version) -> version.toPath().resolve("bin"));
        return Stream.concat(Arrays.stream(System.getenv("PATH").split(":")).map(Path::of), debian)
            .map((bin) -> bin.resolve(name))
            .filter(Files::isExecutable)
            .findFirst();
    }

}
