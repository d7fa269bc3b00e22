package io.processhub.internal.execution.child;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.processhub.AlarmListener;
import io.processhub.Change;
import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildEnding;
import io.processhub.ChildPausedException;
import io.processhub.ChildProcess;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.MemberId;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.RestartPolicy;
import io.processhub.UpdateResult;
import io.processhub.internal.spring.schedule.HubSchedules;
import io.processhub.internal.spring.schedule.ScheduleStats;
import io.processhub.internal.spring.schedule.ScheduleStatus;
import io.processhub.support.Children;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestClock;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

/** Pauses, resumes and ends children on real members. */
@Tag("supervision")
@Tag("state")
@Tag("schedules")
@Tag("entities")
class PauseClusterTest {

    @Tag("extended")
    @Test
    void pausedChildKeepsItsMemoryAndStaysPausedWhileEveryMemberIsReplaced() {
        // Begin with one member, because a move before the pause would lose the counts.
        try (ClusterTestKit cluster = kit("processhub.children[0].id=listed", "processhub.children[0].type=counter")
            .start(1)) {
            Application.WANTED.set(List.of(counter("sourced")));
            cluster.hub().start(counter("plain").tag("batch")).join().orThrow();
            cluster.hub().refreshAsync().join();
            List<String> ids = List.of("listed", "plain", "sourced");
            for (String id : ids) {
                cluster.awaitRunning(id);
                assertThat(api(cluster, id).increment()).isEqualTo(1);
            }
            await().until(() -> cluster.hub()
                .children()
                .stream()
                .filter((row) -> row.spec().type().equals("counter"))
                .count() == 3);

            assertThat(cluster.hub().pauseByType("counter").join().orThrow().ids()).isEqualTo(ids);

            assertThat(ids).allSatisfy((id) -> assertThat(cluster.running(id)).isEmpty());
            assertThatExceptionOfType(ChildPausedException.class).isThrownBy(api(cluster, "plain")::increment)
                .withMessageContaining("child 'plain': the child is paused")
                .satisfies((ex) -> assertThat(ex.reason()).isEqualTo(ChildCallException.Reason.PARKED));
            assertThatIllegalArgumentException().isThrownBy(() -> cluster.hub().restart("plain"))
                .withMessageContaining("is paused");
            assertThat(cluster.hub().plan(new Change.Join("127.0.0.1:1", 1)).moves())
                .noneMatch((move) -> ids.contains(move.key().value()));
            cluster.hub().update(counter("plain").tag("batch").tag("updated")).join().orThrow();
            Application.WANTED.set(List.of(counter("sourced").tag("changed")));
            cluster.hub().refreshAsync().join();
            assertThat(cluster.hub().withTag("changed")).hasSize(1);
            Application.WANTED.set(List.of(ChildSpec.of("sourced", "job", "returns")));
            cluster.hub().refreshAsync().join();
            Application.WANTED.set(List.of(counter("sourced")));
            cluster.join();
            List<TestMember> old = cluster.members();
            cluster.join();
            cluster.kill(old.getFirst());
            cluster.leave(old.getLast());
            cluster.hub().refreshAsync().join();

            assertThat(cluster.awaitAllRunning()).doesNotContainKeys("listed", "plain", "sourced");
            assertThat(ids).allSatisfy((id) -> assertThat(cluster.hub().find(id).orElseThrow())
                .matches((row) -> row.isPaused() && !row.isPending() && row.claims().isEmpty()));
            assertThat(cluster.hub().resumeByTag("updated").join().ids()).containsExactly("plain");
            cluster.hub().resumeAll(ids).join().orThrow();
            assertThat(ids).allSatisfy((id) -> assertThat(api(cluster, id).increment()).as(id).isEqualTo(2));
        }
    }

