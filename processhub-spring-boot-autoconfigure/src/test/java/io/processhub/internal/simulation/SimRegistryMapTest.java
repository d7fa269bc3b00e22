package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;

import io.processhub.internal.cluster.records.RegistryMap;
import io.processhub.internal.cluster.records.RegistryMapContract;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;

/** Verifies that the simulated map meets the same contract as the Hazelcast map. */
@Tag("project")
@NullUnmarked
class SimRegistryMapTest extends RegistryMapContract {

    /** Crash the first node, which owns all partitions, so that the others share them. */
    @Override
    protected List<? extends RegistryMap> newMap() {
        Simulation simulation = new Simulation(Seeds.one(), null, new Divergence());
        SimNode first = simulation.join();
        simulation.join();
        simulation.join();
        simulation.run(Duration.ofSeconds(2));
        simulation.crash(first);
        simulation.run(Duration.ofSeconds(2));
        return simulation.alive().stream().map((node) -> new SimRegistryMap(node.side().map(), node)).toList();
    }

}
