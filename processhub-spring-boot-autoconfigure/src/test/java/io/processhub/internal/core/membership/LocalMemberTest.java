package io.processhub.internal.core.membership;

import java.time.Instant;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("quorum")
class LocalMemberTest {

    /** A record may be lost twice within a second. */
    @Test
    void aFreshEpochIsAboveAThousandGrantsOfTheMillisecondBefore() {
        Instant now = Instant.parse("2026-01-01T00:00:00Z");
        assertThat(LocalMember.epochAt(now.plusMillis(1))).isGreaterThan(LocalMember.epochAt(now) + 1000);
    }

}
