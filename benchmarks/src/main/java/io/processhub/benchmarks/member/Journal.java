package io.processhub.benchmarks.member;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Records when this member's children started and stopped, and when the membership
 * changed. Times are microseconds since 1970, so they are comparable across the JVMs of a
 * machine. The memory is preallocated so that it does not distort the measured heap per
 * child.
 */
public final class Journal {

    private static final int KEPT = 100_000;

    private final AtomicLongArray begins = new AtomicLongArray(KEPT);

    private final AtomicLongArray ends = new AtomicLongArray(KEPT);

    private final AtomicInteger running = new AtomicInteger();

    private final AtomicLong lastBegin = new AtomicLong();

    private final AtomicLong lastEnd = new AtomicLong();

    private final AtomicLong members = new AtomicLong();

    /** Return the current time in microseconds since 1970. */
    public static long now() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    /** Record that a child has started. */
    public void begun(String child) {
        note(child, this.begins, this.lastBegin);
        this.running.incrementAndGet();
    }

    /** Record that a child has stopped. */
    public void ended(String child) {
        note(child, this.ends, this.lastEnd);
        this.running.decrementAndGet();
    }

    /**
     * Record an event. Per-child times are stored only for children named c0, c1 and so
     * on.
     */
    private static void note(String child, AtomicLongArray times, AtomicLong last) {
        long now = now();
        last.accumulateAndGet(now, Math::max);
        if (child.charAt(0) == 'c') {
            int number = Integer.parseInt(child, 1, child.length(), 10);
            if (number < KEPT) {
                times.set(number, now);
            }
        }
    }

    /** Record that a member has joined or left. */
    public void membersChanged() {
        this.members.set(now());
    }

    /** Return whether the child with the given number is running on this member. */
    boolean isHere(int number) {
        return this.begins.get(number) > this.ends.get(number);
    }

    /** Return the number of running children and the times of the last start and stop. */
    String summary() {
        return this.running.get() + " " + this.lastBegin.get() + " " + this.lastEnd.get();
    }

    /** Return when a member last joined or left. */
    long members() {
        return this.members.get();
    }

    /**
     * List the children that started or stopped since the given time, as
     * number:start:stop.
     */
    String since(long time) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < KEPT; i++) {
            if (this.begins.get(i) >= time || this.ends.get(i) >= time) {
                text.append(i).append(':').append(this.begins.get(i)).append(':').append(this.ends.get(i)).append(' ');
            }
        }
        return text.toString();
    }

}
