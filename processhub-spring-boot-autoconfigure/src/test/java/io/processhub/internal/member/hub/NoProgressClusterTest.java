package io.processhub.internal.member.hub;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.processhub.AlarmListener;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubScheduled;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.actuate.HubHealthAutoConfiguration;
import io.processhub.internal.feature.message.MessageDelivery;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.time.Time;
import io.processhub.support.Counters;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Health and the log report due work that waits for no good reason, and only that. */
@Tag("actuator")
@Tag("messages")
@Tag("entities")
@Tag("schedules")
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class NoProgressClusterTest {

    private static final AtomicInteger running = new AtomicInteger();

    private static final AtomicInteger runs = new AtomicInteger();

    private static volatile CompletableFuture<Boolean> released = new CompletableFuture<>();

    private final TestDatabase database = TestDatabase.postgres();

    private final TestApplications cluster = TestApplications.withPreset(this.database.url(),
            "processhub.durability.initialize-schema=always", "processhub.messages.receivers.limited.max-concurrent=1");

    @AfterEach
    void close() {
        released.complete(true);
        this.cluster.close();
        this.database.close();
        released = new CompletableFuture<>();
        running.set(0);
    }

    @Test
    void onlyTheMessagesWithoutAReasonToWaitAreReported(CapturedOutput log) throws SQLException {
        ProcessHubTemplate hub = this.cluster.startHub(Application.class);
        hub.pauseMessages(MessageSelector.ofGroup("paused"));
        // The stuck message is deep in its inbox, and in the middle of its type's
        // backlog.
        hub.pauseMessages(MessageSelector.ofGroup("backlog"));
        addBacklog(hub, 2100);
        hub.send(HubMessage.toEntity(LockedApi.class, "a", LockedApi::work).named("name").inGroup("paused"));
        addBacklog(hub, 200);
        List.of("a", "b").forEach((id) -> hub.send(LimitedApi.class, id, LimitedApi::work));
        hub.pauseMessages(MessageSelector.ofType("paused"));
        hub.send(PausedApi.class, "b", PausedApi::work);
        await().until(() -> running.get() > 0);

        try (Connection sender = this.database.database().getConnection()) {
            sender.setAutoCommit(false);
            sender.createStatement()
                .execute("select 1 from PROCESSHUB_MESSAGE where receiver like '%/locked/%' for update");
            hub.resumeMessages(MessageSelector.ofGroup("paused"));

            advanceUntil(hub, (health) -> health.matches(".*type 'locked' have made no progress.* 1\\d\\d s.*"));
            assertThat(List.of(health(hub), log.getOut())).allSatisfy((text) -> assertThat(text)
                .contains("type 'locked' have made no progress", "a transaction is replacing or canceling")
                .doesNotContain("type 'paused' have made", "type 'limited' have made"));
            assertThat(health(hub)).contains("late=true", "PAUSE=Waiting[count=2000");
        }
        advanceUntil(hub, (health) -> !health.contains("noProgress"));
        // The paused, running and limited messages have waited just as long.
        LocalHub local = this.cluster.context(hub).getBean(LocalHub.class);
        advanceUntil(hub, (_) -> local.inspector().vitals().messages().overdue().isZero()
                && local.inspector().vitals().messages().due() >= 3);
    }

    @Tag("long")
    @Test
    void alarmsAndSchedulesThatWaitForTheDatabaseAreReported(CapturedOutput log) throws SQLException {
        ProcessHubTemplate hub = this.cluster.startHub(ScheduledApplication.class);
        await().until(() -> runs.get() > 0);

        try (Connection migration = this.database.database().getConnection()) {
            migration.setAutoCommit(false);
            migration.createStatement().execute("lock table PROCESSHUB_ENTITY");

            advanceUntil(hub, (health) -> health.contains("cannot poll the alarms of passivated entities")
                    && health.contains("runs of schedule report have made no progress"));
            assertThat(log.getOut()).contains("messages and alarms have made no progress",
                    "runs of schedule report have made no progress");
        }
        advanceUntil(hub, (health) -> !health.contains("no progress"));
    }

    private void addBacklog(ProcessHubTemplate hub, int count) {
        MessageDelivery delivery = this.cluster.context(hub).getBean(LocalHub.class).messages();
        delivery.commit(Stream.generate(() -> UUID.randomUUID().toString())
            .limit(count)
            .<MessageChange>map((id) -> new MessageChange.Send(new StoredMessage(id, id, "backlog",
                    new StoredMessage.Invocation("@entity/locked/a", "work()", "[]"), null,
                    "{\"message-group\":\"backlog\"}", delivery.now(), 0, StoredMessage.Status.PENDING, 0, null)))
            .toList());
    }

    private void advanceUntil(ProcessHubTemplate hub, Predicate<String> health) {
        await().pollInterval(Duration.ofMillis(250)).until(() -> {
            Time.advance(Duration.ofSeconds(5));
            return health.test(health(hub));
        });
    }

    private String health(ProcessHubTemplate hub) {
        return TestApplications.health(this.cluster.context(hub)).toString().replace('\n', ' ');
    }

    interface LockedApi {

        void work();

    }

    interface PausedApi {

        void work();

    }

    interface LimitedApi {

        void work();

    }

    @HubEntity(value = "locked", idleTimeout = "10m")
    record Locked(State<Integer> state) implements LockedApi, AlarmListener {

        @Override
        public void work() {
        }

        @Override
        public void onAlarm() {
        }

    }

    @HubEntity(value = "paused", idleTimeout = "10m")
    static class Paused implements PausedApi {

        @Override
        public void work() {
        }

    }

    @HubEntity(value = "limited", idleTimeout = "10m")
    static class Limited implements LimitedApi {

        @Override
        public void work() {
            running.incrementAndGet();
            released.join();
        }

    }

    static class Report {

        @HubScheduled(name = "report", fixedDelay = "1s")
        void run() {
            runs.incrementAndGet();
        }

    }

    @ImportAutoConfiguration(HubHealthAutoConfiguration.class)
    @Import({ Locked.class, Paused.class, Limited.class })
    static class Application extends Counters.Worker {

    }

    @Import(Report.class)
    static class ScheduledApplication extends Application {

    }

}
