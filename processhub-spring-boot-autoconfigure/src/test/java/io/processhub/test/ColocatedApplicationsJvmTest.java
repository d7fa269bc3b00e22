package io.processhub.test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.processhub.support.TestApplications;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests applications that run in separate JVMs on one machine without a configured name.
 */
@Tag("long")
class ColocatedApplicationsJvmTest {

    private final int port = FreePorts.first(10);

    private final List<Process> started = new ArrayList<>();

    @TempDir
    private Path directory;

    private Path start(Class<?> application, String... settings) throws IOException {
        Path log = this.directory.resolve("log-" + this.started.size());
        List<String> arguments = new ArrayList<>(List.of("--processhub.cluster.port=" + this.port,
                "--spring.main.web-application-type=none", "--spring.main.banner-mode=off"));
        arguments.addAll(List.of(settings));
        this.started.add(TestJvm.start(application, List.of("--sun-misc-unsafe-memory-access=allow"), List.of(), log,
                arguments));
        return log;
    }

    @AfterEach
    void end() throws InterruptedException {
        for (Process process : this.started) {
            process.destroyForcibly().waitFor();
        }
    }

    private static void awaitLine(Path log, String text) {
        await().atMost(TestApplications.LONG).untilAsserted(() -> assertThat(log).content().contains(text));
    }

    private static Stream<String> warnings(Path log) throws IOException {
        return Files.readAllLines(log)
            .stream()
            .filter((line) -> line.contains("WARN") || line.contains("ERROR"))
            // Hazelcast warns because its test JAR is on the class path.
            .filter((line) -> !line.contains("Classpath misconfiguration"));
    }

    @Test
    void onlyInstancesOfSameApplicationJoinWithoutSpuriousWarnings() throws IOException {
        try (ServerSocket silent = new ServerSocket(this.port, 50, InetAddress.getLoopbackAddress())) {
            Path first = start(LiveApplication.class);
            awaitLine(first, "Started LiveApplication");
            Path second = start(LiveApplication.class);
            Path another = start(Another.class);
            awaitLine(second, "Started LiveApplication");
            awaitLine(another, "Started " + getClass().getSimpleName() + "." + Another.class.getSimpleName());
            assertThat(first).content().contains("members [127.0.0.1:" + (this.port + 1) + "]");
            assertThat(second).content().containsPattern("members \\[127.0.0.1:\\d+, 127.0.0.1:\\d+]");
            assertThat(another).content().containsPattern("members \\[127.0.0.1:\\d+]");
            for (Path log : List.of(first, second, another)) {
                await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(() -> assertThat(warnings(log)).singleElement()
                        .asString()
                        .contains("No member responds on port " + silent.getLocalPort()));
            }
        }
    }

    @Test
    void startupWaitingForMembersEndsOnSigterm() throws Exception {
        Path log = start(LiveApplication.class, "--processhub.cluster.join.min-members=2",
                "--processhub.cluster.join.max-wait=10m");
        awaitLine(log, "Waiting for 2 members before starting children");
        Process waiting = this.started.getFirst();
        waiting.destroy();
        assertThat(waiting.waitFor(20, TimeUnit.SECONDS)).isTrue();
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Another {

        public static void main(String[] args) {
            new SpringApplicationBuilder(Another.class).run(args);
        }

    }

}
