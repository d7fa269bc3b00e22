package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import org.jspecify.annotations.Nullable;

/**
 * Reads the arbiter's record at every renewal. An evicted member thus learns of its
 * eviction, and a minority of the confirmations of a majority. The reads do not wait for
 * {@link Arbitration}'s writes, which can be slow. They renew no lease, because a former
 * primary may serve them.
 */
final class ArbiterPoller {

    /** The most touches of one voter between two reads. Each adds 1 ms. */
    private static final long MAX_TOUCHES = 4;

    private final LocalMember member;

    private final LeaseTimes times;

    private final ArbiterVoting voting;

    /** When the read in flight was sent, or {@code null} if there is none. */
    private @Nullable Instant sentAt;

    /** When a read last returned the current voter set. */
    private Instant currentAt = Instant.MIN;

    /** When a read last returned a voter set, of any term, with this member. */
    private Instant listedAt = Instant.MIN;

    /**
     * How long such a read last took. The next one cannot be expected to return sooner.
     */
    private Duration readTime = Duration.ZERO;

    private Instant notBefore = Instant.MIN;

    private @Nullable Instant previousTimestamp;

    private Instant ownTimestamp = Instant.MIN;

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

    /** Record the timestamp that this member has written, other than by a touch. */
    void written(ArbiterRecord arbiterRecord) {
        this.ownTimestamp = arbiterRecord.confirmedAt();
    }

    /**
     * Return whether another member has confirmed the record since the previous call. A
     * confirmation of this member must not be in flight.
     */
    boolean showsConfirmation(@Nullable ArbiterRecord arbiterRecord) {
        if (arbiterRecord == null) {
            return false;
        }
        Instant previous = this.previousTimestamp;
        this.previousTimestamp = arbiterRecord.confirmedAt();
        return previous != null && !isOnlyTouched(arbiterRecord, previous)
                && !isOnlyTouched(arbiterRecord, this.ownTimestamp);
    }

    private static boolean isOnlyTouched(ArbiterRecord arbiterRecord, Instant since) {
        long touches = MAX_TOUCHES * arbiterRecord.voterSet().voters().size();
        return !arbiterRecord.confirmedAt().isBefore(since)
                && !arbiterRecord.confirmedAt().isAfter(since.plusMillis(touches));
    }

    /** Return when the read in flight was sent. */
    Instant sentAt() {
        return Objects.requireNonNullElse(this.sentAt, Instant.MIN);
    }

    void receive(@Nullable ArbiterRecord arbiterRecord) {
        Instant sent = Objects.requireNonNullElse(this.sentAt, this.member.now());
        this.sentAt = null;
        if (arbiterRecord == null) {
            this.notBefore = this.member.now().plus(this.times.percent(50));
            return;
        }
        boolean listed = arbiterRecord.voterSet().hasVoter(this.member.self());
        this.listedAt = listed ? this.member.now() : this.listedAt;
        this.currentAt = isCurrent(arbiterRecord) ? this.member.now() : this.currentAt;
        if (listed || isCurrent(arbiterRecord)) {
            this.readTime = this.member.runningSince(sent);
        }
    }

    /** A database that has gone back may still list a member that was evicted. */
    private boolean isCurrent(ArbiterRecord arbiterRecord) {
        return arbiterRecord.voterSet().term().equals(this.voting.term());
    }

    /** Return whether the arbiter has recently returned the current voter set. */
    boolean isInSync() {
        return isRecent(this.currentAt);
    }

    /** Return whether the arbiter has recently listed this member as a voter. */
    boolean isListed() {
        return isRecent(this.listedAt);
    }

    private boolean isRecent(Instant response) {
        return !this.member.hasRunFor(this.times.duration().plus(this.readTime), response);
    }

}
