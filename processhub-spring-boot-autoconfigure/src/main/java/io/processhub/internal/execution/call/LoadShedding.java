package io.processhub.internal.execution.call;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongConsumer;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/**
 * Decides which calls of one method to reject while they arrive faster than they
 * complete. Otherwise the children would spend their time on calls that are about to time
 * out.
 * <p>
 * Shedding begins only if, for two seconds, nearly all replies are late and a new call
 * could not complete in time. A burst, an outage and a method that is merely slow do not
 * meet that condition. It begins at once if the threads of the callers endanger the heap.
 * This class reads no clock; times are in nanoseconds. Thread-safe.
 */
final class LoadShedding {

    /** This many pending calls are never too many. */
    static final int MIN_PENDING = 128;

    private static final long WINDOW = Duration.ofSeconds(1).toNanos();

    private static final int OVERLOADED_WINDOWS = 2;

    private static final int SMOOTHING = 32;

    /**
     * The children with a call beyond the limit, which keeps a busy child from displacing
     * the others.
     */
    private final Set<ChildKey> exempt = new HashSet<>();

    /** How many pending calls may have a thread of their own. */
    private final long crowd;

    private Window window;

    private int pending;

    private int threads;

    private long lastThread;

    private int overloadedWindows;

    /**
     * The smoothed duration of the calls that found few others pending. A method that has
     * become slower lowers the limit only until calls are measured here again.
     */
    private long usualDuration;

    /**
     * The number of pending calls from which further ones are rejected, or 0 if none are.
     */
    private volatile int limit;

    private static final class Window {

        private final long begin;

        private int arrived;

        private int rejected;

        private int completed;

        private int late;

        private long longestTimeout;

        Window(long begin) {
            this.begin = begin;
        }

    }

    LoadShedding(long now, long crowd) {
        this.crowd = crowd;
        this.window = new Window(now);
    }

    boolean isActive() {
        return this.limit > 0;
    }

    /**
     * Admit a call, and return the action that receives the time of its end, or
     * {@code null} if it is rejected.
     * @param thread the ID of the calling thread if it is virtual, otherwise 0
     *
     */
    synchronized @Nullable LongConsumer admit(ChildKey key, long thread, long now, long timeout) {
        advance(now);
        this.window.arrived++;
        this.window.longestTimeout = Math.max(this.window.longestTimeout, timeout);
        // A thread that makes many calls in a row does not wait for them.
        int ownThread = (thread != 0 && thread != this.lastThread) ? 1 : 0;
        this.lastThread = thread;
        if (this.threads >= this.crowd && !isActive()) {
            this.limit = MIN_PENDING;
        }
        boolean beyond = isActive() && this.pending >= this.limit;
        if (beyond && (this.exempt.size() >= MIN_PENDING || !this.exempt.add(key))) {
            this.window.rejected++;
            return null;
        }
        // The lowest limit and the exempt children together admit this many.
        boolean unqueued = this.pending++ < 2 * MIN_PENDING;
        this.threads += ownThread;
        return (end) -> ended(beyond ? key : null, ownThread, unqueued, end - now, timeout);
    }

    private synchronized void ended(@Nullable ChildKey exempted, int ownThread, boolean unqueued, long duration,
            long timeout) {
        this.pending--;
        this.threads -= ownThread;
        this.exempt.remove(exempted);
        if (duration < timeout) {
            this.usualDuration += unqueued ? (duration - this.usualDuration) / SMOOTHING : 0;
            this.window.completed++;
            this.window.late += (duration > timeout / 4) ? 1 : 0;
        }
    }

    private void advance(long now) {
        Window last = this.window;
        if (now - last.begin < WINDOW) {
            return;
        }
        double rate = (double) last.completed / (now - last.begin);
        boolean overloaded = last.late > 0.9 * last.completed && last.arrived > last.completed
                && this.pending > rate * last.longestTimeout;
        this.overloadedWindows = overloaded ? this.overloadedWindows + 1 : 0;
        boolean continues = last.rejected > 0 && this.pending > 0;
        double horizon = Math.min(Math.min(WINDOW, last.longestTimeout / 4) + 1.5 * this.usualDuration,
                0.9 * last.longestTimeout);
        this.limit = (continues || this.overloadedWindows >= OVERLOADED_WINDOWS)
                ? (int) Math.clamp(rate * horizon, MIN_PENDING, (double) this.crowd) : 0;
        this.window = new Window(now);
    }

}
