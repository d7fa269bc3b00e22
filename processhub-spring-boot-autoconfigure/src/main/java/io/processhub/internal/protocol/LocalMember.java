package io.processhub.internal.protocol;

import java.time.Duration;
import java.time.Instant;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;

/**
 * This member, as every part of its decisions needs it: what time it is, whom it sees,
 * what it is about to send, and what it does later. Owned by the thread that decides.
 */
public final class LocalMember {

    private static final long EPOCH_BASE = Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();

    private static final int EPOCH_BITS = 10;

    private final MembershipView directory;

    private final Timers timers = new Timers();

    private final Outbox outbox = new Outbox();

    private final WorkQueue work = new WorkQueue();

    private Instant now = Instant.EPOCH;

    private long sequence;

    /**
     * A member that sees nobody yet.
     * @param firstSequence its requests have greater numbers
     */
    public LocalMember(Member self, long firstSequence) {
        this.directory = new MembershipView(self);
        this.sequence = firstSequence;
    }

    public MemberId self() {
        return this.directory.self().id();
    }

    /** Whom it sees. */
    public MembershipView directory() {
        return this.directory;
    }

    /** Whether another member has left or died. */
    public boolean isGone(MemberId member) {
        return this.directory.isGone(member, this.now);
    }

    /** Whether it hands its children over, to leave. */
    public boolean isDraining() {
        return this.directory.self().isLeaving();
    }

    public boolean isEldest() {
        return this.directory.members().getFirst().id().equals(self());
    }

    /** Children to look at again. */
    public WorkQueue work() {
        return this.work;
    }

    public Timers timers() {
        return this.timers;
    }

    public Outbox outbox() {
        return this.outbox;
    }

    /** Time of the signals that are decided on now. */
    public Instant now() {
        return this.now;
    }

    /** The same as the time at which a row is removed; 0 would say that it is not. */
    public long nowAsRemoval() {
        return Math.max(1, this.now.toEpochMilli());
    }

    public void itIs(Instant now) {
        this.now = now;
    }

    /** Number of a request; greater than all before. */
    public long nextSequence() {
        return ++this.sequence;
    }

    /**
     * Least epoch for a child of which nothing is known any more: the clock in the upper
     * part, so that it is greater than any epoch granted before, unless a child was
     * granted a thousand times in a millisecond. Below 2^53 until 2303, so that JSON
     * readers that know doubles only keep it exact.
     */
    public long freshEpoch() {
        return epochAt(this.now);
    }

    /** The same by another clock. */
    public static long epochAt(Instant time) {
        return Math.max(1, time.toEpochMilli() - EPOCH_BASE) << EPOCH_BITS;
    }

    /** Return by how much a fresh epoch grows in this time. */
    public static long epochsIn(Duration time) {
        return time.toMillis() << EPOCH_BITS;
    }

    public void later(Duration delay, Runnable action) {
        this.timers.at(this.now.plus(delay), action);
    }

    /** Decides again after a while, also if nothing happens. */
    public void wakeAfter(Duration delay) {
        later(delay, () -> {
            // the round that follows is all
        });
    }

    public void send(String node, Message message) {
        this.outbox.add(new Effect.Send(node, message));
    }

    /** Tells the application. */
    public void tell(ProcessHubEvent event) {
        this.outbox.add(new Effect.Tell(event));
    }

    /** Logs what an operator may want to know later. */
    public void note(String what) {
        this.outbox.add(new Effect.Note(what));
    }

    /** Logs what an operator should know soon. */
    public void warn(String what) {
        this.outbox.add(new Effect.Warning(what));
    }

    /** Does something that may fail, and must not take with it what comes after it. */
    public void survive(String what, Runnable part) {
        try {
            part.run();
        }
        catch (RuntimeException | Error ex) {
            this.outbox.add(new Effect.Report(what, ex));
        }
    }

}
