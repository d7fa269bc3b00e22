package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;

import io.processhub.internal.core.membership.LocalMember;

/**
 * Warns that a voter or the arbiter keeps responding too late for a lease. One late
 * response is not reported, because any pause causes it.
 */
final class LatencyWarning {

    private static final Duration REMINDER_INTERVAL = Duration.ofMinutes(1);

    private final LocalMember member;

    private boolean wasLate;

    private Instant warnedAt = Instant.MIN;

    LatencyWarning(LocalMember member) {
        this.member = member;
    }

    /**
     * Record the response to a request that was sent after the previous response.
     * @param consequence completes the sentence that names the limit
     */
    void responded(String responder, Instant sentAt, Duration limit, String consequence) {
        boolean late = this.member.hasRunFor(limit, sentAt);
        if (late && this.wasLate && this.member.hasElapsed(REMINDER_INTERVAL, this.warnedAt)) {
            this.warnedAt = this.member.now();
            this.member.warn("%s takes %s ms to respond, but has to respond within %s ms %s".formatted(responder,
                    this.member.runningSince(sentAt).toMillis(), limit.toMillis(), consequence));
        }
        this.wasLate = late;
    }

}
