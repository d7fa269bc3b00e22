package io.processhub.internal.spring.actuate;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.Member;
import io.processhub.Role;
import io.processhub.State;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Varies the defect and the settings of the broken release in {@link RolloutClusterTest}.
 */
@Tag("actuator")
@Tag("supervision")
@Tag("upgrades")
@Tag("long")
@Tag("weekly")
class BrokenReleasesClusterTest {

    private static final int CHILDREN = 12;

    /** Outlasts the second after which a child with heartbeats has worked. */
    private static final Duration WORK = Duration.ofMillis(1500);

    /** Outlasts a trial. */
    private static final Duration OBSERVATION = Duration.ofSeconds(12);

    private static final Set<String> CONNECTED = ConcurrentHashMap.newKeySet();

    private static final Semaphore RELEASE = new Semaphore(0);

    @AutoClose
    private final TestDatabase database = TestDatabase.postgres();

    @AutoClose
    private final TestApplications cluster = TestApplications.withPreset(this.database.url(),
            "processhub.durability.initialize-schema=always", "management.endpoint.health.probes.enabled=true",
            "management.endpoint.health.group.readiness.include=readinessState,processHub");

    static List<Arguments> releases() {
        return List.of(arguments(UnreadableArguments.class, 1, List.of()),
                arguments(UnreadableState.class, 2, List.of()), arguments(HangingConstructor.class, 1, List.of()),
                arguments(IgnoringTheInterrupt.class, 2, List.of()),
                arguments(Throwing.class, 1, List.of("processhub.migration.strategy=hot-swap")),
                arguments(Throwing.class, 2, List.of("processhub.distribution.strategy=bounded-load")),
                arguments(Throwing.class, 2,
                        List.of("processhub.restart.max-restarts=1", "processhub.restart.escalate=relocate")),
                arguments(Throwing.class, 1, List.of("processhub.restart.max-restarts=1", "test.starts=5")));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void rolloutHaltsAndTheRollbackRestoresAllChildren(Class<?> release, int replicas, List<String> settings) {
        List<WebMember> old = IntStream.range(0, replicas).mapToObj((_) -> start(Working.class, 1, settings)).toList();
        await().until(() -> old.stream()
            .allMatch((member) -> member.hub().quorum().held()
                    && member.hub().members().stream().filter(Member::isUp).count() == replicas));
        old.getFirst()
            .hub()
            .startAll(IntStream.range(0, CHILDREN)
                .mapToObj(
                        (i) -> ChildSpec.of("c" + i, Working.class, new Address("feed.example.com")).replicas(replicas))
                .toList())
            .join()
            .orThrow();
        await().during(WORK).until(() -> CONNECTED.size() == CHILDREN);
        RELEASE.drainPermits();

        WebMember broken = start(release, 2, settings);

        try {
            await().until(() -> broken.get("/health/processHub").text().contains("has failed its trial"));
            await().during(OBSERVATION).atMost(OBSERVATION.plus(TestApplications.LONG)).until(() -> {
                assertThat(broken.get("/health/readiness").status()).as("readiness").isEqualTo(503);
                assertThat(CONNECTED.size()).as("connections").isGreaterThanOrEqualTo(CHILDREN - 3);
                return true;
            });
            if (release != HangingConstructor.class && release != IgnoringTheInterrupt.class) {
                await().until(() -> CONNECTED.size() == CHILDREN);
            }
        }
        finally {
            RELEASE.release(1000);
        }
        broken.close();
        await().until(() -> CONNECTED.size() == CHILDREN);
    }

    private WebMember start(Class<?> release, int version, List<String> settings) {
        return WebMember.of(this.cluster.start(List.of(Application.class, release),
                TestCluster.merge(List.of("spring.main.web-application-type=servlet", "server.port=0",
                        "management.endpoint.health.show-details=always", "spring.application.version=" + version),
                        settings.toArray(String[]::new))));
    }

    @EnableAutoConfiguration
    @Import(TestApplications.Database.class)
    static class Application {

    }

    record Address(String host) {
    }

    record NumericAddress(int host) {
    }

    @HubProcess(value = "connection", heartbeatTimeout = "5s", maxStartsPerSecond = "${test.starts:1000}")
    record Working(State<Address> state) implements ChildProcess<Address> {

        @Override
        public void run(ChildContext<Address> child) throws InterruptedException {
            while (true) {
                child.awaitActiveRole();
                this.state.set(child.args());
                try {
                    while (child.isActive() && child.role() == Role.ACTIVE) {
                        child.heartbeat();
                        CONNECTED.add(child.key().value());
                        child.sleep(Duration.ofMillis(50));
                    }
                }
                finally {
                    CONNECTED.remove(child.key().value());
                }
            }
        }

    }

    @HubProcess(value = "connection", heartbeatTimeout = "1s")
    static class UnreadableArguments implements ChildProcess<NumericAddress> {

        @Override
        public void run(ChildContext<NumericAddress> child) {
            child.heartbeat();
        }

    }

    @HubProcess(value = "connection", heartbeatTimeout = "1s")
    record UnreadableState(State<NumericAddress> state) implements ChildProcess<Address> {

        @Override
        public void run(ChildContext<Address> child) throws InterruptedException {
            child.awaitActiveRole();
            this.state.set(this.state.orElse(new NumericAddress(0)));
            child.heartbeat();
        }

    }

    @HubProcess(value = "connection", heartbeatTimeout = "1s", maxStartsPerSecond = "${test.starts:1000}")
    record Throwing(State<Address> state) implements ChildProcess<Address> {

        @Override
        public void run(ChildContext<Address> child) throws Exception {
            child.awaitActiveRole();
            throw new IOException("Unknown protocol");
        }

    }

    @HubProcess(value = "connection", heartbeatTimeout = "1s")
    record HangingConstructor(State<Address> state) implements ChildProcess<Address> {

        HangingConstructor {
            RELEASE.acquireUninterruptibly();
        }

        @Override
        public void run(ChildContext<Address> child) throws InterruptedException {
            new CountDownLatch(1).await();
        }

    }

    @HubProcess(value = "connection", heartbeatTimeout = "1s")
    record IgnoringTheInterrupt(State<Address> state) implements ChildProcess<Address> {

        @Override
        public void run(ChildContext<Address> child) throws InterruptedException {
            child.awaitActiveRole();
            RELEASE.acquireUninterruptibly();
        }

    }

}
