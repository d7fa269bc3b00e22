package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildRecord;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.internal.simulation.SimUpstream.Behavior;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * One randomized run of the database preset: the arbiter and the table of children, with
 * a subset of the features and faults.
 */
final class PresetRun {

    private static final int STARTS_PER_SECOND = 5;

    private static final RestartPolicy LIMITED = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 5,
            Duration.ofMinutes(5), RestartPolicy.Backoff.DEFAULT);

    private final Simulation simulation;

    private final Set<Choice> choices = EnumSet.noneOf(Choice.class);

    /** A seed selects each with a probability of one half. Add new ones at the end. */
    enum Choice {

        BOUNDED_LOAD, HOT_SWAP, HANDOVER, REPLICAS, START_LIMIT, RESTART_LIMIT, DIFFERENT_SETTINGS, PAUSES, CHANGES,
        STOPS, RESTARTS, OPERATORS, AWAITED_STARTS, FAILING_STARTS, SLOW_WORK, ARBITER_FAULTS, PARTIAL_PARTITIONS,
        SLOW_MEMBERS, UPSTREAM_OUTAGE, HANGING_CHILDREN, READINESS, DEPLOYMENT, LATE_FAILURES

    }

    private PresetRun(long seed) {
        this.simulation = new Simulation(seed, null,
                new LoneVoterArbiter(Duration.ofSeconds(30), Duration.ofSeconds(10)));
        // The first value decides on the sizes.
        SplittableRandom random = new SplittableRandom(seed).split();
        Stream.of(Choice.values()).filter((_) -> random.nextBoolean()).forEach(this.choices::add);
    }

    /** Run a seed, and return the simulated time in seconds. */
    static int play(long seed) {
        return Simulation.withSizesOf(seed, () -> {
            PresetRun run = new PresetRun(seed);
            Instant begin = run.simulation.scheduler().now();
            try {
                run.play();
            }
            catch (AssertionError | RuntimeException ex) {
                throw new AssertionError("seed " + seed + " " + run.choices + ": " + ex.getMessage() + "\n"
                        + String.join("\n", run.simulation.trace()), ex);
            }
            return (int) Duration.between(begin, run.simulation.scheduler().now()).toSeconds();
        });
    }

    private void play() {
        SimSettings setup = this.simulation.setup();
        RandomRun run = new RandomRun(this.simulation);
        SimChildTable table = this.simulation.useChildTable();
        Duration maxDeferTime = Duration.ofSeconds(30);
        setup.useMigration(has(Choice.HOT_SWAP)
                ? new HotSwap(Duration.ofSeconds(5), has(Choice.HANDOVER), Duration.ofSeconds(10), maxDeferTime, 5)
                : new ColdSwap(5, has(Choice.HANDOVER), maxDeferTime));
        for (Choice choice : this.choices) {
            switch (choice) {
                case BOUNDED_LOAD -> setup.useBoundedLoad();
                case REPLICAS -> setup.allowReplicas(3);
                case START_LIMIT -> setup.limitStarts(Duration.ofSeconds(1).dividedBy(STARTS_PER_SECOND));
                case RESTART_LIMIT -> setup.useRestartPolicy(LIMITED);
                case DIFFERENT_SETTINGS -> setup.useDifferentSettings();
                case PAUSES -> run.withPauses();
                case CHANGES -> run.withChanges();
                case STOPS -> run.withStops();
                case RESTARTS -> run.withRestarts();
                case OPERATORS -> run.withOperators();
                case AWAITED_STARTS -> this.simulation.client().awaitBuilt();
                case FAILING_STARTS -> setup.failStarts();
                case SLOW_WORK -> setup.slowDownWork();
                case ARBITER_FAULTS -> run.faults().injectArbiterFaults();
                case PARTIAL_PARTITIONS -> run.withPartialPartitions();
                case SLOW_MEMBERS -> run.faults().injectSlowness();
                case HANGING_CHILDREN -> run.withHangs();
                case READINESS -> setup.useProbation();
                case DEPLOYMENT -> setup.deploy("1");
                case HOT_SWAP, HANDOVER, UPSTREAM_OUTAGE, LATE_FAILURES -> {
                }
            }
        }
        run.play();
        table.audit();
        if (has(Choice.DEPLOYMENT)) {
            checkABrokenAndAHealthyRelease();
        }
        if (has(Choice.UPSTREAM_OUTAGE)) {
            checkLimitsDuringAnOutage();
        }
    }

    private void checkABrokenAndAHealthyRelease() {
        this.simulation.setup().calmChildren();
        int children = countWorking();
        SimNode broken = deploy("2");
        Behavior defect = has(Choice.HANGING_CHILDREN) ? Behavior.HANGS
                : has(Choice.LATE_FAILURES) ? Behavior.THROWS_AFTER_THREE_SECONDS : Behavior.THROWS;
        this.simulation.upstream().behave((node, _) -> node.equals(broken) ? defect : Behavior.WORKS);
        int fullSeconds = 0;
        for (int i = 0; i < 60; i++) {
            this.simulation.run(Duration.ofSeconds(1));
            assertThat(broken.isProven() && children > 0).as("a broken release is ready after %d s", i).isFalse();
            assertThat(broken.active()).as("children of the broken member").hasSizeLessThanOrEqualTo(3);
            fullSeconds += (countWorking() >= children && broken.active().isEmpty()) ? 1 : 0;
        }
        assertThat(fullSeconds).as("seconds in which all %d children worked on proven members", children)
            .isGreaterThanOrEqualTo(15);
        broken.drain();
        SimNode fixed = deploy("3");
        for (int i = 0; i < 90 && (broken.isAlive() || !fixed.isProven()); i++) {
            this.simulation.run(Duration.ofSeconds(1));
        }
        assertThat(fixed.isProven()).as("a healthy release is ready, but %s", fixed.objection()).isTrue();
        this.simulation.run(Duration.ofSeconds(25));
    }

    private SimNode deploy(String version) {
        this.simulation.setup().deploy(version);
        this.simulation.setup().awaitApplications();
        this.simulation.setup().useProbation();
        SimNode node = this.simulation.join();
        this.simulation.run(Duration.ofSeconds(2));
        node.cordon(false);
        return node;
    }

    private int countWorking() {
        return (int) this.simulation.alive()
            .stream()
            .flatMap((node) -> node.active()
                .keySet()
                .stream()
                .map(node.children()::find)
                .filter((child) -> this.simulation.upstream().serves(node, child)))
            .count();
    }

    /**
     * The limits are exact only while no member is lost and no child moves, so they are
     * checked in the cluster that the faults have left behind.
     */
    private void checkLimitsDuringAnOutage() {
        SimUpstream upstream = this.simulation.upstream();
        upstream.takeConnections();
        this.simulation.starts().clear();
        SimMap map = this.simulation.sides().first().map();
        List<ChildRecord> before = List.copyOf(map.rows());
        upstream.refuse(this.simulation.alive(), (_) -> true);
        this.simulation.run(Duration.ofSeconds(30));
        if (has(Choice.START_LIMIT)) {
            // The permits of 100 ms, and one that the network delays.
            assertThat(SimUpstream.peakPerSecond(this.simulation.starts())).as("starts and promotions per second")
                .isLessThanOrEqualTo(STARTS_PER_SECOND + 2);
        }
        if (this.simulation.setup().restartPolicy().equals(LIMITED)) {
            var connections = upstream.takeConnections()
                .stream()
                .collect(Collectors.groupingBy(SimUpstream.Connection::key));
            // A move gives a child a new series of restarts.
            before.stream()
                .filter((row) -> row.claims().size() == 1 && map.row(row.key()).epoch() != row.epoch())
                .forEach((row) -> connections.remove(row.key()));
            assertThat(connections).allSatisfy((key, restarts) -> assertThat(restarts).as("restarts of " + key)
                .hasSizeLessThanOrEqualTo(LIMITED.maxRestarts()));
        }
    }

    private boolean has(Choice choice) {
        return this.choices.contains(choice);
    }

}
