package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.Role;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication;
import io.processhub.support.ChaosHubs;
import io.processhub.support.ClientWorkload;
import io.processhub.support.LongRun;
import io.processhub.support.Seeds;
import io.processhub.support.TestApplications;
import io.processhub.support.TestHubs.TestMember;
import io.processhub.support.Timings;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Checks the invariants that must hold whenever a hub has settled. Members pause, crash,
 * leave and rejoin about once per second while children are started, called, checkpointed
 * and stopped. {@code .ci/soak} runs each case for an hour. Use {@code
 * -Dprocesshub.seed=42} to select the sequence of events.
 */
@Tag("supervision")
@Tag("cluster")
@Tag("quorum")
@Tag("long")
class SoakClusterTest {

    private static final Logger log = LoggerFactory.getLogger(SoakClusterTest.class);

    private static final Duration FAULT_DURATION = Duration
        .ofSeconds(Long.getLong("processhub.unrest-seconds", LongRun.size(10, 300)));

    /** How long faults are injected between two checks of the invariants. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private static final Duration EXPECTED_RECOVERY = Duration.ofSeconds(30);

    private static final int FEWEST = 4;

    private static final int MOST = 5;

    private static final int CHILDREN = 100;

    private final Random random = new Random(Seeds.one());

    private final ScheduledExecutorService clock = Executors.newScheduledThreadPool(2);

    private final ClientWorkload workload = new ClientWorkload();

    private final List<CompletableFuture<?>> open = new ArrayList<>();

    private final Map<String, Integer> events = new TreeMap<>();

    /** The duration of each recovery. */
    private final List<Duration> recoveries = new ArrayList<>();

    @ParameterizedTest
    @MethodSource
    void everyChildRespondsOnceClusterHasSettled(RedundancyStrategy redundancy, PartitionToleranceStrategy tolerance)
            throws Exception {
        try (ChaosHubs hubs = new ChaosHubs(redundancy, tolerance); this.clock) {
            begin(hubs, this.workload);
            Random callers = new Random(this.random.nextLong());
            var calls = this.clock.scheduleWithFixedDelay(() -> this.workload.call(any(hubs, callers).template), 0,
                    ClientWorkload.BETWEEN_CALLS.toMillis(), TimeUnit.MILLISECONDS);
            long end = System.nanoTime() + FAULT_DURATION.toNanos();
            // Extend a short run if no child has moved to another member yet.
            while (System.nanoTime() - end < 0 || (hubs.counts().comparisons() == 0 && this.recoveries.size() < 10)) {
                injectFaults(hubs);
                awaitRecovery(hubs, redundancy);
            }
            assertThat(hubs.counts().comparisons()).as("states that were compared on another member").isPositive();
            assertThat(calls.cancel(false)).as("children were called until the end").isTrue();
            this.recoveries.sort(null);
            Timings.report("Longest recovery in a soak test", this.recoveries.getLast(), EXPECTED_RECOVERY);
            // Print with a single call, because other clusters log concurrently.
            System.out.println(String.format(
                    "Figures of %s, %s: %s, %d answers, %d states compared, %d looks, well after %d ms (median), %d ms at most",
                    tolerance, redundancy, this.events, this.workload.successfulCalls(), hubs.counts().comparisons(),
                    this.recoveries.size(), this.recoveries.get(this.recoveries.size() / 2).toMillis(),
                    this.recoveries.getLast().toMillis()));
        }
    }

