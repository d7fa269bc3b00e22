package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

import io.processhub.AlarmListener;
import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildLifecycle;
import io.processhub.ChildProcess;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.Counters;
import io.processhub.support.FixedPlacement;
import io.processhub.support.H2Databases;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Moves, passivates and shuts down children while they have running work. */
@Tag("handover")
@Tag("messages")
@Tag("schedules")
@Tag("entities")
@Tag("scaled")
class RunningWorkClusterTest {

    /** Longer than the grace period of a stop. */
    private static final Duration WORK = Duration.ofSeconds(LongRun.size(6, 40));

    private static final CallOptions PATIENT = CallOptions.defaults().withTimeout(Duration.ofMinutes(5));

    private static final Queue<String> begun = new ConcurrentLinkedQueue<>();

    private static final Queue<String> finished = new ConcurrentLinkedQueue<>();

    private static final Queue<String> deactivated = new ConcurrentLinkedQueue<>();

    private static volatile CompletableFuture<Boolean> released = new CompletableFuture<>();

    /** Whether sections, alarms and schedules begin further work. */
    private static volatile boolean repeating;

    private final TestApplications cluster = TestApplications.withPreset(H2Databases.url(),
            "processhub.calls.blocked-after=5m");

    @BeforeEach
    void reset() {
        List.of(begun, finished, deactivated).forEach(Queue::clear);
        released = new CompletableFuture<>();
        repeating = true;
    }

    @AfterEach
    void close() {
        repeating = false;
        released.complete(true);
        this.cluster.close();
    }

    /** Work until the test releases it, or for the given time. */
    private static void work(String name, Duration duration) throws InterruptedException {
        begun.add(name);
        try {
            released.get(duration.toMillis(), TimeUnit.MILLISECONDS);
        }
        catch (ExecutionException | TimeoutException ex) {
            // The time has passed.
        }
        finished.add(name);
    }

    private static String unique(String kind) {
        return kind + " " + FixedPlacement.id();
    }

    private CompletableFuture<?> shutDown(ProcessHubTemplate member) {
        return CompletableFuture.runAsync(this.cluster.context(member)::close, Thread.ofPlatform()::start);
    }

    private static MemberId holder(ProcessHubTemplate hub, String id) {
        return hub.find(id).flatMap(ChildRecord::active).map(Claim::member).orElse(new MemberId("none"));
    }

    @Tag("long")
    @Test
    void aRollingDeploymentRepeatsAndCutsNothing() {
        List<ProcessHubTemplate> members = new ArrayList<>(
                List.of(this.cluster.startHub(Scheduling.class), this.cluster.startHub(Scheduling.class)));
        ProcessHubTemplate web = this.cluster.startHub(Counters.Web.class, "processhub.cluster.call-only=true");
        members.getFirst()
            .startAll(IntStream.range(0, 4).mapToObj((i) -> ChildSpec.of("e" + i, "exporter", null)).toList())
            .join()
            .orThrow();
        List<CompletableFuture<?>> callers = new ArrayList<>();
        List<String> messages = IntStream.range(0, 12).mapToObj((_) -> unique("message")).toList();
        for (int i = 0; i < 4; i++) {
            JobApi called = web.entity(JobApi.class, "c" + i, PATIENT);
            JobApi promising = web.entity(JobApi.class, "f" + i, PATIENT);
            callers.add(repeat(() -> called.run(unique("call"), WORK)));
            callers.add(repeat(() -> promising.begin(unique("future"), WORK).join()));
            web.entity(JobApi.class, "a" + i).arm();
            for (String message : messages.subList(3 * i, 3 * i + 3)) {
                web.send(JobApi.class, "m" + i, (job) -> job.run(message, WORK));
            }
        }
        await().until(() -> begun.stream().map((name) -> name.split(" ", -1)[0]).distinct().count() == 6);

        for (ProcessHubTemplate old : List.copyOf(members)) {
            members.add(this.cluster.startHub(Scheduling.class));
            shutDown(old).join();
        }
        repeating = false;
        released.complete(true);

        callers.forEach(CompletableFuture::join);
        await().untilAsserted(() -> assertThat(finished).containsAll(messages).containsAll(begun));
        assertThat(begun).doesNotHaveDuplicates();
    }

