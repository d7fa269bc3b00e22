package io.processhub.internal.actuate;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.StartOptions;
import io.processhub.internal.time.Time;
import io.processhub.support.FrozenTime;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests what an operator sees and can do while the children's upstream is down. */
@Tag("actuator")
@Tag("supervision")
@Tag("extended")
class UpstreamOutageClusterTest {

    private static final String HUB = ActuatorCluster.HUB;

    private static final Set<String> CONNECTED = ConcurrentHashMap.newKeySet();

    /** Completes when the upstream goes down. */
    private static volatile CompletableFuture<String> outage = new CompletableFuture<>();

    /** The only member on which the child "selective" fails. */
    private static volatile String refusedMember = "";

    private final TestApplications cluster = new TestApplications();

    @BeforeEach
    void restoreUpstream() {
        outage = new CompletableFuture<>();
    }

    @Test
    void outageLeavesAMemberReadyUnlessItsChildrenHaveNeverWorked() {
        try (WebMember old = start("processhub.cluster.labels.age=old")) {
            old.hub().start(connection("a").requireLabel("age", "old")).join().orThrow();
            await().until(() -> CONNECTED.contains("a"));
            Time.advance(Duration.ofSeconds(10));
            outage.complete("refused");
            old.hub().start(connection("added").requireLabel("age", "old")).join().orThrow();
            awaitParked(old, 2);
            assertThat(old.get("/health/processHub").status()).isEqualTo(200);
            assertThat(old.get("/health/processHub").text()).contains("parked");
            try (WebMember joined = start("processhub.cluster.labels.age=new")) {
                await().until(() -> joined.hub().members().stream().allMatch(Member::isUp));
                startWithStandby(old, ChildSpec.of("idle", "keeper", null));
                joined.hub().start(connection("b").requireLabel("age", "new")).join().orThrow();
                awaitParked(joined, 3);
                assertThat(joined.get("/health/processHub").status()).isEqualTo(503);
                restoreUpstream();
                joined.hub().restart("b");
                await().until(() -> joined.get("/health/processHub").status() == 200);
            }
        }
    }

    @Test
    void childrenThatHaveWorkedDoNotCountTowardALowerShare() {
        try (WebMember member = start("management.health.processhub.failing-share=0.3")) {
            Stream.of("x", "y", "z").forEach((id) -> member.hub().start(ChildSpec.of(id, "keeper", null)).join());
            Stream.of("a", "b").forEach((id) -> member.hub().start(connection(id)).join());
            await().until(() -> CONNECTED.containsAll(Set.of("a", "b")));
            Time.advance(Duration.ofSeconds(10));
            outage.complete("refused");
            awaitParked(member, 2);
            assertThat(member.get("/health/processHub").status()).isEqualTo(200);

            Stream.of("c", "d", "e").forEach((id) -> member.hub().start(connection(id)).join());
            awaitParked(member, 5);
            assertThat(member.get("/health/processHub").status()).isEqualTo(503);
        }
    }

    @Test
    void oneFailingChildAmongManyStandbysLeavesAMemberReady() {
        try (WebMember old = start("processhub.cluster.labels.age=old");
                WebMember joined = start("processhub.cluster.labels.age=new")) {
            awaitBoth(old, joined);
            Stream.of("x", "y").forEach((id) -> startWithStandby(old, ChildSpec.of(id, "keeper", null)));
            outage.complete("refused");
            joined.hub().start(connection("a").requireLabel("age", "new")).join().orThrow();
            awaitParked(joined, 1);
            assertThat(joined.get("/health/processHub").status()).isEqualTo(200);
        }
    }

    @Test
    void promotedStandbyMakesAFailingMemberReadyOnlyOnceItHasWorked() {
        try (WebMember old = start("processhub.cluster.labels.age=old");
                WebMember joined = start("processhub.cluster.labels.age=new")) {
            awaitBoth(old, joined);
            startWithStandby(old, connection("selective").restart(new RestartPolicy(RestartPolicy.Mode.PERMANENT, 0,
                    Duration.ofHours(1), RestartPolicy.Backoff.DEFAULT)));
            outage.complete("refused");
            joined.hub().start(connection("a").requireLabel("age", "new")).join().orThrow();
            awaitParked(joined, 1);
            try (var _ = new FrozenTime()) {
                refusedMember = old.id();
                await().until(() -> joined.hub()
                    .activeReplica("selective")
                    .filter((claim) -> claim.member().value().equals(joined.id()))
                    .isPresent());
                assertThat(joined.get("/health/processHub").status()).isEqualTo(503);
            }
            Time.advance(Duration.ofSeconds(10));
            await().until(() -> joined.get("/health/processHub").status() == 200);
        }
    }

