package io.processhub.sample;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.processhub.sample.SampleCluster.Node;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.sample.AwaitDefaults.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Pauses and kills member JVMs that use PostgreSQL as their arbiter. */
@Tag("long")
class ArbiterIT {

    @AutoClose
    private final PostgresServer postgres = PostgresServer.startWithSettableClockOrSkip();

    @AutoClose
    private final Target target = new Target();

    /** The outage time is longer than any test waits. */
    @AutoClose
    private final SampleCluster cluster = new SampleCluster("arbiter",
            "--processhub.partition-tolerance.strategy=database",
            "--processhub.partition-tolerance.database.outage=10m", "--processhub.durability.initialize-schema=always",
            "--sample.database=" + this.postgres.url(), SampleCluster.HEARTBEAT_TIMEOUT, SampleCluster.LEASE_DURATION);

    private Set<String> monitors = Set.of();

    ArbiterIT() throws IOException {
    }

    @Test
    void theSurvivorKeepsItsChildrenAfterTheDatabaseClockSteppedBack() throws Exception {
        List<Node> nodes = start(2);
        Set<String> moving = this.target.calls().calledBy(nodes.getFirst().id());
        this.postgres.setClockOffset(Duration.ofSeconds(-30));
        long since = System.nanoTime();
        nodes.getFirst().jvm().kill();
        awaitAllOn(nodes.getLast(), since, "a clock step and a kill");
        assertThat(startsSince(since)).hasSameSizeAs(moving);
    }

    @Test
    void aPausedMemberTakesOverWhenTheOtherIsKilledJustBeforeItResumes() throws Exception {
        List<Node> nodes = start(2);
        SampleJvm other = nodes.getLast().jvm();
        int logged = other.log().length();
        nodes.getFirst().jvm().pause();
        Trial.hold(Duration.ofMillis(1400));
        await().until(() -> other.log().substring(logged).contains("with a quorum of 1."));
        other.kill();
        nodes.getFirst().jvm().resume();
        awaitAllOn(nodes.getFirst(), System.nanoTime(), "a pause and a kill");
    }

    @Test
    void repeatedShortPausesRestartNoChild() throws Exception {
        List<Node> nodes = start(3);
        long since = System.nanoTime();
        List<Callable<Integer>> throttles = new ArrayList<>();
        for (Node node : nodes) {
            // fixed seeds, because real time varies the pauses anyway
            Random random = new Random(throttles.size());
            throttles.add(() -> throttle(node.jvm(), random, since + Duration.ofSeconds(20).toNanos()));
        }
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Integer> pauses : threads.invokeAll(throttles)) {
                assertThat(pauses.get()).isPositive();
            }
        }
        QuorumIT.assertNeverTwoAtOnce(this.target, this.monitors);
        assertThat(startsSince(since)).isEmpty();
    }

    private static int throttle(SampleJvm jvm, Random random, long end) throws IOException {
        int pauses = 0;
        for (; System.nanoTime() - end < 0; pauses++) {
            jvm.pause();
            Trial.hold(Duration.ofMillis(random.nextInt(200, 700)));
            jvm.resume();
            Trial.hold(Duration.ofMillis(random.nextInt(100, 500)));
        }
        return pauses;
    }

    private List<Node> start(int members) throws IOException {
        List<Node> nodes = this.cluster.start(members);
        this.monitors = QuorumIT.importMonitors(nodes.getFirst(), this.target.url("/"), 30);
        QuorumIT.awaitSpread(this.cluster, this.monitors, members);
        await().until(() -> this.cluster.agreesWith(this.target.calls().callers()));
        return nodes;
    }

    private void awaitAllOn(Node node, long since, String fault) {
        await().until(() -> this.target.callsAfter(since).calledBy(node.id()).equals(this.monitors));
        System.out.printf("All children ran again %d ms after %s%n",
                Duration.ofNanos(System.nanoTime() - since).toMillis(), fault);
        QuorumIT.assertNeverTwoAtOnce(this.target, this.monitors);
    }

    private List<String> startsSince(long since) {
        return Verdict
            .of(this.target.calls(), this.monitors, QuorumIT.INTERVAL, new Verdict.Span(since, System.nanoTime()))
            .starts();
    }

}
