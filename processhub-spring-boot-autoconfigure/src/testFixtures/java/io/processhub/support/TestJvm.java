package io.processhub.support;

import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import org.junit.jupiter.api.condition.OS;

import org.springframework.util.function.ThrowingSupplier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The harness for separate JVMs. Each one logs to a file, by default in
 * {@code target/members}, and ends with the test's JVM at the latest.
 */
public final class TestJvm implements AutoCloseable {

    /**
     * Kills a process when standard input closes, which happens however the test's JVM
     * ends. Unlike a thread of that process, it also works while the process is paused.
     */
    private static final String WATCHDOG = "trap '' HUP INT TERM; read -r end; kill -KILL $0";

    private static final int LAST_LINES = 30;

    private static final AtomicInteger STARTED = new AtomicInteger();

    private final Process process;

    private final Path log;

    private TestJvm(List<String> command, Path log) throws IOException {
        Files.createDirectories(log.getParent());
        this.log = log;
        this.process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        if (!OS.WINDOWS.isCurrentOs()) {
            Process watchdog = new ProcessBuilder("sh", "-c", WATCHDOG, String.valueOf(pid())).start();
            this.process.onExit().thenRun(watchdog::destroyForcibly);
        }
    }

    /** Prepare a JVM that runs a main class, by default on the test class path. */
    public static Builder of(Class<?> main) {
        return new Builder(main.getSimpleName(), List.of(main.getName()));
    }

    public static Builder ofJar(String jar) {
        return new Builder("jar", List.of("-jar", jar)).classPath(List.of());
    }

    public static List<String> classPath() {
        // No member JVM uses Kotlin, and loading it would delay the first call by
        // seconds.
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter((entry) -> !new File(entry).getName().contains("kotlin"))
            .toList();
    }

    public long pid() {
        return this.process.pid();
    }

    public boolean isAlive() {
        return this.process.isAlive();
    }

    public Writer standardInput() {
        return this.process.outputWriter();
    }

    /**
     * Return the warnings and errors in a log, except those that the environment causes:
     * a stall of the machine, a machine without a network, and Hazelcast's test JAR on
     * the class path.
     */
    public static Stream<String> warnings(CharSequence log) {
        return log.toString()
            .lines()
            .filter((line) -> line.contains("WARN") || line.contains("ERROR"))
            .filter((line) -> !line.contains("This member did not run for")
                    && !line.contains("Unable to retrieve localhost") && !line.contains("Classpath misconfiguration"));
    }

    public String log() {
        return ThrowingSupplier.of(() -> Files.readString(this.log)).get();
    }

    public void awaitLog(String text) {
        await().untilAsserted(() -> assertThat(log()).contains(text));
    }

    /** Wait for the JVM to exit, and return its exit code. */
    public int exitCode() {
        await().untilAsserted(() -> assertThat(isAlive()).as("running; see %s", this.log).isFalse());
        return this.process.exitValue();
    }

    /** Describe the exit code and last log lines of a JVM that has exited. */
    public String ending() {
        List<String> lines = log().lines().toList();
        return "%s exited with code %d:%n%s%n".formatted(this.log, this.process.exitValue(),
                String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
    }

    /** Send SIGTERM, without waiting for the exit. */
    public void terminate() {
        this.process.toHandle().destroy();
    }

    /** Send SIGTERM, and return the exit code. */
    public int stop() {
        terminate();
        return exitCode();
    }

    public void pause() throws IOException {
        signal("STOP");
    }

    public void resume() throws IOException {
        signal("CONT");
    }

    public void signal(String name) throws IOException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).start();
        assertThat(kill.onExit().join().exitValue()).as("result of SIG%s; see %s", name, this.log).isZero();
    }

    /** Send SIGKILL to all JVMs at the same moment, and wait until they have exited. */
    public static void kill(Collection<TestJvm> jvms) {
        jvms.stream().map((jvm) -> jvm.process.toHandle()).toList().forEach(ProcessHandle::destroyForcibly);
        jvms.forEach((jvm) -> jvm.process.onExit().join());
    }

    public void kill() {
        kill(List.of(this));
    }

    @Override
    public void close() {
        kill();
    }

    /** The command line of a JVM. The default options favor a fast start. */
    public static final class Builder {

        private final List<String> prefix = new ArrayList<>();

        private final List<String> options = new ArrayList<>(List.of("-Xmx256m", "-Xms256m", "-XX:MetaspaceSize=256m",
                "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages", "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote",
                "--sun-misc-unsafe-memory-access=allow"));

        private final List<String> program;

        private List<String> classPath = TestJvm.classPath();

        private Path log;

        private Builder(String name, List<String> program) {
            this.program = program;
            this.log = logOf(name + "-" + ProcessHandle.current().pid() + "-" + STARTED.incrementAndGet());
            // Members with different partition counts cannot join each other.
            Stream.of("hazelcast.partition.count", "processhub.long")
                .filter((property) -> System.getProperty(property) != null)
                .forEach((property) -> this.options.add("-D" + property + "=" + System.getProperty(property)));
        }

        private static Path logOf(String name) {
            return Path.of("target", "members", name + ".log");
        }

        /** Add a command that executes the rest of the line, such as {@code nsenter}. */
        public Builder prefix(List<String> command) {
            this.prefix.addAll(command);
            return this;
        }

        /** Set environment variables, each as {@code NAME=value}. */
        public Builder environment(List<String> variables) {
            return prefix(List.of("env")).prefix(variables);
        }

        /** Remove all options so far, to run with the defaults of production. */
        public Builder untuned() {
            this.options.clear();
            return this;
        }

        /** Add JVM options, which override earlier ones. */
        public Builder options(String... options) {
            this.options.addAll(List.of(options));
            return this;
        }

        public Builder classPath(List<String> entries) {
            this.classPath = entries;
            return this;
        }

        /** Set the name of the log file in {@code target/members}. */
        public Builder name(String name) {
            return log(logOf(name));
        }

        public Builder log(Path file) {
            this.log = file;
            return this;
        }

        /** Start the JVM with Spring Boot properties, each as {@code name=value}. */
        public TestJvm start(String... properties) throws IOException {
            return start(Stream.of(properties).map("--"::concat).toList());
        }

        public TestJvm start(List<String> arguments) throws IOException {
            List<String> command = new ArrayList<>(this.prefix);
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(this.options);
            if (!this.classPath.isEmpty()) {
                command.addAll(List.of("-cp", String.join(File.pathSeparator, this.classPath)));
            }
            command.addAll(this.program);
            command.addAll(arguments);
            return new TestJvm(command, this.log);
        }

    }

}
