package io.processhub.sample;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.processhub.sample.Platform.Instance;
import io.processhub.support.Timings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

/**
 * Deploys the sample with the database preset. Keys rotate every five seconds throughout.
 */
@Tag("cluster")
@Tag("quorum")
@Tag("handover")
@Tag("security")
@Tag("messages")
@Tag("root")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class DeploymentIT {

    private static final String WORKER = "worker";

    private static final String CALL_ONLY = "processhub.cluster.call-only=true";

    @Tag("long")
    @Test
    void aLoneInstanceIsReplacedGracefullyAndAfterAKill() throws Exception {
        try (Deployment platform = new Deployment("lone", 3)) {
            List<Instance> first = begin(platform);
            List<Instance> second = platform.deploy(1, WORKER);
            platform.stop(first);
            platform.verify("replaced", second);
            assertThat(platform.failures).isEmpty();

            platform.expectFailures();
            platform.kill(second.getFirst());
            platform.jdbc.update(
                    "insert into processhub_member select 'stale-' || i, cluster_name, '10.77.0.' || (50 + i) || ':5701', 'node', false, '', seen_at from processhub_member, generate_series(1, 200) i where not call_only and cluster_name not like '@%'");
            replaceLoneMember(platform);
        }
    }

    private static List<Instance> begin(Deployment platform) throws IOException {
        List<Instance> workers = platform.deploy(1, WORKER);
        platform.addMonitors(workers.getFirst());
        platform.verify("one", workers);
        return workers;
    }

    private static List<Instance> replaceLoneMember(Deployment platform) throws IOException {
        long start = System.nanoTime();
        List<Instance> successor = platform.deploy(1, WORKER);
        platform.awaitMonitors();
        Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
        platform.verify("replaced after a kill", successor);
        Timings.report(platform.name + ": replacement of a lone member", elapsed, Duration.ofSeconds(15));
        // Without lone-outage, the successor would wait for the outage timeout of 2 min.
        assertThat(elapsed).isLessThan(Duration.ofSeconds(100));
        return successor;
    }

    @Tag("long")
    @Test
    void scalingAndARollingDeploymentFailNoCall() throws Exception {
        try (Deployment platform = new Deployment("scaling", 10)) {
            List<Instance> workers = begin(platform);
            workers.addAll(platform.deploy(4, WORKER));
            platform.verify("five", workers);
            platform.stop(workers.subList(0, 4));
            workers.subList(0, 4).clear();
            platform.verify("one", workers);
            platform.stop(workers);
            workers = platform.deploy(2, WORKER);
            platform.verify("none, then two", workers);

            platform.deploy(1, "web", CALL_ONLY, "spring.application.name=web");
            for (int i = 0; i < 2; i++) {
                workers.addAll(platform.deploy(1, WORKER, "spring.application.version=2"));
                platform.stop(List.of(workers.removeFirst()));
            }
            platform.verify("rolling", workers);
            assertThat(platform.failures).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void aBlueGreenDeploymentFailsNoCallAndFaultsLoseNoCommit() throws Exception {
        try (Deployment platform = new Deployment("faults", 6)) {
            List<Instance> workers = begin(platform);
            platform.deploy(1, "web", CALL_ONLY, "spring.application.name=web");
            List<Instance> green = platform.deploy(3, WORKER, "spring.application.version=3");
            platform.stop(workers);
            platform.verify("blue/green", green);
            List<String> gracefulFailures = List.copyOf(platform.failures);

            platform.expectFailures();
            Instance isolated = green.getFirst();
            platform.links.isolate(isolated.place());
            await().until(() -> !isolated.isReady());
            platform.verify("partition", green.subList(1, 3));
            platform.links.heal();
            await().until(isolated::isReady);
            platform.verify("healed", green);
            while (green.size() > 1) {
                platform.kill(green.removeFirst());
                platform.verify("kill", green);
            }
            platform.kill(green.getFirst());
            assertAll(() -> assertThat(gracefulFailures).isEmpty(), () -> replaceLoneMember(platform));
        }
    }

    @Tag("long")
    @Test
    void callersDisturbNothingAndTheirCallsAreEncrypted() throws Exception {
        try (Deployment platform = new Deployment("callers", 4)) {
            List<Instance> worker = begin(platform);
            long since = System.nanoTime();
            String certificates = "select certificates from processhub_member where not call_only and cluster_name not like '@%'";
            String before = platform.jdbc.queryForObject(certificates, String.class);
            List<Instance> web = platform.deploy(2, "web", CALL_ONLY, "spring.application.name=web");
            String packets = platform.capture(() -> {
                assertThat(platform.launch("job", CALL_ONLY, "spring.main.web-application-type=none").jvm().exitCode())
                    .isZero();
                platform.verify("web tier and job", worker);
            });
            assertThat(packets.length()).isGreaterThan(10_000);
            assertThat(packets.contains(Deployment.MEMO)).as("clear text").isFalse();
            assertThat(platform.jdbc.queryForObject(certificates, String.class)).isNotEqualTo(before);
            assertThat(platform.failures).isEmpty();
            await().until(() -> platform.memos().containsAll(List.of("job-call", "job-message")));

            assertThat(List.of("", "/members", "/children", "/summary")).allMatch(
                    (path) -> web.getFirst().api().get("/actuator/processhub/uptime-monitor" + path).status() == 200);

            platform.expectFailures();
            platform.links.isolate(1);
            await().until(() -> web.stream().noneMatch(Instance::isReady));
            platform.links.heal();
            await().until(() -> web.stream().allMatch(Instance::isReady));
            platform.kill(web.getFirst());
            platform.verify("web tier cut off and killed", worker);
            assertThat(platform.verdict(since).starts()).as("moved or restarted").isEmpty();
            assertThat(worker.getFirst().jvm().log()).doesNotContain("with a quorum of 2");
        }
    }

    @Tag("long")
    @Test
    void outsidersDoNotJoinAndASuccessorNeverRunsBesideItsPredecessor() throws Exception {
        try (Deployment platform = new Deployment("outsiders", 6)) {
            List<Instance> production = begin(platform);
            String host = platform.net.here().getHostAddress();
            String server = " -U test -h " + host + " -p " + platform.postgres.port();
            Shell.run(List.of("createdb" + server + " staging", "pg_dump" + server
                    + " --exclude-table-data=processhub_child postgres | psql -q" + server + " staging"));
            Instance staging = platform.launch(WORKER,
                    "spring.datasource.url=" + Platform.urlOf(platform.postgres).replace("/postgres?", "/staging?"));
            await().until(staging::isReady);
            assertThat(staging.api().get("/cluster").list("members").map((member) -> member.path("name").asString()))
                .as("alone, on the network of its database")
                .containsExactly(platform.net.controlAddress(2) + ":5701");
            platform.stop(List.of(staging));
            for (String option : List.of("spring.datasource.url=jdbc:postgresql://127.0.0.1/staging?user=test",
                    "spring.datasource.url=jdbc:h2:mem:other")) {
                Instance outsider = platform.launch(WORKER, option,
                        "processhub.cluster.join.members=" + Net.address(1));
                outsider.jvm().awaitLog("runs no children and is not ready");
                platform.verify("outsider", production);
                platform.kill(outsider);
            }
            assertThat(platform.failures).isEmpty();

            platform.expectFailures();
            platform.links.isolate(1);
            Instance early = platform.launch(WORKER);
            assertThat(early.jvm().exitCode()).isOne();
            assertThat(early.jvm().log()).contains("cannot join the running members at [10.77.0.1:5701]");
            Shell.run(List.of("ip netns exec " + platform.net.namespace(1)
                    + " nft insert rule inet faults input tcp sport " + platform.postgres.port() + " drop"));
            Instance successor = platform.launch(WORKER);
            await().until(successor::isReady);
            platform.awaitMonitors();
            platform.links.heal();
            platform.verify("predecessor cut off from everything", List.of(production.getFirst(), successor));
        }
    }

    @Tag("long")
    @Tag("weekly")
    @Test
    void aPartitionBetweenWorkersIsResolvedIfTheOldestMemberOnlyCalls() throws Exception {
        try (Deployment platform = new Deployment("oldest-caller", 3)) {
            platform.expectFailures();
            platform.deploy(1, "web", CALL_ONLY, "spring.application.name=web");
            List<Instance> workers = platform.deploy(2, WORKER);
            platform.addMonitors(workers.getFirst());
            platform.verify("two", workers);
            platform.links.cut(Links.Route.between(List.of(List.of(2), List.of(3))), Links.BlockMode.DROP);
            await().until(() -> !workers.stream().allMatch(Instance::isReady));
            platform.awaitMonitors();
            platform.links.heal();
            platform.verify("healed", workers);
        }
    }

    /** This also shows that the capture finds arguments that are not encrypted. */
    @Tag("long")
    @Tag("weekly")
    @Test
    void withoutThePresetASecondMachineFailsStartup() throws Exception {
        try (Deployment platform = new Deployment("old", 4)) {
            platform.expectFailures();
            List<Instance> first = platform.deploy(1, WORKER, "processhub.preset=none");
            Instance second = platform.launch(WORKER, "processhub.preset=none");
            assertThat(second.jvm().exitCode()).isOne();
            assertThat(second.jvm().log()).contains("cannot join the running members", "processhub.preset=database");
            platform.stop(first);
            List<Instance> switched = platform.deploy(2, WORKER, "processhub.cluster.ssl.generate-keys=false");
            platform.addMonitors(switched.getFirst());
            assertThat(platform.capture(() -> platform.verify("switched", switched)).contains(Deployment.MEMO))
                .isTrue();
        }
    }

}
