package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

import io.processhub.internal.protocol.ArbiterRecord;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import org.jspecify.annotations.Nullable;

/**
 * Reads the arbiter's record at every renewal. An evicted member thus learns of its
 * eviction, and a minority of the confirmations of a majority. The reads do not wait for
 * {@link Arbitration}'s writes, which can be slow. They renew no lease, because a former
 * primary may answer them.
 */
final class ArbiterPoller {

    private final LocalMember member;

    private final LeaseTimes times;

    private final ArbiterVoting voting;

    /** When the read in flight was sent, or {@code null} if there is none. */
    private @Nullable Instant sentAt;

    /** When a read last returned the current voter set. */
    private Instant currentAt = Instant.MIN;

    private Instant notBefore = Instant.MIN;

    /** When the last successful read was sent, and the timestamp that it returned. */
    private Instant previousSentAt = Instant.MIN;

    private Instant previousTimestamp = Instant.MIN;

    ArbiterPoller(LocalMember member, LeaseTimes times, ArbiterVoting voting) {
        this.member = member;
        this.times = times;
        this.voting = voting;

    }

    /** Send a read unless one is in flight. Must be called periodically. */
    void poll() {
        if (this.sentAt == null && this.voting.voterSet() != null && !this.member.now().isBefore(this.notBefore)) {
            this.sentAt = this.member.now();
            this.member.outbox().add(new Effect.ReadArbiter());
        }
    }

    /**
     * Return whether a response shows a confirmation that followed the given time, rather
     * than only touches. Must precede {@link #receive}.
     */
    boolean showsConfirmationAfter(@Nullable ArbiterRecord arbiterRecord, Instant time) {
        return arbiterRecord != null && this.previousSentAt.isAfter(time)
                && Duration.between(this.previousTimestamp, arbiterRecord.confirmedAt())
                    .abs()
                    .compareTo(this.times.interval()) > 0;
    }

    /** Return when the read in flight was sent. */
    Instant sentAt() {
        return Objects.requireNonNullElse(this.sentAt, Instant.MIN);
    }

    void receive(@Nullable ArbiterRecord arbiterRecord) {
        Instant sent = this.sentAt;
        this.sentAt = null;
        if (sent == null || arbiterRecord == null) {
            this.notBefore = this.member.now().plus(this.times.percent(50));
            return;
        }
        this.previousSentAt = sent;
        this.previousTimestamp = arbiterRecord.confirmedAt();

        if (isCurrent(arbiterRecord)) {
            this.currentAt = this.member.now();
        }
    }

    /** A database that has gone back may still list a member that was evicted. */
    private boolean isCurrent(ArbiterRecord arbiterRecord) {
        return arbiterRecord.voterSet().term().equals(this.voting.term());
    }

    /** Return whether the arbiter has recently returned the current voter set. */
    boolean isInSync() {
        return !this.member.hasRunFor(this.times.duration(), this.currentAt);
    }

}
