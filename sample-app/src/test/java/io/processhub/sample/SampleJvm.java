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

import static io.processhub.sample.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A member in a JVM of its own. It ends with the test, also when the test's JVM dies. */
final class SampleJvm implements AutoCloseable {

    private static final Pattern ADDRESS = Pattern.compile("Uptime monitor listens on (\\S+)");

    private static final int LONGEST_STOP_SECONDS = 60;

    private static final int LAST_LINES = 30;

    private final Process process;

    private final Path log;

    private SampleJvm(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /**
     * Starts it from the classes under test. Hazelcast has fewer partitions to move when
     * members come and go than the 271 that users have.
     */
    static SampleJvm start(String name, List<String> arguments) throws IOException {
        return start(List.of(), name, program("-Dhazelcast.partition.count=31"), arguments);
    }

    /**
     * Starts it from the classes under test as users run it, by a command that becomes
     * the JVM.
     */
    static SampleJvm startBy(List<String> launcher, String name, List<String> arguments) throws IOException {
        return start(launcher, name, program(), arguments);
    }

    private static List<String> program(String... options) {
        List<String> program = new ArrayList<>(List.of(options));
        program.addAll(QuickStart.options());
        program.add(Tethered.class.getName());
        return program;
    }

    /** Starts it from the jar that users run, as they run it. */
    static SampleJvm startJar(String name, List<String> arguments) throws IOException {
        return start(List.of(), name, List.of(Tethered.option(), "-jar", System.getProperty("sample.jar")), arguments);
    }

    private static SampleJvm start(List<String> launcher, String name, List<String> program, List<String> arguments)
            throws IOException {
        Path log = Path.of("target", "members", name + ".log");
        Files.createDirectories(log.getParent());
        List<String> command = new ArrayList<>(launcher);
        command.addAll(java());
        command.addAll(program);
        command.addAll(arguments);
        return new SampleJvm(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start(),
                log);
    }

    static List<String> java() {
        return List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m", "-Xms256m",
                "-XX:MetaspaceSize=256m", "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages",
                "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError");
    }

    /** Its REST interface, once it listens. */
    Api api() {
        await().until(() -> !isAlive() || ADDRESS.matcher(log()).find());
        Matcher address = ADDRESS.matcher(log());
        assertThat(address.find()).as("listens; log:%n%s", log()).isTrue();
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

    /** Sends SIGTERM. Not by the process itself, which would close the tether too. */
    void terminate() {
        this.process.toHandle().destroy();
    }

    /** Sends SIGKILL. */
    void kill() {
        this.process.toHandle().destroyForcibly();
    }

    /** Sends SIGKILL to all by one command, so that they die at the same moment. */
    static void kill(Collection<SampleJvm> jvms) throws IOException {
        String pids = jvms.stream().map((jvm) -> String.valueOf(jvm.pid())).collect(Collectors.joining(" "));
        new ProcessBuilder("sh", "-c", "kill -9 " + pids).inheritIO().start().onExit().join();
    }

    /** Sends SIGSTOP. */
    void pause() throws IOException {
        signal("STOP");
    }

    /** Sends SIGCONT. */
    void resume() throws IOException {
        signal("CONT");
    }

    private void signal(String name) throws IOException {
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).inheritIO().start().onExit().join();
    }

    long pid() {
        return this.process.pid();
    }

    /** Waits until it has ended; answers its exit code. */
    int exitCode() throws InterruptedException {
        assertThat(this.process.waitFor(LONGEST_STOP_SECONDS, TimeUnit.SECONDS)).as("ends; log:%n%s", log()).isTrue();
        return this.process.exitValue();
    }

    /** The exit code of one that has ended, and the last that it wrote. */
    String ending() {
        List<String> lines = log().lines().toList();
        return "%s has ended with exit code %d:%n%s%n".formatted(this.log, this.process.exitValue(),
                String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
    }

    @Override
    public void close() {
        kill();
        this.process.onExit().join();
    }

}
