package io.processhub.sample;

import java.io.IOException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.test.context.TestPropertySource;

import static io.processhub.sample.ProblemAssertions.problem;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the responses of a member that is still waiting for its first quorum. */
@Tag("project")
@Tag("quorum")
@TestPropertySource(properties = { "processhub.partition-tolerance.strategy=static-quorum",
        "processhub.partition-tolerance.static-quorum.quorum-size=2" })
@Tag("extended")
class FirstQuorumTest extends OneMemberTest {

    private static final String WHY = "Monitor 'late' may not have been changed, because too few members are reachable";

    FirstQuorumTest() throws IOException {
    }

    @Test
    void startsThatTimeOutReportEachOutcome() {
        Api.Response answer = this.api.postJson(json("late", "1s"));
        problem(answer, 503, WHY);
        assertThat(answer.body().at("/outcomes/0/message").asString()).contains("1 of the 2 voting members");
        assertThat(answer.list("outcomes")).singleElement()
            .satisfies((outcome) -> assertThat(outcome.path("outcome").asString()).isEqualTo("no-quorum"));
    }

    @Test
    void stopsAreRejected() {
        Api.Response answer = this.api.delete("/monitors/late");
        problem(answer, 503, WHY);
        assertThat(answer.body().path("cause").asString()).contains("1 of the 2 voting members");
    }

}
