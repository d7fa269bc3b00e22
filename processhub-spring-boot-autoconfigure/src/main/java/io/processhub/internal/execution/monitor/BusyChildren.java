package io.processhub.internal.execution.monitor;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.core.status.BusyChild;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Measures the recent work of a member's children, in the current period and the one
 * before it. A child has an entry only if it has worked in one of them. Thread-safe.
 */
public final class BusyChildren {

    private static final long PERIOD = Duration.ofSeconds(30).toNanos();

    private final Map<Mailbox, Usage> usages = new ConcurrentHashMap<>();

    private volatile long periodStart = Time.nanos();

    private volatile long earlierPeriodStart = this.periodStart;

    /** The mailbox of one instance. */
    public interface Mailbox {

        ChildKey key();

        int queued();

    }

    /** Execute a piece of a child's work, and count it. */
    public void measure(Mailbox mailbox, Runnable work) {
        this.usages.compute(mailbox, (_, usage) -> Objects.requireNonNullElse(usage, Usage.NONE).begin(Time.nanos()));
        try {
            work.run();
        }
        finally {
            this.usages.computeIfPresent(mailbox, (_, usage) -> usage.end(Time.nanos()));
        }
    }

    /** Remove the entry of an instance that has ended. */
    public void remove(Mailbox mailbox) {
        this.usages.remove(mailbox);
    }

    /** Begin the next period if it is due. One thread calls this periodically. */
    void advance() {
        long now = Time.nanos();
        if (now - this.periodStart >= PERIOD) {
            this.earlierPeriodStart = this.periodStart;
            this.periodStart = now;
            this.usages.keySet()
                .forEach((mailbox) -> this.usages.computeIfPresent(mailbox, (_, usage) -> usage.next(Time.nanos())));
        }
    }

    /** Return the children that have spent the most time on their work. */
    public List<BusyChild> busiest(MemberId self) {
        long now = Time.nanos();
        double span = Math.max(1, now - this.earlierPeriodStart);
        // Sorting all entries would take seconds for a million entities.
        PriorityQueue<Map.Entry<Mailbox, Usage>> top = new PriorityQueue<>(
                Comparator.comparingLong((entry) -> entry.getValue().totalNanos(now)));
        for (Map.Entry<Mailbox, Usage> entry : this.usages.entrySet()) {
            top.add(entry);
            if (top.size() > BusyChild.MAX_LISTED) {
                top.remove();
            }
        }
        return top.stream()
            .map((entry) -> new BusyChild(entry.getKey().key(), self, entry.getValue().totalCalls() * 1e9 / span,
                    Math.min(1, entry.getValue().totalNanos(now) / span), entry.getKey().queued()))
            .toList();
    }

    /**
     * @param running how many pieces of work are running
     * @param countedUntil when {@code nanos} was last updated
     * @param nanos how long any work has run in the current period
     */
    private record Usage(int running, long countedUntil, long calls, long nanos, long earlierCalls, long earlierNanos) {

        static final Usage NONE = new Usage(0, 0, 0, 0, 0, 0);

        Usage begin(long now) {
            return new Usage(this.running + 1, now, this.calls + 1, nanosAt(now), this.earlierCalls, this.earlierNanos);
        }

        Usage end(long now) {
            return new Usage(this.running - 1, now, this.calls, nanosAt(now), this.earlierCalls, this.earlierNanos);
        }

        /** Return the usage for the next period, unless the child has been idle. */
        @Nullable Usage next(long now) {
            return (this.calls > 0 || nanosAt(now) > 0) ? new Usage(this.running, now, 0, 0, this.calls, nanosAt(now))
                    : null;
        }

        long totalCalls() {
            return this.earlierCalls + this.calls;
        }

        long totalNanos(long now) {
            return this.earlierNanos + nanosAt(now);
        }

        private long nanosAt(long now) {
            return (this.running > 0) ? this.nanos + Math.max(0, now - this.countedUntil) : this.nanos;
        }

    }

}
