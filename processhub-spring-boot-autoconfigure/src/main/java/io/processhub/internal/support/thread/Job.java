package io.processhub.internal.support.thread;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Work that a {@link Scheduler} runs repeatedly, one run at a time, even if it throws.
 * Most jobs sleep until their owner wakes them, so that an idle member does little.
 * Thread-safe; no method blocks.
 */
public final class Job {

    /** The usual interval. Longer ones end on a multiple of it, to share a wake-up. */
    public static final Duration TICK = Duration.ofMillis(100);

    private static final Threads THREADS = Threads.virtual("processhub-job");

    private final Duration interval;

    private final String action;

    private final Callable<Boolean> task;

    private @Nullable Duration idleInterval;

    private boolean blocking;

    private @Nullable Scheduler scheduler;

    private @Nullable ClassLoader classLoader;

    /** When the next run is due, or {@code null} if the job sleeps. */
    private @Nullable Long due;

    /** Identifies the scheduler's current entry, because earlier ones are not removed. */
    private long entry;

    private boolean running;

    /** Whether a run will begin within the interval. */
    private volatile boolean awake;

    private Job(Duration interval, String action, Callable<Boolean> task) {
        this.interval = interval;
        this.action = action;
        this.task = task;
    }

    /**
     * Return a job that always repeats.
     * @param action completes the sentence "Failed to" in the log
     */
    public static Job every(Duration interval, String action, Runnable task) {
        return new Job(interval, action, () -> {
            task.run();
            return true;
        });
    }

    /**
     * Return a job that runs about one interval after {@link #wake()}, and repeats for as
     * long as its task returns {@code true}.
     */
    public static Job onDemand(Duration interval, String action, Callable<Boolean> task) {
        return new Job(interval, action, task);
    }

    /** Also run after sleeping this long, for changes that wake nothing. */
    public Job orEvery(Duration idle) {
        this.idleInterval = idle;
        return this;
    }

    /** Give each run a virtual thread, so that it may block. */
    public Job blocking() {
        this.blocking = true;
        return this;
    }

    /** Schedule the first run, for the next tick. */
    public Job start(Scheduler on) {
        return start(on, TICK);
    }

    public synchronized Job start(Scheduler on, Duration delay) {
        this.scheduler = on;
        this.classLoader = this.blocking ? Thread.currentThread().getContextClassLoader() : null;
        this.due = null;
        runWithin(delay);
        return this;
    }

    /** Begin no further run. A running one is not interrupted. */
    public synchronized void cancel() {
        this.scheduler = null;
    }

    /** Report that there is work. This is cheap enough for every call. */
    public void wake() {
        if (!this.awake) {
            runWithin(this.interval);
        }
    }

    /** Run within a time, or after the current run if that ends later. */
    public synchronized void runWithin(Duration delay) {
        long time = Time.after(delay);
        if (delay.compareTo(TICK.dividedBy(2)) > 0) {
            long step = TICK.toNanos();
            time = Math.floorDiv(time + step / 2, step) * step;
        }
        if (this.due == null || time - this.due < 0) {
            enqueue(time);
        }
        this.awake |= delay.compareTo(this.interval) <= 0;
    }

    private void enqueue(Long time) {
        if (this.scheduler != null && !this.running) {
            long number = this.entry + 1;
            this.scheduler.at(time, () -> begin(number), () -> isCurrent(number));
            this.entry = number;
        }
        this.due = time;
    }

    private synchronized boolean isCurrent(long number) {
        return this.scheduler != null && number == this.entry;
    }

    private void begin(long number) {
        Scheduler owner;
        synchronized (this) {
            owner = this.scheduler;
            if (owner == null || number != this.entry) {
                return;
            }
            this.entry++;
            this.running = true;
            this.due = null;
            this.awake = false;
        }
        if (!this.blocking) {
            run(owner);
            return;
        }
        try {
            Thread thread = THREADS.newThread(() -> run(owner));
            thread.setContextClassLoader(this.classLoader);
            thread.start();
        }
        catch (OutOfMemoryError ex) {
            end(this.interval, Time.nanos());
            throw ex;
        }
    }

    private void run(Scheduler owner) {
        long begin = Time.nanos();
        boolean repeats = true;
        try {
            repeats = this.task.call();
        }
        catch (Exception | Error ex) {
            owner.failed(this.action, ex);
        }
        end(repeats ? this.interval : this.idleInterval, begin);
    }

    /** A full heap must not end a job, least of all the one that detects its effects. */
    private void end(@Nullable Duration pause, long begin) {
        while (true) {
            try {
                scheduleNext(pause, begin);
                return;
            }
            catch (OutOfMemoryError ex) {
                LockSupport.parkNanos(TICK.toNanos());
            }
        }
    }

    private synchronized void scheduleNext(@Nullable Duration pause, long begin) {
        this.running = false;
        if (this.due != null) {
            enqueue(this.due);
        }
        if (pause != null) {
            // A slow run shortens the pause by up to a half.
            runWithin(pause.minusNanos(Math.min(Time.nanos() - begin, pause.toNanos() / 2)));
        }
    }

}
