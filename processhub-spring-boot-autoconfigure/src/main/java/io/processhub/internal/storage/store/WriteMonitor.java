package io.processhub.internal.storage.store;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;

/** Measures a member's writes to the durable store of one hub. Thread-safe. */
public final class WriteMonitor {

    private static final long SLOW = Duration.ofSeconds(1).toNanos();

    /** How long a failed or slow write is reported, so that a periodic check sees it. */
    private static final Duration REPORTED_FOR = Duration.ofSeconds(30);

    private final LongSupplier nanoTime;

    private final Map<Thread, Long> inFlight = new HashMap<>();

    private Totals succeeded = Totals.NONE;

    private Totals failed = Totals.NONE;

    private @Nullable Incident lastFailed;

    private @Nullable Incident lastSlow;

    private @Nullable Long lastLoss;

    private record Incident(long at, String description) {
    }

    /** The number of writes with one outcome, and their total duration. */
    public record Totals(long count, long nanos) {

        static final Totals NONE = new Totals(0, 0);

        Totals plus(long duration) {
            return new Totals(this.count + 1, this.nanos + duration);
        }

    }

    /**
     * A snapshot of the measurements.
     *
     * @param pending how long the oldest write in flight has taken so far
     * @param problem describes a recent failed or slow write
     */
    public record Status(Totals succeeded, Totals failed, Duration pending, @Nullable String problem) {

        public static final Status NONE = new Status(Totals.NONE, Totals.NONE, Duration.ZERO, null);

    }

    public WriteMonitor(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Execute and measure a write. */
    public <T> T record(Supplier<T> write) {
        long begin = this.nanoTime.getAsLong();
        synchronized (this) {
            this.inFlight.put(Thread.currentThread(), begin);
        }
        String failure = null;
        try {
            return write.get();
        }
        catch (RuntimeException | Error ex) {
            failure = FailureText.withRoot(ex);
            throw ex;
        }
        finally {
            ended(begin, failure);
        }
    }

    /** Execute and measure a write that has no result. */
    public void run(Runnable write) {
        record(() -> {
            write.run();
            return true;
        });
    }

    private synchronized void ended(long begin, @Nullable String failure) {
        long now = this.nanoTime.getAsLong();
        this.inFlight.remove(Thread.currentThread());
        if (failure != null) {
            this.failed = this.failed.plus(now - begin);
            this.lastFailed = new Incident(now, "failed: " + failure);
            return;
        }
        this.succeeded = this.succeeded.plus(now - begin);
        if (now - begin > SLOW) {
            this.lastSlow = new Incident(now, "took " + TimeUnit.NANOSECONDS.toMillis(now - begin) + " ms.");
        }
    }

    /** Record that the database has lost confirmed writes. */
    public synchronized void lostCommits() {
        this.lastLoss = this.nanoTime.getAsLong();
    }

    public synchronized Status status() {
        long now = this.nanoTime.getAsLong();
        Duration pending = Duration
            .ofNanos(this.inFlight.values().stream().mapToLong((begin) -> now - begin).max().orElse(0));
        String problem = describe(this.lastFailed, now);
        if (problem == null) {
            problem = (pending.toNanos() > SLOW) ? "A write has not completed for " + pending.toSeconds() + " s."
                    : describe(this.lastSlow, now);
        }
        if (this.lastLoss != null && now - this.lastLoss < TimeUnit.HOURS.toNanos(1)) {
            problem = ("The database lost confirmed commits " + TimeUnit.NANOSECONDS.toSeconds(now - this.lastLoss)
                    + " s ago. " + Objects.toString(problem, ""))
                .strip();
        }
        return new Status(this.succeeded, this.failed, pending, problem);
    }

    private static @Nullable String describe(@Nullable Incident incident, long now) {
        return (incident == null || now - incident.at() > REPORTED_FOR.toNanos()) ? null
                : "A write " + TimeUnit.NANOSECONDS.toSeconds(now - incident.at()) + " s ago " + incident.description();
    }

}
