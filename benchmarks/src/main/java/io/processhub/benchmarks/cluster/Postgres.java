package io.processhub.benchmarks.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.internal.spring.test.FreePorts;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.util.FileSystemUtils;

/**
 * A new PostgreSQL server from the local installation. It has the default settings, so
 * every commit is flushed to disk.
 */
final class Postgres implements AutoCloseable {

    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

    private final Path directory = Files.createTempDirectory("benchmark-postgres");

    private final int port = FreePorts.first(1);

    private final Thread shutdownHook = new Thread(this::stop);

    Postgres(String... options) throws IOException {
        if (ROOT) {
            run(List.of("chown", "postgres", this.directory.toString()));
        }
        control("initdb", "-o", "-U benchmark -A trust -E UTF8 --no-sync");
        control("start", "-l", this.directory.resolve("log").toString(), "-o",
                "-h 127.0.0.1 -p " + this.port + " -k " + this.directory + " " + String.join(" ", options));
        Runtime.getRuntime().addShutdownHook(this.shutdownHook);
    }

    String url() {
        return "jdbc:postgresql://127.0.0.1:" + this.port + "/postgres?user=benchmark";
    }

    /** Return the CPU time that each of the server's processes has used, by its ID. */
    Map<Long, Duration> cpuTimes() {
        try {
            ProcessHandle server = ProcessHandle
                .of(Long.parseLong(Files.readAllLines(this.directory.resolve("data/postmaster.pid")).getFirst()))
                .orElseThrow();
            return Stream.concat(Stream.of(server), server.children())
                .collect(Collectors.toMap(ProcessHandle::pid,
                        (process) -> process.info().totalCpuDuration().orElse(Duration.ZERO)));
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Return the microseconds of CPU time that the remaining processes have used since a
     * sample.
     */
    double cpuSince(Map<Long, Duration> before) {
        return cpuTimes().entrySet()
            .stream()
            .mapToDouble((process) -> Math.max(0,
                    process.getValue().minus(before.getOrDefault(process.getKey(), Duration.ZERO)).toNanos()) / 1000.0)
            .sum();
    }

    /** Execute a script from the class path. */
    void execute(String script) {
        new ResourceDatabasePopulator(new ClassPathResource(script)).execute(new DriverManagerDataSource(url()));
    }

    /** Run {@code pg_ctl}, which refuses to run as root. */
    private void control(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(
                ROOT ? List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups") : List.of());
        command.addAll(List.of(program(), "-s", "-D", this.directory.resolve("data").toString()));
        command.addAll(List.of(arguments));
        run(command);
    }

    private static String program() {
        Stream<File> debian = Stream
            .of(Objects.requireNonNullElse(new File("/usr/lib/postgresql").listFiles(), new File[0]))
            .map((version) -> new File(version, "bin"));
        return Stream
            .concat(Stream.of(String.valueOf(System.getenv("PATH")).split(File.pathSeparator)).map(File::new), debian)
            .map((bin) -> new File(bin, "pg_ctl"))
            .filter(File::canExecute)
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("PostgreSQL is not installed: pg_ctl was not found"))
            .getPath();
    }

    private void run(List<String> command) throws IOException {
        if (new ProcessBuilder(command).directory(this.directory.toFile())
            .inheritIO()
            .start()
            .onExit()
            .join()
            .exitValue() != 0) {
            throw new IllegalStateException("The command failed: " + command);
        }
    }

    private void stop() {
        try {
            control("stop", "-m", "immediate");
            FileSystemUtils.deleteRecursively(this.directory);
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(this.shutdownHook);
        stop();
    }

}
