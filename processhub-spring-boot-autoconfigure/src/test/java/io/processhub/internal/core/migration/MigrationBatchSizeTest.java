package io.processhub.internal.core.migration;

import java.time.Duration;

import io.processhub.MigrationStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how many children the migration strategies admit at a time. */
@Tag("handover")
class MigrationBatchSizeTest {

    private static void assertNext(MigrationStrategy migration, int moving, int waiting, int next, int leaving) {
        assertThat(migration.admit(moving, waiting)).isEqualTo(next);
        assertThat(migration.admitLeaving(moving, waiting)).isEqualTo(leaving);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # max | moving | waiting | next | next of a member that leaves
            12    | 0      | 1000    | 12   | 256
            12    | 12     | 1000    | 0    | 244
            12    | 5      | 1000    | 0    | 251
            12    | 4      | 1000    | 8    | 252
            12    | 4      | 3       | 3    | 3
            12    | 86     | 1000    | 0    | 0
            12    | 85     | 1000    | 0    | 171
            1     | 0      | 10      | 1    | 10
            1     | 1      | 10      | 0    | 10
            600   | 200    | 1000    | 400  | 400
            """, delimiter = '|')
    void nextBatchStartsWhenMostOfThePreviousBatchHasArrived(int max, int moving, int waiting, int next, int leaving) {
        assertNext(new ColdSwap(max, true, Duration.ZERO), moving, waiting, next, leaving);
        HotSwap usual = new HotSwap(true);
        assertNext(new HotSwap(usual.retention(), true, usual.timeout(), usual.maxDeferTime(), max), moving, waiting,
                next, leaving);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # max | moving | waiting | next | next of a member that leaves
            12    | 0      | 5000    | 12   | 1024
            12    | 342    | 5000    | 0    | 0
            12    | 341    | 5000    | 0    | 683
            2000  | 0      | 5000    | 2000 | 2000
            """, delimiter = '|')
    void leavingMemberMovesMoreChildrenAtOnceWithoutHandover(int max, int moving, int waiting, int next, int leaving) {
        assertNext(new ColdSwap(max), moving, waiting, next, leaving);
    }

}
