package io.processhub;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("quorum")
class NoQuorumMessageTest {

    @Test
    void messageReportsTooFewMembers() {
        assertThat(new NoQuorumException("feeds", new Quorum(false, 1, 2)))
            .hasMessageStartingWith("hub 'feeds' has no quorum on this member: 1 of the 2 voting members required"
                    + " for a quorum are visible; children cannot be called, started or stopped");
    }

    @Test
    void messageDoesNotBlameMemberCountWhenLeaseExpired() {
        assertThat(new ChildError.NoQuorum(ChildKey.of("EUR"), 3, 2).message())
            .isEqualTo("child 'EUR': no quorum, 3 voting members are visible, but fewer than the required 2 have"
                    + " confirmed in time that children may run here; retry when the quorum is restored."
                    + " The operation may still take effect, so check the outcome with find()");
    }

}
