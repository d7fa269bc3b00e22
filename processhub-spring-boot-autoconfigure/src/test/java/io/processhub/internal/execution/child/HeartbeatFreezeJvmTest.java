package io.processhub.internal.execution.child;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.CommandServer;
import io.processhub.support.JvmCluster;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.builder.SpringApplicationBuilder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Freezes a member with the preset for longer than its children's heartbeat timeout. */
@Tag("supervision")
@Tag("long")
class HeartbeatFreezeJvmTest {

    private static final int CHILDREN = 60;

    @ParameterizedTest
    @ValueSource(ints = { 1, 3 })
    void freezeRestartsNoChild(int members) throws Exception {
        try (TestDatabase database = TestDatabase.postgres();
                JvmCluster cluster = new JvmCluster("heartbeat-freeze/" + members, Feed.class, members + 1, List.of(),
                        List.of("processhub.preset=database", "processhub.cluster.bind-address=127.0.0.1",
                                "spring.application.name=feeds", "test.database=" + database.url()))) {
            cluster.start(members);
            assertThat(cluster.sendAndWait(0, "start")).isEqualTo("ok");
            awaitHeartbeats(cluster, 2);
            assertThat(cluster.ask(0, "runs")).isPositive();
            assertThat(total(cluster, "runs")).isEqualTo(CHILDREN);

            cluster.freeze(0, Duration.ofSeconds(8));

            awaitHeartbeats(cluster, 5);
            assertThat(total(cluster, "runs")).isEqualTo(CHILDREN);

            // The timeout still applies afterward.
            cluster.send(0, "silence");
            await().until(() -> total(cluster, "runs") > CHILDREN);
        }
    }

    private static void awaitHeartbeats(JvmCluster cluster, int perChild) {
        long before = total(cluster, "heartbeats");
        await().until(() -> total(cluster, "heartbeats") >= before + (long) perChild * CHILDREN);
    }

    private static long total(JvmCluster cluster, String counter) {
        return IntStream.of(cluster.running()).mapToLong((member) -> cluster.ask(member, counter)).sum();
    }

    @HubProcess(value = "feed", heartbeatTimeout = "3s")
    static class Feed implements ChildProcess<Void> {

        private static final AtomicInteger RUNS = new AtomicInteger();

        private static final AtomicInteger HEARTBEATS = new AtomicInteger();

        private static volatile boolean silent;

        public static void main(String[] arguments) throws IOException {
            CommandServer.run(
                    new SpringApplicationBuilder(TestApplications.Plain.class, TestApplications.Database.class,
                            Feed.class),
                    arguments, (words, context) -> execute(words[0], context.getBean(ProcessHubTemplate.class)));
        }

        private static String execute(String command, ProcessHubTemplate hub) {
            switch (command) {
                case "start" -> hub
                    .startAll(IntStream.range(0, CHILDREN).mapToObj((i) -> ChildSpec.of("c" + i, Feed.class)).toList())
                    .join()
                    .orThrow();
                case "silence" -> silent = true;
                default -> {
                    return (command.equals("runs") ? RUNS : HEARTBEATS).toString();
                }
            }
            return "ok";
        }

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            RUNS.incrementAndGet();
            while (true) {
                // A freeze ends only one of these sleeps, so the hub checks the child
                // before its next heartbeat.
                for (int i = 0; i < 10; i++) {
                    child.sleep(Duration.ofMillis(100));
                }
                if (!silent) {
                    child.heartbeat();
                    HEARTBEATS.incrementAndGet();
                }
            }
        }

    }

}
