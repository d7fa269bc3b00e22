package io.processhub.sample;

import java.io.IOException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.sample.ProblemAssertions.problem;

/** Tests load-balanced routing when there is no service registry. */
@Tag("project")
@Tag("cloud")
@Tag("variation")
class OwnerTest extends OneMemberTest {

    OwnerTest() throws IOException {
    }

    @Test
    void ownerRequestFailsWithoutServiceRegistry() {
        problem(this.api.get("/monitors/any/owner"), 503,
                "Service 'one-member-test' is not reachable through the load balancer");
    }

}
