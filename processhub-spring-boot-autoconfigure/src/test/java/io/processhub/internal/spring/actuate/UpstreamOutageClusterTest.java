package io.processhub.internal.spring.actuate;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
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
import io.processhub.StartOptions;
import io.processhub.internal.support.time.Time;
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

    private final TestApplications cluster = new TestApplications();

    @BeforeEach
    void restoreUpstream() {
        outage = new CompletableFuture<>();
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
    void replicasAreParkedAndRestartedTogether() {
        try (WebMember first = start(); WebMember second = start()) {
            awaitBoth(first, second);
            first.hub().start(connection("a").replicas(2)).join().orThrow();
            String active = first.hub().activeReplica("a").orElseThrow().member().value();
            outage.complete("refused");
            await().until(() -> parked(first).size() == 2);
            restoreUpstream();
            assertThat(first.post(HUB + "/restart", "{\"id\":\"a\"}").body().path("asked").asString())
                .isEqualTo(active);
            await().until(() -> parked(first).isEmpty());
            outage.complete("refused");
            await().until(() -> parked(first).size() == 2);
            assertThat(child(first).path("failures").findValuesAsString("member")).contains(active);
            restoreUpstream();
            assertThat(restartParked(first, "{}")).isEqualTo(1);
            await().until(() -> parked(first).isEmpty());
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
            JsonNode bulk = member.post(HUB + "/resume", "{\"type\":\"connection\"}").body();
            assertThat(bulk.required("ids")).isEmpty();
            assertThat(bulk.required("changed").asInt()).isZero();
        }
    }

    private WebMember start(String... properties) {
        return WebMember.startWith(Feed.class, this.cluster,
                TestCluster.merge(List.of("management.endpoint.processhub.access=unrestricted",
                        "management.endpoint.processhub.show-values=always"), properties));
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
