package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Simulates an upstream that bans one member, so that its children are relocated. */
@Tag("supervision")
@Tag("handover")
class RelocationScenarioTest {

    private static final int CHILDREN = 40;

    private static final Duration SETTLE = Duration.ofSeconds(30);

    private static final RestartPolicy RELOCATE = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 1,
            Duration.ofSeconds(4), RestartPolicy.Backoff.DEFAULT, RestartPolicy.Escalation.RELOCATE);

    private final Set<ChildKey> relocated = new TreeSet<>();

    private Simulation simulation;

    private SimNode banned;

    private SimNode second;

    private void start(PartitionToleranceStrategy tolerance) {
        this.simulation = new Simulation(Seeds.one(), null, tolerance);
        this.simulation.network().calm();
        this.banned = join();
        this.second = join();
        this.simulation.client()
            .start(this.banned,
                    IntStream.range(0, CHILDREN)
                        .mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i)).restart(RELOCATE))
                        .toList());
        this.simulation.run(SETTLE);
        this.relocated.addAll(this.banned.running().keySet());
        assertThat(this.relocated).isNotEmpty();
    }

    private SimNode join() {
        SimNode node = this.simulation.join();
        this.simulation.run(SETTLE);
        return node;
    }

    /** Exceed the restart limit. A child that returns later keeps running there. */
    private void failOn(SimNode node) {
        for (int i = 0; i < 2; i++) {
            this.relocated.forEach(node.children()::fail);
            this.simulation.run(Duration.ofSeconds(1));
        }
        this.simulation.run(SETTLE);
    }

    private void assertAllRunElsewhere() {
        this.simulation.run(SETTLE);
        assertThat(this.banned.running().keySet()).noneMatch(this.relocated::contains);
        assertThat(this.simulation.alive().stream().mapToInt((node) -> node.running().size()).sum())
            .isEqualTo(CHILDREN);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void childrenStayAwayThroughJoinsLeavesDrainsAndCrashes(boolean quorum) {
        start(quorum ? new MajorityQuorum(1, true) : new Divergence());
        failOn(this.banned);
        Map<ChildKey, Long> epochs = Map.copyOf(this.second.running());

        SimNode third = join();
        assertAllRunElsewhere();
        join().drain();
        assertAllRunElsewhere();
        this.banned.signal(new CoordinatorInput.Weight(2));
        assertAllRunElsewhere();
        this.relocated.forEach((key) -> assertThat(this.second.running()).containsEntry(key, epochs.get(key)));

        this.second.drain();
        assertAllRunElsewhere();
        join();
        this.simulation.crash(third);
        assertAllRunElsewhere();
    }

    @Test
    void childrenStayAwayIfTheirPinsAreLost() {
        start(new Divergence());
        this.simulation.network()
            .delayRule((_, _, message) -> (message instanceof Message.PinChild) ? DelayRule.LOST : Duration.ZERO);
        failOn(this.banned);
        this.simulation.network().delayRule((_, _, _) -> Duration.ZERO);
        assertAllRunElsewhere();
    }

    @Test
    void childrenReturnIfNoOtherMemberRemains() {
        start(new Divergence());
        failOn(this.banned);
        this.second.drain();
        this.simulation.run(SETTLE);
        assertThat(this.banned.running()).hasSize(CHILDREN);
    }

    @Test
    void childrenReturnWhenAnOperatorRequestsARebalance() {
        start(new Divergence());
        failOn(this.banned);
        this.banned.signal(new CoordinatorInput.Rebalance());
        this.simulation.run(SETTLE);
        assertThat(this.banned.running()).containsOnlyKeys(this.relocated);
    }

    @Test
    void childrenThatFailedOnBothMembersReturnAfterAMembershipChange() {
        start(new Divergence());
        failOn(this.banned);
        failOn(this.second);
        assertThat(this.second.running().keySet()).noneMatch(this.relocated::contains);
        join();
        assertThat(this.second.running().keySet()).noneMatch(this.relocated::contains);
        assertThat(this.banned.running()).isNotEmpty();
    }

}
