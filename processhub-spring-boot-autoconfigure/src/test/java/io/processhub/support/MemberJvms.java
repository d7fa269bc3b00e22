package io.processhub.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Members of one cluster that run {@link DeployedApplication}, each in its own JVM. Their
 * logs are printed when the fixture is closed.
 */
public final class MemberJvms implements AutoCloseable {

    public final TestCluster cluster = new TestCluster();

    public final DeploymentRecorder recorder = new DeploymentRecorder();

    private final Map<String, TestJvm> processes = new LinkedHashMap<>();

    private final Path directory;

    public MemberJvms(Path directory) throws IOException {
        this.directory = directory;
    }

    /** Return the properties of a member; later ones replace earlier ones. */
    public String[] properties(String name, String... more) {
        return TestCluster.merge(
                List.of(this.cluster.properties("spring.main.web-application-type=none", "spring.application.name=shop",
                        "spring.application.version=1", "test.member=" + name, "test.witness=" + this.recorder.port())),
                more);
    }

    public TestJvm start(String name, String... properties) throws IOException {
        return start(name, (jvm) -> jvm, properties);
    }

    public TestJvm start(String name, UnaryOperator<TestJvm.Builder> customizer, String... properties)
            throws IOException {
        TestJvm jvm = customizer.apply(TestJvm.of(DeployedApplication.class)).start(properties(name, properties));
        this.processes.put(name, jvm);
        return jvm;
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

    /** Replace a file that the JVMs read, so that they never see a part of it. */
    public Path write(String name, String text) throws IOException {
        Path next = Files.writeString(this.directory.resolve(name + ".next"), text);
        return Files.move(next, this.directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() throws IOException {
        TestJvm.kill(this.processes.values());
        this.processes.forEach((name, jvm) -> System.out.println("--- " + name + "\n" + jvm.log()));
        this.recorder.close();
    }

}
