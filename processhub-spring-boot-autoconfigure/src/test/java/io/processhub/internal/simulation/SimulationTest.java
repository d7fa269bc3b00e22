package io.processhub.internal.simulation;

import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.processhub.internal.simulation.Chaos.assertCallsComplete;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Runs randomized simulations, mostly under the divergence strategy. */
@Tag("supervision")
@Tag("cluster")
@Tag("handover")
@Tag("quorum")
class SimulationTest {

    private static final int SEEDS = 50;

    @Test
    void everyChildRunsOnceAfterOverlappingFaults() {
        assertCallsComplete(SEEDS, (seed) -> Chaos.run(seed, null));
    }

    @Test
    void durableChildHasOneStartAndNoStopIsUndone() {
        assertThat(Seeds.sum(SEEDS / 5, (seed) -> Chaos.durable(seed, null, new Divergence()))
                + Seeds.sum(SEEDS / 20, (seed) -> Chaos.durable(seed, null, new MajorityQuorum(1, true))))
            .as("completed client calls")
            .isPositive();
    }

    @Test
    void movedChildContinuesFromHandedOverState() {
        assertThat(Seeds.sum(SEEDS / 5, Chaos::handover)).as("children that continued after a handover")
            .isGreaterThan(Seeds.count(SEEDS / 5));
    }

    @Test
    void stoppedChildrenStayStoppedDespiteFaults() {
        assertCallsComplete(SEEDS / 5, (seed) -> Chaos.stopping(seed, null));
    }

    @Test
    void updatedChildrenRunWithTheLatestArgumentsDespiteFaults() {
        assertThat(Seeds.sum(SEEDS / 10, (seed) -> Chaos.changing(seed, null, new Divergence()))
                + Seeds.sum(SEEDS / 20, (seed) -> Chaos.changing(seed, null, new MajorityQuorum(1, true))))
            .as("completed client calls")
            .isPositive();
    }

    @Test
    @Tag("extended")
    void startThatAwaitsBeanCreationEitherRunsTheChildOrHasNoEffect() {
        assertThat(Seeds.sum(SEEDS / 10, (seed) -> Chaos.awaiting(seed, new Divergence()))
                + Seeds.sum(SEEDS / 10, (seed) -> Chaos.awaiting(seed, new MajorityQuorum(1, true))))
            .as("completed client calls")
            .isPositive();
    }

    @Test
    @Tag("extended")
    void memberIsRemovedAfterGoodbyeEvenIfItsNodeStays() {
        assertThat(Seeds.sum(SEEDS / 5, (seed) -> Chaos.withStoppingHubs(seed, new Divergence()))
                + Seeds.sum(SEEDS / 10, (seed) -> Chaos.withStoppingHubs(seed, new MajorityQuorum(1, true))))
            .as("completed client calls")
            .isPositive();
    }

    @Test
    void membersWithDifferentSettingsFollowTheOldest() {
        assertThat(Seeds.sum(SEEDS / 25, (seed) -> Chaos.withDifferentSettings(seed, null, new Divergence()))
                + Seeds.sum(SEEDS / 25, (seed) -> Chaos.withDifferentSettings(seed, null, new MajorityQuorum(1, true))))
            .as("completed client calls")
            .isPositive();
    }

    @Test
    @Tag("extended")
    void retriedStopDoesNotStopAChildThatWasStartedAgain() {
        assertThat(Seeds.sum(SEEDS / 10, (seed) -> Chaos.withRetriedStops(seed, new Divergence()))
                + Seeds.sum(SEEDS / 10, (seed) -> Chaos.withRetriedStops(seed, new MajorityQuorum(1, true))))
            .as("completed client calls")
            .isPositive();
    }

    @ParameterizedTest
    @EnumSource(Bug.class)
    @Tag("variation")
    void simulationDetectsBug(Bug bug) throws Exception {
        DetectingSeeds.assertDetected(bug, 2000,
                (seed) -> catchThrowableOfType(AssertionError.class, () -> Chaos.run(seed, bug)) != null);
    }

}
