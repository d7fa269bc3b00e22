package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.Withdrawal;
import io.processhub.internal.execution.mailbox.Cancellation;
import io.processhub.internal.execution.mailbox.MessageAttempt;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.CoalescingTasks;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * Notifies running attempts that their messages have been withdrawn. A member that
 * commits such a change sends a hint to all workers, because the receiver may be moving.
 * A worker that runs a matching message confirms the hint in the database. A late or
 * rolled-back hint therefore cancels nothing. A periodic check of the slow attempts
 * covers lost hints. Thread-safe; no method blocks.
 */
public final class MessageCancellations {

    private static final Logger log = EscapingLogger.of(MessageCancellations.class);

    /** Lets hints share a notification, and checks share a query. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    /** An attempt that has run for less is checked only after a hint. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    private final Cluster cluster;

    private final Supplier<MessageStore> store;

    private final Withdrawals unsent = new Withdrawals();

    /** The running attempts by original slot. A receiver has one at a time. */
    private final Map<String, Running> running = new ConcurrentHashMap<>();

    private final Set<Running> suspected = ConcurrentHashMap.newKeySet();

    private final Job job = Job.onDemand(CHECK_INTERVAL, "check for canceled messages", this::suspectSlowAttempts);

    private final CoalescingTasks<String> sender = new CoalescingTasks<>("processhub-cancel-sender", (_) -> {
        flush();
        LockSupport.parkNanos(PAUSE.toNanos());
    }, (_, failure) -> log.debug("Failed to announce canceled messages.", failure));

    /** The job repeats a failed check, and the poll of messages reports an outage. */
    private final CoalescingTasks<String> checker = new CoalescingTasks<>("processhub-cancel-check", (_) -> check(),
            (_, failure) -> log.debug("Failed to check whether running messages have been canceled.", failure));

    private volatile List<String> workers = List.of();

    private record Running(StoredMessage message, Cancellation cancellation, long since) {
    }

    MessageCancellations(Cluster cluster, Supplier<MessageStore> store) {
        this.cluster = cluster;
        this.store = store;
    }

    Job job() {
        return this.job;
    }

    public void workersChanged(List<String> nodes) {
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
            Message notification = new Message.Withdrawn(hints);
            this.workers.forEach((node) -> this.cluster.send(node, notification));
        }
    }

    public void receive(Withdrawal hint) {
        Running attempt = this.running.get(hint.slot());
        if (hint.equals(Withdrawal.ANY)) {
            this.running.values().forEach(this::suspect);
        }
        else if (attempt != null && !attempt.message().id().equals(hint.replacement())) {
            suspect(attempt);
        }
    }

    /**
     * Follow an attempt until it ends. This must precede the query that lets it begin, so
     * that no hint falls between the two.
     */
    void track(MessageAttempt attempt) {
        String slot = attempt.message().originalSlot();
        Running tracked = new Running(attempt.message(), attempt.cancellation(), Time.nanos());
        this.running.put(slot, tracked);
        attempt.outcome().thenRun(() -> this.running.remove(slot, tracked));
        this.job.wake();
    }

    private boolean suspectSlowAttempts() {
        this.running.values()
            .stream()
            .filter((attempt) -> Time.since(attempt.since()).compareTo(SLOW) > 0)
            .forEach(this::suspect);
        return !this.running.isEmpty();
    }

    private void suspect(Running attempt) {
        if (this.suspected.add(attempt)) {
            this.checker.request("");
        }
    }

    /** A request for an interrupt can follow a cancellation. */
    private boolean needsCheck(Running attempt) {
        return attempt.equals(this.running.get(attempt.message().originalSlot()))
                && !attempt.cancellation().isInterrupted();
    }

    private void check() {
        // Short methods end meanwhile, as does one that has sent its own successor.
        LockSupport.parkNanos(PAUSE.toNanos());
        List<Running> taken = List.copyOf(this.suspected);
        taken.forEach(this.suspected::remove);
        List<StoredMessage> messages = taken.stream().filter(this::needsCheck).map(Running::message).toList();
        Map<String, Boolean> withdrawn = messages.isEmpty() ? Map.of() : this.store.get().findWithdrawn(messages);
        for (Running attempt : taken) {
            Boolean interrupt = withdrawn.get(attempt.message().id());
            if (interrupt != null && needsCheck(attempt)) {
                attempt.cancellation().cancel(interrupt);
            }
        }
    }

}
