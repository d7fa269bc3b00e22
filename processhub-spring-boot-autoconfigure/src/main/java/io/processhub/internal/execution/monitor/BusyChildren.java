package io.processhub.internal.execution.monitor;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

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

    /**
     * The shortest time over which work is averaged. Without it, a child's first call
     * would put it at the top of both rankings.
     */
    private static final long MIN_SPAN = Duration.ofSeconds(5).toNanos();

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
        this.usages.compute(mailbox,
                (_, usage) -> (usage != null) ? usage.begin(Time.nanos()) : Usage.first(Time.nanos()));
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

    /** Return the children that lead either ranking: by time or by calls. */
    public List<BusyChild> busiest(MemberId self) {
        long now = Time.nanos();
        long window = now - this.earlierPeriodStart;
        // Sorting all entries would take seconds for a million entities.
        Leaders byTime = new Leaders(BusyChild.BUSIEST_FIRST);
        Leaders byCalls = new Leaders(BusyChild.MOST_CALLED_FIRST);
        this.usages.forEach((mailbox, usage) -> {
            double span = Math.max(MIN_SPAN, Math.min(window, now - usage.since()));
            Candidate candidate = new Candidate(mailbox, new BusyChild(mailbox.key(), self,
                    usage.totalCalls() * 1e9 / span, Math.min(1, usage.totalNanos(now) / span), 0));
            byTime.add(candidate);
            byCalls.add(candidate);
        });
        return Stream.concat(byTime.stream(), byCalls.stream()).distinct().map(Candidate::withQueue).toList();
    }

    /** Reading the length of a queue takes a lock, so only the leaders get theirs. */
    private record Candidate(Mailbox mailbox, BusyChild figures) {

        BusyChild withQueue() {
            return new BusyChild(this.figures.key(), this.figures.member(), this.figures.callsPerSecond(),
                    this.figures.timeShare(), this.mailbox.queued());
        }

    }

    /** Retains the first candidates of one ranking. */
    private static final class Leaders {

        private final PriorityQueue<Candidate> lastFirst;

        Leaders(Comparator<BusyChild> ranking) {
            this.lastFirst = new PriorityQueue<>(Comparator.comparing(Candidate::figures, ranking.reversed()));
        }

        void add(Candidate candidate) {
            this.lastFirst.add(candidate);
            if (this.lastFirst.size() > BusyChild.MAX_LISTED) {
                this.lastFirst.remove();
            }
        }

        Stream<Candidate> stream() {
            return this.lastFirst.stream();
        }

    }

    /**
     * @param since when the first work of this entry began
     * @param running how many pieces of work are running
     * @param countedUntil when {@code nanos} was last updated
     * @param nanos how long any work has run in the current period
     */
    private record Usage(long since, int running, long countedUntil, long calls, long nanos, long earlierCalls,
            long earlierNanos) {

        static Usage first(long now) {
            return new Usage(now, 1, now, 1, 0, 0, 0);
        }

        Usage begin(long now) {
            return new Usage(this.since, this.running + 1, now, this.calls + 1, nanosAt(now), this.earlierCalls,
                    this.earlierNanos);
        }

        Usage end(long now) {
            return new Usage(this.since, this.running - 1, now, this.calls, nanosAt(now), this.earlierCalls,
                    this.earlierNanos);
        }

        /** Return the usage for the next period, unless the child has been idle. */
        @Nullable Usage next(long now) {
            return (this.calls > 0 || nanosAt(now) > 0)
                    ? new Usage(this.since, this.running, now, 0, 0, this.calls, nanosAt(now)) : null;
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
