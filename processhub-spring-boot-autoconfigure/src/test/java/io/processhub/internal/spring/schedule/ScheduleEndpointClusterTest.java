package io.processhub.internal.spring.schedule;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.micrometer.core.instrument.MeterRegistry;
import io.processhub.HubScheduled;
import io.processhub.ScheduledRun;
import io.processhub.internal.Hub;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

@Tag("schedules")
@Tag("actuator")
@Tag("variation")
class ScheduleEndpointClusterTest {

    private static final String HUB = "/processhub/default";

    private static final Jobs jobs = new Jobs("2127-01-10T12:00:30Z");

    @Test
    void operatorsSeeAndTriggerAScheduleOnAnyMember() {
        TestApplications cluster = new TestApplications();
        String writable = "management.endpoint.processhub.access=unrestricted";
        try (WebMember first = WebMember.startWith(Reports.class, cluster, writable);
                WebMember second = WebMember.startWith(Reports.class, cluster, writable)) {
            first.hub().pauseMoves();
            await().until(() -> second.context().getBean(Hub.class).areMovesPaused() && !first.hub().isLocked()
                    && !second.hub().isLocked());
            Jobs.awaitNext(second.hub(), "report", "01-11T02:00");
            boolean onFirst = first.id().equals(Jobs.status(second.hub(), "report").member());
            WebMember owner = onFirst ? first : second;
            WebMember other = onFirst ? second : first;
            assertThat(other.post(HUB + "/trigger", "{\"id\": \"repart\"}").detail()).contains("not found", "report");
            assertThat(other.post(HUB + "/trigger", "{}").status()).isEqualTo(400);

            jobs.body = (_) -> {
                throw new IllegalStateException("out of paper");
            };
            assertThat(other.post(HUB + "/trigger", "{\"id\": \"report\"}").status()).isEqualTo(202);
            await().until(() -> Jobs.status(other.hub(), "report").lastRun() != null);
            assertThat(jobs.times("report")).containsExactly("12:00:30");

            JsonNode schedule = other.get(HUB + "/schedules").body().at("/schedules/0");
            assertThat(schedule.path("member").asString()).isEqualTo(owner.id());
            assertThat(schedule.path("nextRun").asString()).isEqualTo("2127-01-11T02:00:00Z");
            assertThat(schedule.at("/lastRun/outcome").asString()).isEqualTo("FAILED");
            assertThat(schedule.path("runs")).singleElement().satisfies((run) -> {
                assertThat(run.path("scheduledTime").asString()).isEqualTo("2127-01-10T12:00:30Z");
                assertThat(run.path("startedAt").asString()).isEqualTo("2127-01-10T12:00:30Z");
                assertThat(run.path("tookMillis").asLong(-1)).isZero();
                assertThat(run.path("member").asString()).isEqualTo(owner.id());
                assertThat(run.path("outcome").asString()).isEqualTo("FAILED");
                assertThat(run.path("error").asString()).isEqualTo("java.lang.IllegalStateException: ******");
            });

            JsonNode task = other.get("/scheduledtasks").body().at("/cron/0");
            assertThat(task.at("/runnable/target").asString()).contains("Reports.report", owner.id());
            assertThat(task.path("expression").asString()).isEqualTo("0 0 2 * * *");
            assertThat(Instant.parse(task.at("/nextExecution/time").asString()))
                .isCloseTo(Instant.parse("2127-01-11T02:00:00Z"), within(Duration.ofSeconds(10)));
            assertThat(task.at("/lastExecution/status").asString()).isEqualTo("ERROR");
            assertThat(task.at("/lastExecution/exception/message").asString()).contains("out of paper");
            await().untilAsserted(() -> assertThat(meters(owner).get("processhub.schedule.runs")
                .tags("schedule", "report", "outcome", "failed")
                .functionTimer()
                .count()).isEqualTo(1));

            CountDownLatch finish = new CountDownLatch(1);
            jobs.body = (_) -> finish.await();
            jobs.clock.advance(Duration.ofHours(14));
            await().until(() -> jobs.executions.size() == 2);
            assertThat(overdue(owner)).isZero();
            jobs.clock.advance(Duration.ofHours(24));
            assertThat(overdue(owner)).isEqualTo(30);
            assertThat(overdue(other)).isZero();
            finish.countDown();
            await().until(() -> overdue(owner) == 0);

            Jobs.awaitNext(other.hub(), "report", "01-13T02:00");
            JsonNode runs = other.get(HUB + "/schedules").body().at("/schedules/0/runs");
            assertThat(runs).hasSize(3);
            other.hub().pause("@schedule/report").join().orThrow();
            JsonNode paused = await().until(() -> other.get(HUB + "/schedules").body().at("/schedules/0"),
                    (found) -> found.path("paused").asBoolean());
            assertThat(paused.path("runs")).isEqualTo(runs);
        }
    }

    @Test
    @Tag("extended")
    void scheduleThatDoesNotRespondShowsItsStoredRuns() {
        try (WebMember member = WebMember.startWith(Restarts.class, new TestApplications())) {
            await().until(() -> Jobs.status(member.hub(), "hourly").lastRun() != null);
            Restarts restarts = member.context().getBean(Restarts.class);
            restarts.hanging = true;
            try {
                member.hub().restart("@schedule/hourly");
                JsonNode schedule = await().until(() -> member.get(HUB + "/schedules").body().at("/schedules/0"),
                        (found) -> found.hasNonNull("unavailable") && found.hasNonNull("runs"));
                assertThat(schedule.at("/runs/0/outcome").asString()).isEqualTo("SUCCEEDED");
                assertThat(schedule.hasNonNull("nextRun")).isFalse();
            }
            finally {
                restarts.hanging = false;
            }
        }
    }

    private static MeterRegistry meters(WebMember member) {
        return member.context().getBean(MeterRegistry.class);
    }

    private static double overdue(WebMember member) {
        return meters(member).get("processhub.schedule.overdue").timeGauge().value(TimeUnit.SECONDS);
    }

    /** Can keep a new instance of the schedule's child from starting. */
    static class Restarts implements BeanPostProcessor {

        volatile boolean hanging;

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof ScheduleChild) {
                await().until(() -> !this.hanging);
            }
            return bean;
        }

        @HubScheduled(name = "hourly", fixedRate = "1h")
        void run() {
        }

    }

    static class Reports {

        @Bean
        Clock clock() {
            return Clock.offset(jobs.clock, Duration.ZERO);
        }

        @HubScheduled(name = "report", cron = "0 0 2 * * *", zone = "UTC")
        void report(ScheduledRun run) {
            jobs.execute(run);
        }

    }

}
