package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

import io.processhub.ChildCallException;
import io.processhub.internal.support.context.BackgroundScope;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Backoff;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the events of one child whose listeners could not begin for lack of a connection.
 * They wait outside the mailbox, so that calls pass them, and keep their order.
 * Thread-safe.
 */
final class DeferredTasks {

    private static final Backoff DELAYS = Backoff.doubling(Duration.ofMillis(250), Duration.ofSeconds(4));

    private final ChildMailbox mailbox;

    /** Only the first task is offered to the mailbox. */
    private final Deque<LocalTask> tasks = new ArrayDeque<>();

    private int deferrals;

    /** When the first task was first deferred. */
    private long deferredAt;

    DeferredTasks(ChildMailbox mailbox) {
        this.mailbox = mailbox;
    }

    synchronized boolean isEmpty() {
        return this.tasks.isEmpty();
    }

    /** Queue a task if an earlier one waits, and return whether one does. */
    boolean queueBehindOthers(LocalTask task) {
        synchronized (this) {
            if (this.tasks.isEmpty() || this.tasks.getFirst() == task) {
                return false;
            }
            if (this.tasks.size() < CallQueue.MAX_CALLS) {
                return this.tasks.add(task);
            }
        }
        task.fail(ChildCallException.Reason.OVERLOADED,
                CallQueue.MAX_CALLS + " events of this child already wait for a database connection.");
        return true;
    }

    /** Offer a task again later. */
    synchronized void defer(LocalTask task) {
        if (this.tasks.isEmpty()) {
            this.tasks.add(task);
            continueAfter(task);
        }
        if (this.tasks.getFirst() != task) {
            this.tasks.add(task);
            return;
        }
        if (this.deferrals == 0) {
            this.deferredAt = Time.nanos();
        }
        long millis = DELAYS.delay(++this.deferrals).toMillis();
        Scheduler.SHARED
            .delaying(Duration.ofMillis(ThreadLocalRandom.current().nextLong(millis / 2, millis)),
                    Threads.virtual("processhub-deferred"))
            .execute(() -> offer(task));
    }

    /** Put a task that was deferred ahead of the work that has begun to wait since. */
    synchronized void restorePlace(LocalTask task, BackgroundScope scope) {
        if (this.deferrals > 0 && this.tasks.peekFirst() == task) {
            scope.setDeferredAt(this.deferredAt);
        }
    }

    private void continueAfter(LocalTask task) {
        var _ = task.executed()
            .thenRunAsync(() -> Optional.ofNullable(next()).ifPresent(this::offer),
                    Threads.virtual("processhub-deferred")::start);
    }

    private synchronized @Nullable LocalTask next() {
        this.tasks.removeFirst();
        this.deferrals = 0;
        LocalTask next = this.tasks.peekFirst();
        Optional.ofNullable(next).ifPresent(this::continueAfter);
        return next;
    }

    private void offer(LocalTask task) {
        if (!this.mailbox.offer(List.of(task))) {
            task.drop();
        }
    }

}
