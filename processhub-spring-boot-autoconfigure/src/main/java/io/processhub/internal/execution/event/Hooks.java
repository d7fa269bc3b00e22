package io.processhub.internal.execution.event;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.processhub.Hook;
import io.processhub.HookRegistry;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.support.context.CodeTimeout;
import io.processhub.internal.support.context.ThreadContext;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Delivers the hub's events to hooks asynchronously, in order of priority. A slow hook
 * delays the other hooks for at most the timeout. After that, or once the shared queue is
 * half full, its events are queued separately until it has caught up.
 */
public final class Hooks implements HookRegistry, HubListener, AutoCloseable {

    /** How long a hook may run before it is interrupted and the others continue. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger log = EscapingLogger.of(Hooks.class);

    private final Duration limit;

    private final int capacity;

    private final EventQueue events;

    private volatile List<Registration<?>> registrations = List.of();

    private volatile ThreadContext.@Nullable Owner transactions;

    private volatile boolean closed;

    public Hooks(Duration limit) {
        this(limit, EventQueue.CAPACITY);
    }

    Hooks(Duration limit, int capacity) {
        this.limit = limit;
        this.capacity = capacity;
        this.events = new EventQueue("hooks", capacity, EventQueue.BLOCKED_AFTER);
    }

    /** Set what watches the transactions of the hooks. */
    public void watchTransactions(ThreadContext.Owner watcher) {
        this.transactions = watcher;
    }

    @Override
    public synchronized void register(Hook<?> hook) {
        if (find(hook.id()) != null) {
            throw new IllegalArgumentException("hook id: '" + hook.id()
                    + "' is already registered. Use a different ID, or cancel the existing hook first.");
        }
        List<Registration<?>> more = new ArrayList<>(this.registrations);
        more.add(new Registration<>(hook));
        more.sort(Comparator.comparingInt((Registration<?> entry) -> entry.hook.priority()).reversed());
        this.registrations = List.copyOf(more);
    }

    private @Nullable Registration<?> find(String id) {
        return this.registrations.stream().filter((entry) -> entry.hook.id().equals(id)).findFirst().orElse(null);
    }

    @Override
    public synchronized boolean cancel(String id) {
        Registration<?> entry = find(id);
        if (entry == null) {
            return false;
        }
        this.registrations = this.registrations.stream().filter((other) -> other != entry).toList();
        entry.cancelled = true;
        return true;
    }

    @Override
    public List<Hook<?>> hooks() {
        return List.copyOf(this.registrations.stream().map((entry) -> entry.hook).toList());
    }

    @Override
    public long failures(String id) {
        Registration<?> entry = find(id);
        return (entry == null) ? 0 : entry.failures.get();
    }

    @Override
    public boolean wants(Class<? extends ProcessHubEvent> kind) {
        for (Registration<?> entry : this.registrations) {
            if (entry.hook.event().isAssignableFrom(kind)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void accept(ProcessHubEvent event) {
        if (wants(event.getClass())) {
            List<Registration<?>> current = this.registrations;
            this.events.add(() -> current.forEach((entry) -> entry.deliver(event, !this.events.isHalfFull())));
        }
    }

    /** Wait briefly for the remaining events to be delivered, then stop. */
    @Override
    public void close() {
        this.events.add(() -> this.registrations.forEach((entry) -> entry.lastDelivery.join()));
        this.events.close();
        this.closed = true;
    }

    /**
     * Delivers events to one hook in order, each on a new virtual thread so that no
     * thread-local values carry over. Only one thread at a time calls {@link #deliver}.
     */
    private final class Registration<E extends ProcessHubEvent> {

        private final Hook<E> hook;

        private final Threads threads;

        private final LogThrottle warnings = new LogThrottle(log);

        private final AtomicLong failures = new AtomicLong();

        /** The number of events that are being handled or wait for the hook. */
        private final AtomicInteger pending = new AtomicInteger();

        private CompletableFuture<?> lastDelivery = CompletableFuture.completedFuture(true);

        private volatile boolean cancelled;

        Registration(Hook<E> hook) {
            this.hook = hook;
            this.threads = Threads.virtual("processhub-hook-" + LogText.inLine(hook.id()));
        }

        /**
         * Deliver an event if the hook subscribes to it. If the hook is still handling a
         * previous event, queue this one and return without waiting.
         * @param waits whether the other hooks can afford to wait for this one
         */
        void deliver(ProcessHubEvent event, boolean waits) {
            if (this.cancelled || !this.hook.event().isInstance(event)) {
                return;
            }
            if (this.pending.get() > Hooks.this.capacity) {
                fail(event, "has " + Hooks.this.capacity + " events queued and missed an event", null);
                return;
            }
            boolean behind = this.pending.getAndIncrement() > 0;
            CompletableFuture<Boolean> ended = new CompletableFuture<>();
            this.lastDelivery = this.lastDelivery.whenCompleteAsync((_, _) -> invoke(event, ended),
                    this.threads::start);
            if (waits && !behind) {
                ended.exceptionally((_) -> false).join();
            }
        }

        /**
         * The timeout begins here, so that it also applies to an event that was queued.
         */
        private void invoke(ProcessHubEvent event, CompletableFuture<Boolean> ended) {
            Thread thread = Thread.currentThread();
            var _ = ended.orTimeout(Hooks.this.limit.toNanos(), TimeUnit.NANOSECONDS).exceptionallyAsync((_) -> {
                fail(event, "took longer than " + Hooks.this.limit.toMillis() + " ms and is interrupted", null);
                thread.interrupt();
                return false;
            }, this.threads::start);
            ThreadContext.current().withOwner(Hooks.this.transactions).withTimeout(CodeTimeout.FIXED).bind();
            try {
                if (Hooks.this.closed) {
                    fail(event, "missed an event because the hub has shut down", null);
                }
                else if (!this.cancelled) {
                    this.hook.action().on(this.hook.event().cast(event));
                }
            }
            catch (Throwable ex) {
                fail(event, "failed", ex);
            }
            finally {
                this.pending.decrementAndGet();
                ended.complete(true);
            }
        }

        /**
         * Count and log a hook's failure. Only the first failure includes the stack
         * trace, because a hook tends to fail for every child.
         */
        private void fail(ProcessHubEvent event, String problem, @Nullable Throwable failure) {
            if (this.failures.getAndIncrement() == 0) {
                log.warn("Hook '{}' {} (event: {}); the hub and other hooks continue", this.hook.id(), problem, event,
                        failure);
            }
            else {
                this.warnings.warn(problem, "Hook '{}' {} again (event: {}){}", this.hook.id(), problem, event,
                        (failure != null) ? ": " + failure : "");
            }
        }

    }

}
