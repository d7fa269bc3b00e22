package io.processhub.sample;

import static org.assertj.core.api.Assertions.assertThat;

/** Assertions on the error responses of the REST API. */
final class ProblemAssertions {

    private ProblemAssertions() {
    }

    static void problem(Api.Response answer, int status, String detail) {
        assertThat(answer.type()).isEqualTo("application/problem+json");
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.body().path("status").asInt()).isEqualTo(status);
        assertThat(answer.detail()).startsWith(detail);
    }

}
