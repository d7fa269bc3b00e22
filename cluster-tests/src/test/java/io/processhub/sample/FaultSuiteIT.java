package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.processhub.support.Timings;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects one fault after another into a cluster of five JVMs in network namespaces. The
 * results are judged from outside the cluster, by the calls that the monitors' target
 * server records. Requires root and the Debian packages iproute2 and nftables. {@code
 * -Dfaults.strategies} and {@code -Dfaults.form} select what runs.
 */
@Tag("quorum")
@Tag("state")
@Tag("cluster")
@Tag("root")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class FaultSuiteIT {

    private static final Duration LEASE = Duration.ofSeconds(1);

    private static final Path TABLE = Path.of("target", "faults.md");

    private static @Nullable Net net;

    private static @Nullable FaultCluster cluster;

    private static String clusterStrategy = "";

    @BeforeAll
    static void makeTheNetwork() throws IOException {
        write("The fault suite did not run: it needs root, iproute2, nftables and network namespaces.\n");
        net = Net.createOrSkip(FaultCluster.SIZE);
        write(FaultReport.HEAD);
    }

    static Stream<Arguments> trials() {
        boolean isBrief = !System.getProperty("faults.form", "brief").equals("full");
        Pattern only = Pattern.compile(System.getProperty("faults.only", ""));
        List<String> strategies = List.of(System.getProperty("faults.strategies", FaultSuite.DIVERGENCE).split(","));
        return strategies.stream()
            .flatMap((strategy) -> FaultSuite.faults(strategy, isBrief)
                .stream()
                .filter((fault) -> only.matcher(fault.title()).find())
                .map((fault) -> Arguments.of(strategy, fault)));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("trials")
    void monitorsNeverOverlapAndAllRecover(String strategy, Fault fault) throws Exception {
        FaultReport report = runScenario(strategy, fault);
        System.out.print(report.details());
        SoftAssertions softly = new SoftAssertions();
        assertRecovered(softly, report);
        softly.assertThat(report.states().violations(fault.stateLoss()))
            .as("states lost or older: %s", report.states())
            .isEmpty();
        if (strategy.equals(FaultSuite.DIVERGENCE)) {
            assertOverlapsAreDetected(softly, report);
        }
        else {
            assertOneAtATime(softly, report);
            reportTimes(report);
        }
        boolean passed = softly.errorsCollected().isEmpty();
        write((passed ? "| passed " : "| FAILED ") + report.row(), StandardOpenOption.APPEND);
        if (!passed) {
            stop();
        }
        softly.assertAll();
    }

    /**
     * Run a scenario. If it aborts, discard the cluster, because its state is unknown.
     */
    private static FaultReport runScenario(String strategy, Fault fault) throws Exception {
        try {
            FaultCluster whole = healthyCluster(strategy);
            StateCheck states = StateCheck.begin(whole);
            Trial trial = new Trial(whole);
            fault.script().run(trial);
            return trial.end(strategy, fault, states);
        }
        catch (Exception | Error ex) {
            stop();
            write(FaultReport.abortedRow(strategy, fault), StandardOpenOption.APPEND);
            throw ex;
        }
    }

    private static void assertRecovered(SoftAssertions softly, FaultReport report) {
        softly.assertThat(report.verdict().lost()).as("lost").isEmpty();
        softly.assertThat(report.converged()).as("recovered").isNotEqualTo(Long.MAX_VALUE);
        softly.assertThat(report.takenOver()).as("taken over").isNotEqualTo(Long.MAX_VALUE);
        if (report.fault().traits().isHarmless()) {
            softly.assertThat(report.verdict().starts()).as("moved or restarted").isEmpty();
        }
    }

    /**
     * Assert that the suite detects the overlaps that a quorum strategy would prevent.
     */
    private static void assertOverlapsAreDetected(SoftAssertions softly, FaultReport report) {
        if (report.fault().traits().isSplit() && report.silent() > 0) {
            softly.assertThat(report.verdict().overlaps()).as("overlaps").isNotEmpty();
        }
    }

    private static void assertOneAtATime(SoftAssertions softly, FaultReport report) {
        softly.assertThat(report.verdict().overlaps()).as("overlaps").isEmpty();
        // A lease ends on time on any machine. With the preset, a member that reaches the
        // database renews it until the others have evicted that member.
        if (!report.strategy().equals(FaultSuite.PRESET)) {
            softly.assertThat(Duration.ofNanos(report.silent()))
                .as("silent after")
                .isLessThanOrEqualTo(LEASE.multipliedBy(12).dividedBy(10));
        }
    }

    private static void reportTimes(FaultReport report) {
        String title = report.strategy() + ", " + report.fault();
        if (report.verdict().late() > 0) {
            Timings.report(title + ": call in flight", Duration.ofMillis(report.verdict().late()),
                    report.fault().inFlight());
        }
        if (report.takenOver() >= 0 && report.takenOver() != Long.MAX_VALUE) {
            // When many monitors start at once, most delay their first call by up to one
            // interval.
            Timings.report(title + ": takeover", Duration.ofNanos(report.takenOver()),
                    report.fault().traits().takeover().plus(FaultCluster.INTERVAL));
        }
    }

    /**
     * Return a healthy cluster for the strategy, starting one on first use or after a
     * failure.
     */
    private static FaultCluster healthyCluster(String strategy) throws IOException {
        FaultCluster current = cluster;
        if (current != null && clusterStrategy.equals(strategy)) {
            return current;
        }
        stop();
        FaultCluster started = new FaultCluster(Objects.requireNonNull(net), strategy,
                NoQuorumAssertions.HEALTH_DETAILS, StateCheck.CHECKPOINT_OPTION, StateCheck.LOG_OPTION,
                "--logging.level.com.hazelcast=info",
                "--logging.level.io.processhub.internal.execution.child.ChildThreads=debug");
        cluster = started;
        clusterStrategy = strategy;
        started.start();
        return started;
    }

    private static void stop() {
        if (cluster != null) {
            cluster.close();
            cluster = null;
        }
    }

    private static void write(String text, OpenOption... how) throws IOException {
        Files.writeString(TABLE, text, how);
    }

    @AfterAll
    static void removeTheNetwork() {
        stop();
        if (net != null) {
            net.close();
        }
    }

}
