package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;

import io.processhub.internal.core.membership.LocalMember;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every voter responds before a step that makes children depend on all votes.
 * Under an arbiter, those are a move, whose target needs them, and the removal of a
 * leaving voter, which can then no longer renew its lease by a commit. The children would
 * be down for as long as a voter is silent.
 */
public final class VoterCheck {

    /** How long the responses count after the last one has arrived. */
    private static final Duration VALIDITY = Duration.ofMillis(250);

    private final LocalMember member;

    private final Voting voting;

    private final Lease lease;

    private @Nullable Instant requestedAt;

    private Instant validUntil = Instant.MIN;

    public VoterCheck(LocalMember member, Voting voting, Lease lease) {
        this.member = member;
        this.voting = voting;
        this.lease = lease;
    }

    /**
     * Return whether all voters have just responded. If not, send them a request. Call
     * this method or {@link #cancel()} again after each input.
     */
    public boolean haveAllResponded() {
        Instant now = this.member.now();
        if (!this.voting.isArbitrated() || now.isBefore(this.validUntil)) {
            return true;
        }
        if (this.requestedAt == null) {
            this.requestedAt = now;
            this.lease.renewSoon();
        }
        if (!this.lease.isConfirmedSince(this.requestedAt)) {
            return false;
        }
        this.requestedAt = null;
        this.validUntil = now.plus(VALIDITY);
        return true;
    }

    public boolean isWaiting() {
        return this.requestedAt != null;
    }

    /** Ignore the responses to the current request, which would be outdated later. */
    public void cancel() {
        this.requestedAt = null;
    }

}
