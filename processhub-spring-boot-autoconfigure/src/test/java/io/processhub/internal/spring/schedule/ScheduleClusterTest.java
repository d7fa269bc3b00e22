package io.processhub.internal.spring.schedule;

import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.processhub.HubScheduled;
import io.processhub.HubScheduled.Missed;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubEvent;
import io.processhub.ScheduledRun;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.schedule.ScheduleState.Outcome;
import io.processhub.internal.spring.schedule.ScheduleState.Run;
import io.processhub.internal.support.time.Time;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Schedules on real members whose clock the test controls. */
@Tag("schedules")
@Tag("handover")
@Tag("replicas")
class ScheduleClusterTest {

    private static final String EVERY_MINUTE = "cron=0 * * * * *";

    private static final String JOB = "@schedule/job";

    private static final String START = "2027-01-10T12:00:30Z";

    private static Jobs jobs = new Jobs(START);

    @AutoClose
    private final ClusterTestKit cluster = TestApplications.kit(Application.class)
        .properties("processhub.durability.cluster-settle=100ms");

    @BeforeEach
    void reset() {
        jobs = new Jobs(START);
    }

    private void awaitNext(String name, String time) {
        Jobs.awaitNext(this.cluster.hub(), name, time);
    }

    private void advance(long seconds) {
        jobs.clock.advance(Duration.ofSeconds(seconds));
    }

    @Test
    void eachPolicyHandlesMissedRuns() {
        this.cluster.properties(EVERY_MINUTE, "policies=0 * * * * *").start(2);
        Stream.of("job", "skip", "all").forEach((name) -> awaitNext(name, "12:01"));
        advance(180);
        Stream.of("job", "skip", "all").forEach((name) -> awaitNext(name, "12:04"));
        advance(35);
        Stream.of("job", "skip", "all").forEach((name) -> awaitNext(name, "12:05"));
        assertThat(jobs.times("skip")).containsExactly("12:04");
        assertThat(jobs.times("job")).containsExactly("12:03", "12:04");
        assertThat(jobs.times("all")).containsExactly("12:01", "12:02", "12:03", "12:04");
        assertThat(Jobs.history(this.cluster.hub(), "skip")).containsExactly("12:04 SUCCEEDED");
        assertThat(Jobs.history(this.cluster.hub(), "job")).containsExactly("12:04 SUCCEEDED", "12:03 SUCCEEDED");
    }

    @Tag("extended")
    @Test
    void nightlyJobRunsOnceWhenDaylightSavingTimeChanges() {
        jobs = new Jobs("2027-03-27T23:00:00Z");
        this.cluster.properties("cron=0 30 2 * * *").start(1);
        awaitNext("job", "01:00");
        for (int step = 0; step < 8; step++) {
            advance(1800);
            await().until(() -> jobs.clock.instant().isBefore(Jobs.status(this.cluster.hub(), "job").nextRun()));
        }
        awaitNext("job", "03-29T00:30");
        assertThat(jobs.times("job")).containsExactly("01:00");
    }

    @Tag("extended")
    @Test
    void memberWhoseClockIsOffNeitherRepeatsNorLosesARun() {
        this.cluster.properties(EVERY_MINUTE);
        TestMember correct = this.cluster.join();
        correct.hub().pauseMoves();
        TestMember behind = this.cluster.join("skew=-30s");
        moveTo(correct);
        advance(40);
        awaitNext("job", "12:02");
        // For this member, 12:01 is still in the future.
        moveTo(behind);
        advance(25);
        assertNoFurtherRun();
        advance(40);
        // For this member, 12:02 has already passed.
        moveTo(correct);
        awaitNext("job", "12:03");
        assertThat(jobs.times("job")).containsExactly("12:01", "12:02");
    }

    private static void assertNoFurtherRun() {
        await().during(Duration.ofMillis(500)).until(() -> jobs.executions.size() == 1);
    }

    private void moveTo(TestMember member) {
        if (this.cluster.awaitRunning(JOB) != member) {
            member.hub().move(JOB, member.hub().localMember().id()).join();
        }
        await().until(() -> member.runs(JOB));
    }

    /** A test may advance its clock as soon as the schedule is reported as running. */
    @Test
    @Tag("variation")
    void timeThatPassesWhileANewScheduleStartsIsNotLost() {
        try (ClusterTestKit slow = TestApplications.kit(SlowStart.class).properties(EVERY_MINUTE).start(1)) {
            Jobs.awaitNext(slow.hub(), "job", "12:02");
            assertThat(jobs.times("job")).containsExactly("12:01");
        }
    }

