package io.processhub.sample;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.processhub.sample.AwaitDefaults.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A member in a separate JVM, which exits with the test even if the test's JVM dies. */
final class SampleJvm implements AutoCloseable {

    /** The class path of the tests, which contains the current library. */
    static final String CLASS_PATH = System.getProperty("java.class.path");

    private static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final Pattern ADDRESS = Pattern.compile("Uptime monitor is listening on (\\S+)");

    private static final int LONGEST_STOP_SECONDS = 60;

    private static final int LAST_LINES = 30;

    private final Process process;

    private final Path log;

    private SampleJvm(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /**
     * Start a member from the classes under test. It uses 31 Hazelcast partitions instead
     * of the default 271, which speeds up joins and leaves.
     */
    static SampleJvm start(String name, List<String> arguments) throws IOException {
        return start(List.of(), name, program("-Dhazelcast.partition.count=31"), arguments);
    }

    /**
     * Start a member from the classes under test with the default partition count,
     * through a launcher command that {@code exec}s the JVM.
     */
    static SampleJvm startBy(List<String> launcher, String name, List<String> arguments) throws IOException {
        return start(launcher, name, program(), arguments);
    }

    /**
     * Start another main class of the tests, which must call {@link Tethered#premain}.
     */
    static SampleJvm startBy(List<String> launcher, String name, Class<?> main, List<String> arguments)
            throws IOException {
        List<String> program = new ArrayList<>(AotCache.options());
        program.add(main.getName());
        return start(launcher, name, program, arguments);
    }

    /**
     * Start a main class of the tests as in production: with C2, the default garbage
     * collector and no AOT cache. The heap is that of a container with 1 GiB.
     */
    static SampleJvm startUntuned(List<String> launcher, String name, String classPath, Class<?> main,
            List<String> arguments) throws IOException {
        return run(name, Stream.of(launcher,
                List.of(JAVA, "-Xmx768m", "-XX:+ExitOnOutOfMemoryError", "-cp", classPath, main.getName()), arguments));
    }

    private static List<String> program(String... options) {
        List<String> program = new ArrayList<>(List.of(options));
        program.addAll(AotCache.options());
        program.add(Tethered.class.getName());
        return program;
    }

    /** Start a member from the packaged jar, as a user would. */
    static SampleJvm startJar(String name, List<String> arguments) throws IOException {
        return start(List.of(), name, List.of(Tethered.option(), "-jar", System.getProperty("sample.jar")), arguments);
    }

    private static SampleJvm start(List<String> launcher, String name, List<String> program, List<String> arguments)
            throws IOException {
        return run(name, Stream.of(launcher, java(), program, arguments));
    }

    private static SampleJvm run(String name, Stream<List<String>> parts) throws IOException {
        Path log = Path.of("target", "members", name + ".log");
        Files.createDirectories(log.getParent());
        List<String> command = parts.flatMap(List::stream).toList();
        return new SampleJvm(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start(),
                log);
    }

    static List<String> java() {
        return List.of(JAVA, "-Xmx256m", "-Xms256m", "-XX:MetaspaceSize=256m", "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError");
    }

    /** Wait until the member is listening and return a client for its REST API. */
    Api api() {
        await().until(() -> !isAlive() || ADDRESS.matcher(log()).find());
        Matcher address = ADDRESS.matcher(log());
        assertThat(address.find()).as("member is listening; log:%n%s", log()).isTrue();
        return new Api(address.group(1));
    }

    String log() {
        try {
            return Files.readString(this.log);
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    boolean isAlive() {
        return this.process.isAlive();
    }

    /**
     * Send SIGTERM. {@code Process.destroy()} would also close standard input, which
     * makes {@link Tethered} halt the JVM.
     */
    void terminate() {
        this.process.toHandle().destroy();
    }

    /** Send SIGKILL. */
    void kill() {
        this.process.toHandle().destroyForcibly();
    }

    /** Send SIGKILL to all JVMs with one command, so that they die simultaneously. */
    static void kill(Collection<SampleJvm> jvms) throws IOException {
        String pids = jvms.stream().map((jvm) -> String.valueOf(jvm.pid())).collect(Collectors.joining(" "));
        new ProcessBuilder("sh", "-c", "kill -9 " + pids).inheritIO().start().onExit().join();
    }

    /** Send SIGSTOP. */
    void pause() throws IOException {
        signal("STOP");
    }

    /** Send SIGCONT. */
    void resume() throws IOException {
        signal("CONT");
    }

    private void signal(String name) throws IOException {
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).inheritIO().start().onExit().join();
    }

    long pid() {
        return this.process.pid();
    }

    /** Wait for the JVM to exit and return its exit code. */
    int exitCode() throws InterruptedException {
        assertThat(this.process.waitFor(LONGEST_STOP_SECONDS, TimeUnit.SECONDS)).as("JVM has exited; log:%n%s", log())
            .isTrue();
        return this.process.exitValue();
    }

    /** Describe the exit code and last log lines of a JVM that has exited. */
    String ending() {
        List<String> lines = log().lines().toList();
        return "%s exited with code %d:%n%s%n".formatted(this.log, this.process.exitValue(),
                String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
    }

    @Override
    public void close() {
        kill();
        this.process.onExit().join();
    }

}
