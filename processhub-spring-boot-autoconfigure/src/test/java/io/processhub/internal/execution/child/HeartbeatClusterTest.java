package io.processhub.internal.execution.child;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.micrometer.core.instrument.MeterRegistry;
import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.State;
import io.processhub.restart.ExitReason;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.WebMember;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests children that hang, and what an operator sees of those that keep failing. */
@Tag("supervision")
@Tag("actuator")
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class HeartbeatClusterTest {

    private static final String HUB = "/processhub/default";

    /** The members on which connections hang. */
    private static final Set<String> SILENT = ConcurrentHashMap.newKeySet();

    private static final AtomicInteger STUBBORN_RUNS = new AtomicInteger();

    private static final Semaphore RELEASE = new Semaphore(0);

    @AutoClose
    private static final TestApplications CLUSTER = new TestApplications();

    private static WebMember first;

    private static WebMember second;

    @BeforeAll
    static void startMembers() {
        first = startMember();
        second = startMember();
        await().until(() -> Stream.of(first, second)
            .allMatch((member) -> member.hub().members().stream().filter(Member::isUp).count() == 2));
    }

    private static WebMember startMember() {
        return WebMember.startWith(Children.class, CLUSTER, "feed.timeout=1s", "processhub.restart.max-restarts=100",
                "processhub.restart.within=100ms");
    }

    @AfterEach
    void stopChildren() {
        SILENT.clear();
        first.hub().children().forEach((row) -> first.hub().stop(row.key().value()).join());
    }

    @Test
    void childThatBlocksOnASocketFailsAndItsStandbyTakesOver(CapturedOutput output) {
        first.hub().start(ChildSpec.of("feed", Feed.class).replicas(2)).join().orThrow();
        await().until(() -> child("feed").path("replicas")
            .findValuesAsString("lastHeartbeat")
            .stream()
            .anyMatch((time) -> time.startsWith("2")));
        MemberId refused = first.hub().activeReplica("feed").orElseThrow().member();

        SILENT.add(refused.value());

        await().until(() -> first.hub()
            .activeReplica("feed")
            .filter((claim) -> !claim.member().equals(refused) && claim.error() == null)
            .isPresent());
        assertThat(child("feed").path("failures").findValuesAsString("error")).hasSize(3)
            .allMatch((error) -> error.contains("no heartbeat"));
        assertThat(child("feed").path("why").asString()).contains("prefers " + refused, "after a rebalance");
        assertThat(output).contains("Child feed is interrupted and counts as failed", "Feed.blockOnASocket");
    }

    @Test
    void childrenThatSendHeartbeatsAndStandbysAreNotRestartedBesideOneThatIsStuck() {
        first.hub().start(ChildSpec.of("feed", Feed.class).replicas(2)).join().orThrow();
        first.hub()
            .start(ChildSpec.of("stubborn", Stubborn.class).replicas(2).shutdown(Duration.ofSeconds(1)))
            .join()
            .orThrow();

        await().until(() -> child("stubborn").path("state").asString().equals("STUCK"));

        assertThat(STUBBORN_RUNS).hasValue(1);
        assertThat(first.hub().find("feed").orElseThrow().claims()).allMatch((claim) -> claim.incarnation() == 1);
        RELEASE.release();
        await().until(() -> STUBBORN_RUNS.get() == 2);
        assertThat(child("stubborn").at("/failures/0/error").asString()).contains("no heartbeat");
        RELEASE.release(100);
    }

    @Tag("long")
    @Test
    void waitingForTheStateDoesNotCountAsSilence(CapturedOutput output) {
        try (TestDatabase database = TestDatabase.postgres();
                TestApplications cluster = TestApplications.withPreset(database.url(),
                        "processhub.durability.initialize-schema=always")) {
            WebMember member = WebMember.startWith(Durable.class, cluster);
            await().until(() -> member.hub().quorum().held());
            database.jdbc().execute("alter table processhub_state add constraint outage check (child_key <> 'cursor')");

            member.hub().start(ChildSpec.of("cursor", Cursor.class)).join().orThrow();

            await().during(Duration.ofSeconds(10)).until(() -> {
                assertThat(output).doesNotContain("no heartbeat");
                return Cursor.RUNS.get() == 0;
            });
            database.jdbc().execute("alter table processhub_state drop constraint outage");
            await().until(() -> Cursor.RUNS.get() > 0 && output.getAll().contains("no heartbeat"));
        }
    }

    @Tag("long")
    @Test
    void childThatADrainHoldsBeforeASectionDoesNotTimeOut(CapturedOutput output) {
        try (TestApplications cluster = new TestApplications()) {
            WebMember leaving = WebMember.startWith(Children.class, cluster, "feed.timeout=1s");
            leaving.hub()
                .startAll(IntStream.range(0, 30).mapToObj((i) -> ChildSpec.of("b" + i, Batches.class)).toList())
                .join()
                .orThrow();
            WebMember staying = WebMember.startWith(Children.class, cluster, "feed.timeout=1s");
            await().until(() -> leaving.hub().members().stream().filter(Member::isUp).count() == 2);

            leaving.close();

            await().until(() -> staying.hub()
                .children()
                .stream()
                .allMatch((row) -> row.claimOf(new MemberId(staying.id())) != null));
            assertThat(output).doesNotContain("no heartbeat");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = { "feed", "timing-out", "relapsing" })
    void childThatKeepsFailingNeedsAttentionAlsoWhileItRuns(String type) {
        SILENT.addAll(List.of(first.id(), second.id()));
        first.hub().start(ChildSpec.of("healthy", "keeper", null)).join().orThrow();
        first.hub().start(ChildSpec.of("sick", type, null).replicas(2)).join().orThrow();

        await().untilAsserted(() -> assertNeedsAttention(List.of("sick")));

        Instant before = lastFailure();
        await().until(() -> {
            assertThat(first.get(HUB + "/summary").body().path("failing").asInt()).isOne();
            return lastFailure().isAfter(before);
        });
        SILENT.clear();
        await().untilAsserted(() -> assertNeedsAttention(List.of()));
    }

    @Test
    void parkedStandbyNeedsAttention() {
        first.hub()
            .start(ChildSpec.of("sick", BrokenStandby.class)
                .replicas(2)
                .restart(new RestartPolicy(RestartPolicy.Mode.PERMANENT, 0, Duration.ofHours(1),
                        RestartPolicy.Backoff.DEFAULT)))
            .join()
            .orThrow();

        await().untilAsserted(() -> assertNeedsAttention(List.of("sick")));

        assertThat(child("sick").path("state").asString()).isEqualTo("RUNNING");
    }

    @ParameterizedTest
    @CsvSource({ "30, has no unit", "0s, out of range", "soon, invalid heartbeatTimeout" })
    void invalidTimeoutFailsTheStartup(String timeout, String message) {
        TestApplications.runner("feed.timeout=" + timeout)
            .withUserConfiguration(Feed.class)
            .run((context) -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    void entityCannotHaveATimeout() {
        TestApplications.runner()
            .withUserConfiguration(Entity.class)
            .run((context) -> assertThat(context).getFailure()
                .hasStackTraceContaining("cannot have a heartbeatTimeout"));
    }

    @Test
    void kitCountsHeartbeatsAndTriggersTheTimeout() {
        try (ChildTestKit kit = ChildTestKit.of(new Feed()).role(Role.PASSIVE).start()) {
            kit.timePasses(Duration.ofMinutes(1));
            assertThat(kit.heartbeats()).isZero();
            kit.changeRole(Role.ACTIVE);
            kit.timePasses(Duration.ofMillis(120));
            assertThat(kit.heartbeats()).isEqualTo(3);

            assertThat(kit.triggerHeartbeatTimeout()).isInstanceOfSatisfying(ExitReason.Failed.class,
                    (failed) -> assertThat(failed.error()).contains("no heartbeat"));
        }
    }

    /** Compare the overview, the list's filter, health and the meter. */
    private static void assertNeedsAttention(List<String> ids) {
        JsonNode summary = first.get(HUB + "/summary").body();
        assertThat(summary.path("failing").asInt()).isEqualTo(ids.size());
        assertThat(summary.at("/examples/FAILING").findValuesAsString("id")).isEqualTo(ids);
        assertThat(second.get(HUB + "/children?state=failing").body().findValuesAsString("id")).isEqualTo(ids);
        List<WebMember> members = List.of(first, second);
        assertThat(members.stream()
            .flatMap((member) -> member.get("/health/processHub/default")
                .body()
                .at("/details/failing/children")
                .valueStream()))
            .map(JsonNode::asString)
            .isEqualTo(ids);
        assertThat(members.stream()
            .mapToDouble((member) -> member.context()
                .getBean(MeterRegistry.class)
                .get("processhub.children.failing")
                .gauge()
                .value())
            .sum()).isEqualTo(ids.size());
    }

    private static Instant lastFailure() {
        return Instant.parse(child("sick").at("/failures/0/at").asString());
    }

    private static JsonNode child(String id) {
        return first.get(HUB + "/child?id=" + id).body();
    }

    @Import({ Feed.class, Stubborn.class, TimingOut.class, Relapsing.class, BrokenStandby.class, Batches.class })
    static class Children {

    }

    @Import({ TestApplications.Database.class, Cursor.class })
    static class Durable {

    }

    /** Hangs once its state has been loaded. */
    @HubProcess(value = "cursor", heartbeatTimeout = "1s")
    record Cursor(State<Long> position) implements ChildProcess<Void> {

        static final AtomicInteger RUNS = new AtomicInteger();

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            RUNS.incrementAndGet();
            child.sleep(Duration.ofDays(1));
        }

    }

    @HubProcess(value = "feed", heartbeatTimeout = "${feed.timeout}")
    static class Feed implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (true) {
                child.awaitActiveRole();
                if (SILENT.contains(child.member().value())) {
                    blockOnASocket();
                }
                child.heartbeat();
                child.sleep(Duration.ofMillis(50));
            }
        }

        private static void blockOnASocket() throws IOException {
            try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                    Socket socket = new Socket(server.getInetAddress(), server.getLocalPort())) {
                throw new IOException("Received " + socket.getInputStream().read());
            }
        }

    }

    /** Its start limit lets a drain last longer than the timeout. */
    @HubProcess(value = "batches", heartbeatTimeout = "1s", maxStartsPerSecond = "5")
    static class Batches implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (true) {
                try (var _ = child.deferMove()) {
                    child.heartbeat();
                }
                child.sleep(Duration.ofMillis(50));
            }
        }

    }

    @HubProcess(value = "deaf", heartbeatTimeout = "1s")
    static class Stubborn implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.awaitActiveRole();
            STUBBORN_RUNS.incrementAndGet();
            RELEASE.acquireUninterruptibly();
        }

    }

    /** Has a timeout of its own, and sends no heartbeats. */
    @HubProcess("timing-out")
    static class TimingOut implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (true) {
                child.awaitActiveRole();
                child.heartbeat();
                child.sleep(Duration.ofMillis(1200));
                if (!SILENT.isEmpty()) {
                    throw new IOException("Read timed out");
                }
            }
        }

    }

    /** Works in each run, which then fails all the same. */
    @HubProcess(value = "relapsing", heartbeatTimeout = "1m")
    static class Relapsing extends TimingOut {

    }

    @HubProcess("broken-standby")
    static class BrokenStandby implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            Assert.state(child.role() == Role.ACTIVE, "The cache cannot be loaded");
            child.sleep(Duration.ofDays(1));
        }

    }

    @HubProcess(value = "entity", idleTimeout = "1m", heartbeatTimeout = "1m")
    static class Entity implements AlarmListener {

        @Override
        public void onAlarm() {
        }

    }

}
