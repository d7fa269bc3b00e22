package io.processhub.internal.spring.actuate;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubProcess;
import io.processhub.Member;
import io.processhub.MessageReceiver;
import io.processhub.Role;
import io.processhub.internal.spring.actuate.RolloutClusterTest.Counter;
import io.processhub.internal.spring.actuate.RolloutClusterTest.CounterApi;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Replaces three members with the preset as a {@code Deployment} does, while they receive
 * calls: an old member stops only once a new one is ready.
 */
@Tag("actuator")
@Tag("supervision")
@Tag("upgrades")
@Tag("long")
class HealthyRolloutClusterTest {

    private static final int MEMBERS = 3;

    /** Outlasts the second after which a child with heartbeats has worked. */
    private static final Duration WORK = Duration.ofMillis(1500);

    private static final Set<String> CONNECTED = ConcurrentHashMap.newKeySet();

    private static volatile Upstream upstream = Upstream.WORKS;

    @AutoClose
    private final TestDatabase database = TestDatabase.postgres();

    @AutoClose
    private final TestApplications cluster = TestApplications.withPreset(this.database.url(),
            "processhub.durability.initialize-schema=always", "management.endpoint.health.probes.enabled=true",
            "management.endpoint.health.group.readiness.include=readinessState,processHub");

    private final List<WebMember> members = new ArrayList<>();

    @BeforeEach
    void restoreUpstream() {
        upstream = Upstream.WORKS;
    }

    @ParameterizedTest
    @CsvSource({ "1, 2, 12, 2", "'', '', 12, 1", "1, 2, 1, 1", "1, 2, 2, 2" })
    void noCallFails(String from, String to, int children, int replicas) {
        deploy(Usual.class, from);
        List<String> feeds = start("feed", children, replicas);

        rollOut(Usual.class, to, feeds);

        awaitConnected(feeds);
    }

    @ParameterizedTest
    @CsvSource({ "REFUSES, 1", "REFUSES, 2", "HANGS, 1", "HANGS, 2" })
    void outageOfTheUpstreamDoesNotHaltTheRollout(Upstream outage, int replicas) {
        deploy(Usual.class, "1");
        List<String> feeds = start("feed", 12, replicas);
        List<String> caches = start("cache", 6, replicas);
        upstream = outage;
        await().until(() -> feeds.stream()
            .allMatch((id) -> this.members.getFirst().hub().activeReplica(id).map(Claim::error).isPresent()));

        rollOut(Usual.class, "2", caches);

        upstream = Upstream.WORKS;
        awaitConnected(feeds);
    }

    @Test
    void releaseAddsOneTypeAndRemovesAnother() {
        deploy(Usual.class, "1");
        List<String> feeds = start("feed", 12, 1);
        start("cache", 6, 1);

        rollOut(WithIndexInsteadOfCache.class, "2", feeds);

        awaitConnected(feeds);
        assertThat(start("index", 6, 1)).allMatch(CONNECTED::contains);
    }

    private void deploy(Class<?> application, String version) {
        IntStream.range(0, MEMBERS).forEach((_) -> this.members.add(join(application, version)));
        await().until(() -> this.members.stream()
            .allMatch((member) -> member.hub().members().stream().filter(Member::isUp).count() == MEMBERS));
    }

    private WebMember join(Class<?> application, String version) {
        WebMember member = WebMember.startWith(application, this.cluster, "spring.application.name=rollout",
                "spring.application.version=" + version, "processhub.restart.max-restarts=1000",
                "processhub.restart.within=1s", "processhub.restart.backoff.initial=100ms",
                "processhub.restart.backoff.max=2s");
        await().untilAsserted(() -> assertThat(member.get("/health/readiness").status())
            .as(() -> member.get("/health/processHub").text())
            .isEqualTo(200));
        return member;
    }

    private List<String> start(String type, int count, int replicas) {
        List<String> ids = IntStream.range(0, count).mapToObj((i) -> type + i).toList();
        this.members.getFirst()
            .hub()
            .startAll(ids.stream().map((id) -> ChildSpec.of(id, type, null).replicas(replicas)).toList())
            .join()
            .orThrow();
        await().during(WORK).until(() -> CONNECTED.containsAll(ids));
        return ids;
    }

    private void rollOut(Class<?> application, String version, List<String> called) {
        try (RolloutTraffic<WebMember> traffic = new RolloutTraffic<>(this.members, (member) -> {
            for (String id : called) {
                assertThat(member.hub().ask(id, "ping", String.class).join()).isEqualTo("ping");
                member.hub().entity(CounterApi.class, id).next();
            }
        })) {
            // The order differs from that in which new members take the places.
            for (int index : List.of(1, 2, 0)) {
                WebMember next = join(application, version);
                WebMember old = this.members.set(index, next);
                traffic.replace(old, next);
                old.close();
            }
            traffic.assertNoFailure();
        }
    }

    private static void awaitConnected(List<String> ids) {
        await().untilAsserted(() -> assertThat(Set.copyOf(CONNECTED)).containsAll(ids));
    }

    enum Upstream {

        WORKS, REFUSES, HANGS

    }

    @Import({ TestApplications.Database.class, Counter.class, Feed.class, Cache.class })
    static class Usual {

    }

    @Import({ TestApplications.Database.class, Counter.class, Feed.class, Index.class })
    static class WithIndexInsteadOfCache {

    }

    @HubProcess(value = "cache", heartbeatTimeout = "10s")
    static class Cache implements ChildProcess<Void>, MessageReceiver<String> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (true) {
                child.awaitActiveRole();
                try {
                    while (child.isActive() && child.role() == Role.ACTIVE) {
                        poll();
                        child.heartbeat();
                        CONNECTED.add(child.key().value());
                        child.sleep(Duration.ofMillis(100));
                    }
                }
                finally {
                    CONNECTED.remove(child.key().value());
                }
            }
        }

        void poll() throws Exception {
        }

        @Override
        public String receive(String message) {
            return message;
        }

    }

    @HubProcess(value = "index", heartbeatTimeout = "10s")
    static class Index extends Cache {

    }

    @HubProcess(value = "feed", heartbeatTimeout = "10s")
    static class Feed extends Cache {

        @Override
        void poll() throws Exception {
            if (upstream == Upstream.REFUSES) {
                throw new IOException("Connection refused");
            }
            if (upstream == Upstream.HANGS) {
                new CountDownLatch(1).await();
            }
        }

    }

}
