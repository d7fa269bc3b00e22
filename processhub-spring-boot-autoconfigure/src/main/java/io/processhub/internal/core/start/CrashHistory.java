package io.processhub.internal.core.start;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.Message.Takeovers.Takeover;

/**
 * Counts, for each child, how many consecutive members were lost shortly after taking it
 * over. A member broadcasts the new count before it takes the child over, so the count
 * survives that member's crash without an additional registry write. If a broadcast is
 * lost, one more crash is needed before the child is quarantined.
 */
public final class CrashHistory {

    /**
     * How long entries are kept after {@code restart.crash-window} has elapsed. They are
     * still needed then, because a takeover may have to wait a long time for a quorum.
     */
    private static final Duration RETENTION = Duration.ofMinutes(10);

    private final LocalMember member;

    private final Duration window;

    private final Map<ChildKey, Entry> entries = new LinkedHashMap<>();

    private final List<Takeover> unsent = new ArrayList<>();

    private final Set<MemberId> informed = new HashSet<>();

    private final Set<Announcement> announcements = new HashSet<>();

    private boolean purgeScheduled;

    public CrashHistory(LocalMember member, Duration window) {
        this.member = member;
        this.window = window;
    }

    /**
     * The latest takeover of a child.
     *
     * @param epoch the epoch of the claim that was lost
     * @param crashes the number of consecutive members lost, including that claim's
     * holder
     */
    private record Entry(long startId, long epoch, int crashes, MemberId lost, MemberId taker, long survivedMillis,
            Instant at) {
    }

    private record Announcement(MemberId taker, MemberId lost) {
    }

    /**
     * Return whether another member has announced the takeover of any child from a lost
     * member, which proves that it knows of the loss.
     */
    public boolean hasAnnounced(MemberId taker, MemberId lost) {
        return this.announcements.contains(new Announcement(taker, lost));
    }

    /** Return how many consecutive members were lost, including this claim's holder. */
    int crashes(ChildRecord row, Claim lost) {
        Entry last = this.entries.get(row.key());
        if (last == null || last.startId() != row.startId()) {
            return 1;
        }
        if (last.epoch() >= lost.epoch()) {
            return last.crashes();
        }
        if (last.lost().equals(lost.member()) || hasReturned(last)) {
            return 1;
        }
        return (survived(row.key(), lost).compareTo(this.window) < 0) ? last.crashes() + 1 : 1;
    }

    /**
     * Return whether the lost member has rejoined with the same boot ID, which means that
     * it was paused or disconnected and did not crash.
     */
    private boolean hasReturned(Entry entry) {
        return this.member.membership().isPresent(entry.lost());
    }

    /** Return the crash count of the latest takeover, or 0 if there was none recently. */
    int recentCrashes(ChildKey key) {
        Entry last = this.entries.get(key);
        return (last != null && !hasReturned(last) && last.at().plus(this.window).isAfter(this.member.now()))
                ? last.crashes() : 0;
    }

    /**
     * Return whether the lost member is the one that last took the child over, which
     * means that the child did not migrate in between.
     */
    boolean isTaker(ChildKey key, Claim lost) {
        Entry last = this.entries.get(key);
        return last != null && (last.epoch() >= lost.epoch() || last.taker().equals(lost.member()));
    }

    /**
     * Return how long the most recently lost member survived after taking the child over,
     * or zero if unknown.
     */
    Duration timeToCrash(ChildKey key) {
        Entry last = this.entries.get(key);
        return Duration.ofMillis((last != null) ? last.survivedMillis() : 0);
    }

    /**
     * Return the time between the child's latest takeover and the loss of the claim's
     * member. The result is negative if that member was lost before this member joined.
     */
    private Duration survived(ChildKey key, Claim lost) {
        Entry last = this.entries.get(key);
        return (last == null) ? Duration.ZERO
                : Duration.between(last.at(), this.member.membership().departure(lost.member()));
    }

    /**
     * Record a takeover. A count of 0 clears the history: the child has run in screening
     * without crashing its member (see {@link Quarantine}).
     */
    void record(ChildRecord row, Claim claim, int crashes) {
        long survived = (crashes >= 2) ? Math.max(0, survived(row.key(), claim).toMillis()) : 0;
        Takeover takeover = new Takeover(row.key(), row.startId(), claim.epoch(), crashes, claim.member(),
                this.member.self(), survived, 0);
        if (add(takeover)) {
            this.unsent.add(takeover);
        }
    }

    public void receive(Message.Takeovers message) {
        for (Takeover takeover : message.takeovers()) {
            add(takeover);
            if (takeover.crashes() > 0) {
                this.announcements.add(new Announcement(takeover.taker(), takeover.lost()));
            }
        }
    }

    private boolean add(Takeover takeover) {
        Entry last = this.entries.get(takeover.key());
        if (last != null && last.startId() == takeover.startId()
                && (last.epoch() > takeover.epoch() || last.epoch() == takeover.epoch() && takeover.crashes() > 0)) {
            return false;
        }
        if (takeover.crashes() == 0) {
            this.entries.remove(takeover.key());
        }
        else {
            this.entries.put(takeover.key(),
                    new Entry(takeover.startId(), takeover.epoch(), takeover.crashes(), takeover.lost(),
                            takeover.taker(), takeover.survivedMillis(),
                            this.member.now().minusMillis(takeover.ageMillis())));
            schedulePurge();
        }
        return true;
    }

    private void schedulePurge() {
        if (!this.purgeScheduled && !this.entries.isEmpty()) {
            this.purgeScheduled = true;
            this.member.later(RETENTION, () -> {
                Instant oldest = this.member.now().minus(this.window).minus(RETENTION);
                this.entries.values().removeIf((entry) -> entry.at().isBefore(oldest));
                Set<MemberId> lost = new HashSet<>();
                this.entries.values().forEach((entry) -> lost.add(entry.lost()));
                this.announcements.removeIf((announcement) -> !lost.contains(announcement.lost()));
                this.purgeScheduled = false;
                schedulePurge();
            });
        }
    }

    /** Broadcast the takeovers recorded since the last call. */
    void flush() {
        if (!this.unsent.isEmpty()) {
            this.member.membership().others().forEach((other) -> send(other, this.unsent));
            this.unsent.clear();
        }
    }

    /**
     * Send the history to new members, which need it because they often replace a crashed
     * member and take over its children. The oldest member sends all of it. Each other
     * one sends its own takeovers, which the oldest may not have received yet.
     */
    void membersChanged() {
        this.informed.removeIf((id) -> !this.member.membership().isPresent(id));
        for (Member other : this.member.membership().others()) {
            if (this.informed.add(other.id())) {
                // A member that has returned can be lost again.
                this.announcements.removeIf((announcement) -> announcement.lost().equals(other.id()));
                List<Takeover> all = new ArrayList<>();
                this.entries.forEach((key,
                        entry) -> all.add(new Takeover(key, entry.startId(), entry.epoch(), entry.crashes(),
                                entry.lost(), entry.taker(), entry.survivedMillis(),
                                Duration.between(entry.at(), this.member.now()).toMillis())));
                all.removeIf((takeover) -> !this.member.isOldest() && !takeover.taker().equals(this.member.self()));
                send(other, all);
            }
        }
    }

    private void send(Member to, List<Takeover> takeovers) {
        Outbox.chunks(takeovers).forEach((chunk) -> this.member.send(to.node(), new Message.Takeovers(chunk)));
    }

}
