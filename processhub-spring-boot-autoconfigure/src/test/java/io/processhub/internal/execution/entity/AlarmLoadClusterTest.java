package io.processhub.internal.execution.entity;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.micrometer.core.instrument.MeterRegistry;
import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.actuate.HubHealthIndicator;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import io.processhub.test.TestClock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests many alarms that are due at once, and what an operator sees when they fail. */
@Tag("entities")
@Tag("actuator")
@ExtendWith(OutputCaptureExtension.class)
@Tag("scaled")
@Tag("variation")
class AlarmLoadClusterTest {

    private static final int COUNT = LongRun.size(40, 4000);

    @AutoClose
    private WebMember member;

    private Mail mail;

    private void start(String store) {
        this.member = WebMember.startWith(Mail.class, new TestApplications(), "processhub.durability.store=" + store,
                "test.database=jdbc:h2:mem:" + UUID.randomUUID(), "processhub.max-active-entities=" + COUNT / 4,
                "processhub.save-timeout=" + LongRun.size(2, 5) + "s");
        this.mail = this.member.context().getBean(Mail.class);
    }

    private ReminderApi reminder(int id) {
        return this.member.context().getBean(ProcessHubTemplate.class).entity(ReminderApi.class, "r" + id);
    }

    private void setAlarmsAndPassivate() {
        try (ExecutorService callers = Executors.newFixedThreadPool(32)) {
            IntStream.range(0, COUNT)
                .mapToObj((id) -> CompletableFuture
                    .runAsync(() -> reminder(id).remindAt(this.mail.clock.instant().plusSeconds(3600)), callers))
                .toList()
                .forEach(CompletableFuture::join);
        }
        this.mail.clock.advance(Duration.ofMinutes(30));
        await().until(() -> gauge("entities.active") == 0);
    }

    private MeterRegistry meters() {
        return this.member.context().getBean(MeterRegistry.class);
    }

    private double gauge(String name) {
        return meters().get("processhub." + name).gauge().value();
    }

    private Map<String, Object> health() {
        return HubHealthIndicator.detailsOf(this.member.context().getBean(LocalHub.class));
    }

    private String dashboard() {
        return this.member.get("/processhub/default/summary").text();
    }

    @Test
    void alarmsRunAFewAtATimeAndCallsOvertakeThem() {
        start("jdbc");
        setAlarmsAndPassivate();
        this.mail.responds = new CompletableFuture<>();
        try {
            this.mail.clock.advance(Duration.ofHours(1));
            await().until(() -> gauge("entities.active") >= 40 && this.mail.attempts.size() >= 8);
            List<Integer> waiting = IntStream.range(0, 40)
                .filter((id) -> !this.mail.attempts.contains("r" + id))
                .boxed()
                .toList();

            assertThat(waiting).hasSizeGreaterThan(20);
            assertThat(reminder(waiting.getFirst()).isPending()).isTrue();
            await().untilAsserted(() -> assertThat(health().get("alarms")).asString().contains("1800 s late"));
            await().untilAsserted(() -> assertThat(gauge("alarms.overdue")).isEqualTo(1800));
        }
        finally {
            this.mail.responds.complete(true);
        }
        await().until(() -> this.mail.sent.size() == COUNT && !health().containsKey("alarms"));
        assertThat(this.mail.attempts).hasSize(COUNT);
    }

