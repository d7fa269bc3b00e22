package io.processhub.internal.simulation;

import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.partition.MajorityQuorum;
import io.processhub.partition.StaticQuorum;
import io.processhub.redundancy.Replication;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.redundancy.Replication.Signal;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests safety and liveness while members join and leave about once per second: no child
 * may run twice, and all must eventually run.
 */
@Tag("extended")
class ChurnTest {

    private static final int SEEDS = 1;

    private static void play(LongUnaryOperator run) {
        assertThat(Seeds.sum(SEEDS, run)).as("completed client calls").isPositive();
    }

    static Stream<PartitionToleranceStrategy> threeOfFive() {
        return Stream.of(new MajorityQuorum(5, true), new StaticQuorum(3, false));
    }

    @ParameterizedTest
    @MethodSource("threeOfFive")
    void allChildrenEventuallyRunWithoutOperatorAction(PartitionToleranceStrategy tolerance) {
        play((seed) -> Churn.play(seed, tolerance));
    }

    @ParameterizedTest
    @MethodSource("threeOfFive")
    void allChildrenEventuallyRunWhenMembersPauseAndSuccessorsJoinEarly(PartitionToleranceStrategy tolerance) {
        assertThat(Seeds.sum(2 * SEEDS, (seed) -> Churn.withPauses(seed, tolerance))).as("completed client calls")
            .isPositive();
    }

    @Test
    void allReplicasEventuallyRunWithOneActivePerChild() {
        Replication standby = new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Signal.NONE);
        play((seed) -> Churn.play(seed, new MajorityQuorum(5, true), standby));
    }

}
