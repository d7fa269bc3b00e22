package io.processhub.versions;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.processhub.support.DeploymentRecorder;
import io.processhub.support.MemberJvms;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Replaces one version of an application with another, one member JVM at a time, and then
 * rolls back.
 */
@Tag("upgrades")
@Tag("handover")
@Tag("long")
class RollingDeploymentJvmTest {

    private static final int CHILDREN = 200;

    private static final List<String> FIRST = List.of("spring.application.version=1",
            "processhub.children[0].id=listed", "processhub.children[0].type=counter",
            "processhub.children[0].args.step=1", "processhub.children[1].id=dropped",
            "processhub.children[1].type=counter", "processhub.children[1].args.step=1",
            "processhub.restart.max-restarts=10");

    private static final List<String> SECOND = List.of("spring.application.version=2", "spring.profiles.active=v2",
            "processhub.children[0].id=listed", "processhub.children[0].type=counter",
            "processhub.children[0].args.step=2", "processhub.children[1].id=new", "processhub.children[1].type=report",
            "processhub.restart.max-restarts=20");

    @AutoClose
    private final MemberJvms jvms;

    private final DeploymentRecorder recorder;

    private final Deque<TestJvm> members = new ArrayDeque<>();

    private int count;

    RollingDeploymentJvmTest(@TempDir Path logs) throws IOException {
        this.jvms = new MemberJvms(logs);
        this.recorder = this.jvms.recorder;
    }

    /** Start a member and wait until it is up. */
    private void start(List<String> version, String... more) throws IOException {
        String name = "m" + ++this.count;
        List<String> properties = new ArrayList<>(List.of(more));
        properties.addAll(version);
        properties.addAll(List.of("processhub.sources.interval=1s", "processhub.migration.strategy=hot-swap",
                "processhub.migration.hot-swap.handover=true"));
        this.members.add(this.jvms.start(name, properties.toArray(String[]::new)));
        this.jvms.awaitUp(name);
    }

    /**
     * Replace both members. Each old member is terminated after its replacement is up.
     */
    private void replaceAll(List<String> version) throws Exception {
        for (int i = 0; i < 2; i++) {
            start(version);
            TestJvm oldest = this.members.removeFirst();
            oldest.terminate();
            await().until(() -> !oldest.isAlive());
        }
    }

    private void awaitVersion(String version, Map<String, Integer> listed) {
        await().untilAsserted(() -> {
            Map<String, DeploymentRecorder.RunningChild> running = this.recorder.running();
            assertThat(running).hasSize(CHILDREN + 2);
            assertThat(running.values()).allMatch((work) -> work.version().equals(version));
            listed.forEach((id, step) -> assertThat(running.get(id)).as(id)
                .extracting(DeploymentRecorder.RunningChild::step)
                .isEqualTo(step));
        });
    }

    /** Return the number of children by how often they moved. */
    private Map<Integer, Long> moves() {
        Map<Integer, Long> moves = this.recorder.takeMoves()
            .entrySet()
            .stream()
            .filter((child) -> child.getKey().startsWith("c-"))
            .collect(Collectors.groupingBy(Map.Entry::getValue, TreeMap::new, Collectors.counting()));
        System.out.println("children by the number of their moves: " + moves);
        return moves;
    }

    @Test
    void childrenMoveOnceDuringUpgradeAndOnceDuringRollback() throws Exception {
        start(FIRST);
        start(FIRST, "test.children=" + CHILDREN);
        awaitVersion("1", Map.of("listed", 1, "dropped", 1));
        this.recorder.takeMoves();

        replaceAll(SECOND);
        awaitVersion("2", Map.of("listed", 2, "new", 0));
        assertThat(moves()).containsOnlyKeys(1);

        this.recorder.reset("dropped");
        replaceAll(FIRST);
        awaitVersion("1", Map.of("listed", 1, "dropped", 1));
        assertThat(moves()).containsOnlyKeys(1);
        assertThat(this.recorder.violations()).isEmpty();
    }

}
