package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.processhub.sample.SampleCluster.Node;
import io.processhub.support.PostgresServer;
import io.processhub.support.Prerequisites;
import io.processhub.support.TestJvm;
import io.processhub.support.Timings;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Pauses and kills member JVMs that use PostgreSQL as their arbiter. */
@Tag("quorum")
@Tag("database")
@Tag("long")
class ArbiterIT {

    private static final Duration INTERVAL = Duration.ofMillis(200);

    /** The offset of the database's clock, in a file that the server's user can read. */
    private final Path clock = Path.of(System.getProperty("java.io.tmpdir"), "processhub-clock-" + UUID.randomUUID());

    @AutoClose
    private final PostgresServer postgres = startWithSettableClock();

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

    /**
     * Use this server only in short tests: libfaketime allocates memory in signal
     * handlers, which can crash it.
     */
    private PostgresServer startWithSettableClock() throws IOException {
        String library = Shell.run(List.of("ls /usr/lib/*/faketime/libfaketime.so.1 | tail -1")).strip();
        Prerequisites.require(library.startsWith("/"), "requires the Debian package faketime");
        setClockOffset(0);
        this.clock.toFile().deleteOnExit();
        return PostgresServer.startOrSkip("127.0.0.1", "LD_PRELOAD=" + library, "FAKETIME_TIMESTAMP_FILE=" + this.clock,
                "FAKETIME_NO_CACHE=1", "DONT_FAKE_MONOTONIC=1");
    }

    private void setClockOffset(int seconds) throws IOException {
        Path next = Files.writeString(Path.of(this.clock + ".next"), "%+d%n".formatted(seconds));
        Files.move(next, this.clock, StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void theSurvivorKeepsItsChildrenAfterTheDatabaseClockSteppedBack() throws Exception {
        List<Node> nodes = start(2);
        Set<String> moving = this.target.calls().calledBy(nodes.getFirst().id());
        setClockOffset(-30);
        await().until(() -> this.postgres.jdbc()
            .queryForObject("select extract(epoch from now())::bigint",
                    Long.class) < Instant.now().getEpochSecond() - 25);
        long since = System.nanoTime();
        nodes.getFirst().jvm().kill();
        awaitAllOn(nodes.getLast(), since, "a clock step and a kill");
        assertThat(startsSince(since)).hasSameSizeAs(moving);
    }

    @Test
    void aPausedMemberTakesOverWhenTheOtherIsKilledJustBeforeItResumes() throws Exception {
        List<Node> nodes = start(2);
        TestJvm other = nodes.getLast().jvm();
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
        Verdict.assertNeverTwoAtOnce(this.target, this.monitors);
        assertThat(startsSince(since)).isEmpty();
    }

    private static int throttle(TestJvm jvm, Random random, long end) throws IOException {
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
        this.monitors = this.cluster.startMonitors("/monitors", this.target, 30, INTERVAL);
        await().until(() -> this.cluster.agreesWith(this.target.calls().callers()));
        return nodes;
    }

    private void awaitAllOn(Node node, long since, String fault) {
        await().until(() -> this.target.callsAfter(since).calledBy(node.id()).equals(this.monitors));
        Timings.report(fault + ": takeover", Duration.ofNanos(System.nanoTime() - since), Duration.ofSeconds(8));
        Verdict.assertNeverTwoAtOnce(this.target, this.monitors);
    }

    private List<String> startsSince(long since) {
        return Verdict.of(this.target, this.monitors, INTERVAL, since).starts();
    }

}
