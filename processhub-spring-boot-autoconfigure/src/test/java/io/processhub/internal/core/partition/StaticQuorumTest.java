package io.processhub.internal.core.partition;

import java.time.Duration;

import io.processhub.partition.Splits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

@Tag("quorum")
class StaticQuorumTest {

    @ParameterizedTest(name = "{0} of {1} → {2}")
    @CsvSource(delimiter = ';', textBlock = """
            1; {A};                         {A}
            2; {A};                         none
            2; {A,B};                       {A,B}
            2; {A,B} | {C};                 {A,B}
            2; {A} | {B} | {C};             none
            3; {A,C,E} | {B,D};             {A,C,E}
            3; {A,B} | {C,D} | {E};         none
            3; {A,B} | {C,D};               none
            5; {A,B,C,D} | {E};             none
            5; {A,B,C,D,E};                 {A,B,C,D,E}
            """)
    void sideWithEnoughMembersHasQuorum(int size, String picture, String winners) {
        assertThat(Splits.winners(picture, new StaticQuorum(size, false))).isEqualTo(winners);
    }

    @ParameterizedTest(name = "danger: {0} of {1} → {2}")
    @CsvSource(delimiter = ';', textBlock = """
            1; {A} | {B};                   {A} | {B}
            2; {A,B} | {C,D};               {A,B} | {C,D}
            3; {A,C,E} | {B,D,F};           {A,C,E} | {B,D,F}
            """)
    void withMoreMembersThanTwiceTheSizeMinusOneBothSidesHaveQuorum(int size, String picture, String winners) {
        assertThat(Splits.winners(picture, new StaticQuorum(size, false))).isEqualTo(winners);
    }

    @ParameterizedTest
    @ValueSource(ints = { 6, 7, 8 })
    void quorumDoesNotDependOnTheNumberOfMembers(int members) {
        assertThat(new StaticQuorum(7, true).quorum(members)).isEqualTo(7);
    }

    @Test
    void lostMembersAreRememberedForThirtySeconds() {
        assertThat(new StaticQuorum(3, false).memory()).contains(Duration.ofSeconds(30));
    }

    @Test
    void startupConfirmReturnsConfiguredValue() {
        assertThat(new StaticQuorum(3, true).startupConfirm()).isTrue();
        assertThat(new StaticQuorum(3, false).startupConfirm()).isFalse();
    }

    @Test
    void quorumSizeOfZeroIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> new StaticQuorum(0, false))
            .withMessage("quorum-size: 0 (expected: 1 or more)");
    }

}
