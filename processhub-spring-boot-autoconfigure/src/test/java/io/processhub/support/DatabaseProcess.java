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

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A database server process that ends with the test, even if the test's JVM dies.
 * Database servers do not run as root, so a build running as root starts them as the user
 * created by their package.
 */
final class DatabaseProcess {

    /**
     * A script that stops the server when standard input closes. Its first argument is
     * the signal and the rest are the command.
     */
    private static final String WRAPPER_SCRIPT = "signal=$1; shift; \"$@\" </dev/null & server=$!;"
            + " trap 'kill -$signal $server; wait $server' EXIT; read -r end";

    private final Process process;

    private final Path log;

    /**
     * Start the server.
     * @param signal the signal that terminates the server abruptly
     */
    DatabaseProcess(String signal, List<String> program, Path log) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", WRAPPER_SCRIPT, "sh", signal));
        command.addAll(program);
        this.log = log;
        this.process = new ProcessBuilder(command).redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    }

    /**
     * Kill the server to simulate a crash, and wait for the parent shell to reap it.
     * Until then, the process still counts as running.
     */
    void kill() {
        try {
            this.process.descendants().forEach(ProcessHandle::destroyForcibly);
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
    void stop() throws IOException {
        // A process that has ended has no command, even before the shell reaps it.
        boolean crashed = this.process.isAlive()
                && this.process.children().noneMatch((server) -> server.info().command().isPresent());
        this.process.getOutputStream().close();
        this.process.onExit().join();
        if (crashed) {
            throw new AssertionError("The database server ended unexpectedly:\n"
                    + Files.readString(this.log, StandardCharsets.ISO_8859_1));
        }
    }

    /**
     * Build the command that runs a program, as the given user if the build runs as root.
     */
    static List<String> commandAs(String user, String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (isRoot()) {
            command.addAll(List.of("setpriv", "--reuid=" + user, "--regid=" + user, "--clear-groups"));
        }
        command.add(program(program).orElseThrow().toString());
        command.addAll(Arrays.asList(arguments));
        return command;
    }

    /** Make the server's user the owner of a directory if the build runs as root. */
    static void chown(Path folder, String user) throws IOException {
        if (isRoot()) {
            run(List.of("chown", user, folder.toString()));
        }
    }

    static void run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as("%s: %s", command, output).isZero();
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /**
     * Find a program on the path or in Debian's PostgreSQL directories, unless its name
     * is an absolute path.
     */
    static Optional<Path> program(String name) {
        Stream<Path> path = Arrays.stream(System.getenv("PATH").split(":")).map(Path::of);
        return Stream.concat(path, debian()).map((bin) -> bin.resolve(name)).filter(Files::isExecutable).findFirst();
    }

    private static Stream<Path> debian() {
        Path versions = Path.of("/usr/lib/postgresql");
        if (!Files.isDirectory(versions)) {
            return Stream.empty();
        }
        try (Stream<Path> found = Files.list(versions)) {
            return found.map((version) -> version.resolve("bin")).toList().stream();
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

}
