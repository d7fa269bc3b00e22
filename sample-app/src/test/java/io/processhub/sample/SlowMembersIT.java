package io.processhub.sample;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.processhub.deployed.TenantInstance;
import io.processhub.sample.Links.BlockMode;
import io.processhub.sample.Links.Route;
import io.processhub.sample.Platform.Disturbance;
import io.processhub.sample.Platform.Instance;
import io.processhub.sample.TenantLoad.Mix;
import io.processhub.sample.TenantLoad.Result;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

import static io.processhub.sample.TenantDeployment.memberId;
import static io.processhub.sample.TenantDeployment.sees;
import static org.awaitility.Awaitility.await;

/**
 * Checks that the database preset waits for slow members and a slow database, and takes
 * over quickly from dead members. Each disturbance prints its figures. Assertions are
 * collected, so that one violation does not hide the figures of the next disturbance.
 */
@Tag("root")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class SlowMembersIT {

    private static final Duration SHORT_SILENCE = Duration.ofSeconds(8);

    private static final Duration LONG_SILENCE = Duration.ofSeconds(20);

    private static final Duration AFTER_KILL = Duration.ofSeconds(2);

    private static final long UNDISTURBED_GAP_MILLIS = 1000;

    /** The application's connection pool, plus the hub's own sessions. */
    private static final int MAX_SESSIONS = 10 + 12;

    private final SoftAssertions softly = new SoftAssertions();

    @AfterEach
    void assertAll() {
        this.softly.assertAll();
    }

    @Test
    void aPauseOfEightSecondsFailsNoCallAndRestartsNoChild() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("pause", 2)) {
            platform.useSmallJvms();
            start(platform, 2, Mix.WRITES_AND_TRANSACTIONS);
            for (Instance worker : platform.workers) {
                assertHarmless(pauseBriefly(platform, worker));
            }
        }
    }

    /** About half of the IDs belong to the healthy member. */
    @Tag("long")
    @Test
    void newEntitiesOfTheHealthyMemberDoNotWaitForAPausedOne() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("new-ids", 2)) {
            List<Instance> workers = start(platform, 2, Mix.WRITES_AND_TRANSACTIONS);
            platform.startAllRanges();
            workers.getLast().jvm().pause();
            List<CompletableFuture<Result>> calls = IntStream.range(1000, 1040)
                .mapToObj((id) -> CompletableFuture.supplyAsync(
                        () -> TenantLoad.call(workers.getFirst(), "/call/" + id + "/" + -id),
                        Thread::startVirtualThread))
                .toList();
            Trial.hold(SHORT_SILENCE);
            workers.getLast().jvm().resume();

            List<Result> results = calls.stream().map(CompletableFuture::join).toList();
            System.out.println("Calls to new IDs in ms: " + results.stream().map(Result::millis).sorted().toList());
            this.softly.assertThat(results)
                .allMatch((call) -> call.failure().isEmpty())
                .filteredOn((call) -> call.millis() <= UNDISTURBED_GAP_MILLIS)
                .hasSizeGreaterThanOrEqualTo(10);
        }
    }

    @Tag("long")
    @Test
    void shortNetworkDropsFailNoCallAndRestartNoChild() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("drop", 2)) {
            Instance worker = start(platform, 2, Mix.WRITES_AND_TRANSACTIONS).getFirst();
            for (int seconds : List.of(2, 5, 8)) {
                assertHarmless(platform.measure("network drop of " + seconds + " s",
                        () -> platform.isolate(worker, Duration.ofSeconds(seconds))));
            }
        }
    }

    @Tag("long")
    @Test
    void membersThatCollectANearlyFullHeapKeepWorking() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("heap", 3)) {
            platform.limitCpu(0.5);
            start(platform, 3, Mix.WRITES_AND_TRANSACTIONS);
            assertSlowButWorking(platform.measure("full collections for 90 s",
                    () -> platform.workers.stream()
                        .map((worker) -> CompletableFuture.supplyAsync(
                                () -> worker.api().post("/heap/90", Duration.ofMinutes(3)), Thread::startVirtualThread))
                        .toList()
                        .forEach((response) -> assertLongCollections(response.join()))));
        }
    }

    private void assertLongCollections(Api.Response response) {
        System.out.println("Collections in ms: " + response.text());
        this.softly.assertThat(response.body().valueStream().map(JsonNode::asLong).filter((millis) -> millis >= 1000))
            .as("collections of at least 1 s")
            .hasSizeGreaterThanOrEqualTo(5);
    }

    @Tag("long")
    @Test
    void membersThatStartOnAQuarterCoreAreUsefulOnceReady() throws Exception {
        assertSlowButWorking(startSlowly("quarter-core", 0.25));
    }

    @Tag("long")
    @Test
    void membersThatStartOnHalfACoreKnowAllChildrenOnceReady() throws Exception {
        Outcome outcome = startSlowly("half-core", 0.5);
        assertSlowButWorking(outcome);
        this.softly.assertThat(outcome.failures())
            .noneMatch((call) -> call.failure().orElseThrow().contains("UNKNOWN_CHILD"));
    }

    @Tag("long")
    @Test
    void aRollingDeploymentOnHalfACoreFailsNoCall() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("half-core-deployment", 4)) {
            platform.limitCpu(0.5);
            start(platform, 2, Mix.WRITES_AND_TRANSACTIONS);
            for (int i = 0; i < 2; i++) {
                Outcome outcome = platform.measure("replacement of the oldest", platform::replaceOldest);
                assertSlowButWorking(outcome);
                this.softly.assertThat(outcome.failures()).isEmpty();
            }
        }
    }

    /** The long silence timeout lets the pause last for the whole startup. */
    @Tag("long")
    @Test
    void aMemberThatJoinsWhileAnotherIsPausedStartsAfterThePause() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("join-pause", 3,
                "processhub.cluster.silence-timeout=1m")) {
            platform.deploy(1);
            Instance paused = start(platform, 1, Mix.NONE).getFirst();
            assertSafe(platform.measure("join during a pause", () -> {
                paused.jvm().pause();
                List<Instance> joining = platform.launch(1);
                joining.getFirst().jvm().awaitLog("Application startup is waiting");
                paused.jvm().resume();
                platform.awaitReady(joining);
            }));
        }
    }

    private static Outcome startSlowly(String name, double cores) throws Exception {
        try (TenantDeployment platform = new TenantDeployment(name, 3)) {
            platform.limitCpu(cores);
            List<Instance> workers = platform.launch(3);
            platform.awaitAnyReady(workers);
            platform.startLoad(Mix.WRITES_AND_TRANSACTIONS);
            return platform.measure("from the first ready member", () -> {
                platform.awaitReady(workers);
                Trial.hold(Duration.ofSeconds(45));
            });
        }
    }

    @Tag("long")
    @Test
    void aLoneMemberKeepsWorkingWithSlowCommits() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("slow-commits-lone", 1);
                SynchronousStandby standby = new SynchronousStandby(platform.postgres)) {
            start(platform, 1, Mix.WRITES_AND_TRANSACTIONS);
            assertSlowButWorking(platform.measure("commits of 1 to 3 s for 30 s",
                    () -> standby.slowCommits(Duration.ofSeconds(30), new Random(1))));
        }
    }

    @Tag("long")
    @Test
    void aMemberStopsGracefullyWithSlowCommits() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("slow-commits-stop", 2);
                SynchronousStandby standby = new SynchronousStandby(platform.postgres)) {
            Instance leaving = start(platform, 2, Mix.WRITES_AND_TRANSACTIONS).getFirst();
            assertSlowButWorking(platform.measure("commits of 1 to 3 s for 45 s, SIGTERM after 10 s", () -> {
                CompletableFuture<Void> slow = CompletableFuture.runAsync(
                        () -> standby.slowCommits(Duration.ofSeconds(45), new Random(1)), Thread::startVirtualThread);
                Trial.hold(Duration.ofSeconds(9));
                platform.terminate(leaving);
                leaving.jvm().exitCode();
                slow.join();
            }));
        }
    }

    @Tag("long")
    @Test
    void aStoppedStandbyDoesNotIncreaseTheSessionsBeyondTheLimit() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("standby", 2);
                SynchronousStandby standby = new SynchronousStandby(platform.postgres)) {
            start(platform, 2, Mix.WRITES);
            LongSummaryStatistics sessions = new LongSummaryStatistics();
            Outcome outcome = platform.measure("standby stopped for 45 s", () -> {
                standby.pause();
                repeat(Duration.ofSeconds(45), () -> platform.jdbc.queryForList(
                        "select count(*) from pg_stat_activity where backend_type = 'client backend' and client_addr <> inet_client_addr() group by client_addr",
                        Long.class)
                    .forEach(sessions::accept));
                standby.resume();
            });
            System.out.printf("Sessions per member: %d to %d%n", sessions.getMin(), sessions.getMax());
            assertSafe(outcome);
            this.softly.assertThat(sessions.getMax()).as("sessions of one member").isBetween(1L, (long) MAX_SESSIONS);
        }
    }

    /** The calls only read, because a child restarts if its commit is not confirmed. */
    @Tag("long")
    @Test
    void aGracefulStopDuringADatabaseOutageStopsNoOtherChildren() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("outage", 3)) {
            Instance leaving = start(platform, 3, Mix.READS).getFirst();
            Set<String> others = platform.tenantsNotOn(leaving);
            Outcome outcome = platform.measure("no database for 70 s, SIGTERM after 5 s", () -> {
                platform.links.hideDatabase(platform.postgres.port(), List.of(1, 2, 3));
                Trial.hold(Duration.ofSeconds(4));
                platform.terminate(leaving);
                Trial.hold(Duration.ofSeconds(65));
                this.softly.assertThat(leaving.jvm().isAlive()).as("still running at the end of the outage").isFalse();
                platform.links.heal();
            });
            assertSafe(outcome);
            assertUndisturbed(outcome, others);
        }
    }

    @Tag("long")
    @Test
    void anOldestCallerThatLosesALinkRemovesNoWorker() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("caller-link", 3)) {
            Instance caller = platform.deployCaller();
            List<Instance> workers = start(platform, 2, Mix.WRITES_AND_TRANSACTIONS);
            AtomicBoolean removed = new AtomicBoolean();
            Disturbance check = () -> removed.compareAndSet(false,
                    !workers.stream().allMatch((worker) -> sees(worker, 2)));
            Outcome outcome = platform.measure("no link between the caller and a worker for 15 s", () -> {
                platform.links.cut(Route.between(List.of(List.of(caller.place()), List.of(workers.getFirst().place()))),
                        BlockMode.DROP);
                repeat(Duration.ofSeconds(15), check);
                platform.links.heal();
                repeat(Duration.ofSeconds(15), check);
            });
            assertSafe(outcome);
            this.softly.assertThat(removed.get()).as("a worker was removed").isFalse();
            this.softly.assertThat(outcome.verdict().starts().size()).as("restarts").isZero();
            this.softly.assertThat(outcome.failures().stream().filter((call) -> call.place() != caller.place()).count())
                .as("failed calls through workers")
                .isZero();
        }
    }

    @Tag("long")
    @Test
    void aFrozenOldestCallerDelaysNoTakeover() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("frozen-oldest-caller", 3)) {
            Instance caller = platform.deployCaller();
            platform.deploy(2);
            killWhileFrozen(platform, caller);
        }
    }

    @Tag("long")
    @Test
    void aFrozenYoungestCallerDelaysNoTakeover() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("frozen-youngest-caller", 3)) {
            platform.deploy(1);
            platform.deploy(1);
            killWhileFrozen(platform, platform.deployCaller());
        }
    }

    private void killWhileFrozen(TenantDeployment platform, Instance caller) throws Exception {
        platform.awaitReady(List.of(caller));
        platform.warmUp(Mix.WRITES_AND_TRANSACTIONS);
        platform.balancer.remove(caller);
        Trial.hold(Duration.ofSeconds(1));
        caller.jvm().pause();
        Trial.hold(Duration.ofSeconds(1));
        Instance worker = platform.workers.getFirst();
        assertTakeover(platform, "kill -9 of a worker", worker, () -> platform.kill(worker), AFTER_KILL);
    }

    @Tag("long")
    @Test
    void twelveMembersAreQuietAndDoNotWaitForAPausedOne() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("twelve", 12)) {
            platform.useSmallJvms();
            for (int i = 0; i < 6; i++) {
                platform.deploy(2);
            }
            platform.warmUp(Mix.NONE);
            List<Long> before = sentPackets(platform);
            long begin = System.nanoTime();
            platform.measure("at rest", () -> Trial.hold(Duration.ofSeconds(27)));
            List<Long> after = sentPackets(platform);
            double peerSeconds = (platform.workers.size() - 1) * (System.nanoTime() - begin) / 1e9;
            List<Double> rates = IntStream.range(0, before.size())
                .mapToObj((i) -> Math.round(10 * (after.get(i) - before.get(i)) / peerSeconds) / 10.0)
                .toList();
            System.out.println("Packets a second per peer, by member: " + rates);
            this.softly.assertThat(rates).as("packets a second per peer").allMatch((rate) -> rate <= 10);

            platform.warmUp(Mix.WRITES_AND_TRANSACTIONS);
            for (Instance worker : List.of(platform.workers.getLast(), platform.workers.getFirst())) {
                assertSafe(pauseBriefly(platform, worker));
            }
        }
    }

    private static List<Long> sentPackets(TenantDeployment platform) throws IOException {
        List<Long> packets = new ArrayList<>();
        for (Instance worker : platform.workers) {
            packets.add(platform.net.sentPackets(worker.place()));
        }
        return packets;
    }

    @Tag("long")
    @Test
    void successorsOfAWholeClusterAreReadyBeforeTheOutageTimeout() throws Exception {
        Duration outage = Duration.ofMinutes(2);
        try (TenantDeployment platform = new TenantDeployment("successors", 5)) {
            long begin = System.nanoTime();
            List<Instance> old = platform.deploy(2);
            Duration startup = since(begin);
            platform.warmUp(Mix.WRITES_AND_TRANSACTIONS);
            Set<String> lost = Set.of(memberId(old.getFirst()), memberId(old.getLast()));
            long fault = System.nanoTime();
            Outcome outcome = platform.measure("both members replaced at new addresses", () -> {
                platform.vanish(old.getFirst());
                platform.vanish(old.getLast());
                List<Instance> successors = platform.deploy(2);
                assertWithin("ready (first start: " + startup.toMillis() + " ms)", since(fault),
                        startup.plusSeconds(10));
                successors.forEach(this::assertCallsFailAtOnce);
                Instance caller = platform.deployCaller();
                platform.awaitReady(List.of(caller));
                assertCallsFailAtOnce(caller);
            });
            assertWithin("takeover", outcome.takeover(fault, lost), outage.plus(startup).plusSeconds(15));
            assertSafe(outcome);
        }
    }

    private void assertCallsFailAtOnce(Instance instance) {
        // The first call loads classes.
        TenantLoad.call(instance, "/tenants/tenant-0/increment");
        Result call = TenantLoad.call(instance, "/tenants/tenant-1/increment");
        System.out.println("Call before the outage timeout: " + call);
        this.softly.assertThat(call.failure().orElse("succeeded")).startsWith(TenantInstance.RETRYABLE);
        this.softly.assertThat(call.millis()).as("milliseconds until the call failed").isLessThan(1000);
    }

    @Tag("long")
    @Test
    void allChildrenRunWithinTwoSecondsOfAKill() throws Exception {
        killTwoOfThree("kill", AFTER_KILL, (_) -> {
        });
    }

    @Tag("long")
    @Test
    void withACacheAllChildrenRunWithinTwoSecondsOfAKillOnHalfACore() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("kill-half-core", 3)) {
            platform.useTrainedJvms();
            platform.limitCpu(0.5);
            Instance oldest = platform.deploy(1).getFirst();
            start(platform, 2, Mix.WRITES_AND_TRANSACTIONS);
            assertTakeover(platform, "kill -9 of the oldest of three", oldest, () -> platform.kill(oldest), AFTER_KILL);
        }
    }

    /** The JVMs are fresh, and the takeover overlaps with Hazelcast's repartitioning. */
    @Tag("long")
    @Test
    void aThousandRangesDelayNoTakeoverBeyondThreeSeconds() throws Exception {
        killTwoOfThree("kill-ranges", Duration.ofSeconds(3), TenantDeployment::startAllRanges);
    }

    private void killTwoOfThree(String name, Duration limit, Consumer<TenantDeployment> preparation) throws Exception {
        try (TenantDeployment platform = new TenantDeployment(name, 3)) {
            Instance oldest = platform.deploy(1).getFirst();
            Instance younger = start(platform, 2, Mix.WRITES_AND_TRANSACTIONS).getLast();
            preparation.accept(platform);
            assertTakeover(platform, "kill -9 of the oldest of three", oldest, () -> platform.kill(oldest), limit);
            assertTakeover(platform, "kill -9 of one of two", younger, () -> platform.kill(younger), limit);
        }
    }

    @Tag("long")
    @Test
    void allChildrenRunWithinFifteenSecondsOfAVanishedMachine() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("vanish", 3)) {
            Instance oldest = platform.deploy(1).getFirst();
            Instance younger = start(platform, 2, Mix.WRITES_AND_TRANSACTIONS).getLast();
            assertTakeover(platform, "the oldest of three vanishes", oldest, () -> platform.vanish(oldest),
                    FaultSuite.PRESET_TAKEOVER);
            assertTakeover(platform, "one of two vanishes", younger, () -> platform.vanish(younger),
                    FaultSuite.PRESET_TAKEOVER);
        }
    }

    @Tag("long")
    @Test
    void aMemberThatWasPausedForTwentySecondsRejoinsAtOnce() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("long-pause", 2)) {
            for (Instance paused : start(platform, 2, Mix.WRITES_AND_TRANSACTIONS)) {
                int logged = paused.jvm().log().length();
                assertRejoins(platform, "pause of instance " + paused.place() + " for 20 s",
                        platform.workers.stream().filter((other) -> other != paused).toList(), paused.jvm()::pause,
                        paused.jvm()::resume);
                this.softly.assertThat(
                        paused.jvm().log().substring(logged).lines().filter((line) -> line.contains("did not run for")))
                    .as("log lines about the pause")
                    .hasSize(1);
            }
            assertNoMisleadingAdvice(platform);
        }
    }

    /** To cover both address orders, each member in turn also loses the database. */
    @Tag("long")
    @Test
    void aMemberThatWasPartitionedForTwentySecondsRejoinsAtOnce() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("long-partition", 2)) {
            List<Instance> workers = start(platform, 2, Mix.WRITES_AND_TRANSACTIONS);
            assertRejoins(platform, "partition for 20 s", workers,
                    () -> platform.links.isolate(workers.getFirst().place()), platform.links::heal);
            for (Instance loser : workers) {
                assertRejoins(platform, "instance " + loser.place() + " without peer and database for 20 s",
                        workers.stream().filter((other) -> other != loser).toList(), () -> {
                            platform.links.isolate(loser.place());
                            platform.links.hideDatabase(platform.postgres.port(), List.of(loser.place()));
                        }, platform.links::heal);
            }
            assertNoMisleadingAdvice(platform);
        }
    }

    /** Silence one of two members until one of the candidates has evicted the other. */
    private void assertRejoins(TenantDeployment platform, String title, List<Instance> candidates, Disturbance begin,
            Disturbance end) throws Exception {
        List<String> winners = new ArrayList<>();
        AtomicReference<Duration> rejoined = new AtomicReference<>();
        Outcome outcome = platform.measure(title, () -> {
            begin.run();
            Trial.hold(LONG_SILENCE);
            candidates.stream().filter((worker) -> sees(worker, 1)).forEach((worker) -> winners.add(memberId(worker)));
            end.run();
            long reachable = System.nanoTime();
            // A request from before the rejoin waits for a response that cannot arrive.
            await().ignoreExceptions()
                .until(() -> platform.workers.stream()
                    .allMatch((worker) -> TenantDeployment
                        .hasMembers(worker.api().get("/cluster", Duration.ofMillis(300)).body(), 2)));
            rejoined.set(since(reachable));
        });
        assertWithin("rejoined", rejoined.get(), Duration.ofSeconds(3));
        assertSafe(outcome);
        this.softly.assertThat(winners).as("%s: members that continued alone", title).hasSize(1);
        this.softly.assertThat(outcome.restartsInPlace().stream().filter(winners::contains).count())
            .as("%s: restarts in place on the winner", title)
            .isZero();
    }

    private void assertNoMisleadingAdvice(TenantDeployment platform) {
        this.softly
            .assertThat(platform.instances.stream()
                .flatMap((instance) -> instance.jvm().log().lines())
                .filter((line) -> line.contains("Open TCP port") || line.contains("Another cluster")))
            .as("misleading log lines")
            .isEmpty();
    }

    private static List<Instance> start(TenantDeployment platform, int count, Mix mix) throws Exception {
        List<Instance> workers = platform.deploy(count);
        platform.warmUp(mix);
        return workers;
    }

    /** Pause a worker, and assert that the tenants of the others do not notice. */
    private Outcome pauseBriefly(TenantDeployment platform, Instance worker) throws Exception {
        Set<String> others = platform.tenantsNotOn(worker);
        Outcome outcome = platform.measure("pause of instance " + worker.place() + " for 8 s",
                () -> platform.pause(worker, SHORT_SILENCE));
        assertUndisturbed(outcome, others);
        return outcome;
    }

    private void assertTakeover(TenantDeployment platform, String title, Instance worker, Disturbance fault,
            Duration limit) throws Exception {
        String member = memberId(worker);
        AtomicLong begin = new AtomicLong();
        Outcome outcome = platform.measure(title, () -> {
            begin.set(System.nanoTime());
            fault.run();
        });
        assertWithin("takeover", outcome.takeover(begin.get(), Set.of(member)), limit);
        assertSafe(outcome);
    }

    private void assertSafe(Outcome outcome) {
        this.softly.assertThat(outcome.verdict().overlaps()).as("%s: overlaps", outcome.title()).isEmpty();
        this.softly.assertThat(outcome.recovered()).as("%s: stable again", outcome.title()).isTrue();
    }

    private void assertHarmless(Outcome outcome) {
        assertSafe(outcome);
        this.softly.assertThat(outcome.failures().size()).as("%s: failed calls", outcome.title()).isZero();
        this.softly.assertThat(outcome.verdict().starts().size()).as("%s: restarts", outcome.title()).isZero();
    }

    private void assertSlowButWorking(Outcome outcome) {
        assertSafe(outcome);
        this.softly.assertThat(outcome.failures().size())
            .as("%s: failed calls", outcome.title())
            .isLessThanOrEqualTo(outcome.calls().size() * 2 / 100);
        this.softly.assertThat(outcome.verdict().gap())
            .as("%s: longest gap in ms", outcome.title())
            .isLessThanOrEqualTo(8000);
    }

    private void assertUndisturbed(Outcome outcome, Set<String> tenants) {
        Verdict verdict = outcome.verdict(tenants);
        System.out.printf("The %d tenants of the other members: %d starts, longest gap %d ms%n", tenants.size(),
                verdict.starts().size(), verdict.gap());
        this.softly.assertThat(verdict.starts().size())
            .as("%s: restarts of the others' tenants", outcome.title())
            .isZero();
        this.softly.assertThat(verdict.gap())
            .as("%s: longest gap of the others' tenants in ms", outcome.title())
            .isLessThanOrEqualTo(UNDISTURBED_GAP_MILLIS);
    }

    private void assertWithin(String what, Duration time, Duration limit) {
        System.out.printf("%s after %d ms (limit: %d ms)%n", what, time.toMillis(), limit.toMillis());
        this.softly.assertThat(time).as(what).isLessThanOrEqualTo(limit);
    }

    /** Run a check twice a second for the given time. */
    private static void repeat(Duration time, Disturbance check) throws Exception {
        long begin = System.nanoTime();
        while (since(begin).compareTo(time) < 0) {
            check.run();
            Trial.hold(Duration.ofMillis(500));
        }
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

}
