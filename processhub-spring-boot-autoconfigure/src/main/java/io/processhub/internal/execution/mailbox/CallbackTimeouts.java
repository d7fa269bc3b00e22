package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

import io.processhub.ChildCallException.Reason;
import io.processhub.ProcessHubException;
import io.processhub.internal.execution.mailbox.Callback.Phase;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.RunningClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Releases a client's thread if its callback does not begin, or if the instance is
 * running out of time to stop. It checks periodically while any callback is open, because
 * a timer for each would be slow. Thread-safe; the checks run on one thread.
 */
final class CallbackTimeouts {

    private static final Logger log = EscapingLogger.of(Callbacks.class);

    private static final Duration INTERVAL = Duration.ofMillis(500);

    private static final Duration MIN_INTERVAL = Duration.ofMillis(10);

    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final Callbacks source;

    private final MailboxOwner owner;

    private final Duration grace;

    private final Duration interval;

    private final AtomicBoolean scheduled = new AtomicBoolean();

    private final RunningClock clock = new RunningClock(INTERVAL.multipliedBy(2));

    private long checkedAt;

    private long begun = -1;

    /** For how long a callback has waited while no other has begun. */
    private Duration waited = Duration.ZERO;

    private ExecutionMonitor.@Nullable Watch blocked;

    CallbackTimeouts(Callbacks source, MailboxOwner owner, Duration grace) {
        this.source = source;
        this.owner = owner;
        this.grace = grace;
        this.interval = Collections.max(List.of(MIN_INTERVAL, Collections.min(List.of(INTERVAL, grace.dividedBy(10)))));
    }

    void schedule() {
        if (!this.scheduled.get() && this.scheduled.compareAndSet(false, true)) {
            Scheduler.SHARED.after(this.interval, this::check);
        }
    }

    private void check() {
        try {
            List<Callback> open = this.source.open().list();
            checkStart(open);
            checkStop(open);
        }
        finally {
            this.scheduled.set(false);
            if (this.blocked != null || !this.source.open().isEmpty()) {
                schedule();
            }
        }
    }

    /**
     * Callbacks begin in their order, so only the time in which none begins counts. A
     * client that is merely faster than the child therefore never fails it.
     */
    private void checkStart(List<Callback> open) {
        long now = this.clock.nanos();
        long elapsed = now - this.checkedAt;
        this.checkedAt = now;
        // Prefer a callback whose client is waiting, because its stack shows the cause.
        Callback waiting = open.stream()
            .filter((callback) -> callback.phase() == Phase.NEW || callback.phase() == Phase.QUEUED)
            .min(Comparator.comparing((callback) -> callback.returnsStage() && callback.phase() == Phase.QUEUED))
            .orElse(null);
        long begunNow = this.source.open().begun();
        if (waiting == null || begunNow != this.begun) {
            this.begun = (waiting != null) ? begunNow : -1;
            this.waited = Duration.ZERO;
            if (this.blocked != null) {
                this.blocked.close();
                this.blocked = null;
            }
        }
        else if (!waitsForHub()) {
            this.waited = this.waited.plusNanos(elapsed);
            report(waiting);
        }
    }

    private boolean waitsForHub() {
        return this.owner.mayBeFenced() || StoreWait.isWaitingFor(this.source.key());
    }

    private void report(Callback waiting) {
        Thread client = waiting.client();
        if (client == null) {
            return;
        }
        ExecutionMonitor monitor = this.source.mailbox().executionMonitor();
        Duration blockedAfter = monitor.settings().blockedAfter();
        if (this.blocked == null && this.waited.compareTo(blockedAfter) >= 0) {
            this.blocked = monitor.watchBlocked(waiting.key(),
                    "its callback " + waiting.method() + ", which has not begun", client, this.waited);
        }
        Duration limit = Collections.max(List.of(MAX_WAIT, blockedAfter.multipliedBy(2)));
        if (this.waited.compareTo(limit) >= 0) {
            String problem = "The callback " + waiting.method() + " has not begun within " + limit.toSeconds() + " s";
            String stacks = describe("The client's thread", client) + this.source.mailbox()
                .runningThreads()
                .stream()
                .map((thread) -> describe("The child's thread", thread))
                .collect(Collectors.joining());
            if (monitor.failures().isFirst(waiting.key(), null, "did not begin a callback in time", stacks, problem)) {
                log.warn(
                        "Child {} counts as failed, which releases its client's thread. {}. A call or callback must not"
                                + " wait for that thread, or for a lock that it holds." + stacks,
                        waiting.key(), problem);
            }
            this.source.failed(new ProcessHubException(problem), true);
        }
    }

    private static String describe(String role, Thread thread) {
        return "\n" + role + ":\n" + Threads.stack(thread);
    }

    /**
     * A closing client may wait for its thread. Release that thread early enough for the
     * child to end within its grace period.
     */
    private void checkStop(List<Callback> open) {
        ChildMailbox mailbox = this.source.mailbox();
        Duration limit = this.owner.work().grace(this.grace).dividedBy(3).multipliedBy(2);
        if (open.isEmpty() || !mailbox.isClosedFor(limit)) {
            return;
        }
        if (mailbox.runsCallbacks()) {
            log.warn(
                    "Child {} still has callbacks {} ms after it began to stop, which is two thirds of its grace period"
                            + " (ChildSpec.shutdown). Those that have not begun are rejected.",
                    this.source.key(), limit.toMillis());
            mailbox.close();
        }
        this.source.open().setSealed(true);
        open.stream()
            .filter((callback) -> !callback.returnsStage() && !callback.result().isDone())
            .forEach((running) -> running.fail(Reason.CHILD_STOPPED,
                    "the instance is stopping, and the callback may still commit"));
    }

}
