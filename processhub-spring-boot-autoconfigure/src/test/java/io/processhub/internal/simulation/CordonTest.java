package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static io.processhub.internal.simulation.Chaos.assertCallsComplete;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Simulates cordoning and other operator actions. */
@Tag("distribution")
@Tag("handover")
class CordonTest {

    private static final Duration SOON = Duration.ofSeconds(4);

    private final Simulation simulation = new Simulation(Seeds.one(), null, new Divergence());

    private final SimNode first = this.simulation.join();

    private final SimNode cordoned = this.simulation.join();

    private final SimNode third = this.simulation.join();

    private void start(int from, int to) {
        this.simulation.client()
            .start(this.first,
                    IntStream.range(from, to).mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i))).toList());
        this.simulation.run(SOON);
    }

    @Test
    void cordonedMemberKeepsItsChildrenAndReceivesNoMoreUntilUncordoned() {
        this.simulation.network().calm();
        this.simulation.run(SOON);
        start(0, 30);
        Map<ChildKey, Long> before = this.cordoned.running();
        this.cordoned.cordon(true);
        this.simulation.run(SOON);
        start(30, 60);
        assertThat(this.cordoned.running()).isEqualTo(before).isNotEmpty();
        this.simulation.crash(this.third);
        this.simulation.run(Duration.ofSeconds(20));
        assertThat(this.cordoned.running()).isEqualTo(before);
        assertThat(this.first.running()).hasSize(60 - before.size());
        this.cordoned.cordon(false);
        this.simulation.run(SOON);
        assertThat(this.cordoned.running()).containsAllEntriesOf(before).hasSizeGreaterThan(before.size());
        this.simulation.settling().settle(false);
    }

    @ParameterizedTest
    @MethodSource
    void operatorActionsNeverLoseOrDuplicateChildren(PartitionToleranceStrategy tolerance,
            RedundancyStrategy redundancy) {
        assertCallsComplete(5, (seed) -> Chaos.withOperatorActions(seed, tolerance, redundancy));
    }

    static List<Arguments> operatorActionsNeverLoseOrDuplicateChildren() {
        return Stream
            .<RedundancyStrategy>of(new Singularity(),
                    new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE,
                            Replication.Signal.NONE))
            .flatMap((redundancy) -> Stream.of(arguments(new Divergence(), redundancy),
                    arguments(new MajorityQuorum(1, true), redundancy)))
            .toList();
    }

}
