package io.processhub.internal.spring.actuate;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.State;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that a broken release halts although its application sends no heartbeats. */
@Tag("actuator")
@Tag("supervision")
@Tag("upgrades")
@Tag("long")
class RolloutWithoutHeartbeatsClusterTest {

    /** Outlasts the 10 s after which a child without heartbeats has worked. */
    private static final Duration WORK = Duration.ofSeconds(12);

    @AutoClose
    private final TestDatabase database = TestDatabase.postgres();

    @AutoClose
    private final TestApplications cluster = TestApplications.withPreset(this.database.url(),
            "processhub.durability.initialize-schema=always", "management.endpoint.health.probes.enabled=true",
            "management.endpoint.health.group.readiness.include=readinessState,processHub");

    @ParameterizedTest
    @CsvSource({ "1, 2, 0", "'', '', 60" })
    void memberOnWhichEveryChildFailsIsNotReady(String from, String to, int entities) {
        WebMember old = start(from, false);
        await().until(() -> old.hub().quorum().held());
        old.hub()
            .startAll(IntStream.range(0, 12).mapToObj((i) -> ChildSpec.of("c" + i, Feed.class)).toList())
            .join()
            .orThrow();
        await().during(WORK).until(() -> readiness(old) == 200);

        WebMember broken = start(to, true);

        await().until(() -> broken.hub().quorum().held());
        IntStream.range(0, entities).forEach((i) -> old.hub().entity(CounterApi.class, "e" + i).next());
        await().during(WORK).untilAsserted(() -> assertThat(readiness(broken)).as("readiness").isEqualTo(503));
        assertThat(broken.get("/health/processHub").text()).contains("Type 'connection'", "IOException")
            .doesNotContain("Unknown protocol");
        assertThat(readiness(old)).isEqualTo(200);
    }

    private WebMember start(String version, boolean broken) {
        return WebMember.startWith(Application.class, this.cluster, "spring.application.name=rollout",
                "spring.application.version=" + version, "test.broken=" + broken, "processhub.restart.max-restarts=100",
                "processhub.restart.within=1s", "processhub.restart.backoff.initial=100ms");
    }

    private static int readiness(WebMember member) {
        return member.get("/health/readiness").status();
    }

    @Import({ TestApplications.Database.class, Feed.class, Counter.class })
    static class Application {

        @HubScheduled(name = "report", fixedRate = "1s")
        void report() {
        }

    }

    @HubProcess("connection")
    static class Feed implements ChildProcess<Void> {

        @Value("${test.broken}")
        private boolean broken;

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            if (this.broken) {
                throw new IOException("Unknown protocol");
            }
            child.sleep(Duration.ofDays(1));
        }

    }

    public interface CounterApi {

        int next();

    }

    @HubEntity("counter")
    record Counter(State<Integer> count) implements CounterApi {

        @Override
        public int next() {
            return this.count.update(0, (old) -> old + 1);
        }

    }

}
