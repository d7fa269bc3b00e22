package io.processhub.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Members of one cluster that run {@link DeployedApplication}, each in its own JVM. Their
 * logs are printed when the fixture is closed.
 */
public final class MemberJvms implements AutoCloseable {

    public final TestCluster cluster = new TestCluster();

    public final DeploymentRecorder recorder = new DeploymentRecorder();

    private final Map<String, Process> processes = new LinkedHashMap<>();

    private final Path directory;

    public MemberJvms(Path directory) throws IOException {
        this.directory = directory;
    }

    /** Return the properties of a member; later ones replace earlier ones. */
    public String[] properties(String name, String... more) {
        Map<String, String> byKey = new LinkedHashMap<>();
        Stream
            .of(this.cluster.properties("spring.main.web-application-type=none", "spring.application.name=shop",
                    "spring.application.version=1", "test.member=" + name, "test.witness=" + this.recorder.port()),
                    more)
            .flatMap(Stream::of)
            .forEach((property) -> byKey.put(property.substring(0, property.indexOf('=')), property));
        return byKey.values().toArray(String[]::new);
    }

    public Process start(String name, List<String> options, Map<String, String> environment, String... properties)
            throws IOException {
        ProcessBuilder builder = TestJvm.builder(DeployedApplication.class, options, List.of(),
                this.directory.resolve(name + ".log"),
                Stream.of(properties(name, properties)).map("--"::concat).toList());
        builder.environment().putAll(environment);
        Process process = builder.start();
        this.processes.put(name, process);
        return process;
    }

    public void awaitUp(String name) {
        await(name + " is up").until(() -> this.recorder.isUp(name));
    }

    /** Wait until this many children run, on exactly these members. */
    public void awaitRunning(int children, String... members) {
        await().untilAsserted(() -> {
            Map<String, DeploymentRecorder.RunningChild> running = this.recorder.running();
            Set<String> used = running.values()
                .stream()
                .map(DeploymentRecorder.RunningChild::member)
                .collect(Collectors.toSet());
            assertThat(running).hasSize(children);
            assertThat(used).containsExactlyInAnyOrder(members);
        });
    }

    public String log(String name) {
        try {
            return Files.readString(this.directory.resolve(name + ".log"));
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Replace a file that the JVMs read, so that they never see a part of it. */
    public Path write(String name, String text) throws IOException {
        Path next = Files.writeString(this.directory.resolve(name + ".next"), text);
        return Files.move(next, this.directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() throws IOException {
        this.processes.values().forEach((process) -> process.destroyForcibly().onExit().join());
        this.processes.keySet().forEach((name) -> System.out.println("--- " + name + "\n" + log(name)));
        this.recorder.close();
    }

}
