package io.processhub.internal.durability;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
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
 * A database server that ends with the test, also when the test's JVM dies. Not as root,
 * under which such servers refuse to run, but then as the user that their package has
 * made.
 */
final class LocalServer {

    /** Its first argument is the signal, the others are the command. */
    private static final String TETHER = "signal=$1; shift; \"$@\" </dev/null & server=$!;"
            + " trap 'kill -$signal $server; wait $server' EXIT; read -r end";

    private final Process process;

    /**
     * Starts it.
     * @param signal ends it as a crash does
     */
    LocalServer(String signal, List<String> program, Path log) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", TETHER, "sh", signal));
        command.addAll(program);
        this.process = new ProcessBuilder(command).redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    }

    /**
     * Ends the server as a crash does. The shell that holds it takes note of its end: as
     * long as nobody has, it counts as running.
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

    /** The command with which a user runs a program. */
    static List<String> as(String user, String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (isRoot()) {
            command.addAll(List.of("setpriv", "--reuid=" + user, "--regid=" + user, "--clear-groups"));
        }
        command.add(program(program).orElseThrow().toString());
        command.addAll(Arrays.asList(arguments));
        return command;
    }

    /** Gives a folder to the user of a server. */
    static void give(Path folder, String user) throws IOException {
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

    /** On the path, or where Debian has it. */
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

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

}
