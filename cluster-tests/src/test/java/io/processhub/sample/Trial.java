package io.processhub.sample;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.processhub.sample.Links.BlockMode;
import io.processhub.sample.Links.Route;
import io.processhub.sample.Verdict.Span;
import io.processhub.support.TestJvm;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * One run of a fault, from a healthy cluster until the cluster has recovered. Members are
 * identified by their age at the start of the run, with 0 as the oldest.
 */
final class Trial {

    /** How long to wait for a step before it counts as never happening. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    final FaultCluster cluster;

    private final List<Integer> places;

    private final long begin = System.nanoTime();

    private final long errors;

    private final Set<String> earlierLog;

    private long faultStart = this.begin;

    private long healed = this.begin;

    private long takenOver = -1;

    private long silent = -1;

    Trial(FaultCluster cluster) {
        this.cluster = cluster;
        this.places = cluster.oldestFirst();
        this.errors = cluster.errors();
        this.earlierLog = cluster.log().collect(Collectors.toSet());
    }

    /** An action on a single member. */
    interface Action {

        void perform(TestJvm jvm) throws Exception;

    }

    List<Integer> places(Collection<Integer> ages) {
        return ages.stream().map(this.places::get).toList();
    }

    /** Apply an action to the given members in quick succession. */
    void each(List<Integer> ages, Action action) throws Exception {
        List<TestJvm> jvms = places(ages).stream().map(this.cluster::jvm).toList();
        this.faultStart = System.nanoTime();
        for (TestJvm jvm : jvms) {
            action.perform(jvm);
        }
        this.healed = System.nanoTime();
    }

    /** Kill the given members simultaneously. */
    void kill(List<Integer> ages) throws IOException {
        this.faultStart = System.nanoTime();
        TestJvm.kill(places(ages).stream().map(this.cluster::jvm).toList());
        this.healed = System.nanoTime();
    }

    /**
     * Wait for the given members to exit, and then start their replacements concurrently.
     */
    void replace(List<Integer> ages) throws Exception {
        for (int place : places(ages)) {
            this.cluster.jvm(place).exitCode();
        }
        this.cluster.start(places(ages));
        this.healed = System.nanoTime();
    }

    /** Assert that no timeout was needed, because the members' connections closed. */
    void assertNotRemovedForSilence(List<Integer> ages) {
        for (int place : places(ages)) {
            String evicted = this.cluster.node(place).id() + FaultCluster.SILENT;
            String suspected = "Suspecting Member [" + Net.address(place) + "]";
            assertThat(this.cluster.log()
                .filter((line) -> !this.earlierLog.contains(line))
                .filter((line) -> line.contains(evicted)
                        || (line.contains(suspected) && line.contains("has not sent any heartbeats"))))
                .as("timeouts of a killed member")
                .isEmpty();
        }
    }

    void split(BlockMode refusal, List<List<Integer>> groups) throws IOException {
        cut(refusal, Route.between(groups.stream().map(this::places).toList()));
    }

    void cut(BlockMode refusal, Set<Route> ways) throws IOException {
        this.cluster.links.cut(ways, refusal);
        this.faultStart = System.nanoTime();
    }

    /** Verify that the network fault affected some packets, and then remove it. */
    void heal() throws IOException {
        assertThat(this.cluster.links.hits()).as("packets affected by the fault").isPositive();
        this.cluster.links.heal();
        this.healed = System.nanoTime();
    }

    /** Wait for the given time. */
    static void hold(Duration time) {
        hold(System.nanoTime(), time);
    }

    /** Wait until the fault has lasted for the given time. */
    void holdUntil(Duration time) {
        hold(this.faultStart, time);
    }

    private static void hold(long begin, Duration time) {
        await(time.plus(TIMEOUT)).pollInterval(Duration.ofMillis(10))
            .until(() -> System.nanoTime() - begin >= time.toNanos());
    }

    /**
     * Wait until the given members run every monitor. A timeout is recorded, not thrown.
     */
    void awaitTakeover(List<Integer> ages) {
        Set<String> ids = this.cluster.ids(places(ages));
        try {
            await(TIMEOUT).until(() -> called(ids).equals(this.cluster.monitors));
            this.takenOver = this.cluster.monitors.stream()
                .mapToLong((monitor) -> firstCall(monitor, ids))
                .max()
                .orElseThrow();
        }
        catch (ConditionTimeoutException ex) {
            this.takenOver = Long.MAX_VALUE;
        }
    }

