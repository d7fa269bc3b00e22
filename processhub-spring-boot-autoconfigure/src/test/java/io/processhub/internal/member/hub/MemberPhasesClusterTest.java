package io.processhub.internal.member.hub;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.hazelcast.config.Config;
import com.hazelcast.config.SocketInterceptorConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.nio.MemberSocketInterceptor;
import io.processhub.CallOptions;
import io.processhub.ChildSpec;
import io.processhub.ProcessHubException;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.internal.hazelcast.MemberCustomizer;
import io.processhub.internal.hazelcast.bridge.MemberLauncher;
import io.processhub.support.Counters.CounterApi;
import io.processhub.support.Counters.Web;
import io.processhub.support.Counters.Worker;
import io.processhub.support.FixedPlacement;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

/** Checks each cell of the manual's table of what works in each phase of a member. */
@Tag("cluster")
@Tag("calls")
@Tag("messages")
@Tag("watches")
@Tag("entities")
@Tag("actuator")
@Tag("extended")
class MemberPhasesClusterTest {

    private static final String CALL_ONLY = "processhub.cluster.call-only=true";

    private static final CallOptions BRIEF = CallOptions.defaults().withTimeout(Duration.ofSeconds(1));

    /**
     * Receives the hub of an application that waits in a phase until the test ends it.
     */
    private static volatile CompletableFuture<ProcessHubTemplate> held = new CompletableFuture<>();

    private static volatile CompletableFuture<Boolean> released = new CompletableFuture<>();

    /**
     * A member in some phase.
     *
     * @param worker another member that works, or {@code null} if there is none
     * @param next ends a phase in which watches wait
     */
    private record Stage(ProcessHubTemplate member, @Nullable ProcessHubTemplate worker, Runnable next) {
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> theManualDescribesEachPhase() throws IOException {
        String page = Files.readString(Path.of("../docs/production/failures.md"));
        List<List<String>> rows = page.substring(page.indexOf("| Phase of the member"))
            .lines()
            .takeWhile((line) -> line.startsWith("|"))
            .skip(2)
            .map((line) -> Stream.of(line.substring(1).split("\\|")).map(String::strip).toList())
            .toList();
        assertThat(rows).hasSizeGreaterThan(5);
        return rows.stream().map((row) -> dynamicTest(row.getFirst(), () -> check(row)));
    }

    private void check(List<String> row) {
        held = new CompletableFuture<>();
        released = new CompletableFuture<>();
        try (TestApplications cluster = TestApplications.withPreset(H2Databases.url(), "processhub.lease-duration=1s");
                ClusterTestKit kit = TestApplications.kit(Worker.class)) {
            try {
                check(enter(row.getFirst(), cluster, kit), row.subList(1, row.size()));
            }
            finally {
                released.complete(true);
            }
        }
    }

    private static Stage enter(String phase, TestApplications cluster, ClusterTestKit kit) {
        if (phase.equals("Without a quorum")) {
            return loseQuorum(kit);
        }
        ProcessHubTemplate worker = fill(cluster.startHub(Worker.class));
        Runnable release = () -> released.complete(true);
        return switch (phase) {
            case "Starting" -> {
                Thread starting = Thread.ofPlatform().start(() -> cluster.startHub(HeldAtStartup.class));
                yield new Stage(held.join(), worker, () -> {
                    release.run();
                    await().until(() -> !starting.isAlive());
                });
            }
            case "Running" -> new Stage(cluster.startHub(Worker.class), worker, release);
            case "Draining at shutdown" -> {
                Thread.ofPlatform().start(cluster.context(cluster.startHub(HeldAtShutdown.class))::close);
                yield new Stage(held.join(), worker, release);
            }
            case "Drained" -> after(cluster.startHub(Worker.class), ProcessHubTemplate::drain, worker);
            case "After `stopHub()`" -> after(cluster.startHub(Worker.class), ProcessHubTemplate::stopHub, worker);
            case "Call-only" -> new Stage(cluster.startHub(Web.class, CALL_ONLY), worker, release);
            case "Call-only, before its first worker" -> {
                cluster.context(worker).close();
                yield new Stage(cluster.startHub(Web.class, CALL_ONLY), null, () -> cluster.startHub(Worker.class));
            }
            default -> throw new IllegalArgumentException(phase);
        };
    }

    private static Stage after(ProcessHubTemplate member, Function<ProcessHubTemplate, CompletableFuture<?>> action,
            ProcessHubTemplate worker) {
        action.apply(member).join();
        return new Stage(member, worker, () -> {
        });
    }

