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
import io.processhub.support.Timings;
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
 * collected, so that one violation does not hide the figures of the next disturbance. A
 * time is only compared with a timeout or with the length of a fault, to show which
 * mechanism acted.
 */
@Tag("quorum")
@Tag("database")
@Tag("cluster")
@Tag("root")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class SlowMembersIT {

    private static final Duration SHORT_SILENCE = Duration.ofSeconds(8);

    private static final Duration LONG_SILENCE = Duration.ofSeconds(20);

    private static final Duration AFTER_KILL = Duration.ofSeconds(2);

    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration LEASE = Duration.ofSeconds(1);

    /** Work that waits for a short silence to end stands still for longer than this. */
    private static final Duration WAITED = SHORT_SILENCE.minus(LEASE.multipliedBy(2));

    /** The application's connection pool, plus the hub's own sessions. */
    private static final int MAX_SESSIONS = 10 + 12;

    private final SoftAssertions softly = new SoftAssertions();

    @AfterEach
    void assertAll() {
        this.softly.assertAll();
    }

    @Test
    void aPauseOfEightSecondsFailsNoCallAndRestartsNoChild() throws Exception {
        try (TenantDeployment platform = small("pause", 2)) {
            start(platform, 2, Mix.WRITES_AND_TRANSACTIONS);
            for (Instance worker : platform.workers) {
                assertHarmless(pauseBriefly(platform, worker));
            }
        }
    }

    @Tag("long")
    @Test
    void shortNetworkDropsFailNoCallAndRestartNoChild() throws Exception {
        try (TenantDeployment platform = small("drop", 2)) {
            List<Instance> workers = start(platform, 2, Mix.WRITES_AND_TRANSACTIONS);
            for (int seconds : List.of(2, 5, 8)) {
                assertHarmless(platform.measure("network drop of " + seconds + " s",
                        () -> platform.isolate(workers.getFirst(), Duration.ofSeconds(seconds))));
            }
            assertNewEntitiesDoNotWait(platform, workers.getFirst(), workers.getLast());
        }
    }

    /** About half of the IDs belong to the healthy member. */
    private void assertNewEntitiesDoNotWait(TenantDeployment platform, Instance healthy, Instance paused)
            throws IOException {
        platform.startAllRanges();
        paused.jvm().pause();
        List<CompletableFuture<Result>> calls = IntStream.range(1000, 1040)
            .mapToObj((id) -> CompletableFuture
                .supplyAsync(() -> platform.load.call(healthy, "/call/" + id + "/" + -id), Thread::startVirtualThread))
            .toList();
        Trial.hold(SHORT_SILENCE);
        this.softly.assertThat(calls)
            .filteredOn(CompletableFuture::isDone)
            .as("calls to new entities that ended during the pause")
            .hasSizeGreaterThanOrEqualTo(10);
        paused.jvm().resume();

        List<Result> results = calls.stream().map(CompletableFuture::join).toList();
        this.softly.assertThat(results).allMatch((call) -> call.failure().isEmpty());
        Timings.report("ten new entities beside a paused member",
                Duration.ofMillis(results.stream().map(Result::millis).sorted().toList().get(9)),
                Duration.ofSeconds(1));
    }

    @Tag("long")
    @Tag("weekly")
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
    @Tag("weekly")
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
    @Tag("weekly")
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
        try (TenantDeployment platform = small("join-pause", 3, "processhub.cluster.silence-timeout=1m")) {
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
            return platform.measure("start on " + cores + " cores", () -> {
                platform.awaitReady(workers);
                Trial.hold(Duration.ofSeconds(15));
            });
        }
    }

    @Tag("long")
    @Test
    void aLoneMemberKeepsWorkingWithSlowCommits() throws Exception {
        try (TenantDeployment platform = small("slow-commits-lone", 1);
                SynchronousStandby standby = new SynchronousStandby(platform.postgres)) {
            start(platform, 1, Mix.WRITES_AND_TRANSACTIONS);
            assertSlowButWorking(platform.measure("commits of 1 to 3 s for 15 s",
                    () -> standby.slowCommits(Duration.ofSeconds(15), new Random(1))));
        }
    }

    @Tag("long")
    @Test
    void aMemberStopsGracefullyWithSlowCommits() throws Exception {
        try (TenantDeployment platform = small("slow-commits-stop", 2);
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
        try (TenantDeployment platform = small("standby", 2);
                SynchronousStandby standby = new SynchronousStandby(platform.postgres)) {
            start(platform, 2, Mix.WRITES);
            platform.load.expectFailures();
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
        try (TenantDeployment platform = small("outage", 3)) {
            Instance leaving = start(platform, 3, Mix.READS).getFirst();
            platform.load.expectFailures();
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
        try (TenantDeployment platform = small("caller-link", 3)) {
            Instance caller = platform.deployCaller();
            List<Instance> workers = start(platform, 2, Mix.WRITES_AND_TRANSACTIONS);
            platform.load.expectFailures();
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
        try (TenantDeployment platform = small("frozen-oldest-caller", 3)) {
            Instance caller = platform.deployCaller();
            platform.deploy(2);
            killWhileFrozen(platform, caller, "oldest");
        }
    }

    @Tag("long")
    @Test
    void aFrozenYoungestCallerDelaysNoTakeover() throws Exception {
        try (TenantDeployment platform = small("frozen-youngest-caller", 3)) {
            platform.deploy(1);
            platform.deploy(1);
            this.softly.assertThat(killWhileFrozen(platform, platform.deployCaller(), "youngest"))
                .as("takeover before Hazelcast's wait of 5 s for the caller could have ended")
                .isLessThan(LEASE.plusSeconds(5));
        }
    }

    private Duration killWhileFrozen(TenantDeployment platform, Instance caller, String age) throws Exception {
        platform.awaitReady(List.of(caller));
        platform.warmUp(Mix.WRITES_AND_TRANSACTIONS);
        platform.balancer.remove(caller);
        Trial.hold(Duration.ofSeconds(1));
        caller.jvm().pause();
        Trial.hold(Duration.ofSeconds(1));
        return kill(platform, "kill -9 beside a frozen " + age + " caller", platform.workers.getFirst(), AFTER_KILL);
    }

    @Tag("long")
    @Tag("weekly")
    @Test
    void twelveMembersAreQuietAndDoNotWaitForAPausedOne() throws Exception {
        try (TenantDeployment platform = small("twelve", 12)) {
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
    @Tag("weekly")
    @Test
    void successorsOfAWholeClusterAreReadyBeforeTheOutageTimeout() throws Exception {
        Duration outage = Duration.ofMinutes(2);
        try (TenantDeployment platform = small("successors", 5)) {
            long begin = System.nanoTime();
            List<Instance> old = platform.deploy(2);
            Duration startup = since(begin);
            platform.warmUp(Mix.WRITES_AND_TRANSACTIONS);
            platform.load.expectFailures();
            Set<String> lost = Set.of(memberId(old.getFirst()), memberId(old.getLast()));
            long fault = System.nanoTime();
            Outcome outcome = platform.measure("both members replaced at new addresses", () -> {
                platform.vanish(old.getFirst());
                platform.vanish(old.getLast());
                List<Instance> successors = platform.deploy(2);
                Timings.report("successors of a cluster: ready", since(fault), startup.plusSeconds(10));
                // Once the outage timeout has passed, these calls would succeed.
                successors.forEach((successor) -> assertCallIsRejected(platform, successor));
                Instance caller = platform.deployCaller();
                platform.awaitReady(List.of(caller));
                assertCallIsRejected(platform, caller);
                // The wait for a stable cluster is no longer than the outage timeout.
                Trial.hold(outage.minus(since(fault)));
            });
            Timings.report("successors of a cluster: takeover", outcome.takeover(fault, lost),
                    outage.plus(startup).plusSeconds(15));
            assertSafe(outcome);
        }
    }

    private void assertCallIsRejected(TenantDeployment platform, Instance instance) {
        // The first call loads classes.
        platform.load.call(instance, "/tenants/tenant-0/increment");
        Result call = platform.load.call(instance, "/tenants/tenant-1/increment");
        Timings.report("successors of a cluster: rejection by instance " + instance.place(),
                Duration.ofMillis(call.millis()), Duration.ofSeconds(1));
        this.softly.assertThat(call.failure().orElse("succeeded")).startsWith(TenantInstance.RETRYABLE);
        this.softly.assertThat(call.millis())
            .as("milliseconds until the call failed")
            .isLessThan(TenantLoad.DEFAULT_TIMEOUT.toMillis());
    }

    /** The lease is so long that a slow machine does not outlast it by accident. */
    @Tag("long")
    @Test
    void aTakeoverWaitsForTheLeaseOfAKilledMember() throws Exception {
        Duration lease = Duration.ofSeconds(5);
        try (TenantDeployment platform = small("kill-lease", 2, "processhub.lease-duration=" + lease,
                "processhub.cluster.silence-timeout=30s")) {
            Instance worker = start(platform, 2, Mix.NONE).getFirst();
            takeOver(platform, "kill -9 with a lease of 5 s", worker, () -> platform.kill(worker), lease,
                    lease.multipliedBy(2));
        }
    }

    @Tag("long")
    @Test
    void aKilledMemberIsReplacedBeforeTheSilenceTimeout() throws Exception {
        killTwoOfThree("kill", AFTER_KILL, (_) -> {
        });
    }

    @Tag("long")
    @Tag("weekly")
    @Test
    void onHalfACoreAKilledMemberIsReplacedBeforeTheSilenceTimeout() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("kill-half-core", 3)) {
            platform.useTrainedJvms();
            platform.limitCpu(0.5);
            Instance oldest = platform.deploy(1).getFirst();
            start(platform, 2, Mix.WRITES_AND_TRANSACTIONS);
            kill(platform, "kill -9 on half a core", oldest, Duration.ofSeconds(4));
        }
    }

    /** The JVMs are fresh, and the takeover overlaps with Hazelcast's repartitioning. */
    @Tag("long")
    @Tag("weekly")
    @Test
    void aThousandRangesAreTakenOverBeforeTheSilenceTimeout() throws Exception {
        killTwoOfThree("kill-ranges", Duration.ofSeconds(3), TenantDeployment::startAllRanges);
    }

    private void killTwoOfThree(String name, Duration expected, Consumer<TenantDeployment> preparation)
            throws Exception {
        try (TenantDeployment platform = new TenantDeployment(name, 3)) {
            Instance oldest = platform.deploy(1).getFirst();
            Instance younger = start(platform, 2, Mix.WRITES_AND_TRANSACTIONS).getLast();
            preparation.accept(platform);
            kill(platform, name + ", the oldest of three", oldest, expected);
            kill(platform, name + ", one of two", younger, expected);
        }
    }

    @Tag("long")
    @Test
    void aVanishedMachineIsEvictedAfterTheSilenceTimeout() throws Exception {
        try (TenantDeployment platform = small("vanish", 3)) {
            Instance oldest = platform.deploy(1).getFirst();
            Instance younger = start(platform, 2, Mix.WRITES_AND_TRANSACTIONS).getLast();
            vanish(platform, "the oldest of three vanishes", oldest);
            vanish(platform, "one of two vanishes", younger);
        }
    }

    /**
     * To cover both address orders, each member in turn is paused, and loses the
     * database.
     */
    @Tag("long")
    @Test
    void anEvictedMemberRejoinsWithoutHazelcastsPeriodicSearch() throws Exception {
        try (TenantDeployment platform = small("rejoin", 2, "tenants.rare-merges=true")) {
            platform.deploy(1);
            start(platform, 1, Mix.WRITES_AND_TRANSACTIONS);
            List<Instance> workers = platform.workers;
            for (Instance paused : workers) {
                int logged = paused.jvm().log().length();
                assertRejoins(platform, "pause of instance " + paused.place() + " for 20 s",
                        workers.stream().filter((other) -> other != paused).toList(), paused.jvm()::pause,
                        paused.jvm()::resume);
                this.softly.assertThat(
                        paused.jvm().log().substring(logged).lines().filter((line) -> line.contains("did not run for")))
                    .as("log lines about the pause")
                    .hasSize(1);
            }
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
        platform.load.expectFailures();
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
        Timings.report(title + ": rejoin", rejoined.get(), Duration.ofSeconds(3));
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

    /** Create a deployment whose JVMs start quickly. */
    private static TenantDeployment small(String name, int addresses, String... options) throws IOException {
        TenantDeployment platform = new TenantDeployment(name, addresses, options);
        platform.useSmallJvms();
        return platform;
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

    /** Kill a worker, and assert that its closed connections caused the takeover. */
    private Duration kill(TenantDeployment platform, String title, Instance worker, Duration expected)
            throws Exception {
        String member = memberId(worker);
        Duration takeover = takeOver(platform, title, worker, () -> platform.kill(worker), LEASE, expected);
        this.softly.assertThat(platform.evictedForSilence(member)).as("%s: evicted for silence", title).isFalse();
        this.softly.assertThat(takeover).as("%s: takeover", title).isLessThan(SILENCE_TIMEOUT);
        return takeover;
    }

    /** Remove a machine, and assert that the hub acted before Hazelcast's timeout. */
    private void vanish(TenantDeployment platform, String title, Instance worker) throws Exception {
        String member = memberId(worker);
        takeOver(platform, title, worker, () -> platform.vanish(worker), SILENCE_TIMEOUT, FaultSuite.PRESET_TAKEOVER);
        this.softly.assertThat(platform.evictedForSilence(member)).as("%s: evicted for silence", title).isTrue();
    }

    /** Return the time until all tenants ran again. None may move too early. */
    private Duration takeOver(TenantDeployment platform, String title, Instance worker, Disturbance fault,
            Duration earliest, Duration expected) throws Exception {
        platform.load.expectFailures();
        String member = memberId(worker);
        long begin = System.nanoTime();
        Outcome outcome = platform.measure(title, fault);
        Duration takeover = outcome.takeover(begin, Set.of(member));
        Timings.report(title + ": takeover", takeover, expected);
        assertSafe(outcome);
        this.softly.assertThat(outcome.firstTakeover(begin, member))
            .as("%s: first takeover", title)
            .isGreaterThanOrEqualTo(earliest);
        return takeover;
    }

    private void assertSafe(Outcome outcome) {
        this.softly.assertThat(outcome.verdict().overlaps()).as("%s: overlaps", outcome.title()).isEmpty();
        this.softly.assertThat(outcome.recovered()).as("%s: stable again", outcome.title()).isTrue();
    }

    private void assertHarmless(Outcome outcome) {
        outcome.reportSlowestCall();
        assertSafe(outcome);
        this.softly.assertThat(outcome.failures().size()).as("%s: failed calls", outcome.title()).isZero();
        this.softly.assertThat(outcome.verdict().starts().size()).as("%s: restarts", outcome.title()).isZero();
    }

    private void assertSlowButWorking(Outcome outcome) {
        assertSafe(outcome);
        this.softly.assertThat(outcome.failures().size())
            .as("%s: failed calls", outcome.title())
            .isLessThanOrEqualTo(outcome.calls().size() * 2 / 100);
        outcome.reportSlowestCall();
        Timings.report(outcome.title() + ": longest gap", Duration.ofMillis(outcome.verdict().gap()),
                Duration.ofSeconds(8));
    }

    private void assertUndisturbed(Outcome outcome, Set<String> tenants) {
        Verdict verdict = outcome.verdict(tenants);
        Timings.report(outcome.title() + ": longest gap on other members", Duration.ofMillis(verdict.gap()),
                Duration.ofSeconds(1));
        this.softly.assertThat(verdict.starts().size())
            .as("%s: restarts of the others' tenants", outcome.title())
            .isZero();
        this.softly.assertThat(verdict.gap())
            .as("%s: longest gap of the others' tenants in ms", outcome.title())
            .isLessThan(WAITED.toMillis());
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
