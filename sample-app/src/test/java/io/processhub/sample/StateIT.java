package io.processhub.sample;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.sample.SampleCluster.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.processhub.sample.AwaitDefaults.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that the monitors' state survives when member JVMs are killed, stopped or
 * paused.
 */
@Tag("long")
class StateIT {

    private static final int MONITORS = 40;

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    @Test
    void checkpointsSurviveAKill() throws Exception {
        try (Target target = new Target();
                SampleCluster cluster = new SampleCluster("kept", "--sample.checkpoint-interval=100ms",
                        // Two backups, because the second kill does not wait for new
                        // ones.
                        "--processhub.cluster.backups=2")) {
            List<Node> nodes = cluster.start(3);
            startMonitors(nodes.getFirst(), target);
            Node victim = nodes.get(1);
            Map<String, StateSnapshot> known = knownAfterCalls(target, nodes.getFirst());
            // The recorded state is checkpointed after the next call.
            awaitCalls(target, 2);
            nodes.get(1).jvm().kill();
            victim.jvm().exitCode();
            assertKnown(nodes.getFirst(), known);
            assertThat(SampleCluster.owners(nodes.getFirst()).values()).doesNotContain(victim.id());
            nodes.get(2).jvm().kill();
            nodes.get(2).jvm().exitCode();
            assertKnown(nodes.getFirst(), known);
        }
    }

    @Test
    void resultsAreHandedOverWhenMembersLeaveAndJoin() throws Exception {
        try (Target target = new Target();
                SampleCluster cluster = new SampleCluster("moved", "--sample.checkpoint-interval=1d")) {
            List<Node> nodes = cluster.start(2);
            startMonitors(nodes.getFirst(), target);
            Map<String, StateSnapshot> known = knownAfterCalls(target, nodes.getFirst());
            Node newcomer = cluster.start(1).getFirst();
            await().until(() -> SampleCluster.owners(newcomer).containsValue(newcomer.id()));
            assertKnown(newcomer, known);
            nodes.getFirst().jvm().terminate();
            nodes.getFirst().jvm().exitCode();
            assertKnown(newcomer, known);
            nodes.get(1).jvm().terminate();
            nodes.get(1).jvm().exitCode();
            assertKnown(newcomer, known);
        }
    }

    @Test
    void resumedMemberCannotRestoreStaleState() throws Exception {
        try (Target target = new Target();
                SampleCluster cluster = new SampleCluster("frozen", "--sample.checkpoint-interval=100ms",
                        "--processhub.partition-tolerance.strategy=majority-quorum",
                        "--processhub.partition-tolerance.majority-quorum.initial-cluster-size=3",
                        SampleCluster.HEARTBEAT_TIMEOUT, SampleCluster.LEASE_DURATION)) {
            List<Node> nodes = cluster.start(3);
            startMonitors(nodes.getFirst(), target, MONITORS, INTERVAL.multipliedBy(2));
            knownAfterCalls(target, nodes.getFirst());
            Node frozen = nodes.get(2);
            frozen.jvm().pause();
            await().untilAsserted(
                    () -> assertThat(SampleCluster.owners(nodes.getFirst()).values()).doesNotContain(frozen.id()));
            Map<String, StateSnapshot> known = knownAfterCalls(target, nodes.getFirst());
            awaitCalls(target, 2);
            frozen.jvm().resume();
            cluster.awaitMembers(3);
            awaitCalls(target, 2);
            assertKnown(nodes.getFirst(), known);
            nodes.get(1).jvm().kill();
            nodes.get(1).jvm().exitCode();
            assertKnown(nodes.getFirst(), known);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void killDuringJoinLosesNeitherMonitorsNorCheckpoints(boolean newcomerDies) throws Exception {
        int many = 1500;
        try (Target target = new Target();
                SampleCluster cluster = new SampleCluster("struck", "--sample.checkpoint-interval=100ms")) {
            List<Node> nodes = cluster.start(2);
            startMonitors(nodes.getFirst(), target, many, Duration.ofSeconds(2));
            Map<String, StateSnapshot> known = knownAfterCalls(target, nodes.getFirst());
            Node newcomer = cluster.start(1).getFirst();
            await().pollInterval(Duration.ofMillis(20))
                .until(() -> nodes.getFirst()
                    .api()
                    .get("/cluster")
                    .list("members")
                    .anyMatch((member) -> member.path("id").asString().equals(newcomer.id())
                            && member.path("monitors").asLong() > 0));
            Node victim = newcomerDies ? newcomer : nodes.get(1);
            victim.jvm().kill();
            victim.jvm().exitCode();
            long killed = System.nanoTime();
            await().until(() -> target.callsAfter(killed).byChild().size() == many);
            assertKnown(nodes.getFirst(), known);
            assertThat(SampleCluster.owners(nodes.getFirst())).hasSize(many).doesNotContainValue(victim.id());
        }
    }

    static void startMonitors(Node node, Target target) {
        startMonitors(node, target, MONITORS, INTERVAL);
    }

    private static void startMonitors(Node node, Target target, int count, Duration interval) {
        String body = IntStream.range(0, count)
            .mapToObj((i) -> String.format("{\"id\":\"m%d\",\"url\":\"%s\",\"interval\":\"%dms\"}", i, target.url("/"),
                    interval.toMillis()))
            .collect(Collectors.joining(",", "[", "]"));
        // The request is rejected until there is a quorum.
        await().until(() -> node.api().postJson(body).status() == 201);
    }

    /** Wait until every monitor has made the given number of further calls. */
    private static void awaitCalls(Target target, int count) {
        long now = System.nanoTime();
        await().until(() -> {
            Map<String, List<Target.Call>> calls = target.callsAfter(now).byChild();
            return calls.size() >= MONITORS && calls.values().stream().allMatch((some) -> some.size() >= count);
        });
    }

    /**
     * A snapshot of a monitor's state.
     *
     * @param calls the number of calls so far
     * @param last when the latest call began
     */
    record StateSnapshot(long calls, Instant last) {
    }

    /** Wait for each monitor to make calls, and then take a snapshot of its state. */
    static Map<String, StateSnapshot> knownAfterCalls(Target target, Node asked) {
        awaitCalls(target, 2);
        Map<String, StateSnapshot> known = new TreeMap<>();
        for (int i = 0; i < MONITORS; i++) {
            Api.Response report = report(asked, "m" + i);
            known.put("m" + i,
                    new StateSnapshot(report.body().path("calls").asLong(), times(report).findFirst().orElseThrow()));
        }
        return known;
    }

    /** Poll until the report includes results from the monitor's member. */
    private static Api.Response report(Node asked, String monitor) {
        return await().pollDelay(Duration.ZERO)
            .until(() -> asked.api().get("/monitors/" + monitor),
                    (answer) -> answer.status() == 200 && answer.body().path("answered").asBoolean());
    }

    private static Stream<Instant> times(Api.Response report) {
        return report.list("results").map((result) -> Instant.parse(result.path("time").asString()));
    }

    /**
     * Assert that the monitors still have their recorded state, wherever they now run.
     * Calls made since the snapshot are subtracted, because a monitor that lost its state
     * would soon reach the same count again. A monitor reports only its last 20 calls, so
     * this check must run before it has made that many more.
     */
    static void assertKnown(Node asked, Map<String, StateSnapshot> known) {
        known.forEach((monitor, before) -> {
            Api.Response report = report(asked, monitor);
            long later = times(report).filter(before.last()::isBefore).count();
            assertThat(report.body().path("calls").asLong() - later).as(report.text())
                .isGreaterThanOrEqualTo(before.calls());
        });
    }

}
