package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;

import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Term;
import org.jspecify.annotations.Nullable;

/** What this member knows about a voter from its responses to lease requests. */
final class Peer {

    final HoldingsCursor cursor = new HoldingsCursor();

    final LatencyWarning latency;

    /**
     * The request whose response is timed. It is retained for longer than the requests
     * whose votes count.
     */
    long timedSequence;

    @Nullable Instant timedSentAt;

    /** Whether the voter's last response was a provisional vote. */
    boolean provisional;

    Term term = Term.NONE;

    Term confirmedIn = Term.NONE;

    /** The latest term in which the voter reported that it knew all grants. */
    Term informedIn = Term.NONE;

    Instant respondedAt = Instant.MIN;

    /** When the first request since the last response was sent. */
    @Nullable Instant askedAt;

    /** Whether the voter has reported its {@link #lease}. */
    boolean known;

    /** The voter's own lease duration, or the maximum until it has reported one. */
    Duration lease = LeaseTimes.MAX_DURATION;

    /**
     * Whether a rejection by this voter has already triggered a retry in the current
     * renewal period.
     */
    boolean repeated;

    Peer(LocalMember member) {
        this.latency = new LatencyWarning(member);
    }

}