    static Stream<Arguments> everyChildRespondsOnceClusterHasSettled() {
        Replication standby = new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE,
                Replication.Signal.NONE);
        MajorityQuorum majority = new MajorityQuorum(MOST, true);
        return Stream.of(arguments(new Singularity(), majority), arguments(standby, new Divergence()),
                arguments(new Singularity(), new Divergence()), arguments(standby, majority),
                arguments(new Singularity(), new StaticQuorum(3, false)),
                arguments(standby, new StaticQuorum(3, false)));
    }

    /** Start the cluster. Parallel cases take turns because the JVM has not warmed up. */
    private static synchronized void begin(ChaosHubs hubs, ClientWorkload customers) throws InterruptedException {
        hubs.join(MOST);
        hubs.awaitVotes();
        customers.start(hubs.members().getFirst().template, CHILDREN, TestApplications.LONG).join().orThrow();
    }

    private TestMember any(ChaosHubs hubs) {
        return any(hubs, this.random);
    }

    private static TestMember any(ChaosHubs hubs, Random random) {
        List<TestMember> members = List.copyOf(hubs.members());
        return members.get(random.nextInt(members.size()));
    }

    private TestMember note(String event, TestMember member) {
        log.info("{} of {}", event, member.id());
        this.events.merge(event, 1, Integer::sum);
        return member;
    }

    private void injectFaults(ChaosHubs hubs) throws Exception {
        long end = System.nanoTime() + CHECK_INTERVAL.toNanos();
        while (System.nanoTime() - end < 0) {
            this.clock.schedule(() -> {
            }, this.random.nextInt(1000), TimeUnit.MILLISECONDS).get();
            act(hubs);
        }
        CompletableFuture.allOf(this.open.toArray(CompletableFuture[]::new)).join();
        this.open.clear();
        while (hubs.members().size() < MOST) {
            note("join", hubs.join());
        }
    }

    private void act(ChaosHubs hubs) throws InterruptedException {
        this.open.add(this.workload.startAndStop(any(hubs).template, this.random, 3));
        if (this.random.nextInt(6) < 4) {
            TestMember member = note("pause", any(hubs));
            CompletableFuture<Void> over = pause(member, pauseMillis());
            int again = this.random.nextBoolean() ? pauseMillis() : 0;
            // Pause again shortly after the member has resumed.
            Executor soon = (task) -> this.clock.schedule(task, 40, TimeUnit.MILLISECONDS);
            this.open.add((again > 0) ? over.thenComposeAsync((none) -> pause(member, again), soon) : over);
        }
        else if (hubs.members().size() <= FEWEST) {
            note("join", hubs.join());
        }
        // Alternate kills and leaves, so that even a short run has both.
        else if (this.events.getOrDefault("kill", 0) <= this.events.getOrDefault("leave", 0)) {
            hubs.kill(note("kill", any(hubs)));
        }
        else {
            this.open.add(hubs.leaveAsync(note("leave", any(hubs))));
        }
    }

    private int pauseMillis() {
        return 200 + this.random.nextInt(2000);
    }

    private CompletableFuture<Void> pause(TestMember member, int millis) {
        CompletableFuture<Void> over = member.pause.begin();
        this.clock.schedule(() -> over.complete(null), millis, TimeUnit.MILLISECONDS);
        return over;
    }

    private void awaitRecovery(ChaosHubs hubs, RedundancyStrategy redundancy) {
        long begin = System.nanoTime();
        try {
            await().untilAsserted(() -> assertInvariants(hubs, redundancy));
        }
        catch (ConditionTimeoutException ex) {
            // Thread timing is not reproducible, so capture as much as possible now.
            String known = ex.getMessage() + hubs.describe(String.valueOf(ex.getMessage()));
            // Log immediately, because the test report is written only after all cases.
            log.error("not well: {}", known);
            throw new AssertionError(known, ex);
        }
        this.recoveries.add(Duration.ofNanos(System.nanoTime() - begin));
        log.info("all is well around {} after {}", hubs.members().getFirst().id(), this.recoveries.getLast());
    }

    private void assertInvariants(ChaosHubs hubs, RedundancyStrategy redundancy) {
        List<TestMember> members = hubs.members();
        assertThat(hubs.haveAllVotes()).as("all members vote").isTrue();
        Map<ChildKey, ChildRecord> rows = new TreeMap<>();
        members.getFirst().template.children().forEach((row) -> rows.put(row.key(), row));
        Set<String> known = new TreeSet<>();
        rows.keySet().forEach((key) -> known.add(key.value()));
        assertThat(without(this.workload.running(), known)).as("started children missing from the registry").isEmpty();
        assertThat(known.stream().filter(this.workload.absent()::contains)).as("stopped children still in the registry")
            .isEmpty();
        Map<ChildKey, List<Role>> roles = new TreeMap<>();
        members.forEach((member) -> member.workers.running()
            .forEach((key, child) -> roles.computeIfAbsent(key, (k) -> new ArrayList<>()).add(child.role())));
        assertThat(without(roles.keySet(), rows.keySet())).as("running children missing from the registry").isEmpty();
        List<Role> due = new ArrayList<>(List.of(Role.ACTIVE));
        due.addAll(Collections.nCopies(Math.min(redundancy.copies(members.size()), members.size()) - 1, Role.PASSIVE));
        Map<ChildKey, List<Role>> odd = new TreeMap<>();
        rows.keySet().forEach((key) -> odd.put(key, roles.getOrDefault(key, List.of()).stream().sorted().toList()));
        odd.values().removeIf(due::equals);
        assertThat(odd).as("children without exactly one active replica and the expected standbys").isEmpty();
        Map<String, Long> counts = this.workload.counts(any(hubs).template, known, Duration.ofSeconds(2));
        assertThat(without(known, counts.keySet())).as("children that do not respond").isEmpty();
        // Check this last, because lost state is detected only when a child is called.
        assertThat(hubs.counts().violations()).isEmpty();
    }

    private static <T> Set<T> without(Set<T> all, Set<T> some) {
        Set<T> rest = new TreeSet<>(all);
        rest.removeAll(some);
        return rest;
    }

}
