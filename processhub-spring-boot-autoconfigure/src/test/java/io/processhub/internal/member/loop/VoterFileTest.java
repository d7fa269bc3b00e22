package io.processhub.internal.member.loop;

import java.util.UUID;

import io.processhub.MemberId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a member finds only those predecessors that cannot have resigned. */
@Tag("quorum")
class VoterFileTest {

    private final String hub = UUID.randomUUID().toString();

    private final MemberId first = new MemberId("10.0.0.1:5701#1");

    private final VoterFile successor = new VoterFile(this.hub, new MemberId("10.0.0.1:5701#2"), true);

    @AfterEach
    void deleteFile() {
        this.successor.delete();
    }

    @Test
    void aCrashedPredecessorIsFound() {
        assertThat(new VoterFile(this.hub, this.first, true).register()).isEmpty();
        assertThat(this.successor.register()).containsExactly(this.first);
    }

    @Test
    void aPredecessorThatBeganToLeaveIsNotFound() {
        VoterFile leaving = new VoterFile(this.hub, this.first, true);
        leaving.register();
        leaving.delete();
        assertThat(this.successor.register()).isEmpty();
    }

}
