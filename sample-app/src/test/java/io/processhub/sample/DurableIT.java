package io.processhub.sample;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.sample.SampleCluster.Node;
import io.processhub.sample.Scenario.Change;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static io.processhub.sample.AwaitDefaults.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests durable monitors: importing many, and killing all members at once. */
@Tag("long")
class DurableIT {

    private static final Pattern CALLS = Pattern.compile("\"calls\":(\\d+)");

    private static final int MEMBERS = 3;

    private static final int MONITORS = 200;

    @Test
    void durableMonitorsSurviveAKillOfAllMembers(@TempDir Path directory) throws Exception {
        Server database = Server.createTcpServer("-tcpPort", "0", "-ifNotExists", "-baseDir", directory.toString())
            .start();
        try (Scenario scenario = new Scenario("durable", "200 monitors on three JVMs that are all killed",
                "--sample.database=jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/./monitors",
                "--processhub.durability.store=jdbc", "--processhub.durability.initialize-schema=always")) {
            List<Node> nodes = scenario.cluster.start(MEMBERS);
            scenario.importMonitors(MONITORS);
            Set<String> stopped = stop(nodes.getFirst(), 20);
            scenario.expectMonitors(MONITORS - stopped.size());
            long[] killed = { 0 };
            Change change = scenario.change("kill -9 of all members, and three new ones", () -> {
                killAll(nodes);
                killed[0] = System.nanoTime();
                scenario.cluster.start(MEMBERS);
            });
            assertThat(change.moved()).hasSize(MONITORS - stopped.size());
            assertThat(Set.copyOf(change.after().values())).isEqualTo(ids(scenario));
            assertThat(scenario.target.calls().after(killed[0]).children()).doesNotContainAnyElementsOf(stopped);
            scenario.assertNeverTwoAtOnce();
        }
        finally {
            database.stop();
        }
    }

    @Test
    void checkpointsInADatabaseSurviveAKillOfAllMembers(@TempDir Path directory) throws Exception {
        Server database = Server.createTcpServer("-tcpPort", "0", "-ifNotExists", "-baseDir", directory.toString())
            .start();
        String url = "jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/./monitors";
        try (Target target = new Target();
                SampleCluster cluster = new SampleCluster("remembering", "--sample.checkpoint-interval=100ms",
                        "--sample.database=" + url, "--processhub.durability.store=jdbc",
                        "--processhub.durability.initialize-schema=always")) {
            List<Node> nodes = cluster.start(2);
            StateIT.startMonitors(nodes.getFirst(), target);
            Map<String, StateIT.StateSnapshot> known = StateIT.knownAfterCalls(target, nodes.getFirst());
            JdbcClient jdbc = JdbcClient.create(new DriverManagerDataSource(url));
            known.forEach((monitor, before) -> await()
                .untilAsserted(() -> assertThat(checkpointedCalls(jdbc, monitor)).as(monitor)
                    .isGreaterThanOrEqualTo(before.calls())));
            killAll(nodes);
            List<Node> again = cluster.start(2);
            StateIT.assertKnown(again.getFirst(), known);
        }
        finally {
            database.stop();
        }
    }

    @ParameterizedTest
    @CsvSource({ "1000,1s", "10000,1m" })
    void freshMembersWithTheDefaultDatabaseStartEveryImportedMonitor(int count, String interval,
            @TempDir Path directory) throws Exception {
        try (Target target = new Target();
                SampleCluster cluster = new SampleCluster("import", "--sample.directory=" + directory)) {
            importAll(cluster, target, count, interval);
        }
    }

    @Tag("root")
    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void freshMembersThatShareOneCoreStartEveryImportedMonitor(@TempDir Path directory) throws Exception {
        try (CpuLimit core = new CpuLimit(1);
                Target target = new Target();
                SampleCluster cluster = new SampleCluster("slow-import", (name, arguments) -> SampleJvm
                    .startUntuned(core.launcher(), name, SampleJvm.CLASS_PATH, Tethered.class, arguments),
                        "--sample.directory=" + directory)) {
            importAll(cluster, target, 1000, "1s");
        }
    }

    private static void importAll(SampleCluster cluster, Target target, int count, String interval) throws IOException {
        String file = IntStream.range(0, count)
            .mapToObj((i) -> "site-" + i + "," + target.url("/" + i) + "," + interval)
            .collect(Collectors.joining("\n", "id,url,interval\n", ""));
        Api api = cluster.start(MEMBERS).getFirst().api();
        long begin = System.nanoTime();
        Api.Response response = api.postCsv(file, Duration.ofMinutes(10));
        System.out.printf("The import of %d monitors took %d ms and ended with status %d%n", count,
                (System.nanoTime() - begin) / 1_000_000, response.status());
        assertThat(response.status()).as(response.detail()).isEqualTo(201);
        await().until(() -> target.calls().children().size() == count);
    }

    private static long checkpointedCalls(JdbcClient jdbc, String monitor) {
        String state = jdbc.sql("select content from PROCESSHUB_STATE where child_key = ?")
            .param(monitor)
            .query((row, number) -> new String(row.getBytes(1), StandardCharsets.UTF_8))
            .optional()
            .orElse("");
        Matcher calls = CALLS.matcher(state);
        return calls.find() ? Long.parseLong(calls.group(1)) : 0;
    }

    private static Set<String> stop(Node node, int count) {
        Set<String> stopped = IntStream.range(0, count)
            .mapToObj((i) -> String.format("site-%04d", i))
            .collect(Collectors.toSet());
        // A busy member may time out although it has stopped the monitor, so accept 404
        // on a retry.
        stopped.forEach(
                (id) -> await().until(() -> List.of(204, 404).contains(node.api().delete("/monitors/" + id).status())));
        return stopped;
    }

    private static Set<String> ids(Scenario scenario) {
        return scenario.cluster.nodes().stream().map(Node::id).collect(Collectors.toSet());
    }

    private static void killAll(List<Node> nodes) throws InterruptedException {
        nodes.forEach((node) -> node.jvm().kill());
        for (Node node : nodes) {
            node.jvm().exitCode();
        }
    }

    @Test
    void withoutADatabaseOnlyConfiguredMonitorsStartAgain() throws Exception {
        try (Scenario scenario = new Scenario("forgetful", "20 monitors without durability",
                "--processhub.children[0].id=fixed", "--processhub.children[0].type=uptime-monitor",
                "--processhub.children[0].args.url=self:/demo/ok", "--processhub.children[0].args.interval=1s")) {
            List<Node> nodes = scenario.cluster.start(2);
            scenario.importMonitors(20);
            await().untilAsserted(() -> assertThat(monitors(nodes.getFirst())).hasSize(21));
            killAll(nodes);
            List<Node> again = scenario.cluster.start(2);
            await().untilAsserted(() -> assertThat(monitors(again.getFirst())).containsExactly("fixed"));
        }
    }

    private static Stream<String> monitors(Node node) {
        return node.api().monitors().map((row) -> row.path("id").asString());
    }

}
