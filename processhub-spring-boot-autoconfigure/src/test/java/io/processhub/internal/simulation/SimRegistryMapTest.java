package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;

import io.processhub.Seeds;
import io.processhub.internal.runtime.RegistryMap;
import io.processhub.internal.runtime.RegistryMapContract;
import io.processhub.partition.Divergence;
import org.jspecify.annotations.NullUnmarked;

/** What the simulation plays with is a registry map as good as Hazelcast's. */
@NullUnmarked
class SimRegistryMapTest extends RegistryMapContract {

    /** The first node had all partitions; since its crash the others share them. */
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