    @Test
    void thousandsOfParkedChildrenAreRestartedByTagByTypeOrAllAtOnce() {
        try (WebMember first = start(); WebMember second = start()) {
            awaitBoth(first, second);
            outage.complete("refused");
            first.hub()
                .startAll(IntStream.range(0, 2000)
                    .mapToObj((i) -> connection("c" + i).tag((i < 10) ? "premium" : "basic"))
                    .toList(), StartOptions.defaults().timeout(Duration.ofMinutes(1)))
                .join()
                .orThrow();
            first.hub().start(ChildSpec.of("doomed", "doomed", null)).join().orThrow();
            awaitParked(first, 2001);
            restoreUpstream();
            assertThat(restartParked(first, "{\"tag\":\"premium\"}")).isEqualTo(10);
            awaitParked(first, 1991);
            assertThat(restartParked(first, "{\"type\":\"connection\"}")).isEqualTo(1990);
            await().until(() -> CONNECTED.size() == 2000);
            awaitParked(first, 1);
            assertThat(first.post(HUB + "/restart-parked", "{\"id\":\"doomed\"}").status()).isEqualTo(400);
            assertThat(restartParked(first, "{}")).isEqualTo(1);
        }
    }

    @Test
    void failuresRemainVisibleWhileTheChildRunsAgainOnAnotherMember() {
        try (WebMember first = start(); WebMember second = start()) {
            awaitBoth(first, second);
            Duration hour = Duration.ofHours(1);
            ChildSpec spec = connection("a").restart(new RestartPolicy(RestartPolicy.Mode.PERMANENT, 9, hour,
                    new RestartPolicy.Backoff(hour, 1, hour, 0)));
            MemberId holder = first.hub().start(spec).join().started().get(spec.key()).getFirst().member();
            WebMember other = first.id().equals(holder.value()) ? second : first;
            Instant before = Time.now().minusMillis(1);
            outage.complete("read timed out");
            JsonNode waiting = await().until(() -> child(other),
                    (child) -> child.at("/replicas/0/nextStart").isString());
            Instant failed = Instant.parse(waiting.at("/failures/0/at").asString());
            assertThat(failed).isBetween(before, Time.now());
            assertThat(Instant.parse(waiting.at("/replicas/0/nextStart").asString())).isEqualTo(failed.plus(hour));
            restoreUpstream();
            other.hub().move("a", new MemberId(other.id())).join();
            for (WebMember member : List.of(first, second)) {
                await().untilAsserted(() -> {
                    JsonNode child = child(member);
                    assertThat(child.at("/replicas/0/error").isString()).isFalse();
                    assertThat(child.at("/replicas/0/runningSince").isString()).isTrue();
                    assertThat(child.at("/failures/0").toString()).contains(holder.value(), "read timed out");
                    assertThat(member.get(HUB + "/children").body().at("/children/0/recentFailure"))
                        .isEqualTo(child.at("/failures/0"));
                });
            }
            other.hub().stop("a").join().orThrow();
            other.hub().start(spec).join().orThrow();
            assertThat(child(other).path("failures")).as("failures of an earlier child with this ID").isEmpty();
        }
    }

    @Test
    void failuresOfAllReplicasAreShownAndAllAreRestarted() {
        try (WebMember first = start(); WebMember second = start()) {
            awaitBoth(first, second);
            first.hub().start(connection("a").replicas(2)).join().orThrow();
            outage.complete("refused");
            await().until(() -> child(first).path("replicas")
                .findValuesAsString("state")
                .equals(List.of("FAILED", "FAILED")));
            await().untilAsserted(() -> assertThat(child(first).path("failures").findValuesAsString("member"))
                .containsOnly(first.id(), second.id()));
            restoreUpstream();
            assertThat(restartParked(first, "{}")).isEqualTo(1);
            await().until(() -> child(first).path("replicas")
                .findValuesAsString("state")
                .equals(List.of("RUNNING", "RUNNING")));
        }
    }

