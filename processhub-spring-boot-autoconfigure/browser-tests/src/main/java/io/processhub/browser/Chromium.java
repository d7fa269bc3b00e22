package io.processhub.browser;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A headless Chromium with a temporary profile. */
public final class Chromium implements AutoCloseable {

    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome");

    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final Process process;

    private final Path profile;

    private Chromium(Process process, Path profile) {
        this.process = process;
        this.profile = profile;
    }

    /** Find the executable on the {@code PATH}. */
    private static Optional<Path> program() {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .flatMap((directory) -> NAMES.stream().map((name) -> Path.of(directory, name)))
            .filter(Files::isExecutable)
            .findFirst();
    }

    /**
     * Start the browser with background networking disabled, and without the sandbox,
     * which does not work as root. Skip the test if no browser is installed.
     */
    public static Chromium start() throws IOException {
        Optional<Path> program = program();
        if (program.isEmpty() && Boolean.parseBoolean(System.getenv("CI"))) {
            throw new IllegalStateException("chromium is not on the PATH");
        }
        assumeTrue(program.isPresent(), "Browser tests are skipped because chromium is not on the PATH."
                + " On Debian: apt-get install chromium (.ci/run does this).");
        Path profile = Files.createTempDirectory(Files.createDirectories(Path.of("target", "chromium")), "profile");
        ProcessBuilder command = new ProcessBuilder(program.orElseThrow().toString(), "--headless", "--no-sandbox",
                "--disable-gpu", "--disable-dev-shm-usage", "--disable-background-networking",
                "--disable-component-update", "--disable-sync", "--no-first-run", "--remote-debugging-port=0",
                "--user-data-dir=" + profile.toAbsolutePath(), "about:blank");
        Path log = profile.resolve("chromium.log");
        return new Chromium(command.redirectErrorStream(true).redirectOutput(log.toFile()).start(), profile);
    }

    /** Open a blank page. */
    public BrowserPage page() throws IOException, InterruptedException {
        URI tabs = URI.create("http://127.0.0.1:" + port() + "/json/new?about:blank");
        String tab = CLIENT
            .send(HttpRequest.newBuilder(tabs).PUT(HttpRequest.BodyPublishers.noBody()).build(),
                    BodyHandlers.ofString())
            .body();
        String socket = new JsonMapper().readTree(tab).path("webSocketDebuggerUrl").asString();
        return new BrowserPage(DevTools.connect(URI.create(socket), CLIENT));
    }

    /** Read the DevTools port from the file that Chromium writes at startup. */
    private String port() throws IOException {
        Path file = this.profile.resolve("DevToolsActivePort");
        await().atMost(BrowserPage.TIMEOUT)
            .until(() -> !this.process.isAlive() || Files.exists(file) && !Files.readAllLines(file).isEmpty());
        assertThat(file).as("Chromium has started; log:%n%s", Files.readString(this.profile.resolve("chromium.log")))
            .exists();
        return Files.readAllLines(file).getFirst();
    }

    @Override
    public void close() {
        Stream.concat(this.process.descendants(), Stream.of(this.process.toHandle()))
            .toList()
            .forEach(ProcessHandle::destroyForcibly);
        this.process.onExit().join();
    }

}