    /** Wait until one of the given groups runs every monitor, and return it. */
    List<Integer> awaitWinner(List<List<Integer>> groups) {
        await(TIMEOUT).until(() -> groups.stream().anyMatch(this::callsAll));
        List<Integer> winner = groups.stream().filter(this::callsAll).findFirst().orElseThrow();
        awaitTakeover(winner);
        return winner;
    }

    private boolean callsAll(List<Integer> ages) {
        return called(this.cluster.ids(places(ages))).equals(this.cluster.monitors);
    }

    /**
     * Return the monitors that have made a call from the given members since the fault.
     */
    private Set<String> called(Set<String> ids) {
        return this.cluster.target.callsAfter(this.faultStart)
            .byChild()
            .entrySet()
            .stream()
            .filter((calls) -> calls.getValue().stream().anyMatch((call) -> ids.contains(call.member())))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    }

    /**
     * Return the time from the fault to the monitor's first call from the given members.
     */
    private long firstCall(String monitor, Set<String> ids) {
        return this.cluster.target.callsAfter(this.faultStart)
            .byChild()
            .getOrDefault(monitor, List.of())
            .stream()
            .filter((call) -> ids.contains(call.member()))
            .mapToLong(Target.Call::nanos)
            .findFirst()
            .orElseThrow() - this.faultStart;
    }

    /**
     * Record how long after the fault {@code isActive()} last returned {@code true} on
     * the given members. Must be called before the fault ends.
     */
    void noteSilence(List<Integer> ages) {
        Set<String> ids = this.cluster.ids(places(ages));
        long last = this.cluster.target.callsAfter(this.faultStart)
            .byChild()
            .values()
            .stream()
            .flatMap(List::stream)
            .filter((call) -> ids.contains(call.member()))
            .mapToLong(Target.Call::asked)
            .max()
            .orElse(this.faultStart);
        this.silent = Math.max(0, last - this.faultStart);
    }

    /**
     * Under a quorum strategy, assert that the given members reject starts and stops with
     * a reason. Waits, because their monitors may be taken over just before they report
     * the loss of quorum.
     */
    void assertRejected(List<Integer> ages) {
        if (this.cluster.needsQuorum()) {
            String monitor = this.cluster.monitors.iterator().next();
            // Requests wait until the member learns of its eviction. That can follow the
            // takeover if only the other members' connections have been closed.
            places(ages).forEach((place) -> await(TIMEOUT)
                .until(() -> this.cluster.node(place).api().get("/actuator/health").status() == 503));
            places(ages).forEach((place) -> NoQuorumAssertions.assertAllOf(this.cluster.node(place).api(), monitor));
        }
    }

    /** Wait for the cluster to recover, and then evaluate the recorded calls. */
    FaultReport end(String strategy, Fault fault, StateCheck states) {
        boolean whole = true;
        try {
            await(TIMEOUT).ignoreExceptions().until(this.cluster::isHealthy);
        }
        catch (ConditionTimeoutException ex) {
            whole = false;
            System.out.print(this.cluster.endings());
        }
        long end = System.nanoTime();
        awaitCalls(end);
        Verdict verdict = Verdict.of(this.cluster.target.calls(), this.cluster.monitors, FaultCluster.INTERVAL,
                new Span(this.begin, end));
        return new FaultReport(strategy, fault, verdict, states.end(fault.stateLoss()), this.silent, this.takenOver,
                whole ? end - this.healed : Long.MAX_VALUE, end - this.begin, this.cluster.errors() - this.errors);
    }

    /**
     * Wait for a call from every monitor, so that a moving monitor does not count as
     * lost.
     */
    private void awaitCalls(long since) {
        try {
            await(TIMEOUT).until(() -> this.cluster.target.callsAfter(since).children().equals(this.cluster.monitors));
        }
        catch (ConditionTimeoutException ex) {
            Set<String> lost = new TreeSet<>(this.cluster.monitors);
            lost.removeAll(this.cluster.target.callsAfter(since).children());
            System.out.println(this.cluster.report(lost));
        }
    }

    private static ConditionFactory await(Duration longest) {
        return Awaitility.await().atMost(longest).pollInterval(Duration.ofMillis(100));
    }

}
