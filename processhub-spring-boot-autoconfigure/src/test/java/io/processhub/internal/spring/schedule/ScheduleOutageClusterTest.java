package io.processhub.internal.spring.schedule;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;

import io.processhub.HubScheduled;
import io.processhub.HubScheduled.Missed;
import io.processhub.ProcessHubTemplate;
import io.processhub.ScheduledRun;
import io.processhub.support.Counters;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The database stops responding just as a schedule stores the start of a run. */
@Tag("schedules")
@Tag("database")
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class ScheduleOutageClusterTest {

    private static final Jobs jobs = new Jobs("2027-01-10T12:00:00Z");

    @Tag("long")
    @Test
    void theRunHappensAlthoughItsMemberShutsDownDuringTheOutage(CapturedOutput output) throws IOException {
        try (TestDatabase server = TestDatabase.postgres();
                DatabaseEndpoint network = new DatabaseEndpoint(server.url());
                TestApplications cluster = TestApplications.withPreset(network.url(),
                        "processhub.durability.initialize-schema=always", "processhub.save-timeout=1s",
                        "processhub.calls.blocked-after=500ms")) {
            ProcessHubTemplate first = cluster.startHub(Application.class);
            Jobs.awaitNext(first, "job", "12:00:02");
            first.pauseMoves();
            ProcessHubTemplate second = cluster.startHub(Application.class);
            await().until(() -> second.quorum().visible() == 2);

            network.pauseAt("startedAt");
            jobs.clock.advance(Duration.ofSeconds(2));
            await().until(network::isPaused);
            assertThat(ScheduleStatus.of(first).getFirst().unavailable())
                .contains("waiting for its database or its member");
            await().untilAsserted(() -> assertThat(output).contains("for the hub's own write of the schedule's state"));
            Thread.ofPlatform().start(cluster.context(first)::close);
            // The outage outlasts the save timeout, and the write is applied after it.
            await().during(Duration.ofSeconds(3)).until(jobs.executions::isEmpty);
            network.resume();

            Jobs.awaitNext(second, "job", "12:00:04");
            assertThat(jobs.times("job")).containsExactly("12:00:02");
            assertThat(output).doesNotContain("was interrupted");
        }
    }

    static class Application extends Counters.Worker {

        @Bean
        Clock clock() {
            return Clock.offset(jobs.clock, Duration.ZERO);
        }

        @HubScheduled(name = "job", cron = "*/2 * * * * *", missed = Missed.RUN_ALL)
        void run(ScheduledRun run) {
            jobs.execute(run);
        }

    }

}