    private static Stage loseQuorum(ClusterTestKit kit) {
        kit.properties("test.database=" + H2Databases.url(), "processhub.durability.store=jdbc",
                "processhub.partition-tolerance.strategy=majority-quorum", "processhub.lease-duration=1s")
            .start(3);
        fill(kit.hub());
        TestMember cutOff = kit.members().getLast();
        await().until(() -> cutOff.hub().find("early").isPresent());
        kit.split(cutOff);
        await().until(() -> !cutOff.hub().quorum().held());
        return new Stage(cutOff.hub(), kit.hub(), kit::heal);
    }

    private static ProcessHubTemplate fill(ProcessHubTemplate worker) {
        worker.start(ChildSpec.of("early", "meter", null)).join();
        worker.client(CounterApi.class, "early").add(100);
        worker.entity(CounterApi.class, "watched").add(1);
        return worker;
    }

    private static void check(Stage stage, List<String> expected) {
        ProcessHubTemplate member = stage.member();
        ProcessHubTemplate worker = stage.worker();
        if (worker != null) {
            worker.start(ChildSpec.of("late", "meter", null)).join();
        }
        Queue<Optional<Integer>> seen = new ConcurrentLinkedQueue<>();
        member.watch("early", Integer.class, seen::add);
        if (worker != null) {
            member.entities(CounterApi.class, Integer.class).watch("watched", seen::add);
        }

        check("calls", expected.get(0),
                () -> assertThat(member
                    .entity(CounterApi.class, "called", expected.get(0).equals("Work") ? CallOptions.defaults() : BRIEF)
                    .add(1)).isOne());
        check("sends", expected.get(1), () -> {
            member.send(CounterApi.class, "sent", (counter) -> counter.add(1));
            await().until(() -> Objects.requireNonNull(worker).entity(CounterApi.class, "sent").add(0) == 1);
        });
        if (expected.get(2).equals("Work")) {
            checkWatches(seen, worker);
        }
        // Run both at once, because each may wait 10 s for the registry.
        CompletableFuture<Void> lookups = CompletableFuture.runAsync(
                () -> checkLookup("lookups", expected.get(3), (id) -> member.find(id).isPresent()),
                Thread::startVirtualThread);
        checkLookup("lists", expected.get(4),
                (id) -> member.children().stream().anyMatch((child) -> child.key().value().equals(id)));
        lookups.join();
        if (!expected.get(2).equals("Work")) {
            assertThat(expected.get(2)).isEqualTo("Wait");
            assertThat(seen).doesNotContain(Optional.empty(), Optional.of(100));
            stage.next().run();
            if (worker == null) {
                await().ignoreExceptions().until(() -> member.quorum().held() && member.find("early").isPresent());
                member.entities(CounterApi.class, Integer.class).watch("watched", seen::add);
            }
            checkWatches(seen, member);
        }
    }

    private static void check(String feature, String expected, Runnable probe) {
        switch (expected) {
            case "Work" -> probe.run();
            case "Fail" -> assertThatThrownBy(probe::run, feature).isInstanceOf(ProcessHubException.class);
            default -> throw new IllegalArgumentException(expected);
        }
    }

    private static void checkLookup(String feature, String expected, Predicate<String> exists) {
        if (expected.equals("Known or fail")) {
            assertThat(exists).as(feature).accepts("early");
            Stream.of("late", "@entity/counter/watched")
                .forEach((id) -> check(feature, "Fail", () -> assertThat(exists).accepts(id)));
            return;
        }
        if (expected.equals("Last known")) {
            assertThat(Stream.of("early", "late").filter(exists)).as(feature).containsExactly("early");
            return;
        }
        check(feature, expected, () -> {
            assertThat(exists).as(feature).accepts("early").rejects("never");
            await(feature).until(() -> exists.test("late"));
        });
    }

    private static void checkWatches(Queue<Optional<Integer>> seen, @Nullable ProcessHubTemplate worker) {
        await("first values").until(() -> seen.containsAll(List.of(Optional.of(100), Optional.of(1))));
        Objects.requireNonNull(worker).client(CounterApi.class, "early").add(100);
        worker.entity(CounterApi.class, "watched").add(1);
        await("later values").until(() -> seen.containsAll(List.of(Optional.of(200), Optional.of(2))));
        assertThat(seen).doesNotContain(Optional.empty());
    }

