package io.processhub.internal.message;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.logging.LogThrottle;
import io.processhub.internal.mailbox.Cancellation;
import io.processhub.internal.mailbox.MessageAttempt;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.Withdrawal;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.CoalescingTasks;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notifies running attempts that their messages have been withdrawn. A member that
 * commits such a change sends a hint to all workers, because the receiver may be moving.
 * A worker that runs a matching message confirms the hint in the database. A late or
 * rolled-back hint therefore cancels nothing, and other messages cause no query.
 * Thread-safe; no method blocks.
 */
public final class MessageCancellations {

    private static final Logger log = EscapingLogger.of(MessageCancellations.class);

    /** Lets hints share a notification, and checks share a query. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final LogThrottle warnings = new LogThrottle(log);

    private final Cluster cluster;

    private final Supplier<MessageStore> store;

    private final Withdrawals unsent = new Withdrawals();

    /** The running attempts by original slot. A receiver has one at a time. */
    private final Map<String, Running> running = new ConcurrentHashMap<>();

    /** The attempts to check, and whether to interrupt each. */
    private final Map<Running, Boolean> suspected = new ConcurrentHashMap<>();

    private final CoalescingTasks<String> sender = new CoalescingTasks<>("processhub-cancel-sender", (_) -> {
        flush();
        LockSupport.parkNanos(PAUSE.toNanos());
    }, (_, failure) -> log.debug("Failed to announce canceled messages.", failure));

    private final CoalescingTasks<String> checker = new CoalescingTasks<>("processhub-cancel-check", (_) -> check(),
            (_, failure) -> retry(failure));

    private volatile String self = "";

    private volatile List<String> workers = List.of();

    private volatile @Nullable Long suspectedAllAt;

    private record Running(StoredMessage message, Cancellation cancellation) {
    }

    MessageCancellations(Cluster cluster, Supplier<MessageStore> store) {
        this.cluster = cluster;
        this.store = store;
    }

    public void workersChanged(String local, List<String> nodes) {
        this.self = local;
        this.workers = List.copyOf(nodes);
    }

    void committed(MessageChange change) {
        if (this.unsent.addFor(change)) {
            this.sender.request("");
        }
    }

    /** Send a hint to all workers, after its commit. */
    public void announce(Withdrawal hint) {
        this.unsent.add(hint);
        this.sender.request("");
    }

    /** Send the waiting hints now. */
    public synchronized void flush() {
        List<Withdrawal> hints = this.unsent.take();
        if (!hints.isEmpty()) {
            Message notification = new Message.Watching(this.self, List.of(), List.of(), List.of(), null, hints);
            this.workers.forEach((node) -> this.cluster.send(node, notification));
        }
    }

    public void receive(Withdrawal hint) {
        Running attempt = this.running.get(hint.slot());
        if (hint.equals(Withdrawal.ANY)) {
            this.suspectedAllAt = Time.nanos();
            this.running.values().forEach((any) -> suspect(any, false));
        }
        else if (attempt != null && !attempt.message().id().equals(hint.replacement())) {
            suspect(attempt, hint.interrupt());
        }
    }

    /**
     * Follow an attempt until it ends. This must precede the query that lets it begin, so
     * that no withdrawal falls between the two.
     * @param age how long ago the message was read, because it may begin without a query
     */
    void track(MessageAttempt attempt, Duration age) {
        String slot = attempt.message().originalSlot();
        Running tracked = new Running(attempt.message(), attempt.cancellation());
        this.running.put(slot, tracked);
        attempt.outcome().thenRun(() -> this.running.remove(slot, tracked));
        Long missed = this.suspectedAllAt;
        if (missed != null && !attempt.message().isNamed() && Time.since(missed).compareTo(age.plus(RETRY_DELAY)) < 0) {
            suspect(tracked, false);
        }
    }

    private void suspect(Running attempt, boolean interrupt) {
        if (interrupt || !attempt.cancellation().isCanceled()) {
            this.suspected.merge(attempt, interrupt, Boolean::logicalOr);
            this.checker.request("");
        }
    }

    private boolean isRunning(Running attempt) {
        return attempt.equals(this.running.get(attempt.message().originalSlot()));
    }

    private void check() {
        // Short methods end meanwhile, as does one that has sent its own successor.
        LockSupport.parkNanos(PAUSE.toNanos());
        Map<Running, Boolean> attempts = new HashMap<>();
        for (Running attempt : List.copyOf(this.suspected.keySet())) {
            Boolean interrupt = this.suspected.remove(attempt);
            if (interrupt != null && isRunning(attempt)) {
                attempts.put(attempt, interrupt);
            }
        }
        Set<String> withdrawn = attempts.isEmpty() ? Set.of() : findWithdrawn(attempts);
        attempts.forEach((attempt, interrupt) -> {
            if (withdrawn.contains(attempt.message().id()) && isRunning(attempt)) {
                attempt.cancellation().cancel(interrupt);
            }
        });
    }

    private Set<String> findWithdrawn(Map<Running, Boolean> attempts) {
        try {
            return this.store.get().findWithdrawn(attempts.keySet().stream().map(Running::message).toList());
        }
        catch (RuntimeException | Error ex) {
            attempts.forEach(this::suspect);
            throw ex;
        }
    }

    private void retry(Throwable failure) {
        this.warnings.warn(failure.getClass(),
                "Failed to check whether running messages have been canceled; will retry: {}",
                FailureText.withRoot(failure));
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
    }

}
