package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;

import io.processhub.DistributionStrategy;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Simulates clusters in which all five kinds of strategy throw at random. */
@Tag("distribution")
@Tag("handover")
@Tag("replicas")
@Tag("quorum")
@Tag("cluster")
@Tag("extended")
class StrategyFaultsSimulationTest {

    private static final int SEEDS = 10;

    private static final int MOST_SEEDS = 1000;

    /**
     * Methods that are called only before a hub starts, on child threads or for operator
     * actions. {@code BrokenStrategiesClusterTest} covers them.
     */
    private static final List<String> TESTED_ELSEWHERE = List.of("DistributionStrategy.shares",
            "RedundancyStrategy.signals", "PartitionToleranceStrategy.resized",
            "PartitionToleranceStrategy.arbiterOutage");

    @Test
    void invariantsHoldAndChildrenRunWhicheverStrategyMethodThrows() {
        Set<String> thrown = new ConcurrentSkipListSet<>();
        Seeds.run(SEEDS, (seed) -> play(seed, thrown));
        Set<String> methods = new TreeSet<>();
        for (Class<?> contract : List.of(DistributionStrategy.class, RedundancyStrategy.class, MigrationStrategy.class,
                SynchronizationStrategy.class, PartitionToleranceStrategy.class)) {
            Arrays.stream(contract.getMethods())
                .forEach((method) -> methods.add(contract.getSimpleName() + "." + method.getName()));
        }
        methods.removeAll(TESTED_ELSEWHERE);
        // Some methods are rarely called. These fixed seeds are known to reach them.
        for (long seed = SEEDS; seed < MOST_SEEDS && !thrown.equals(methods); seed++) {
            play(seed, thrown);
        }
        assertThat(thrown).isEqualTo(methods);
    }

    private static void play(long seed, Set<String> thrown) {
        Chaos.withStrategyFaults(seed, new Divergence(), thrown);
        Chaos.withStrategyFaults(seed, new DynamicQuorum(51, Duration.ofSeconds(30)), thrown);
    }

}