    @Tag("long")
    @Test
    void aWatchOnACallOnlyMemberWaitsWhileTheOnlyWorkerIsReplaced() {
        try (TestApplications cluster = TestApplications.withPreset(H2Databases.url(),
                "processhub.partition-tolerance.database.lone-outage=3s", "processhub.lease-duration=1s")) {
            ProcessHubTemplate web = cluster.startHub(Web.class, CALL_ONLY);
            ProcessHubTemplate worker = fill(cluster.startHub(Worker.class));
            Queue<Optional<Integer>> seen = new ConcurrentLinkedQueue<>();
            web.watch("early", Integer.class, seen::add);
            await().until(() -> seen.contains(Optional.of(100)));

            cluster.context(worker).getBean(HazelcastInstance.class).getLifecycleService().terminate();
            cluster.context(worker).close();
            // The successor gets the quorum before it can read the stored children.
            held = new CompletableFuture<>();
            released = new CompletableFuture<>();
            held.thenRun(() -> {
                cluster.jdbc().execute("alter table PROCESSHUB_CHILD rename to UNREADABLE");
                released.complete(true);
            });
            // It loads them at its next periodic synchronization.
            ProcessHubTemplate successor = cluster.startHub(HeldAtStartup.class,
                    "processhub.synchronization.pubsub.sync-interval=1s");
            await().until(() -> successor.quorum().held());
            await().during(Duration.ofSeconds(2)).until(() -> !seen.contains(Optional.empty()));
            cluster.jdbc().execute("alter table UNREADABLE rename to PROCESSHUB_CHILD");

            await().ignoreExceptions().until(() -> successor.client(CounterApi.class, "early").add(0) == 100);
            successor.client(CounterApi.class, "early").add(100);
            await().until(() -> seen.contains(Optional.of(200)));
            assertThat(seen).doesNotContain(Optional.empty());
        }
    }

    @Tag("long")
    @Test
    void aWorkerStartsAlthoughTheOnlyOtherWorkerDiesWhileItJoins() {
        try (TestApplications cluster = TestApplications.withPreset(H2Databases.url(),
                "processhub.partition-tolerance.database.lone-outage=3s", "processhub.lease-duration=1s")) {
            ProcessHubTemplate web = cluster.startHub(Web.class, CALL_ONLY);
            HazelcastInstance master = cluster.context(web).getBean(HazelcastInstance.class);
            int port = FixedPlacement.ports();
            ProcessHubTemplate dying = fill(startUnconnected(cluster, port, port + 1));

            CompletableFuture<ProcessHubTemplate> successor = CompletableFuture
                .supplyAsync(() -> startUnconnected(cluster, port + 1, port), Thread.ofPlatform()::start);
            await().pollInterval(Duration.ofMillis(5)).until(() -> master.getCluster().getMembers().size() == 3);
            cluster.context(dying).getBean(HazelcastInstance.class).getLifecycleService().terminate();

            assertThat(successor).succeedsWithin(Duration.ofMinutes(1));
            await().ignoreExceptions().until(() -> web.client(CounterApi.class, "early").add(0) == 100);
        }
    }

    private static ProcessHubTemplate startUnconnected(TestApplications cluster, int port, int unreachable) {
        return cluster.startHub(Unconnected.class, "processhub.cluster.port=" + port,
                "test.unreachable=" + unreachable);
    }

    private static void hold(ProcessHubTemplate hub) {
        held.complete(hub);
        released.join();
    }

    /** A worker that never connects to one other member. */
    static class Unconnected extends Worker implements HazelcastMember.Starter, MemberSocketInterceptor {

        private final int unreachable;

        Unconnected(@Value("${test.unreachable}") int unreachable) {
            this.unreachable = unreachable;
        }

        @Override
        public HazelcastInstance start(Config config) {
            SocketInterceptorConfig interceptor = new SocketInterceptorConfig().setEnabled(true)
                .setImplementation(this);
            config.getNetworkConfig().setSocketInterceptorConfig(interceptor);
            config.getAdvancedNetworkConfig()
                .getEndpointConfigs()
                .values()
                .forEach((endpoint) -> endpoint.setSocketInterceptorConfig(interceptor));
            return MemberLauncher.start(config, new MemberCustomizer(config), this);
        }

        @Override
        public void init(Properties properties) {
        }

        @Override
        public void onAccept(Socket socket) {
        }

        @Override
        public void onConnect(Socket socket) throws IOException {
            if (socket.getPort() == this.unreachable) {
                throw new IOException("not connected yet");
            }
        }

    }

    static class HeldAtStartup extends Worker {

        @Bean
        SmartInitializingSingleton hold(ProcessHubTemplate hub) {
            return () -> MemberPhasesClusterTest.hold(hub);
        }

    }

    static class HeldAtShutdown extends Worker {

        /** Stops as a web server does that waits for an open event stream. */
        @Bean
        SmartLifecycle webServer(ProcessHubTemplate hub) {
            return new SmartLifecycle() {

                @Override
                public void start() {
                }

                @Override
                public void stop() {
                    hold(hub);
                }

                @Override
                public boolean isRunning() {
                    return true;
                }

                @Override
                public int getPhase() {
                    return DEFAULT_PHASE - 1024;
                }

            };
        }

    }

}
