package io.processhub.internal.support.background;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.processhub.internal.support.background.AdmissionPolicy.Pressure;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Runs a member's background work as the {@link AdmissionPolicy} admits it, so that
 * processors and connections remain for calls. Each task gets a new virtual thread and
 * may block. Those who submit tasks limit how many are waiting. Thread-safe; never
 * blocks.
 */
public final class BackgroundWork {

    /** A thread that waits this long for its start shows that processors are scarce. */
    private static final long MAX_START_DELAY = Duration.ofMillis(5).toNanos();

    /** How long more calls are expected after one. */
    private static final int TICKS_AFTER_CALL = 10;

    private final AtomicLong ticksSinceCall = new AtomicLong();

    private final Map<WorkKind, AdmissionPolicy<Task>> policies = new HashMap<>();

    private final Set<Consumer<RuntimeException>> aborts = ConcurrentHashMap.newKeySet();

    private final ConnectionPressure connections;

    private long adjustedAt;

    private volatile boolean delayed;

    private volatile @Nullable RuntimeException closed;

    private final Job job = Job.onDemand(Job.TICK, "admit background work", this::tick);

    public BackgroundWork(ConnectionPressure connections) {
        this.connections = connections;
    }

    public Job job() {
        return this.job;
    }

    /**
     * Queue work that counts against the limits until its stage completes, and return its
     * result.
     */
    public <T extends @Nullable Object> CompletableFuture<T> submit(WorkKind kind, String group,
            Supplier<? extends CompletionStage<T>> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Consumer<RuntimeException> abort = result::completeExceptionally;
        this.aborts.add(abort);
        execute(kind, group, (task) -> {
            try {
                T value = work.get().toCompletableFuture().join();
                task.release();
                result.complete(value);
            }
            catch (RuntimeException | Error ex) {
                task.release();
                result.completeExceptionally(ex);
            }
            this.aborts.remove(abort);
        });
        RuntimeException reason = this.closed;
        if (reason != null) {
            close(reason);
        }
        return result;
    }

    /**
     * Queue work that counts against the limits until it returns, and handles its own
     * failures.
     */
    public synchronized Task execute(WorkKind kind, String group, Consumer<Task> work) {
        Task task = new Task(kind, group, work);
        if (this.closed == null) {
            policy(kind).add(group, task);
            dispatch(policy(kind));
        }
        return task;
    }

    private AdmissionPolicy<Task> policy(WorkKind kind) {
        if (this.policies.isEmpty()) {
            this.adjustedAt = Time.nanos();
            this.job.wake();
        }
        return this.policies.computeIfAbsent(kind, AdmissionPolicy::new);
    }

    private void dispatch(AdmissionPolicy<Task> policy) {
        long now = Time.nanos();
        for (Task task = policy.next(now); task != null; task = policy.next(now)) {
            start(task.kind.name(), task::run);
        }
    }

    private void start(String name, Runnable work) {
        long begin = Time.nanos();
        Threads.virtual("processhub-" + name).start(() -> {
            if (Time.nanos() - begin > MAX_START_DELAY) {
                this.delayed = true;
            }
            work.run();
        });
    }

    /** Adjust the limits, and return whether there is work. */
    private synchronized boolean tick() {
        this.policies.values().removeIf(AdmissionPolicy::isIdle);
        if (!this.policies.isEmpty()) {
            // This thread measures the delay even if no task starts.
            start("admission", () -> adjust(pressure()));
        }
        return !this.policies.isEmpty();
    }

    /** Record that a call to a local child has arrived. */
    public void callArrived() {
        // Reading is cheaper than writing a field that all processors share.
        if (this.ticksSinceCall.get() != 0) {
            this.ticksSinceCall.set(0);
        }
    }

    private Pressure pressure() {
        boolean called = this.ticksSinceCall.incrementAndGet() <= TICKS_AFTER_CALL;
        if (this.connections.areConnectionsScarce()) {
            return Pressure.CONNECTIONS;
        }
        return !this.delayed ? Pressure.NONE : called ? Pressure.CALLS : Pressure.PROCESSORS;
    }

    private synchronized void adjust(Pressure pressure) {
        long now = Time.nanos();
        this.delayed = false;
        for (AdmissionPolicy<Task> policy : this.policies.values()) {
            policy.adjust(now, now - this.adjustedAt, pressure);
            policy.throttle((share) -> this.connections.isShareExhausted(share, false));
            dispatch(policy);
        }
        this.adjustedAt = now;
    }

    /** Drop the waiting tasks, and fail all current and future results. */
    public void close(RuntimeException reason) {
        synchronized (this) {
            this.closed = reason;
            this.policies.clear();
        }
        for (Consumer<RuntimeException> abort : List.copyOf(this.aborts)) {
            this.aborts.remove(abort);
            abort.accept(reason);
        }
    }

    /** Work that is waiting or running. */
    public final class Task {

        private final WorkKind kind;

        private final String group;

        private final Consumer<Task> work;

        private Task(WorkKind kind, String group, Consumer<Task> work) {
            this.kind = kind;
            this.group = group;
            this.work = work;
        }

        private void run() {
            try {
                this.work.accept(this);
            }
            finally {
                release();
            }
        }

        /** Report progress, and return whether the next step may run. */
        public boolean renew() {
            synchronized (BackgroundWork.this) {
                return policy(this.kind).renew(this.group, this, Time.nanos());
            }
        }

        /**
         * Stop counting against the limits. A task that is still waiting never starts.
         */
        public void release() {
            synchronized (BackgroundWork.this) {
                AdmissionPolicy<Task> policy = policy(this.kind);
                policy.remove(this.group, this);
                dispatch(policy);
            }
        }

    }

}