    private static CompletableFuture<?> repeat(Runnable call) {
        return CompletableFuture.runAsync(() -> {
            while (repeating) {
                call.run();
            }
        }, Thread.ofVirtual()::start);
    }

    @Tag("long")
    @Test
    void aScheduledRunOutlastsItsGracePeriodAtShutdown() {
        ProcessHubTemplate member = this.cluster.startHub(Scheduling.class, "run.time=" + LongRun.size(17, 40) + "s");
        await().until(() -> !begun.isEmpty());

        shutDown(member).join();

        assertThat(finished).as("the run has ended, and no other has begun").hasSize(1).hasSameElementsAs(begun);
    }

    @Test
    void aJoinWaitsForSectionsWhileCallsAreServed() {
        ProcessHubTemplate first = this.cluster.startHub(Jobs.class, "run.time=1h");
        List<String> ids = IntStream.range(0, 40).mapToObj((i) -> "e" + i).toList();
        first.startAll(ids.stream().map((id) -> ChildSpec.of(id, "exporter", null)).toList()).join().orThrow();
        await().until(() -> begun.size() == ids.size());
        Queue<ChildKey> deferred = new ConcurrentLinkedQueue<>();
        this.cluster.context(first).addApplicationListener(ApplicationListener.forPayload((Object event) -> {
            if (event instanceof ProcessHubEvent.MigrationDeferred move) {
                deferred.add(move.key());
            }
        }));

        ProcessHubTemplate second = this.cluster.startHub(Jobs.class, "run.time=1h");
        await().until(() -> !deferred.isEmpty());
        String waiting = deferred.element().value();
        assertThat(second.client(Named.class, waiting).member()).isEqualTo(first.localMember().id().value());
        assertThat(begun).hasSameSizeAs(ids);

        repeating = false;
        released.complete(true);
        await().until(() -> holder(first, waiting).equals(second.localMember().id()));
        assertThat(finished).containsAll(begun);
    }

    @Test
    @Tag("extended")
    void aRebalanceInterruptsWorkAfterTheMaximumDeferTime() {
        String[] properties = { "run.time=1h", "processhub.migration.hot-swap.max-defer-time=1s" };
        ProcessHubTemplate first = this.cluster.startHub(Jobs.class, properties);
        first.start(ChildSpec.of("e", "exporter", null).shutdown(Duration.ofMillis(100))).join().orThrow();
        await().until(() -> !begun.isEmpty());
        first.pauseMoves();
        ProcessHubTemplate second = this.cluster.startHub(Jobs.class, properties);
        await().until(() -> first.members().stream().filter(Member::isUp).count() == 2);

        first.move("e", second.localMember().id()).join();

        await().until(() -> begun.size() == 2);
        assertThat(finished).isEmpty();
    }

    @Tag("extended")
    @Test
    void aShutdownMovesIdleChildrenAtOnceAndInterruptsWorkWithinItsTimeout() {
        ProcessHubTemplate leaving = this.cluster.startHub(Jobs.class, "processhub.shutdown-timeout=5s");
        leaving.start(ChildSpec.of("idle", "meter", null)).join();
        JobApi job = leaving.entity(JobApi.class, "hanging", PATIENT);
        CompletableFuture<?> hanging = repeat(() -> job.run("call", Duration.ofHours(1)));
        await().until(() -> begun.contains("call"));
        leaving.pauseMoves();
        ProcessHubTemplate staying = this.cluster.startHub(Jobs.class);

        CompletableFuture<?> shutdown = shutDown(leaving);
        await().until(() -> holder(staying, "idle").equals(staying.localMember().id()));
        staying.send(JobApi.class, "hanging", (it) -> it.run("message", Duration.ZERO));
        assertThat(hanging).isNotDone();
        shutdown.join();

        assertThat(hanging).failsWithin(TestApplications.LONG).withThrowableThat().withMessageContaining("interrupted");
        await().until(() -> finished.contains("message"));
        assertThat(begun).containsExactly("call", "message");
    }

