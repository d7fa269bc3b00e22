package io.processhub.internal.spring.autoconfigure;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("calls")
class CallProblemDetailsTest {

    @ParameterizedTest
    @CsvSource({ "UNKNOWN_CHILD, , false, 404", "OVERLOADED, , false, 503", "NO_QUORUM, , false, 503",
            "TIMED_OUT, , true, 503", "TIMED_OUT, , false, 504", "MEMBER_GONE, , false, 504",
            "CHILD_THREW, com.example.Unknown, false, 500",
            "CHILD_THREW, org.springframework.security.authorization.AuthorizationDeniedException, false, 403" })
    void statusFollowsTheOutcomeAndTheMessageIsWithheld(ChildCallException.Reason reason, @Nullable String thrown,
            boolean notExecuted, int status) {
        ResponseEntity<ProblemDetail> response = new CallProblemDetails()
            .callFailed(new ChildCallException(ChildKey.of("a"), reason, "secret", thrown, notExecuted, false));
        assertThat(response.getStatusCode().value()).isEqualTo(status);
        assertThat(response.getHeaders().containsHeader("Retry-After")).isEqualTo(status == 503);
        assertThat(response.getBody()).asString()
            .doesNotContain("secret")
            .contains("retrySafe=" + (status == 404 || status == 503));
    }

}