    @Test
    void endingIsKnownToAMemberThatJoinsAfterTheOthersHaveEndedTheChildren() {
        try (ClusterTestKit cluster = kit().properties("processhub.sources.keep-removed=0s").start(1)) {
            ProcessHubTemplate hub = cluster.hub();
            MemberId first = hub.localMember().id();
            Instant before = Instant.now().minusSeconds(5);
            Application.WANTED.set(List.of(counter("sourced")));
            hub.refreshAsync().join();
            RestartPolicy once = RestartPolicy.DEFAULT.withMode(RestartPolicy.Mode.TEMPORARY);
            Children.start(hub, ChildSpec.of("done", "job", "returns").restart(once),
                    ChildSpec.of("broken", "job", "throws").restart(once), counter("stopped"), counter("paused"),
                    counter("running"));
            hub.pause("paused").join().orThrow();
            hub.stopAll(List.of("stopped", "paused")).join().orThrow();
            Application.WANTED.set(List.of());
            hub.refreshAsync().join();
            await().until(() -> hub.find("done").isEmpty() && hub.find("broken").isEmpty());
            TestMember leaving = cluster.members().getFirst();
            ProcessHubTemplate later = cluster.join().hub();
            cluster.leave(leaving);

            assertThat(Stream.of("done", "broken", "stopped", "paused", "sourced")
                .map((id) -> later.ended(id).join().orElseThrow()))
                .allSatisfy((ending) -> assertThat(ending.at()).isAfter(before))
                .extracting(ChildEnding::outcome, ChildEnding::by, ChildEnding::member)
                .containsExactly(tuple(ChildEnding.Outcome.COMPLETED, null, first),
                        tuple(ChildEnding.Outcome.FAILED, null, first),
                        tuple(ChildEnding.Outcome.STOPPED, "application", first),
                        tuple(ChildEnding.Outcome.STOPPED, "application", null),
                        tuple(ChildEnding.Outcome.STOPPED, "source table", first));
            assertThat(later.ended("broken").join().orElseThrow().error()).contains("out of paper")
                .hasSizeLessThanOrEqualTo(Claim.MAX_ERROR_LENGTH);
            assertThat(later.ended("running").join()).isEmpty();
            assertThat(later.ended("typo").join()).isEmpty();
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(api(cluster, "stopped")::increment)
                .withMessageContaining("the child has ended: it was stopped by application at ");
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(api(cluster, "typo")::increment)
                .withMessageContaining("there is no such child");
            later.start(counter("stopped")).join().orThrow();
            assertThat(later.ended("stopped").join()).isEmpty();
        }
    }

    @Test
    void pauseStateAndEndingSurviveARestartOfAllMembers(@TempDir Path directory) {
        String[] durable = {
                "spring.datasource.url=jdbc:h2:file:" + directory.resolve("hub") + ";DB_CLOSE_ON_EXIT=FALSE",
                "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always",
                "processhub.durability.cluster-settle=100ms", "processhub.children[0].id=listed",
                "processhub.children[0].type=counter" };
        try (ConfigurableApplicationContext context = start(durable)) {
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            hub.startAll(List.of(counter("resumed"), counter("stopped"))).join().orThrow();
            await().until(() -> hub.find("listed").isPresent());
            hub.client(CounterApi.class, "listed").increment();
            hub.pauseAll(List.of("listed", "resumed")).join().orThrow();
            hub.resume("resumed").join().orThrow();
            hub.stop("stopped").join().orThrow();
        }
        try (ConfigurableApplicationContext context = start(durable)) {
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            assertThat(hub.client(CounterApi.class, "resumed").increment()).isEqualTo(1);
            await().until(() -> hub.find("listed").isPresent());
            assertThatExceptionOfType(ChildPausedException.class)
                .isThrownBy(hub.client(CounterApi.class, "listed")::increment);
            assertThat(hub.find("listed").orElseThrow().claims()).isEmpty();
            assertThat(hub.ended("stopped").join().orElseThrow().by()).isEqualTo("application");
            hub.resume("listed").join().orThrow();
            assertThat(hub.client(CounterApi.class, "listed").increment()).isEqualTo(2);
        }
    }

    @Tag("extended")
    @Test
    void childWhoseStateCannotBeSavedKeepsRunningUntilItCan() {
        try (ClusterTestKit cluster = kit().start(1)) {
            cluster.hub().start(counter("a")).join().orThrow();
            api(cluster, "a").increment();
            api(cluster, "a").failNextExport();
            List<ProcessHubEvent.HandoverOutcome> outcomes = cluster.members()
                .getFirst()
                .bean(Application.class).outcomes;

            CompletableFuture<UpdateResult> pause = cluster.hub().pause("a");

            await().until(() -> outcomes.contains(ProcessHubEvent.HandoverOutcome.REFUSED));
            assertThat(pause).isNotDone();
            pause.join().orThrow();
            cluster.hub().resume("a").join().orThrow();
            assertThat(api(cluster, "a").increment()).isEqualTo(2);
        }
    }

