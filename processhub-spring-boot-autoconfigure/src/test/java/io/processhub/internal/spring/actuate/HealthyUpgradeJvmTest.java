package io.processhub.internal.spring.actuate;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.support.CommandServer;
import io.processhub.support.JvmCluster;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Deploys a second version of an application on three members while they receive calls.
 * An old member stops only once a new one is ready. The new version adds heartbeats.
 */
@Tag("actuator")
@Tag("supervision")
@Tag("upgrades")
@Tag("long")
class HealthyUpgradeJvmTest {

    private static final int MEMBERS = 3;

    private static final List<String> IDS = IntStream.range(0, 24).mapToObj((i) -> "c" + i).toList();

    @ParameterizedTest
    @ValueSource(ints = { 1, 2 })
    void newMembersBecomeReadyAndNoCallFails(int replicas) throws IOException {
        try (TestDatabase database = TestDatabase.postgres();
                JvmCluster cluster = new JvmCluster("healthy-upgrade/" + replicas, Application.class, MEMBERS + 1,
                        List.of(),
                        List.of("processhub.preset=database", "processhub.cluster.bind-address=127.0.0.1",
                                TestCluster.LONG_LEASE, "spring.application.name=feeds", "spring.application.version=1",
                                "test.database=" + database.url(), "management.endpoint.health.probes.enabled=true",
                                "management.endpoint.health.group.readiness.include=readinessState,processHub"))) {
            cluster.start(MEMBERS);
            assertThat(cluster.sendAndWait(0, "start " + replicas)).isEqualTo("ok");
            awaitAllWorking(cluster);

            try (RolloutTraffic<Integer> traffic = new RolloutTraffic<>(List.of(0, 1, 2),
                    (member) -> assertThat(cluster.sendAndWait(member, "call")).isEqualTo("ok"))) {
                for (int old = 0; old < MEMBERS; old++) {
                    int next = (old + MEMBERS) % (MEMBERS + 1);
                    cluster.join(next, "spring.application.version=2");
                    await().untilAsserted(
                            () -> assertThat(cluster.send(next, "readiness")).as(() -> cluster.send(next, "health"))
                                .isEqualTo("UP"));
                    assertThat(cluster.ask(next, "working")).as("children that work on the new member").isPositive();
                    traffic.replace(old, next);
                    cluster.stop(old);
                }
                traffic.assertNoFailure();
            }
            awaitAllWorking(cluster);
        }
    }

    private static void awaitAllWorking(JvmCluster cluster) {
        await().untilAsserted(
                () -> assertThat(IntStream.of(cluster.running()).mapToLong((it) -> cluster.ask(it, "working")).sum())
                    .isEqualTo(IDS.size()));
    }

    @EnableAutoConfiguration
    static class Application {

        public static void main(String[] arguments) throws IOException {
            Class<?> feed = List.of(arguments).contains("--spring.application.version=2") ? FeedWithHeartbeats.class
                    : Feed.class;
            CommandServer.run(new SpringApplicationBuilder(Application.class, TestApplications.Database.class, feed),
                    arguments, Application::execute);
        }

        private static String execute(String[] words, ApplicationContext context) {
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            switch (words[0]) {
                case "start" -> hub.startAll(IDS.stream()
                    .map((id) -> ChildSpec.of(id, "feed", null).replicas(Integer.parseInt(words[1])))
                    .toList()).join().orThrow();
                case "call" -> IDS.forEach((id) -> hub.ask(id, "ping", String.class).join());
                case "working" -> {
                    return String.valueOf(Feed.WORKING.size());
                }
                case "readiness" -> {
                    return context.getBean(HealthEndpoint.class).healthForPath("readiness").getStatus().getCode();
                }
                default -> {
                    return TestApplications.health(context).toString().replace('\n', ' ');
                }
            }
            return "ok";
        }

    }

    @HubProcess("feed")
    static class Feed implements ChildProcess<Void>, MessageReceiver<String> {

        static final Set<String> WORKING = ConcurrentHashMap.newKeySet();

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            try {
                while (child.isActive()) {
                    if (child.role() == Role.ACTIVE) {
                        WORKING.add(child.key().value());
                        work(child);
                    }
                    else {
                        WORKING.remove(child.key().value());
                    }
                    child.sleep(Duration.ofMillis(100));
                }
            }
            finally {
                WORKING.remove(child.key().value());
            }
        }

        void work(ChildContext<Void> child) {
        }

        @Override
        public String receive(String message) {
            return message;
        }

    }

    @HubProcess(value = "feed", heartbeatTimeout = "10s")
    static class FeedWithHeartbeats extends Feed {

        @Override
        void work(ChildContext<Void> child) {
            child.heartbeat();
        }

    }

}