    @Tag("long")
    @Test
    void theInterruptOfAShutdownCountsNoAttempt() {
        String[] properties = { "processhub.shutdown-timeout=2s", "processhub.messages.max-attempts=1" };
        ProcessHubTemplate leaving = this.cluster.startHub(Jobs.class, properties);
        leaving.send(JobApi.class, "slow", (job) -> job.run("message", Duration.ofHours(1)));
        await().until(() -> begun.contains("message"));

        shutDown(leaving).join();
        released.complete(true);
        this.cluster.startHub(Jobs.class, properties);

        await().until(() -> finished.contains("message"));
    }

    @Tag("extended")
    @Test
    void anEntityIsNotPassivatedBeforeItsFutureCompletes() {
        ProcessHubTemplate hub = this.cluster.startHub(Jobs.class);
        // The first activation can take longer than the timeout below.
        hub.entity(BriefApi.class, "busy").begin("first", Duration.ZERO).join();
        begun.clear();
        CompletableFuture<?> reply = hub
            .entity(BriefApi.class, "busy", CallOptions.defaults().withTimeout(Duration.ofMillis(700)))
            .begin("future", Duration.ofHours(1));
        assertThat(reply).failsWithin(Duration.ofSeconds(30));
        assertThat(begun).containsExactly("future");

        for (String later : List.of("first", "second")) {
            hub.entity(BriefApi.class, later).begin(later, Duration.ZERO).join();
            await().until(() -> deactivated.contains(later));
        }
        assertThat(deactivated).doesNotContain("busy");

        released.complete(true);
        await().until(() -> deactivated.contains("busy"));
    }

    private static CompletableFuture<Boolean> workElsewhere(String name, Duration duration) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Thread.ofVirtual().start(new FutureTask<>(() -> {
            work(name, duration);
            return result.complete(true);
        }));
        return result;
    }

    interface JobApi {

        void run(String name, Duration duration);

        CompletableFuture<Boolean> begin(String name, Duration duration);

        void arm();

    }

    interface BriefApi {

        CompletableFuture<Boolean> begin(String name, Duration duration);

    }

    interface Named {

        String member();

    }

    @HubProcess(value = "job", idleTimeout = "10m")
    static class Job implements JobApi, AlarmListener {

        private final ChildContext<Void> child;

        Job(ChildContext<Void> child, State<Integer> unused) {
            this.child = child;
        }

        @Override
        public void run(String name, Duration duration) {
            try {
                work(name, duration);
            }
            catch (InterruptedException ex) {
                throw new IllegalStateException("interrupted", ex);
            }
        }

        @Override
        public CompletableFuture<Boolean> begin(String name, Duration duration) {
            return workElsewhere(name, duration);
        }

        @Override
        public void arm() {
            this.child.setAlarm(Instant.now());
        }

        @Override
        public void onAlarm() {
            if (repeating) {
                run(unique("alarm"), WORK);
                arm();
            }
        }

    }

    @HubProcess(value = "brief", idleTimeout = "1s")
    static class Brief implements BriefApi, ChildLifecycle {

        private final String id;

        Brief(ChildContext<Void> child) {
            this.id = child.entityId();
        }

        @Override
        public CompletableFuture<Boolean> begin(String name, Duration duration) {
            return workElsewhere(name, duration);
        }

        @Override
        public void onDeactivate() {
            deactivated.add(this.id);
        }

    }

    @HubProcess("exporter")
    static class Exporter implements ChildProcess<Void>, Named {

        private final ChildContext<Void> context;

        private final Duration duration;

        Exporter(ChildContext<Void> context, Environment environment) {
            this.context = context;
            this.duration = environment.getProperty("run.time", Duration.class, WORK);
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (child.isActive() && repeating) {
                try (AutoCloseable _ = child.deferMove()) {
                    work(unique("section"), this.duration);
                }
            }
            child.sleep(Duration.ofHours(1));
        }

        @Override
        public String member() {
            return this.context.member().value();
        }

    }

    @Import({ Job.class, Brief.class, Exporter.class })
    static class Jobs extends Counters.Worker {

    }

    static class Scheduling extends Jobs {

        private final Duration duration;

        Scheduling(Environment environment) {
            this.duration = environment.getProperty("run.time", Duration.class, WORK);
        }

        @HubScheduled(name = "report", fixedDelay = "1ms")
        void report() throws InterruptedException {
            if (repeating) {
                work(unique("run"), this.duration);
            }
        }

    }

}
