package io.processhub.internal.core.membership;

import java.time.Duration;
import java.time.Instant;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.loop.Sweeps;
import io.processhub.internal.core.loop.Timers;
import io.processhub.internal.core.loop.WorkQueue;
import io.processhub.internal.core.protocol.Message;

/**
 * The state that all decision logic on this member shares: the current time, the known
 * members, the timers, and the {@link Effect actions} that are waiting to be executed.
 * Confined to the event loop thread.
 */
public final class LocalMember {

    private static final long EPOCH_BASE = Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();

    private static final int EPOCH_BITS = 10;

    private final MembershipView membership;

    private final Rejoining rejoining;

    private final Timers timers = new Timers();

    private final Outbox outbox = new Outbox();

    private final WorkQueue work = new WorkQueue();

    private final Sweeps sweeps = new Sweeps();

    private final OwnPauses pauses = new OwnPauses();

    private Instant now = Instant.EPOCH;

    private long sequence;

    private boolean addressLost;

    /**
     * Create a member that has not seen any other member yet.
     * @param firstSequence a lower bound (exclusive) for the sequence numbers of its
     * requests
     */
    public LocalMember(Member self, long firstSequence) {
        this.membership = new MembershipView(self);
        this.rejoining = new Rejoining(this.membership, this::warn);
        this.sequence = firstSequence;
    }

    public MemberId self() {
        return this.membership.self().id();
    }

    /** Return the name of the node on which this member runs. */
    public String node() {
        return this.membership.self().node();
    }

    public Rejoining rejoining() {
        return this.rejoining;
    }

    public MembershipView membership() {
        return this.membership;
    }

    /** Return whether another member has left or crashed. */
    public boolean isDown(MemberId member) {
        return this.membership.isDown(member, this.now);
    }

    /** Return whether this member is handing over its children in order to leave. */
    public boolean isDraining() {
        return this.membership.self().isLeaving();
    }

    /** Return whether this member's machine lacks the address that the others know. */
    public boolean isAddressLost() {
        return this.addressLost;
    }

    public void setAddressLost(boolean lost) {
        this.addressLost = lost;
    }

    public boolean isOldest() {
        return this.membership.members().getFirst().id().equals(self());
    }

    /**
     * Return the queue of children that need to be checked and, if necessary, started,
     * stopped or moved.
     */
    public WorkQueue work() {
        return this.work;
    }

    public Sweeps sweeps() {
        return this.sweeps;
    }

    public Timers timers() {
        return this.timers;
    }

    public Outbox outbox() {
        return this.outbox;
    }

    /** Return the time of the inputs that are currently being processed. */
    public Instant now() {
        return this.now;
    }

    /**
     * Return the current time as a record's removal timestamp. Never returns 0, which
     * means that a record is not removed.
     */
    public long nowAsRemoval() {
        return Math.max(1, this.now.toEpochMilli());
    }

    public void setNow(Instant now) {
        Instant due = this.timers.next();
        if (due != null) {
            this.pauses.observe(due.isAfter(this.now) ? due : this.now, now);
        }
        this.now = now;
    }

    /** Return the time since an instant, without the pauses of this member. */
    public Duration runningSince(Instant since) {
        return this.pauses.runningTime(since, this.now);
    }

    /** Return whether the given time has passed since an instant, including pauses. */
    public boolean hasElapsed(Duration time, Instant since) {
        return !since.isAfter(this.now.minus(time));
    }

    /** Return whether this member has run for the given time since an instant. */
    public boolean hasRunFor(Duration time, Instant since) {
        return hasElapsed(time, since)
                && runningSince(since.isAfter(Instant.EPOCH) ? since : Instant.EPOCH).compareTo(time) >= 0;
    }

    /** Return a sequence number for a request that is greater than all previous ones. */
    public long nextSequence() {
        return ++this.sequence;
    }

    /**
     * Return the lowest epoch to use for a child whose earlier epochs are unknown. The
     * upper bits contain the current time. The result therefore exceeds every earlier
     * epoch, unless a child received a thousand new epochs per millisecond. It stays
     * below 2^53 until the year 2303, so JSON parsers that use doubles represent it
     * exactly.
     */
    public long freshEpoch() {
        return epochAt(this.now);
    }

    /** Return the value that {@link #freshEpoch()} has at the given time. */
    public static long epochAt(Instant time) {
        return Math.max(1, time.toEpochMilli() - EPOCH_BASE) << EPOCH_BITS;
    }

    /** Return by how much {@link #freshEpoch()} grows in the given time. */
    public static long epochsIn(Duration time) {
        return time.toMillis() << EPOCH_BITS;
    }

    public void later(Duration delay, Runnable action) {
        this.timers.at(this.now.plus(delay), action);
    }

    /**
     * Schedule an iteration of the event loop after the given delay, even if no input
     * arrives.
     */
    public void wakeAfter(Duration delay) {
        later(delay, () -> {
            // The timer only needs to trigger a loop iteration.
        });
    }

    public void send(String node, Message message) {
        this.outbox.add(new Effect.Send(node, message));
    }

    /** Publish an event to the application. */
    public void publishEvent(ProcessHubEvent event) {
        this.outbox.add(new Effect.PublishEvent(event));
    }

    /** Log a message at INFO level. */
    public void info(String what) {
        this.outbox.add(new Effect.LogInfo(what));
    }

    /** Log a message at WARN level. */
    public void warn(String what) {
        this.outbox.add(new Effect.LogWarning(what));
    }

    /**
     * Run an action and report any failure instead of propagating it, so that subsequent
     * work still runs.
     */
    public void runGuarded(String what, Runnable part) {
        try {
            part.run();
        }
        catch (RuntimeException | Error ex) {
            this.outbox.add(new Effect.LogFailure(what, ex));
        }
    }

}
