package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.function.DoubleConsumer;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests map responses that are slow or lost. */
@Tag("supervision")
@Tag("handover")
class SlowMapScenarioTest {

    private static final int CHILDREN = 80;

    /**
     * Longer than a map response takes, and shorter than the wait for a child's arrival.
     */
    private static final Duration STEP = Duration.ofSeconds(2);

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    @Tag("variation")
    void aStartWithALongTimeoutOutlastsTheTimeoutsOfTheMap(boolean executed) {
        Seeds.run(3, (seed) -> {
            Simulation simulation = new Simulation(seed, null,
                    (seed % 2 == 0) ? new Divergence() : new StaticQuorum(2, true));
            simulation.setup().calmChildren();
            simulation.network().calm();
            SimNode caller = simulation.join();
            SimNode other = simulation.join();
            simulation.run(Duration.ofSeconds(20));
            DoubleConsumer loss = executed ? simulation.network()::loseResponses : simulation.network()::loseCalls;
            loss.accept(1);
            simulation.client()
                .start(caller,
                        IntStream.range(0, CHILDREN).mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i))).toList(),
                        Duration.ofMinutes(5));
            simulation.run(Duration.ofSeconds(80));
            loss.accept(0);
            simulation.run(Duration.ofSeconds(20));

            assertThat(simulation.client().completedCalls()).isOne();
            assertThat(simulation.client().errors()).isEmpty();
            assertThat(caller.running().size() + other.running().size()).isEqualTo(CHILDREN);
            simulation.settling().settle(true);
        });
    }

    /**
     * A joining member finds its children in the map and reports them as running before
     * the previous holder learns that its transfer succeeded.
     */
    @Test
    void furtherMovesDoNotWaitForChildrenThatHaveAlreadyArrived() {
        Seeds.run(3, (seed) -> {
            Simulation simulation = new Simulation(seed, null, new Divergence());
            simulation.setup().calmChildren();
            simulation.setup().useSynchronization(new PubSub(Duration.ofMillis(200)));
            simulation.network().calm();
            SimNode old = simulation.join();
            simulation.run(STEP);
            simulation.client()
                .start(old,
                        IntStream.range(0, CHILDREN).mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i))).toList());
            simulation.run(STEP);
            simulation.setup().delayMapResponses(Duration.ofMillis(800));
            SimNode newcomer = simulation.join();
            // No child moves while map partitions are migrating.
            for (int tenths = 0; tenths < 100 && newcomer.running().isEmpty(); tenths++) {
                simulation.run(Duration.ofMillis(100));
            }
            int before = newcomer.running().size();
            while (before < CHILDREN / 5) {
                simulation.run(STEP);
                assertThat(newcomer.running()).as("children on the new member").hasSizeGreaterThan(before);
                before = newcomer.running().size();
            }
            simulation.setup().delayMapResponses(Duration.ZERO);
            simulation.settling().settle(true);
        });
    }

}
