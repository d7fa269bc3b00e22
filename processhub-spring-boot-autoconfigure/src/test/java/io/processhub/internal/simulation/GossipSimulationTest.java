package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.stream.Stream;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.partition.Divergence;
import io.processhub.synchronization.Gossip;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static io.processhub.internal.simulation.Chaos.assertCallsComplete;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Simulates gossip with so few recipients per round that updates must be forwarded to
 * reach all members.
 */
@Tag("cluster")
class GossipSimulationTest {

    @ParameterizedTest
    @MethodSource
    void invariantsHoldWithGossip(PartitionToleranceStrategy tolerance, SynchronizationStrategy gossip) {
        assertCallsComplete(5, (seed) -> Chaos.withSynchronization(seed, tolerance, gossip));
    }

    static Stream<Arguments> invariantsHoldWithGossip() {
        return Stream.of(arguments(new Divergence(), gossip(1, false)), arguments(new Divergence(), gossip(1, true)),
                arguments(new Divergence(), gossip(2, false)),
                arguments(new MajorityQuorum(1, true), gossip(1, false)));
    }

    private static Gossip gossip(int recipients, boolean restrictedInit) {
        return new Gossip(recipients, restrictedInit, Gossip.DEFAULT_INTERVAL, Duration.ofSeconds(5));
    }

}
