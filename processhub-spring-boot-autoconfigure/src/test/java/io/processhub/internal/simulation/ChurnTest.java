package io.processhub.internal.simulation;

import java.util.stream.Stream;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.redundancy.Replication;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.redundancy.Replication.Signal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.processhub.internal.simulation.Chaos.assertCallsComplete;

/**
 * Tests safety and liveness while members join and leave about once per second: no child
 * may run twice, and all must eventually run.
 */
@Tag("quorum")
@Tag("cluster")
@Tag("replicas")
@Tag("extended")
class ChurnTest {

    private static final int SEEDS = 1;

    static Stream<PartitionToleranceStrategy> threeOfFive() {
        return Stream.of(new MajorityQuorum(5, true), new StaticQuorum(3, false));
    }

    @ParameterizedTest
    @MethodSource("threeOfFive")
    void allChildrenEventuallyRunWithoutOperatorAction(PartitionToleranceStrategy tolerance) {
        assertCallsComplete(SEEDS, (seed) -> Churn.play(seed, tolerance));
    }

    @ParameterizedTest
    @MethodSource("threeOfFive")
    void allChildrenEventuallyRunWhenMembersPauseAndSuccessorsJoinEarly(PartitionToleranceStrategy tolerance) {
        assertCallsComplete(2 * SEEDS, (seed) -> Churn.withPauses(seed, tolerance));
    }

    @Test
    void allReplicasEventuallyRunWithOneActivePerChild() {
        Replication standby = new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Signal.NONE);
        assertCallsComplete(SEEDS, (seed) -> Churn.play(seed, new MajorityQuorum(5, true), standby));
    }

}
