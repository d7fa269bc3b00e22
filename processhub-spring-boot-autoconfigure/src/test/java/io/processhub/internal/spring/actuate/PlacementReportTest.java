package io.processhub.internal.spring.actuate;

import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.restart.Suspicions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the explanation for a child that is suspected of crashing its members. */
@Tag("actuator")
@Tag("supervision")
class PlacementReportTest {

    @ParameterizedTest
    @CsvSource({ "QUARANTINED, FAILED", "QUARANTINED_UNTIL_JOIN, FAILED", "QUARANTINED_TEMPORARY, FAILED",
            "AWAITING_SCREENING, RESTARTING", "IN_SCREENING, STARTING", "IN_SCREENING, RUNNING" })
    void suspectIsExplainedByItsError(Claim.Condition condition, Claim.State state) {
        Claim.Problem problem = Suspicions.of(condition, new MemberId("lost"));
        Claim claim = new Claim(new MemberId("holder"), 1, Role.ACTIVE, state, 1, problem);

        assertThat(PlacementReport.explainState(claim, claim.error())).endsWith(problem.error())
            .doesNotContain("failed too often");
    }

}
