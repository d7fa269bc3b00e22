package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.processhub.internal.simulation.Chaos.assertCallsComplete;
import static org.assertj.core.api.Assertions.assertThat;

/** Simulates clusters under the quorum strategies. */
@Tag("quorum")
class QuorumSimulationTest {

    private static final int SEEDS = 8;

    /** Every mutant is detected within this many seeds, and most within a few. */
    private static final long MOST_SEEDS = 1000;

    @ParameterizedTest
    @MethodSource("strategies")
    void childrenAreNeverActiveTwiceOrLostAndEpochsIncrease(PartitionToleranceStrategy tolerance) {
        assertCallsComplete(SEEDS, (seed) -> Chaos.runForSafety(seed, tolerance));
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void invariantsHoldWhileMembersCompeteForChildren(PartitionToleranceStrategy tolerance) {
        assertCallsComplete(SEEDS / 2, (seed) -> Chaos.fight(seed, tolerance));
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void invariantsHoldWhenMembersRestartAtNewAddresses(PartitionToleranceStrategy tolerance) {
        assertCallsComplete(SEEDS / 5, (seed) -> Chaos.withNewAddresses(seed, tolerance));
    }

    @ParameterizedTest
    @MethodSource("strategies")
    @Tag("extended")
    void invariantsHoldWhenMembersReachOnlyTheOldest(PartitionToleranceStrategy tolerance) {
        assertCallsComplete(SEEDS / 5, (seed) -> Chaos.withPartialPartitions(seed, tolerance));
    }

    @Tag("long")
    @Test
    void everyChildRunsAgainAfterStarvedMembersMerge() {
        assertCallsComplete(SEEDS, (seed) -> Chaos.starving(seed, new MajorityQuorum(5, true)));
    }

    static Stream<PartitionToleranceStrategy> strategies() {
        return Stream.of(new MajorityQuorum(1, true), new StaticQuorum(2, false),
                new DynamicQuorum(50, Duration.ofSeconds(30)));
    }

    @ParameterizedTest
    @MethodSource
    @Tag("extended")
    void aClusterGrowsToSevenAndShrinksToOne(PartitionToleranceStrategy tolerance) {
        assertCallsComplete(SEEDS / 4, (seed) -> Chaos.growAndShrink(seed, tolerance));
    }

    static Stream<PartitionToleranceStrategy> aClusterGrowsToSevenAndShrinksToOne() {
        return Stream.of(new MajorityQuorum(1, true), new DynamicQuorum(50, Duration.ofSeconds(30)),
                new StaticQuorum(3, false), new MajorityQuorum(5, true));
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("mutantsForRandomRuns")
    void simulationDetectsMutant(Mutant mutant) throws Exception {
        MutantLoader loader = new MutantLoader(mutant);
        DetectingSeeds.assertDetected(mutant, MOST_SEEDS, (seed) -> loader.failure(seed).isPresent());
        assertThat(loader.changed()).as("methods changed").isEqualTo(mutant.methods().size());
    }

    /**
     * Return the mutants that need no {@link ScriptedScenario}.
     * {@link VotingScenariosTest} and {@link EntitySimulationTest} cover the rest.
     */
    static Stream<Mutant> mutantsForRandomRuns() {
        return Arrays.stream(Mutant.values())
            .filter((mutant) -> mutant.scenario() == null && !mutant.concernsEntities());
    }

}
