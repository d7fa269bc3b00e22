package io.processhub.internal.actuate;

import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.restart.QuarantineMark;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the explanation for a child that is suspected of crashing its members. */
@Tag("actuator")
@Tag("supervision")
class PlacementReportTest {

    @ParameterizedTest
    @CsvSource({ "CONFIRMED, FAILED", "DEFERRED, FAILED", "TEMPORARY, FAILED", "WAITING, RESTARTING",
            "ON_TRIAL, STARTING", "ON_TRIAL, RUNNING" })
    void suspectIsExplainedByItsMark(QuarantineMark mark, Claim.State state) {
        String text = mark.text(new MemberId("lost"));
        Claim claim = new Claim(new MemberId("holder"), 1, Role.ACTIVE, state, 1, text);

        assertThat(PlacementReport.explainState(claim)).endsWith(text).doesNotContain("failed too often");
    }

}