    @Test
    void schedulesAndAlarmsWaitForTheResumeAndEntitiesAreRejected() {
        TestClock clock = new TestClock(Instant.parse("2030-01-01T00:00:00Z"));
        Application.WANTED.set(List.of());
        try (ClusterTestKit cluster = TestApplications.kit(Application.class, Timed.class).clock(clock).start(1)) {
            ProcessHubTemplate hub = cluster.hub();
            Timed timed = cluster.members().getFirst().bean(Timed.class);
            Children.start(hub, ChildSpec.of("paused", "sleeper", null), ChildSpec.of("control", "sleeper", null));
            Stream.of("paused", "control")
                .forEach((id) -> hub.client(SleeperApi.class, id).wakeAt(clock.instant().plusSeconds(60)));
            await()
                .until(() -> ScheduleStatus.of(hub).stream().filter((status) -> status.nextRun() != null).count() == 2);
            List<String> ids = List.of("paused", "@schedule/paused");
            hub.pauseAll(ids).join().orThrow();

            clock.advance(Duration.ofHours(3));

            await().until(() -> timed.fired.containsAll(List.of("control", "@schedule/control")));
            await().during(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(timed.fired).doesNotContainAnyElementsOf(ids));
            assertThat(ScheduleStatus.of(hub)).extracting(ScheduleStatus::unavailable)
                .contains("The schedule is paused");
            assertThat(cluster.members().getFirst().bean(HubSchedules.class).stats())
                .filteredOn((stats) -> stats.name().equals("paused"))
                .singleElement()
                .extracting(ScheduleStats::overdue)
                .isEqualTo(Duration.ZERO);
            hub.resumeAll(ids).join().orThrow();
            await().until(() -> timed.fired.containsAll(ids));
            assertThat(hub.pause("@entity/account/1").join().errors()).singleElement()
                .satisfies((error) -> assertThat(error.message()).contains("an entity cannot be paused"));
        }
    }

    private static ClusterTestKit kit(String... properties) {
        Application.WANTED.set(List.of());
        return TestApplications.kit(Application.class).properties(properties);
    }

    private static ConfigurableApplicationContext start(String... properties) {
        Application.WANTED.set(List.of());
        return new TestApplications().start(List.of(Application.class, DataSourceAutoConfiguration.class), properties);
    }

    private static ChildSpec counter(String id) {
        return ChildSpec.of(id, "counter", null);
    }

    private static CounterApi api(ClusterTestKit cluster, String id) {
        return cluster.hub().client(CounterApi.class, id);
    }

    @PlainApplication
    @Import({ Counter.class, Job.class })
    static class Application {

        static final AtomicReference<List<ChildSpec>> WANTED = new AtomicReference<>(List.of());

        private final List<ProcessHubEvent.HandoverOutcome> outcomes = new CopyOnWriteArrayList<>();

        @Bean
        ChildSource table() {
            return () -> Objects.requireNonNull(WANTED.get()).stream();
        }

        @EventListener
        void on(ProcessHubEvent.HandoverDelivered event) {
            this.outcomes.add(event.outcome());
        }

    }

    @Import(Sleeper.class)
    static class Timed {

        private final Set<String> fired = ConcurrentHashMap.newKeySet();

        @HubScheduled(name = "paused", cron = "0 30 * * * *")
        void paused() {
            this.fired.add("@schedule/paused");
        }

        @HubScheduled(name = "control", cron = "0 30 * * * *")
        void control() {
            this.fired.add("@schedule/control");
        }

    }

    interface CounterApi {

        int increment();

        void failNextExport();

    }

    /** Has its state only in memory: it never saves a checkpoint. */
    @HubProcess("counter")
    static class Counter implements CounterApi, Handover<Integer> {

        private final AtomicInteger count = new AtomicInteger();

        private final AtomicBoolean exportFails = new AtomicBoolean();

        @Override
        public int increment() {
            return this.count.incrementAndGet();
        }

        @Override
        public void failNextExport() {
            this.exportFails.set(true);
        }

        @Override
        public Integer exportState() {
            if (this.exportFails.getAndSet(false)) {
                throw new IllegalStateException("not now");
            }
            return this.count.get();
        }

        @Override
        public void importState(Integer state) {
            this.count.set(state);
        }

    }

    @HubProcess("job")
    static class Job implements ChildProcess<String> {

        @Override
        public void run(ChildContext<String> child) {
            if (child.args().equals("throws")) {
                throw new IllegalStateException("out of paper\0" + "!".repeat(2000));
            }
        }

    }

    interface SleeperApi {

        void wakeAt(Instant time);

    }

    @HubProcess("sleeper")
    static class Sleeper implements SleeperApi, AlarmListener {

        private final ChildContext<Void> child;

        private final Timed timed;

        Sleeper(ChildContext<Void> child, Timed timed) {
            this.child = child;
            this.timed = timed;
        }

        @Override
        public void wakeAt(Instant time) {
            this.child.setAlarm(time);
        }

        @Override
        public void onAlarm() {
            this.timed.fired.add(this.child.key().value());
        }

    }

}
