package io.processhub.internal.feature.message.limit;

import java.time.Duration;

import io.processhub.MemberId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("messages")
class OfferTimeoutsTest {

    private static final MemberId MEMBER = new MemberId("distant");

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final OfferTimeouts timeouts = new OfferTimeouts();

    @Test
    void reportsOfEarlierTurnsAndOtherLimitsDoNotEndAMeasurement() {
        this.timeouts.offered(MEMBER, 7, 0);
        assertThat(this.timeouts.offered(MEMBER, 8, SECOND)).hasMillis(500);
        this.timeouts.reported(MEMBER, 6, 2 * SECOND);
        this.timeouts.reported(MEMBER, 4711, 3 * SECOND);
        this.timeouts.reported(MEMBER, 7, 5 * SECOND);
        assertThat(this.timeouts.offered(MEMBER, 9, 5 * SECOND)).hasMillis(10_500);
    }

    @Test
    void lostOfferIsNotMeasuredButTheNextOneIs() {
        this.timeouts.offered(MEMBER, 1, 0);
        this.timeouts.offered(MEMBER, 2, 60 * SECOND);
        this.timeouts.reported(MEMBER, 2, 61 * SECOND);
        assertThat(this.timeouts.offered(MEMBER, 3, 61 * SECOND)).hasMillis(500);
        this.timeouts.reported(MEMBER, 3, 62 * SECOND);
        assertThat(this.timeouts.offered(MEMBER, 4, 62 * SECOND)).hasMillis(2500);
    }

}