    @Tag("long")
    @Test
    void backlogOfOneTypeDoesNotHideTheAlarmOfAnother() {
        start("jdbc");
        this.mail.responds = new CompletableFuture<>();
        try {
            JdbcTemplate jdbc = new JdbcTemplate(this.member.context().getBean(DataSource.class));
            jdbc.execute(
                    "insert into PROCESSHUB_ENTITY (hub_id, child_key, epoch, version, alarm_at) select 'default', concat('@entity/', case x when 300 then 'bell' else 'reminder' end, '/r', x), 1, 1, x from system_range(1, 300)");
            await().until(() -> this.mail.sent.contains("bell"));
        }
        finally {
            this.mail.responds.complete(true);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "jdbc, onAlarm", "none, onAlarm", "jdbc, onActivate" })
    void failingAlarmsBackOffWhilePassivated(String store, String failing, CapturedOutput output) {
        start(store);
        setAlarmsAndPassivate();
        this.mail.failing = failing;
        this.mail.clock.advance(Duration.ofMinutes(30));

        await().until(() -> this.mail.failures.get() >= COUNT + 40 && gauge("entities.active") <= COUNT / 4.0);
        await().until(() -> gauge("alarms.failing") == COUNT);
        assertThat(health().get("alarms")).asString().contains("Failed alarms");
        assertThat(dashboard()).contains("Alarms are failing or late");
        assertThat(output.getAll().lines().filter((line) -> line.contains("the mail server is down"))).hasSizeBetween(1,
                30);

        this.mail.failing = "";
        this.mail.clock.advance(Duration.ofMinutes(1));
        await().until(() -> this.mail.sent.size() == COUNT && !health().containsKey("alarms"));
    }

    @Tag("extended")
    @Test
    void failingWritesAreReportedWithTheirCause() {
        start("jdbc");
        reminder(0).remindAt(this.mail.clock.instant().plusSeconds(60));
        new JdbcTemplate(this.member.context().getBean(DataSource.class))
            .execute("alter table PROCESSHUB_ENTITY add constraint DISK_FULL check (epoch < 0) nocheck");

        assertThatThrownBy(() -> reminder(0).remindAt(this.mail.clock.instant().plusSeconds(90)))
            .hasMessageContaining("DISK_FULL");

        assertThat(health().get("writes")).asString().contains("DISK_FULL");
        assertThat(dashboard()).contains("Writes to the durable store are failing or slow", "DISK_FULL");
        assertThat(meters().get("processhub.store.writes").functionTimers()).hasSize(2)
            .allMatch((timer) -> timer.count() > 0);
    }

    @Import({ Reminder.class, Bell.class, TestApplications.Database.class })
    static class Mail {

        final TestClock clock = new TestClock(Instant.parse("2030-01-01T00:00:00Z"));

        final Queue<String> attempts = new ConcurrentLinkedQueue<>();

        final Set<String> sent = ConcurrentHashMap.newKeySet();

        final AtomicInteger failures = new AtomicInteger();

        volatile CompletableFuture<Boolean> responds = CompletableFuture.completedFuture(true);

        volatile String failing = "";

        @Bean
        Clock clock() {
            return this.clock;
        }

        void connect(String step) {
            if (step.equals(this.failing)) {
                this.failures.incrementAndGet();
                throw new IllegalStateException("the mail server is down");
            }
        }

    }

    @HubProcess(value = "bell", idleTimeout = "10m")
    record Bell(Mail mail) implements AlarmListener {

        @Override
        public void onAlarm() {
            this.mail.sent.add("bell");
        }

    }

    interface ReminderApi {

        void remindAt(Instant time);

        boolean isPending();

    }

    @HubProcess(value = "reminder", idleTimeout = "10m")
    static class Reminder implements ReminderApi, AlarmListener, ChildLifecycle {

        private final ChildContext<Void> child;

        private final Mail mail;

        Reminder(ChildContext<Void> child, Mail mail) {
            this.child = child;
            this.mail = mail;
        }

        @Override
        public void remindAt(Instant time) {
            this.child.setAlarm(time);
        }

        @Override
        public boolean isPending() {
            return this.child.alarm().isPresent();
        }

        @Override
        public void onActivate() {
            this.mail.connect("onActivate");
        }

        @Override
        public void onAlarm() {
            this.mail.attempts.add(this.child.entityId());
            this.mail.connect("onAlarm");
            this.mail.responds.join();
            this.mail.sent.add(this.child.entityId());
        }

    }

}
