package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

/**
 * Compares clusters that have the same ranges, but different numbers of active entities.
 */
@Tag("entities")
@Tag("extended")
class RangeScaleTest {

    private static final int RANGES = 20;

    private record Cost(long messages, long bytes, long entries) {
    }

    @Test
    void messagesAndMemoryDoNotDependOnTheActiveEntities() {
        assertCostIsIndependentOfTheEntities(10);
    }

    @Tag("long")
    @Test
    void theyDoNotDependOnThemWithAHundredMembersEither() {
        assertCostIsIndependentOfTheEntities(100);
    }

    private static void assertCostIsIndependentOfTheEntities(int members) {
        Cost few = run(members, 1);
        Cost many = run(members, 100);
        System.out.println(members + " members: " + few + " and " + many);
        assertThat(many.messages()).isCloseTo(few.messages(), withinPercentage(15));
        assertThat(many.bytes()).isCloseTo(few.bytes(), withinPercentage(15));
        assertThat(many.entries()).isCloseTo(few.entries(), withinPercentage(15));
    }

    /** Activate the entities, and then pause, kill, drain and add a member. */
    private static Cost run(int members, int perRange) {
        Simulation simulation = new Simulation(Seeds.one(), null, new StaticQuorum(3, false));
        simulation.network().calm();
        simulation.setup().calmChildren();
        simulation.setup().useIdleTimeout(Duration.ofHours(1));
        // Checking the invariants after each event would take minutes.
        IntConsumer advance = (seconds) -> {
            simulation.scheduler().run(Duration.ofSeconds(seconds), () -> {
            });
            simulation.invariants().check();
        };
        SimNode first = Stream.generate(simulation::join).limit(members).toList().getFirst();
        advance.accept(10);

        LongSummaryStatistics sent = new LongSummaryStatistics();
        simulation.network().delayRule((_, _, message) -> {
            sent.accept(Wire.bytes(Message.class, message).length);
            return Duration.ZERO;
        });
        List<ChildKey> entities = IntStream.range(0, RANGES)
            .boxed()
            .flatMap((range) -> RangeScenarios.neighbors(range, perRange).stream())
            .distinct()
            .toList();
        Function<ChildKey, SimNode> owner = (key) -> {
            MemberId id = first.ownerOf(key).orElseThrow();
            return simulation.alive().stream().filter((node) -> node.id().equals(id)).findFirst().orElseThrow();
        };
        for (List<ChildKey> keys : List
            .of(entities.stream().gather(Gatherers.windowFixed(perRange)).map(List::getFirst).toList(), entities)) {
            keys.forEach((key) -> owner.apply(key).ranges().activate(key, () -> {
            }));
            advance.accept(2);
        }
        assertThat(entities).allMatch((key) -> owner.apply(key).children().find(key) != null);

        List<SimNode> holders = simulation.alive()
            .reversed()
            .stream()
            .filter((node) -> !node.children().isEmpty())
            .toList();
        holders.get(0).pause(Duration.ofMillis(2500));
        advance.accept(4);
        simulation.kill(holders.get(1));
        holders.get(2).drain();
        simulation.join();
        advance.accept(6);
        return new Cost(sent.getCount(), sent.getSum(),
                simulation.alive()
                    .stream()
                    .flatMap((node) -> node.footprint().entrySet().stream())
                    // A digest has a fixed size, and the number of them varies with the
                    // timing.
                    .filter((field) -> !field.getKey().startsWith("DigestComparison."))
                    .mapToLong(Map.Entry::getValue)
                    .sum());
    }

}
