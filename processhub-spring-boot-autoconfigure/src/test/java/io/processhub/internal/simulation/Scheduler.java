package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.PriorityQueue;
import java.util.Random;

/**
 * A discrete-event scheduler: events run sequentially, and simulated time jumps from one
 * to the next.
 */
final class Scheduler {

    private final PriorityQueue<Event> events = new PriorityQueue<>();

    private final Random random;

    /**
     * The maximum number of events in one {@link #run} call. It detects a member that
     * responds to every event with another one.
     */
    private static final long MAX_EVENTS = 400_000;

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private long count;

    private long executed;

    Scheduler(long seed) {
        this.random = new Random(seed);
    }

    private record Event(Instant at, long number, Runnable action) implements Comparable<Event> {

        @Override
        public int compareTo(Event other) {
            int order = this.at.compareTo(other.at);
            return (order != 0) ? order : Long.compare(this.number, other.number);
        }

    }

    Instant now() {
        return this.now;
    }

    Random random() {
        return this.random;
    }

    boolean chance(double probability) {
        return this.random.nextDouble() < probability;
    }

    /**
     * Return a random duration between {@code least} (inclusive) and {@code most}
     * (exclusive) milliseconds.
     */
    Duration millis(int least, int most) {
        return Duration.ofNanos(this.random.nextLong(least * 1_000_000L, most * 1_000_000L));
    }

    void at(Instant at, Runnable action) {
        this.events.add(new Event(at.isBefore(this.now) ? this.now : at, this.count++, action));
    }

    void after(Duration delay, Runnable action) {
        at(this.now.plus(delay), action);
    }

    /** Run the events that are due within the duration, and the check after each one. */
    void run(Duration duration, Runnable check) {
        Instant end = this.now.plus(duration);
        long most = this.executed + MAX_EVENTS;
        while (!this.events.isEmpty() && !this.events.element().at().isAfter(end)) {
            Event event = this.events.remove();
            if (++this.executed > most) {
                throw new AssertionError("the cluster never becomes idle");
            }
            this.now = event.at();
            event.action().run();
            check.run();
        }
        this.now = end;
    }

}
