package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.RedundancyStrategy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests pausing and resuming migrations. */
@Tag("handover")
@Tag("replicas")
class MovePauseTest {

    private static final Duration SOON = Duration.ofSeconds(4);

    private static final int CHILDREN = 60;

    private final Simulation simulation = new Simulation(Seeds.one(), null, new Divergence());

    /** Start two members that run all children, then pause migrations. */
    private List<SimNode> paused(RedundancyStrategy redundancy) {
        this.simulation.setup().useRedundancy(redundancy);
        this.simulation.setup().calmChildren();
        List<SimNode> members = List.of(this.simulation.join(), this.simulation.join());
        this.simulation.network().calm();
        this.simulation.run(SOON);
        this.simulation.client()
            .start(members.getFirst(),
                    IntStream.range(0, CHILDREN).mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i))).toList());
        this.simulation.run(SOON);
        members.getFirst().signal(new CoordinatorInput.PauseMoves(true));
        this.simulation.run(SOON);
        return members;
    }

    private void goOn(SimNode member) {
        member.signal(new CoordinatorInput.PauseMoves(false));
        this.simulation.run(SOON);
    }

    @Test
    void pauseAlsoAppliesToMembersThatJoinLater() {
        List<SimNode> members = paused(new Singularity());
        SimNode second = members.getLast();
        Map<ChildKey, Long> before = second.running();
        SimNode third = this.simulation.join();
        this.simulation.run(SOON);
        assertThat(second.running()).isEqualTo(before).isNotEmpty();
        assertThat(third.running()).isEmpty();

        // When the member that requested the pause crashes, its children are taken over
        // and the pause remains.
        this.simulation.crash(members.getFirst());
        this.simulation.run(Duration.ofSeconds(20));
        Map<ChildKey, Long> taken = third.running();
        assertThat(second.running()).containsAllEntriesOf(before).hasSize(CHILDREN - taken.size());
        SimNode fourth = this.simulation.join();
        this.simulation.run(SOON);
        assertThat(fourth.running()).isEmpty();
        assertThat(third.running()).isEqualTo(taken).isNotEmpty();

        goOn(fourth);
        assertThat(fourth.running()).isNotEmpty();
        this.simulation.settling().settle(true);
    }

    /**
     * The existing standby is promoted, although the distribution strategy would now
     * select other members.
     */
    @Test
    void existingStandbyIsPromotedDespiteMembersThatJoinedDuringThePause() {
        List<SimNode> members = paused(
                new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE));
        SimNode first = members.getFirst();
        Map<ChildKey, Long> before = first.running();
        assertThat(before).hasSize(CHILDREN);
        this.simulation.join();
        this.simulation.join();
        this.simulation.run(SOON);
        members.getLast().drain();
        this.simulation.run(SOON);
        assertThat(first.view().list(null, "", CHILDREN)).hasSize(CHILDREN)
            .allSatisfy((row) -> assertThat(row.active().orElseThrow().member()).isEqualTo(first.id()));
        goOn(first);
        assertThat(first.running()).hasSizeLessThan(CHILDREN);
        this.simulation.settling().settle(true);
    }

}