    @Test
    void restartNamesTheMemberWhoseReplicaItRestarts() {
        try (WebMember first = start(); WebMember second = start()) {
            awaitBoth(first, second);
            first.hub().start(connection("a").replicas(2)).join().orThrow();
            outage.complete("refused");
            await().until(() -> parked(first).size() == 2);
            restoreUpstream();
            Set<String> named = new HashSet<>();
            for (int remaining : List.of(1, 0)) {
                String asked = first.post(HUB + "/restart", "{\"id\":\"a\"}").body().path("asked").asString();
                assertThat(await().until(() -> parked(first), (members) -> members.size() == remaining))
                    .doesNotContain(asked);
                assertThat(named.add(asked)).isTrue();
            }
        }
    }

    @Test
    void operatorLearnsWhyADeclaredPauseCannotBeResumed() {
        try (WebMember member = start()) {
            member.hub().start(connection("a").paused(true)).join().orThrow();
            await().untilAsserted(() -> assertThat(child(member).path("why").asString()).contains("its source"));
            WebMember.Response resumed = member.post(HUB + "/resume", "{\"id\":\"a\"}");
            assertThat(resumed.status()).isEqualTo(409);
            assertThat(resumed.detail()).contains("declares it as paused");
            assertThat(member.hub().resumeByType("connection").join().isOk()).isFalse();
            assertThat(member.post(HUB + "/restart", "{\"id\":\"a\"}").detail()).contains("its source");
            assertThat(member.post(HUB + "/resume", "{\"type\":\"connection\"}").text()).isEqualTo("{\"ids\":[]}");
        }
    }

    private WebMember start(String... properties) {
        return WebMember.startWith(Feed.class, this.cluster,
                TestCluster.merge(List.of("management.endpoint.processhub.access=unrestricted"), properties));
    }

    private static void awaitBoth(WebMember... members) {
        await().until(() -> Stream.of(members)
            .allMatch((member) -> member.hub().members().stream().filter(Member::isUp).count() == 2));
    }

    private static ChildSpec connection(String id) {
        return ChildSpec.of(id, Feed.class);
    }

    private static JsonNode child(WebMember member) {
        return member.get(HUB + "/child?id=a").body();
    }

    private static List<String> parked(WebMember member) {
        return child(member).path("replicas")
            .valueStream()
            .filter((replica) -> replica.path("state").asString().equals("FAILED"))
            .map((replica) -> replica.path("member").asString())
            .toList();
    }

    /** Start a child whose active replica runs on the member with the label "old". */
    private static void startWithStandby(WebMember old, ChildSpec spec) {
        String id = spec.key().value();
        old.hub().start(spec.requireLabel("age", "old")).join().orThrow();
        old.hub().update(spec.replicas(2)).join().orThrow();
        await().until(() -> old.get(HUB + "/child?id=" + id)
            .list("replicas")
            .filter((replica) -> replica.path("runningSince").isString())
            .count() == 2);
        assertThat(old.hub().activeReplica(id).orElseThrow().member().value()).isEqualTo(old.id());
    }

    private static void awaitParked(WebMember member, int count) {
        await().untilAsserted(() -> assertThat(member.get(HUB).body().at("/states/FAILED").asInt()).isEqualTo(count));
    }

    private static int restartParked(WebMember member, String json) {
        WebMember.Response response = member.post(HUB + "/restart-parked", json);
        assertThat(response.status()).as(response.text()).isEqualTo(202);
        return response.body().path("count").asInt();
    }

    @HubProcess("connection")
    static class Feed implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (child.key().value().equals("selective")) {
                if (child.role() == Role.ACTIVE && child.member().value().equals(refusedMember)) {
                    throw new IOException("refused");
                }
                Thread.sleep(10);
            }
            CONNECTED.add(child.key().value());
            try {
                throw new IOException(outage.get());
            }
            finally {
                CONNECTED.remove(child.key().value());
            }
        }

    }

}
