package io.processhub.internal.actuate;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.Member;
import io.processhub.Role;
import io.processhub.State;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Import;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests under the preset when a member with a new release becomes ready. */
@Tag("actuator")
@Tag("supervision")
@Tag("upgrades")
@Tag("extended")
class RolloutClusterTest {

    private static final String GATED = "management.endpoint.health.group.readiness.include=readinessState,processHub";

    private static final int CHILDREN = 12;

    /** Outlasts the second after which a child with heartbeats has worked. */
    private static final Duration WORK = Duration.ofMillis(1500);

    /** The version on which each child is connected. */
    private static final Map<String, String> CONNECTED = new ConcurrentHashMap<>();

    private static volatile boolean upstreamDown;

    @AutoClose
    private final TestDatabase database = TestDatabase.postgres();

    @AutoClose
    private final TestApplications cluster = TestApplications.withPreset(this.database.url(),
            "processhub.durability.initialize-schema=always", "management.endpoint.health.probes.enabled=true");

    @BeforeEach
    void restoreUpstream() {
        upstreamDown = false;
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "throws, 1", "hangs, 2", "cannot-be-built, 1", "returns, 2" })
    void brokenSuccessorIsNeverReadyAndTakesOnlyThreeChildren(String defect, int replicas) {
        WebMember old = startWorking("1", replicas, GATED);

        WebMember broken = start("2", defect, GATED);

        await().until(() -> reason(broken).contains("3 of the 3 here are parked or keep failing"));
        assertThat(isReady(broken)).isFalse();
        assertThat(reason(broken)).contains("type 'connection'");
        assertThat(CONNECTED).hasSize(CHILDREN - 3);
        assertThat(isReady(old)).isTrue();

        broken.close();
        await().until(() -> CONNECTED.size() == CHILDREN);
    }

    @Tag("long")
    @Test
    void brokenMemberWithoutAVersionIsNotReadyBesideWorkingEntities() {
        WebMember old = startWorking("", 1, GATED);

        WebMember broken = start("", "throws", GATED);

        IntStream.range(0, 40).forEach((i) -> old.hub().entity(CounterApi.class, "e" + i).next());
        await().until(() -> reason(broken).contains("keep failing. Error"));
        assertThat(isReady(broken)).isFalse();
    }

    @Test
    void healthySuccessorBecomesReadyStaysReadyInAnOutageAndEachChildMovesOnce() {
        WebMember old = startWorking("1", 1, GATED);

        WebMember next = start("2", "none", GATED);

        await().until(() -> isReady(next));
        await().until(() -> Collections.frequency(CONNECTED.values(), "2") == 3);
        old.close();
        await().until(() -> Collections.frequency(CONNECTED.values(), "2") == CHILDREN);
        upstreamDown = true;
        await().until(() -> failing(next) == CHILDREN);
        assertThat(isReady(next)).isTrue();
    }

    @Tag("long")
    @Test
    void fixCanBeDeployedDuringAnOutage() {
        WebMember old = startWorking("1", 1, GATED);
        upstreamDown = true;
        await().until(() -> failing(old) == CHILDREN);

        WebMember next = start("2", "none", GATED);

        await().until(() -> isReady(next));
    }

    @Tag("long")
    @Test
    void outsideTheReadinessGroupOnlyFailuresOfAnUnprovenTypeCount() {
        WebMember old = startWorking("1", 1);
        WebMember broken = start("2", "throws");
        assertThat(broken.get("/health/processHub").status()).isEqualTo(200);
        assertThat(CONNECTED).hasSize(CHILDREN);

        old.close();

        await().until(() -> broken.get("/health/processHub").status() == 503);
        assertThat(isReady(broken)).isTrue();
    }

    @Tag("long")
    @Test
    void failingShareOfZeroTurnsTheRuleOff() {
        startWorking("1", 1, GATED);

        WebMember broken = start("2", "throws", GATED, "management.health.processhub.failing-share=0");

        await().until(() -> isReady(broken));
        assertThat(CONNECTED).hasSize(CHILDREN);
    }

    private WebMember startWorking(String version, int replicas, String... properties) {
        WebMember first = start(version, "none", properties);
        for (int i = 1; i < replicas; i++) {
            start(version, "none", properties);
        }
        await().until(() -> first.hub().quorum().held()
                && first.hub().members().stream().filter(Member::isUp).count() == replicas);
        first.hub()
            .startAll(IntStream.range(0, CHILDREN)
                .mapToObj((i) -> ChildSpec.of("c" + i, Feed.class).replicas(replicas))
                .toList())
            .join()
            .orThrow();
        await().during(WORK).until(() -> CONNECTED.size() == CHILDREN);
        return first;
    }

    private WebMember start(String version, String defect, String... properties) {
        return WebMember.startWith(Application.class, this.cluster,
                TestCluster.merge(
                        List.of("spring.application.name=rollout", "spring.application.version=" + version,
                                "test.defect=" + defect, "processhub.restart.max-restarts=100",
                                "processhub.restart.within=4s", "processhub.restart.backoff.initial=100ms"),
                        properties));
    }

    private static boolean isReady(WebMember member) {
        return member.get("/health/readiness").status() == 200;
    }

    private static String reason(WebMember member) {
        return member.get("/health/processHub/default").body().at("/details/reason").asString("");
    }

    private static int failing(WebMember member) {
        return member.get("/health/processHub/default").body().at("/details/failing/count").asInt(0);
    }

    @Import({ TestApplications.Database.class, Feed.class, Counter.class })
    static class Application {

    }

    @HubProcess(value = "connection", heartbeatTimeout = "1s")
    static class Feed implements ChildProcess<Void> {

        private final String version;

        private final String defect;

        Feed(@Value("${spring.application.version}") String version, @Value("${test.defect}") String defect) {
            Assert.state(!defect.equals("cannot-be-built"), "The driver is missing");
            this.version = version;
            this.defect = defect;
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (true) {
                child.awaitActiveRole();
                switch (this.defect) {
                    case "throws" -> throw new IOException("Unknown protocol");
                    case "hangs" -> new CountDownLatch(1).await();
                    case "returns" -> {
                        return;
                    }
                    default -> receive(child);
                }
            }
        }

        private void receive(ChildContext<Void> child) throws Exception {
            try {
                while (child.isActive() && child.role() == Role.ACTIVE) {
                    if (upstreamDown) {
                        throw new IOException("Connection refused");
                    }
                    child.heartbeat();
                    CONNECTED.put(child.key().value(), this.version);
                    child.sleep(Duration.ofMillis(50));
                }
            }
            finally {
                CONNECTED.remove(child.key().value());
            }
        }

    }

    public interface CounterApi {

        int next();

    }

    @HubEntity("counter")
    static class Counter implements CounterApi {

        private final State<Integer> count;

        Counter(State<Integer> count) {
            this.count = count;
        }

        @Override
        public int next() {
            return this.count.update(0, (old) -> old + 1);
        }

    }

}
