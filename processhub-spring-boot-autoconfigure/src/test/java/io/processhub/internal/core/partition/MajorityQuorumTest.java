package io.processhub.internal.core.partition;

import io.processhub.partition.Splits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

@Tag("quorum")
class MajorityQuorumTest {

    private final MajorityQuorum tracking = new MajorityQuorum(1, true);

    @ParameterizedTest(name = "{0} → {1}")
    @CsvSource({ "1,1", "2,2", "3,2", "4,3", "5,3", "6,4", "10,6" })
    void moreThanHalfAreRequired(int members, int required) {
        assertThat(this.tracking.quorum(members)).isEqualTo(required);
        assertThat(new MajorityQuorum(members, false).quorum(1)).isEqualTo(required);
    }

    @ParameterizedTest(name = "{0} → {1}")
    @CsvSource(delimiter = ';', textBlock = """
            {A};                            {A}
            {A} | {B};                      none
            {A,B};                          {A,B}
            {A,B} | {C};                    {A,B}
            {A,C,E} | {B,D};                {A,C,E}
            {A,B} | {C,D};                  none
            {A,B} | {C,D} | {E};            none
            {A,B,C,D} | {E,F};              {A,B,C,D}
            {A,B,C} | {D,E,F};              none
            """)
    void sideWithMajorityHasQuorum(String picture, String winners) {
        assertThat(Splits.winners(picture, this.tracking)).isEqualTo(winners);
    }

    @ParameterizedTest(name = "danger: {0}, initial size {1} → {2}")
    @CsvSource(delimiter = ';', textBlock = """
            {A} | {B};                      1; {A} | {B}
            {A,B} | {C,D};                  3; {A,B} | {C,D}
            """)
    void withoutTrackingUnderstatedSizeGivesBothSidesQuorum(String picture, int initial, String winners) {
        assertThat(Splits.winners(picture, new MajorityQuorum(initial, false))).isEqualTo(winners);
    }

    @ParameterizedTest(name = "initial size {0}, {1} members → {2}")
    @CsvSource({ "2,1,2", "3,2,2", "3,6,4", "5,1,3", "5,3,3" })
    void initialSizeAppliesUntilMoreMembersJoin(int initial, int members, int required) {
        assertThat(new MajorityQuorum(initial, true).quorum(members)).isEqualTo(required);
    }

    @ParameterizedTest
    @ValueSource(ints = { 1, 2, 5 })
    void withoutTrackingClusterSizeIsFixed(int members) {
        assertThat(new MajorityQuorum(3, false).quorum(members)).isEqualTo(2);
    }

    @Test
    void lostMembersAreRememberedIndefinitely() {
        assertThat(this.tracking.memory()).isEmpty();
    }

    @Test
    void initialSizeOfZeroIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> new MajorityQuorum(0, true))
            .withMessage("initial-cluster-size: 0 (expected: 1 or more)");
    }

}
