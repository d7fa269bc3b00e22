package io.processhub.internal.spring.actuate;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSource;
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
import io.processhub.test.ClusterTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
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

    /** Outlasts the 10 s after which a child has worked. */
    private static final Duration TRIAL = Duration.ofSeconds(13);

    /** The versions on which a child has been created. */
    private static final Set<String> TRIED = ConcurrentHashMap.newKeySet();

    private static final Semaphore RELEASE = new Semaphore(0);

    /** The only child that fails under the defect {@code one-throws}. */
    private static final AtomicReference<@Nullable ChildKey> UNLUCKY = new AtomicReference<>();

    /** The version on which each child is connected. */
    private static final Map<String, String> CONNECTED = new ConcurrentHashMap<>();

    /** When each child has last closed its connection. */
    private static final Map<String, Instant> CLOSED = new ConcurrentHashMap<>();

    private static volatile boolean upstreamDown;

    @AutoClose
    private final TestDatabase database = TestDatabase.postgres();

    @AutoClose
    private final TestApplications cluster = TestApplications.withPreset(this.database.url(),
            "processhub.durability.initialize-schema=always", "management.endpoint.health.probes.enabled=true");

    @BeforeEach
    void restoreUpstream() {
        upstreamDown = false;
        TRIED.clear();
        CLOSED.clear();
        UNLUCKY.set(null);
        RELEASE.drainPermits();
    }

    @AfterEach
    void releaseStuckChildren() {
        RELEASE.release(1000);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "throws, 12, 1", "throws, 1, 1", "throws-late, 12, 1", "one-throws, 12, 1", "hangs, 12, 2",
            "cannot-be-built, 12, 1", "hangs-in-constructor, 12, 1", "returns, 12, 2" })
    void brokenSuccessorIsNeverReadyAndItsChildrenReturn(String defect, int children, int replicas) {
        WebMember old = startWorking("1", children, replicas, GATED, "test.timeout=10s");
        await().during(TRIAL).until(() -> CONNECTED.size() == children);

        WebMember broken = start("2", defect, GATED, "test.timeout=10s");

        assertHalts(broken, "2", children);
        await().failFast(() -> isReady(broken))
            .until(() -> reasonsOn(old).contains("Type 'connection' has failed its trial"));
        assertThat(reason(broken)).contains("Type 'connection' has failed its trial");
        assertThat(isReady(old)).isTrue();
        assertThat(old.get("/health/processHub/default").body().at("/details/unprovenMembers")).hasSize(1);
        assertThat(warningsOn(old)).contains("is halted", "has failed its trial");
        assertThat(old.hub().members()).last().extracting((member) -> member.status().name()).isEqualTo("UNPROVEN");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = { "1", "" })
    void haltedMemberReceivesNoNewChildrenAndNoneOfAMemberThatLeaves(String version) {
        WebMember leaving = startWorking(version, CHILDREN, 1, GATED);
        WebMember staying = start(version, "none", GATED);
        await().until(() -> isReady(staying));
        TRIED.clear();
        WebMember broken = start(version.isEmpty() ? "" : "2", "throws", GATED);
        await().until(() -> !TRIED.isEmpty());

        startChildren(staying, CHILDREN, 3 * CHILDREN, 1);
        IntStream.range(0, 40).forEach((i) -> staying.hub().entity(CounterApi.class, "e" + i).next());
        leaving.close();

        await().until(() -> CONNECTED.size() == 3 * CHILDREN);
        await().during(TRIAL).until(() -> !isReady(broken) && CONNECTED.size() >= 3 * CHILDREN - 3);
        assertThat(broken.get("/metrics/processhub.entities.active").body().at("/measurements/0/value").asDouble(1))
            .isZero();
    }

    @Tag("long")
    @Test
    void rolloutDirectlyAfterTheStartOfChildrenWithoutHeartbeatsIsChecked() {
        WebMember old = start("1", "none", GATED);
        await().until(() -> isReady(old));
        old.hub().start(ChildSpec.of("c0", "plain", null)).join().orThrow();

        assertHalts(start("2", "throws", GATED), "2", 1);
    }

    @Tag("long")
    @Test
    void secondBrokenReleaseDoesNotSkipTheChildThatTheFirstHolds() {
        startWorking("1", 1, 1, GATED, "test.timeout=15s");
        await().during(TRIAL).until(() -> CONNECTED.size() == 1);
        WebMember first = start("2", "hangs", GATED, "test.timeout=15s");
        await().until(() -> TRIED.contains("2"));

        WebMember second = start("3", "throws", GATED);

        await().failFast(() -> isReady(second)).until(() -> TRIED.contains("3"));
        assertHalts(second, "3", 1);
        assertThat(isReady(first)).isFalse();
    }

    @Tag("long")
    @Test
    void fixForAChildThatIgnoresItsInterruptBecomesReady() {
        WebMember old = start("1", "ignores-interrupt", GATED);
        await().until(() -> isReady(old));
        old.hub().start(ChildSpec.of("c0", "plain", null)).join().orThrow();
        await().during(TRIAL).until(() -> TRIED.contains("1"));

        WebMember fix = start("2", "none", GATED);

        await().until(() -> isReady(fix));
        RELEASE.release(1000);
        old.close();
        await().until(() -> "2".equals(CONNECTED.get("c0")));
    }

    @Tag("long")
    @Test
    void idleChildrenDoNotDelayAHealthyRelease() {
        startWorking("1", CHILDREN, 1, GATED, "test.timeout=1h", "test.idle=c0,c1,c10,c11,c2");
        await().during(TRIAL).until(() -> CONNECTED.size() == CHILDREN);

        WebMember next = start("2", "none", GATED, "test.timeout=1h", "test.idle=c0,c1,c10,c11,c2");

        await().until(() -> isReady(next));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0  | omits 30 of its 30 running children
            -1 | fails only on this member
            """)
    void brokenSourceHaltsTheReleaseUnlessItsRemovalsAreAllowed(int rows, String reason) {
        start("1", "none", GATED, "test.rows=30");
        await().during(TRIAL).until(() -> CONNECTED.size() == 30);

        WebMember broken = start("2", "none", GATED, "test.rows=" + rows);

        await().until(() -> TRIED.contains("2"));
        await().during(TRIAL).until(() -> !isReady(broken));
        assertThat(reason(broken)).startsWith("Source 'sites'").contains(reason);
        assertThat(reason(broken).contains("processhub.sources.max-stopped-share")).isEqualTo(rows == 0);
        await().until(() -> CONNECTED.size() == 30);
        broken.close();
        WebMember allowed = start("3", "none", GATED, "test.rows=0", "processhub.sources.max-stopped-share=1");
        await().until(() -> isReady(allowed));
    }

    @Tag("long")
    @Test
    void sourceThatFailsEverywhereDoesNotHaltTheRelease() {
        WebMember old = start("1", "none", GATED, "test.rows=-1");
        await().until(() -> isReady(old));

        WebMember next = start("2", "none", GATED, "test.rows=-1");

        await().until(() -> isReady(next));
    }

    @Tag("long")
    @Test
    void kitReturnsAMemberOnceItIsProvenOrHalted() {
        try (ClusterTestKit kit = ClusterTestKit.of(KitApplication.class)
            .properties(GATED, "management.endpoint.health.probes.enabled=true", "spring.application.version=1",
                    "test.defect=none", "spring.datasource.url=" + this.database.url(),
                    "processhub.durability.initialize-schema=always")
            .start(1)) {
            kit.hub().start(ChildSpec.of("c0", "plain", null)).join().orThrow();

            assertThat(kit.join().hub().localMember().isUp()).isTrue();
            assertThat(kit.join("test.defect=throws").hub().localMember().isUp()).isFalse();
        }
    }

    /** Check that a member tries children, stays unready, and gives them back. */
    private static void assertHalts(WebMember broken, String version, int children) {
        await().failFast(() -> isReady(broken)).until(() -> TRIED.contains(version));
        await().failFast(() -> isReady(broken)).during(TRIAL).until(() -> CONNECTED.size() >= children - 3);
        await().failFast(() -> isReady(broken)).until(() -> Collections.frequency(CONNECTED.values(), "1") == children);
    }

    @Test
    void healthySuccessorBecomesReadyStaysReadyInAnOutageAndEachChildMovesOnce() {
        WebMember old = startWorking("1", CHILDREN, 1, GATED);

        WebMember next = start("2", "none", GATED);

        await().until(() -> reasonsOn(old).contains("is trying the children"));
        assertThat(old.get("/processhub/default/summary").body().at("/members/1/unproven").asString())
            .contains("is on trial");
        assertThat(warningsOn(old)).doesNotContain("trial");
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
    void memberThatIsCordonedDuringItsTrialNeedsAttention() {
        WebMember old = startWorking("1", CHILDREN, 1, GATED);
        WebMember next = start("2", "none", GATED);
        await().until(() -> CONNECTED.containsValue("2"));

        next.hub().cordon();

        await().until(() -> warningsOn(old).contains("cordoned") && warningsOn(next).contains("cordoned"));
        assertThat(isReady(next)).isFalse();
        next.hub().uncordon();
        await().until(() -> isReady(next));
    }

    @Tag("long")
    @Test
    void membersThatJoinTogetherBecomeReadyAlthoughTheUpstreamFreesASessionLate() {
        WebMember old = startWorking("1", 1, 1, GATED, "test.session-time=2s");

        List<WebMember> joined = List.of(start("2", "none", GATED, "test.session-time=2s"),
                start("2", "none", GATED, "test.session-time=2s"));

        await().failFast(() -> warningsOn(old).contains("is halted"))
            .until(() -> joined.stream().allMatch(RolloutClusterTest::isReady));
    }

    @Tag("long")
    @Tag("weekly")
    @ParameterizedTest
    @ValueSource(strings = { "throws", "throws-late" })
    void childrenWorkOnTheOldMemberForMostOfAHalt(String defect) {
        startWorking("1", CHILDREN, 1, GATED);
        WebMember broken = start("2", defect, GATED);
        Map<String, Integer> working = new HashMap<>();
        AtomicInteger samples = new AtomicInteger();

        await().pollInterval(Duration.ofMillis(250))
            .during(Duration.ofMinutes(5))
            .atMost(Duration.ofMinutes(6))
            .until(() -> {
                assertThat(isReady(broken)).isFalse();
                CONNECTED.forEach((id, version) -> working.merge(id, version.equals("1") ? 1 : 0, Integer::sum));
                return samples.incrementAndGet() > 0;
            });

        double share = Collections.min(working.values()) / (double) samples.get();
        System.out.printf("Halt by %s: each child has worked for at least %.1f %% of the time%n", defect, 100 * share);
        assertThat(working).hasSize(CHILDREN);
        assertThat(share).isGreaterThanOrEqualTo(0.85);
    }

    @Tag("long")
    @Test
    void fixCanBeDeployedDuringAnOutage() {
        WebMember old = startWorking("1", CHILDREN, 1, GATED);
        upstreamDown = true;
        await().until(() -> failing(old) == CHILDREN);

        WebMember next = start("2", "none", GATED);

        await().until(() -> isReady(next));
    }

    @Tag("long")
    @Test
    void outsideTheReadinessGroupOnlyFailuresOfAnUnprovenTypeCount() {
        WebMember old = startWorking("1", CHILDREN, 1);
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
        startWorking("1", CHILDREN, 1, GATED);

        WebMember broken = start("2", "throws", GATED, "management.health.processhub.failing-share=0");

        await().until(() -> isReady(broken));
        assertThat(CONNECTED).hasSize(CHILDREN);
    }

    private WebMember startWorking(String version, int children, int replicas, String... properties) {
        WebMember first = start(version, "none", properties);
        for (int i = 1; i < replicas; i++) {
            start(version, "none", properties);
        }
        await().until(() -> first.hub().quorum().held()
                && first.hub().members().stream().filter(Member::isUp).count() == replicas);
        startChildren(first, 0, children, replicas);
        await().until(() -> CONNECTED.size() == children);
        return first;
    }

    private static void startChildren(WebMember member, int from, int to, int replicas) {
        member.hub()
            .startAll(IntStream.range(from, to)
                .mapToObj((i) -> ChildSpec.of("c" + i, "connection", null).replicas(replicas))
                .toList())
            .join()
            .orThrow();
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

    private static String reasonsOn(WebMember member) {
        return member.get("/health/processHub/default").body().at("/details/unprovenMembers").toString();
    }

    private static String warningsOn(WebMember member) {
        return member.get("/processhub/default/summary").body().at("/warnings").toString();
    }

    private static int failing(WebMember member) {
        return member.get("/health/processHub/default").body().at("/details/failing/count").asInt(0);
    }

    @Import({ TestApplications.Database.class, Feed.class, PlainFeed.class, Counter.class })
    static class Application {

        @Bean
        @ConditionalOnProperty("test.rows")
        ChildSource sites(@Value("${test.rows}") int rows) {
            return () -> {
                Assert.state(rows >= 0, "No such column");
                return IntStream.range(0, rows).mapToObj((i) -> ChildSpec.of("c" + i, "connection", null));
            };
        }

    }

    @EnableAutoConfiguration
    @Import(PlainFeed.class)
    static class KitApplication {

    }

    @HubProcess("plain")
    static class PlainFeed extends Feed {

        PlainFeed(@Value("${spring.application.version}") String version, @Value("${test.defect}") String defect)
                throws InterruptedException {
            super(version, defect);
        }

    }

    @HubProcess(value = "connection", heartbeatTimeout = "${test.timeout:1s}")
    static class Feed implements ChildProcess<Void> {

        private final String version;

        private final String defect;

        @Value("${test.idle:}")
        private List<String> idle;

        /** How long the upstream holds a session after its close. */
        @Value("${test.session-time:0s}")
        private Duration sessionTime;

        Feed(@Value("${spring.application.version}") String version, @Value("${test.defect}") String defect)
                throws InterruptedException {
            TRIED.add(version);
            Assert.state(!defect.equals("cannot-be-built"), "The driver is missing");
            if (defect.equals("hangs-in-constructor")) {
                RELEASE.acquire();
            }
            this.version = version;
            this.defect = defect;
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (true) {
                child.awaitActiveRole();
                switch (this.defect) {
                    case "throws" -> throw new IOException("Unknown protocol");
                    case "ignores-interrupt" -> {
                        RELEASE.acquireUninterruptibly();
                        return;
                    }
                    case "hangs" -> new CountDownLatch(1).await();
                    case "returns" -> {
                        return;
                    }
                    default -> receive(child);
                }
            }
        }

        private void receive(ChildContext<Void> child) throws Exception {
            boolean unlucky = this.defect.equals("one-throws")
                    && child.key().equals(UNLUCKY.updateAndGet((first) -> (first != null) ? first : child.key()));
            if (Instant.now()
                .isBefore(CLOSED.getOrDefault(child.key().value(), Instant.EPOCH).plus(this.sessionTime))) {
                throw new IOException("The customer already has a session");
            }
            try {
                for (int round = 0; child.isActive() && child.role() == Role.ACTIVE; round++) {
                    if (upstreamDown || unlucky || this.defect.equals("throws-late") && round == 60) {
                        throw new IOException("Connection refused");
                    }
                    if (!this.idle.contains(child.key().value())) {
                        child.heartbeat();
                    }
                    CONNECTED.put(child.key().value(), this.version);
                    child.sleep(Duration.ofMillis(50));
                }
            }
            finally {
                CONNECTED.remove(child.key().value());
                CLOSED.put(child.key().value(), Instant.now());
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