    @Test
    @Tag("variation")
    void failedRunIsRecordedAndTheNextOneHappens() {
        jobs.body = (_) -> {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("out of paper");
        };
        this.cluster.properties(EVERY_MINUTE, "processhub.partition-tolerance.strategy=divergence").start(2);
        awaitNext("job", "12:01");
        advance(30);
        awaitNext("job", "12:02");
        this.cluster.kill(this.cluster.awaitRunning(JOB));
        Run last = Jobs.lastRun(this.cluster.hub(), "job");
        assertThat(last.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(last.error()).contains("out of paper");
        advance(60);
        awaitNext("job", "12:03");
        assertThat(jobs.times("job")).containsExactly("12:01", "12:02");
    }

    @Test
    @Tag("variation")
    void historyOfLongErrorsDoesNotStopAScheduleWhoseStateMustBeSmall() {
        jobs.body = (_) -> {
            // The cut at 500 characters falls into a surrogate pair.
            throw new IllegalStateException("🙂".repeat(5000));
        };
        this.cluster.properties("policies=0 * * * * *", "processhub.max-state-size=12KB").start(1);
        awaitNext("all", "12:01");
        advance(25 * 60);
        awaitNext("all", "12:26");
        assertThat(Jobs.history(this.cluster.hub(), "all")).containsExactly("12:25 FAILED", "12:24 FAILED");
    }

    @Test
    @Tag("extended")
    void scheduleContinuesOnAMemberWhoseSizeLimitIsBelowItsHistory() {
        jobs.body = (_) -> {
            throw new IllegalStateException("x".repeat(500));
        };
        this.cluster.properties("policies=0 * * * * *").start(1);
        TestMember first = this.cluster.members().getFirst();
        awaitNext("all", "12:01");
        advance(20 * 60);
        awaitNext("all", "12:21");

        this.cluster.properties("processhub.max-state-size=8KB").join();
        this.cluster.leave(first);
        advance(60);
        awaitNext("all", "12:22");
        assertThat(Jobs.history(this.cluster.hub(), "all")).containsExactly("12:21 FAILED");
    }

    @ParameterizedTest
    @CsvSource({ "job, cron, 1, INTERRUPTED", "repeat, repeat, 2, SUCCEEDED" })
    @Tag("variation")
    void runThatACrashCutShortIsRepeatedOnlyOnRequest(String name, String property, int runs, Outcome outcome) {
        jobs.body = (_) -> {
            if (jobs.executions.size() == 1) {
                new CountDownLatch(1).await();
            }
        };
        this.cluster.properties(property + "=0 * * * * *").start(2);
        awaitNext(name, "12:01");
        advance(30);
        await().until(() -> !jobs.executions.isEmpty());
        this.cluster.kill(this.cluster.awaitRunning("@schedule/" + name));
        awaitNext(name, "12:02");
        assertThat(jobs.times(name)).hasSize(runs).containsOnly("12:01");
        assertThat(jobs.executions.stream().map(Jobs.Execution::epoch)).isSorted().doesNotHaveDuplicates();
        assertThat(Jobs.lastRun(this.cluster.hub(), name).outcome()).isEqualTo(outcome);
        assertThat(Jobs.history(this.cluster.hub(), name)).hasSize(runs)
            .startsWith("12:01 " + outcome)
            .endsWith("12:01 INTERRUPTED");
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = { "cold-swap", "hot-swap" })
    void moveWaitsForTheCurrentRun(String strategy) {
        CountDownLatch finish = new CountDownLatch(1);
        jobs.body = (_) -> finish.await();
        this.cluster.properties(EVERY_MINUTE, "processhub.migration.strategy=" + strategy);
        TestMember first = this.cluster.join();
        first.hub().pauseMoves();
        TestMember second = this.cluster.join();
        moveTo(first);
        awaitNext("job", "12:01");
        advance(30);
        await().until(() -> !jobs.executions.isEmpty());
        advance(60);
        var _ = first.hub().move(JOB, second.hub().localMember().id());
        await().until(() -> first.bean(Application.class).deferred);
        assertThat(jobs.times("job")).containsExactly("12:01");
        finish.countDown();
        await().until(() -> second.runs(JOB));
        awaitNext("job", "12:03");
        assertThat(jobs.times("job")).containsExactly("12:01", "12:02");
        assertThat(Jobs.lastRun(second.hub(), "job").outcome()).isEqualTo(Outcome.SUCCEEDED);
        assertThat(Jobs.history(second.hub(), "job")).containsExactly("12:02 SUCCEEDED", "12:01 SUCCEEDED");
        assertThat(Jobs.status(second.hub(), "job").runs()).last()
            .returns(first.hub().localMember().id().value(), EndedRun::member)
            .returns(60_000L, EndedRun::tookMillis);
    }

    @Test
    @Tag("extended")
    void shutdownLetsTheCurrentRunFinish() {
        CountDownLatch finish = new CountDownLatch(1);
        jobs.body = (_) -> finish.await();
        this.cluster.properties(EVERY_MINUTE).start(2);
        awaitNext("job", "12:01");
        advance(30);
        await().until(() -> !jobs.executions.isEmpty());
        TestMember leaving = this.cluster.awaitRunning(JOB);
        CompletableFuture<Void> drained = leaving.hub().drain();
        await().during(Duration.ofMillis(500)).until(() -> !drained.isDone());
        TestMember staying = this.cluster.members()
            .stream()
            .filter((member) -> member != leaving)
            .findFirst()
            .orElseThrow();
        assertThat(ScheduleStatus.of(staying.hub()).getFirst().running()).isNotNull();
        finish.countDown();
        drained.join();
        this.cluster.leave(leaving);
        awaitNext("job", "12:02");
        assertThat(Jobs.lastRun(this.cluster.hub(), "job").outcome()).isEqualTo(Outcome.SUCCEEDED);
    }

    @Tag("extended")
    @Test
    void runThatStopsEarlyForAShutdownIsRepeated() {
        jobs.body = (run) -> await().until(() -> jobs.executions.size() > 1 || !run.isActive());
        this.cluster.properties("repeat=0 * * * * *", "processhub.shutdown-timeout=4s").start(2);
        awaitNext("repeat", "12:01");
        advance(30);
        await().until(() -> !jobs.executions.isEmpty());
        this.cluster.leave(this.cluster.awaitRunning("@schedule/repeat"));
        awaitNext("repeat", "12:02");
        assertThat(jobs.times("repeat")).containsExactly("12:01", "12:01");
    }

    @Tag("extended")
    @Test
    void rollingDeploymentChangesAnExpressionAndAddsASchedule() {
        TestMember old = this.cluster.join(EVERY_MINUTE);
        awaitNext("job", "12:01");
        advance(30);
        awaitNext("job", "12:02");
        this.cluster.join("cron=0 1/5 * * * *", "repeat=0 * * * * *");
        awaitNext("repeat", "12:02");
        this.cluster.leave(old);
        awaitNext("job", "12:06");
        advance(300);
        awaitNext("job", "12:11");
        awaitNext("repeat", "12:07");
        assertThat(jobs.times("job")).containsExactly("12:01", "12:06");
    }

    @Test
    void scheduleIsNotListedWhenNoMemberDeclaresIt() {
        TestMember old = this.cluster.join(EVERY_MINUTE);
        TestMember current = this.cluster.join();
        advance(30);
        awaitNext("job", "12:02");
        this.cluster.leave(old);
        await().until(() -> {
            Time.advance(Duration.ofSeconds(1));
            return current.hub().children().isEmpty();
        });
        current.hub().stop(JOB).join().orThrow();
        assertThat(ScheduleStatus.of(current.hub())).isEmpty();
    }

    @Test
    @Tag("variation")
    void scheduleKeepsItsStateAndPauseWhileItsOnlyMemberRestarts() {
        verifyAbsence(this.cluster::leave, () -> this.cluster.join(EVERY_MINUTE));
    }

    @Tag("long")
    @Test
    void scheduleKeepsItsStateAndPauseWhileItsOnlyMemberIsCutOff() {
        this.cluster.start(1);
        verifyAbsence(this.cluster::split, this.cluster::heal);
    }

    private void verifyAbsence(Consumer<TestMember> begin, Runnable end) {
        TestMember other = this.cluster.join();
        TestMember only = this.cluster.join(EVERY_MINUTE);
        awaitNext("job", "12:01");
        advance(30);
        awaitNext("job", "12:02");
        other.hub().pause(JOB).join().orThrow();

        begin.accept(only);
        await().during(Duration.ofSeconds(2)).pollInterval(Duration.ofMillis(100)).until(() -> {
            Time.advance(Duration.ofSeconds(3));
            return other.hub().find(JOB).isPresent();
        });
        end.run();

        assertThat(other.hub().find(JOB).orElseThrow().isPaused()).isTrue();
        other.hub().resume(JOB).join().orThrow();
        assertThat(Jobs.lastRun(other.hub(), "job").outcome()).isEqualTo(Outcome.SUCCEEDED);
        assertThat(jobs.times("job")).containsExactly("12:01");
    }

    @Tag("extended")
    @Test
    void lastRunSurvivesARestartOfAllMembersWithDurability() {
        this.cluster
            .properties(EVERY_MINUTE, "test.database=jdbc:h2:mem:schedules;DB_CLOSE_DELAY=-1",
                    "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always")
            .start(1);
        awaitNext("job", "12:01");
        advance(30);
        awaitNext("job", "12:02");
        this.cluster.kill(this.cluster.awaitRunning(JOB));
        advance(150);
        this.cluster.start(1);
        awaitNext("job", "12:04");
        assertThat(jobs.times("job")).containsExactly("12:01", "12:03");
        assertThat(Jobs.history(this.cluster.hub(), "job")).containsExactly("12:03 SUCCEEDED", "12:01 SUCCEEDED");
    }

    /** The database rejects every write, or only the one that records the start. */
    @Tag("extended")
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            epoch < 0                                    | false
            epoch < 0                                    | true
            utf8tostring(content) not like '%startedAt%' | false
            """)
    void runThatCouldNotBeStoredHappensAfterTheOutage(String accepted, boolean memberCrashes) {
        String url = H2Databases.url();
        JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url));
        this.cluster
            .properties(EVERY_MINUTE, "test.database=" + url, "processhub.durability.store=jdbc",
                    "processhub.save-timeout=1s")
            .start(1);
        awaitNext("job", "12:01");
        TestMember member = this.cluster.awaitRunning(JOB);
        member.hub().pauseMoves();
        this.cluster.start(memberCrashes ? 1 : 0);
        jdbc.execute("alter table PROCESSHUB_ENTITY add constraint OUTAGE check (" + accepted + ") nocheck");

        advance(30);
        awaitFailingWrites(member);
        if (memberCrashes) {
            this.cluster.kill(member);
        }
        assertThat(jobs.executions).isEmpty();
        jdbc.execute("alter table PROCESSHUB_ENTITY drop constraint OUTAGE");

        awaitNext("job", "12:02");
        assertThat(jobs.times("job")).containsExactly("12:01");
        assertThat(Jobs.lastRun(this.cluster.hub(), "job").outcome()).isEqualTo(Outcome.SUCCEEDED);
        assertThat(Jobs.history(this.cluster.hub(), "job")).containsExactly("12:01 SUCCEEDED");
    }

    @Tag("extended")
    @Test
    void outageNeitherRestartsAScheduleNorStartsARunThatIsTooLate() {
        String url = H2Databases.url();
        JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url));
        TestMember member = this.cluster.join("policies=0 * * * * *", "test.database=" + url,
                "processhub.durability.store=jdbc", "processhub.save-timeout=1s");
        Stream.of("skip", "all").forEach((name) -> awaitNext(name, "12:01"));
        long epoch = member.hub().find("@schedule/all").orElseThrow().epoch();
        jdbc.execute("alter table PROCESSHUB_ENTITY add constraint OUTAGE"
                + " check (utf8tostring(content) not like '%startedAt%') nocheck");
        advance(30);
        awaitFailingWrites(member);
        advance(20);

        jdbc.execute("alter table PROCESSHUB_ENTITY drop constraint OUTAGE");

        Stream.of("skip", "all").forEach((name) -> awaitNext(name, "12:02"));
        assertThat(jobs.times("all")).containsExactly("12:01");
        assertThat(jobs.times("skip")).isEmpty();
        assertThat(member.hub().find("@schedule/all").orElseThrow().epoch()).isEqualTo(epoch);
    }

    /** Wait until writes have failed for longer than the save timeout. */
    private static void awaitFailingWrites(TestMember member) {
        await().during(Duration.ofMillis(1500))
            .until(() -> member.bean(LocalHub.class).inspector().vitals().writes().problem() != null);
    }

    @Test
    @Tag("extended")
    void scheduleHasOneInstanceUnderActiveActiveReplication() {
        this.cluster.properties(EVERY_MINUTE, "processhub.redundancy.strategy=replication").start(2);
        awaitNext("job", "12:01");
        advance(30);
        awaitNext("job", "12:02");
        assertThat(this.cluster.hub().find(JOB).orElseThrow().claims()).hasSize(1);
        this.cluster.kill(this.cluster.awaitRunning(JOB));
        awaitNext("job", "12:02");
        assertNoFurtherRun();
        advance(60);
        awaitNext("job", "12:03");
        assertThat(jobs.times("job")).containsExactly("12:01", "12:02");
    }

    @PlainApplication
    @Import(Application.class)
    static class SlowStart implements BeanPostProcessor {

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof ScheduleChild) {
                jobs.clock.advance(Duration.ofSeconds(31));
            }
            return bean;
        }

    }

    @PlainApplication
    @Import(TestApplications.Database.class)
    static class Application {

        volatile boolean deferred;

        @Bean
        Clock clock(@Value("${skew:0s}") Duration skew) {
            return Clock.offset(jobs.clock, skew);
        }

        @EventListener(ProcessHubEvent.MigrationDeferred.class)
        void onDeferred() {
            this.deferred = true;
        }

        @HubScheduled(name = "job", cron = "${cron:-}", zone = "Europe/Berlin")
        @HubScheduled(name = "skip", cron = "${policies:-}", missed = Missed.SKIP)
        @HubScheduled(name = "all", cron = "${policies:-}", missed = Missed.RUN_ALL)
        @HubScheduled(name = "repeat", cron = "${repeat:-}", repeatInterrupted = true)
        void run(ScheduledRun run) {
            jobs.execute(run);
        }

    }

}
