package io.processhub.test;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * A simulated clock that advances only on request. Sleeping threads are woken in deadline
 * order, and the clock moves to the next deadline only when the child sleeps again. This
 * class is thread-safe.
 */
final class ManualTime {

    private static final Duration FOREVER = ChronoUnit.MILLENNIA.getDuration();

    private final Map<Thread, Duration> sleeping = new HashMap<>();

    private Duration now = Duration.ZERO;

    private @Nullable Thread child;

    private boolean ended;

    /** Register the current thread as the child's thread. */
    synchronized void begin() {
        this.child = Thread.currentThread();
    }

    synchronized void end() {
        this.ended = true;
        notifyAll();
    }

    synchronized void sleep(Duration duration) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (!duration.isPositive()) {
            return;
        }
        Thread sleeper = Thread.currentThread();
        this.sleeping.put(sleeper, this.now.plus(duration));
        notifyAll();
        try {
            while (this.sleeping.containsKey(sleeper)) {
                wait();
            }
        }
        finally {
            this.sleeping.remove(sleeper);
        }
    }

    /** Sleep until a condition holds, which is checked after each {@link #recheck()}. */
    synchronized void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            sleep(FOREVER);
        }
    }

    synchronized void recheck() {
        this.sleeping.values().removeIf((until) -> until.compareTo(FOREVER) >= 0);
        notifyAll();
    }

    /**
     * Advance the clock and return whether the child is then sleeping or has ended.
     * @param patience the maximum real time to wait for the child at each step
     */
    synchronized boolean pass(Duration duration, Duration patience) throws InterruptedException {
        Duration end = this.now.plus(duration);
        boolean resting = awaitRest(patience);
        for (Optional<Duration> next = next(end); resting && next.isPresent(); next = next(end)) {
            this.now = next.get();
            this.sleeping.values().removeIf((until) -> until.compareTo(this.now) <= 0);
            notifyAll();
            resting = awaitRest(patience);
        }
        this.now = end;
        return resting;
    }

    /** Return the time until the next sleep ends, but at most the given limit. */
    synchronized Duration untilWakeUp(Duration limit) {
        return next(this.now.plus(limit)).map((until) -> until.minus(this.now)).orElse(limit);
    }

    private Optional<Duration> next(Duration end) {
        return this.sleeping.values().stream().min(Duration::compareTo).filter((until) -> until.compareTo(end) <= 0);
    }

    private boolean awaitRest(Duration patience) throws InterruptedException {
        long giveUp = Time.after(patience);
        while (!this.ended && !this.sleeping.containsKey(this.child)) {
            long left = giveUp - Time.nanos();
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

}
