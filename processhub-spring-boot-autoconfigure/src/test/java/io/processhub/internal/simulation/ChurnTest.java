package io.processhub.internal.simulation;

import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.Seeds;
import io.processhub.partition.MajorityQuorum;
import io.processhub.partition.StaticQuorum;
import io.processhub.redundancy.Replication;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.redundancy.Replication.Signal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Members that come and go about once a second: not only must nothing run twice, all must
 * run in the end.
 */
class ChurnTest {

    private static final int SEEDS = 1;

    private static void play(LongUnaryOperator life) {
        assertThat(Seeds.sum(SEEDS, life)).as("calls that were answered").isPositive();
    }

    static Stream<PartitionToleranceStrategy> threeOfFive() {
        return Stream.of(new MajorityQuorum(5, true), new StaticQuorum(3, false));
    }

    @ParameterizedTest
    @MethodSource("threeOfFive")
    void inTheEndAllRunsThoughNobodyHelps(PartitionToleranceStrategy tolerance) {
        play((seed) -> Churn.play(seed, tolerance));
    }

    @ParameterizedTest
    @MethodSource("threeOfFive")
    void alsoWhenMembersPauseAndSuccessorsComeEarly(PartitionToleranceStrategy tolerance) {
        assertThat(Seeds.sum(2 * SEEDS, (seed) -> Churn.restless(seed, tolerance))).as("calls that were answered")
            .isPositive();
    }

    @Test
    void soDoReplicasAndOneOfEachChildIsActive() {
        Replication standby = new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Signal.NONE);
        play((seed) -> Churn.play(seed, new MajorityQuorum(5, true), standby));
    }

}
