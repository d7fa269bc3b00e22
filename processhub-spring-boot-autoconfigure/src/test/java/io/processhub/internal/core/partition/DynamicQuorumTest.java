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
class DynamicQuorumTest {

    private static final Duration THRESHOLD = Duration.ofSeconds(30);

    @ParameterizedTest(name = "{0} % of {1} → {2}")
    @CsvSource(delimiter = ';', textBlock = """
            51;  {A};                       {A}
            51;  {A} | {B};                 none
            51;  {A,C,E} | {B,D};           {A,C,E}
            51;  {A,B} | {C,D};             none
            60;  {A,C,E} | {B,D};           {A,C,E}
            61;  {A,C,E} | {B,D};           none
            80;  {A,B,C,D} | {E};           {A,B,C,D}
            80;  {A,B,C} | {D};             none
            67;  {A,B} | {C};               none
            66;  {A,B} | {C};               {A,B}
            100; {A,B,C,D} | {E};           none
            100; {A,B,C,D,E};               {A,B,C,D,E}
            """)
    void sideWithRequiredPercentageHasQuorum(int percent, String picture, String winners) {
        assertThat(Splits.winners(picture, new DynamicQuorum(percent, THRESHOLD))).isEqualTo(winners);
    }

    @ParameterizedTest(name = "danger: {0} % of {1} → {2}")
    @CsvSource(delimiter = ';', textBlock = """
            50;  {A,B} | {C,D};             {A,B} | {C,D}
            50;  {A} | {B};                 {A} | {B}
            40;  {A,C,E} | {B,D};           {A,C,E} | {B,D}
            1;   {A} | {B} | {C};           {A} | {B} | {C}
            """)
    void withHalfOfTheMembersOrLessTwoSidesHaveQuorum(int percent, String picture, String winners) {
        assertThat(Splits.winners(picture, new DynamicQuorum(percent, THRESHOLD))).isEqualTo(winners);
    }

    @ParameterizedTest
    @ValueSource(strings = { "PT30S", "PT1H" })
    void lostMembersAreRememberedForTheThreshold(Duration threshold) {
        assertThat(new DynamicQuorum(80, threshold).memory()).contains(threshold);
    }

    @Test
    void quorumIsSmallestCountThatMeetsPercentage() {
        for (int percent = 1; percent <= 100; percent++) {
            DynamicQuorum strategy = new DynamicQuorum(percent, THRESHOLD);
            for (int members = 1; members <= 100; members++) {
                int quorum = strategy.quorum(members);
                assertThat(quorum * 100).isGreaterThanOrEqualTo(percent * members);
                assertThat((quorum - 1) * 100).isLessThan(percent * members);
            }
        }
    }

    @Test
    void hugeClustersDoNotOverflow() {
        assertThat(new DynamicQuorum(100, THRESHOLD).quorum(Integer.MAX_VALUE)).isEqualTo(Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(ints = { -1, 0, 101 })
    void invalidPercentageIsRejected(int percent) {
        assertThatIllegalArgumentException().isThrownBy(() -> new DynamicQuorum(percent, THRESHOLD))
            .withMessage("quorum-size: " + percent + " (expected: 1 to 100 percent)");
    }

    @ParameterizedTest
    @ValueSource(strings = { "PT0S", "PT-1S", "P366D" })
    void invalidThresholdIsRejected(Duration threshold) {
        assertThatIllegalArgumentException().isThrownBy(() -> new DynamicQuorum(60, threshold))
            .withMessage("threshold-time: " + threshold + " (expected: more than 0, at most 365 days)");
    }

}
