package io.processhub.internal.spring.schedule;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

import io.processhub.HubScheduled;
import io.processhub.HubScheduled.Missed;
import io.processhub.ScheduledRun;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What the log, health and the endpoint show about runs that fail or hang. */
@Tag("schedules")
@Tag("actuator")
@ExtendWith(OutputCaptureExtension.class)
@Tag("variation")
class ScheduleProblemsClusterTest {

    private static final String HEALTH = "/health/processHub/default";

    private static final String BUSIEST = "/processhub/default/busiest";

    private static Jobs jobs = new Jobs("2027-01-10T12:00:30Z");

    @AutoClose
    private WebMember member;

    @BeforeEach
    void start() {
        jobs = new Jobs("2027-01-10T12:00:30Z");
        this.member = WebMember.startWith(Application.class, new TestApplications(),
                "processhub.calls.blocked-after=100ms", "processhub.shutdown-timeout=5s",
                "management.endpoint.processhub.show-values=always");
        Jobs.awaitNext(this.member.hub(), "job", "12:01");
    }

    @Test
    @Tag("extended")
    void aHangingRunIsNamedButOneThatIsAlwaysLongIsNot(CapturedOutput output) {
        Semaphore partner = new Semaphore(0);
        jobs.body = (_) -> partner.acquire();
        jobs.clock.advance(Duration.ofSeconds(30));

        await().untilAsserted(() -> assertThat(output).containsSubsequence("Child @schedule/job has been blocked",
                "its run for 2027-01-10T12:01:00Z", "Semaphore.acquire"));
        assertThat(problems()).contains("blocked", "12:01:00Z");
        assertThat(this.member.get("/processhub/default").body().toString()).contains("@schedule/job",
                "Semaphore.acquire");
        jobs.clock.advance(Duration.ofSeconds(150));
        assertThat(problems()).contains("90 s overdue");
        await().during(Duration.ofSeconds(2)).until(() -> !problems().isEmpty());

        // The third run lasts longer than blocked-after, but not longer than the first.
        partner.release(2);
        await().until(() -> jobs.executions.size() == 3);
        await().during(Duration.ofMillis(1200)).until(() -> problems().isEmpty());
        assertThat(output.getAll()).containsOnlyOnce("has been blocked");
        partner.release();
    }

    @Test
    void aRepeatedFailureIsLoggedOnceAndShownUntilARunSucceeds(CapturedOutput output) {
        assertThat(this.member.get(BUSIEST).list("busiest")).as("status queries are not work").isEmpty();
        ThreadLocal<String> tenant = new InheritableThreadLocal<>();
        List<String> seen = new CopyOnWriteArrayList<>();
        jobs.body = (_) -> {
            seen.add(String.valueOf(tenant.get()));
            tenant.set("acme");
            throw new IllegalStateException("out of paper");
        };
        jobs.clock.advance(Duration.ofMinutes(20));
        Jobs.awaitNext(this.member.hub(), "job", "12:21");

        assertThat(this.member.get(BUSIEST).text()).contains("@schedule/job");
        assertThat(seen).as("thread-locals that each run has found").hasSize(20).containsOnly("null");
        assertThat(output.getAll()).containsOnlyOnce("IllegalStateException: out of paper");
        assertThat(problems()).contains("12:20:00Z failed", "out of paper");
        jobs.body = (_) -> {
        };
        jobs.clock.advance(Duration.ofMinutes(1));
        await().until(() -> problems().isEmpty());
    }

    @Test
    void anInterruptedRunIsShown() {
        jobs.body = (run) -> await().until(() -> !run.isActive());
        jobs.clock.advance(Duration.ofSeconds(30));
        await().until(() -> !jobs.executions.isEmpty());

        this.member.hub().restart("@schedule/job");

        await().untilAsserted(() -> assertThat(problems()).contains("12:01:00Z was interrupted"));
    }

    /**
     * Return the health detail of the schedule. No problem of a run changes the status.
     */
    private String problems() {
        JsonNode health = this.member.get(HEALTH).body();
        assertThat(health.path("status").asString()).isEqualTo("UP");
        return health.at("/details/schedules/job").toString();
    }

    static class Application {

        @Bean
        Clock clock() {
            return Clock.offset(jobs.clock, Duration.ZERO);
        }

        @HubScheduled(name = "job", cron = "0 * * * * *", missed = Missed.RUN_ALL)
        void run(ScheduledRun run) {
            jobs.execute(run);
        }

    }

}
