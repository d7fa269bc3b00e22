package io.processhub.internal.simulation;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionStrategy;
import io.processhub.Role;
import io.processhub.distribution.BoundedLoad;
import io.processhub.distribution.LoadBalancer;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.distribution.Guided;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.partition.DatabaseArbiter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks that the work of a join grows no faster than the number of children. */
@Tag("distribution")
@Tag("replicas")
@Tag("long")
class DistributionCostTest {

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    @ParameterizedTest
    @ValueSource(strings = { "consistent-hashing", "bounded-load", "load-balancer", "guided" })
    void tenTimesAsManyChildrenNeedAtMostFifteenTimesTheWork(String strategy) throws ReflectiveOperationException {
        var join = new WorkCountingLoader().method(DistributionCostTest.class, "join", String.class, int.class);
        long few = (long) join.invoke(null, strategy, 1000);
        long many = (long) join.invoke(null, strategy, 10_000);
        assertThat(few).isPositive();
        assertThat(many).as("work for 10,000 children, against %d for 1,000", few).isLessThan(15 * few);
    }

    private static DistributionStrategy strategy(String name) {
        return switch (name) {
            case "bounded-load" -> new BoundedLoad();
            case "load-balancer" -> new LoadBalancer(LoadBalancer.DEFAULT_SAMPLING, true);
            case "guided" -> new Guided(false);
            default -> new ConsistentHashing();
        };
    }

    private static ChildSpec spec(String strategy, String id) {
        ChildSpec spec = Simulation.spec(ChildKey.of(id)).replicas(2);
        return strategy.equals("guided") ? spec.boundTo(List.of("m1", "m2")) : spec;
    }

    /**
     * Add a member to two that run children with standbys, and start further children
     * while the replicas and roles move.
     * @return the {@link WorkCounter} of all members
     */
    static long join(String strategy, int children) {
        Simulation simulation = new Simulation(1, null, new DatabaseArbiter(Duration.ofMinutes(2)));
        simulation.network().calm();
        simulation.setup().calmChildren();
        simulation.setup().allowReplicas(2);
        simulation.setup().useMigration(new ColdSwap());
        simulation.setup().useSynchronization(new PubSub(Duration.ofSeconds(15)));
        simulation.setup().useDistribution((_) -> strategy(strategy));
        simulation.formCluster(2);
        SimNode first = simulation.alive().getFirst();
        simulation.client()
            .start(first, IntStream.range(0, children).mapToObj((i) -> spec(strategy, "k" + i)).toList());
        advanceUntil(simulation,
                () -> simulation.alive().stream().allMatch((node) -> node.running().size() == children));
        simulation.alive().forEach(SimNode::takeSteps);
        Instant begin = simulation.scheduler().now();
        long cpu = THREADS.getCurrentThreadCpuTime();
        SimNode joined = simulation.join();
        for (int i = 0; i < 12; i++) {
            ChildSpec late = spec(strategy, "late" + i);
            simulation.client().start(first, List.of(late));
            advance(simulation, 1000);
            assertThat(first.view().get(late.key())).as("a start during the join").isNotNull();
        }
        advanceUntil(simulation,
                () -> strategy.equals("guided") || joined.children()
                    .replicas()
                    .values()
                    .stream()
                    .filter((claim) -> claim.role() == Role.ACTIVE)
                    .count() > children / 5);
        advanceUntil(simulation, () -> simulation.alive().stream().noneMatch(SimNode::isRedistributing));
        long work = simulation.alive().stream().mapToLong((node) -> node.takeSteps().getSum()).sum();
        System.out.printf("%s, %d children: %d simulated seconds, %d steps, %d ms of CPU time%n", strategy, children,
                Duration.between(begin, simulation.scheduler().now()).toSeconds(), work,
                (THREADS.getCurrentThreadCpuTime() - cpu) / 1_000_000);
        return work;
    }

    /** Checking the invariants after each event would take hours. */
    private static void advance(Simulation simulation, int millis) {
        simulation.scheduler().run(Duration.ofMillis(millis), () -> {
        });
    }

    private static void advanceUntil(Simulation simulation, BooleanSupplier condition) {
        for (int seconds = 0; !condition.getAsBoolean(); seconds++) {
            assertThat(seconds).as("simulated seconds").isLessThan(600);
            advance(simulation, 1000);
            simulation.invariants().check();
        }
    }

}
