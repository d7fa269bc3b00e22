package io.processhub.benchmarks.sample;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.processhub.benchmarks.Options;
import io.processhub.internal.spring.test.FreePorts;

/** Runs the sample's jar in a separate JVM, as a user would. */
final class SampleMember implements AutoCloseable {

    private static final Path BIN = Path.of(System.getProperty("java.home"), "bin");

    private static final Path JARS = Path.of("..", "sample-app", "target");

    private static final int POLL_MILLIS = 100;

    private final HttpClient client = HttpClient.newHttpClient();

    private final Process process;

    private final String url;

    /** Start the member and wait until it responds. */
    SampleMember(Options options) throws IOException, InterruptedException {
        int port = FreePorts.first(20);
        this.url = "http://127.0.0.1:" + (port + 10);
        Path logs = Files.createDirectories(Path.of(options.text("out"), "logs"));
        this.process = new ProcessBuilder(BIN.resolve("java").toString(), "-Xmx" + options.text("heap"),
                "-XX:+ExitOnOutOfMemoryError", "--sun-misc-unsafe-memory-access=allow", "-jar", jar().toString(),
                "--sample.demo=false", "--server.port=" + (port + 10), "--processhub.cluster.port=" + port,
                "--processhub.cluster.join.mode=single")
            .redirectErrorStream(true)
            .redirectOutput(logs.resolve("sample.log").toFile())
            .start();
        while (!answers()) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static Path jar() throws IOException {
        try (var jars = Files.newDirectoryStream(JARS, "sample-app-*.jar")) {
            return jars.iterator().next();
        }
    }

    private boolean answers() throws IOException, InterruptedException {
        requireAlive();
        try {
            return send(HttpRequest.newBuilder(URI.create(this.url + "/cluster")).build()) == 200;
        }
        catch (ConnectException ex) {
            return false;
        }
    }

    private int send(HttpRequest request) throws IOException, InterruptedException {
        return this.client.send(request, BodyHandlers.discarding()).statusCode();
    }

    void requireAlive() {
        if (!this.process.isAlive()) {
            throw new IllegalStateException("The member has exited. See logs/sample.log.");
        }
    }

    void importMonitors(String csv) throws IOException, InterruptedException {
        int status = send(HttpRequest.newBuilder(URI.create(this.url + "/monitors/import"))
            .header("Content-Type", "text/csv")
            .POST(BodyPublishers.ofString(csv))
            .build());
        if (status != 201) {
            throw new IllegalStateException("status: " + status + " (expected: 201)");
        }
    }

    /** Return the CPU time since the member started. */
    double cpuMillis() {
        return this.process.toHandle().info().totalCpuDuration().map(Duration::toMillis).orElse(0L);
    }

    /** Return the heap usage after a full garbage collection. */
    double heapMegabytes() throws IOException {
        requireAlive();
        Process histogram = new ProcessBuilder(BIN.resolve("jcmd").toString(), String.valueOf(this.process.pid()),
                "GC.class_histogram")
            .start();
        try (var lines = histogram.inputReader()) {
            List<String> total = List.of(lines.lines().toList().getLast().split("\\s+"));
            return Long.parseLong(total.getLast()) / 1e6;
        }
    }

    @Override
    public void close() {
        this.process.destroyForcibly().onExit().join();
        this.client.close();
    }

}
