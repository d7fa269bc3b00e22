package io.processhub.internal.message;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.ChildCallException;
import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.ProcessHubException;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.logging.LogRateLimiter;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.mailbox.MessageAttempt;
import io.processhub.internal.mailbox.MessageAttempt.Outcome;
import io.processhub.internal.mailbox.MessageAttempt.Verdict;
import io.processhub.internal.runtime.CoalescingTasks;
import io.processhub.internal.state.EntitySettings;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.transaction.MessageOutbox;
import io.processhub.internal.type.ChildClient;
import io.processhub.internal.type.ChildMethods;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notifies the receivers of messages, and passes the messages of this member's children
 * to their mailboxes. Thread-safe.
 */
public final class MessageDelivery implements MessageOutbox {

    private static final Logger log = EscapingLogger.of(MessageDelivery.class);

    private static final ChildClient.Signature DELIVER = new ChildClient.Signature(ChildMethods.DELIVER, new Type[0],
            void.class);

    private static final int PAGE = 20;

    /**
     * The number of notifications in flight above which receivers are left to polling.
     */
    static final int MAX_NOTIFICATIONS = 2000;

    /**
     * How often a message that this version of its receiver does not support is offered
     * again.
     */
    private static final Duration UNSUPPORTED_DELAY = Duration.ofSeconds(2);

    private final MemberId self;

    private final StateSettings settings;

    private final ValueJson json;

    private final ChildClient.Caller calls;

    private final Function<ChildKey, @Nullable ChildMailbox> mailboxes;

    private final CoalescingTasks<ChildKey> notifications = new CoalescingTasks<>("processhub-notify",
            this::sendNotification, this::report);

    private final CoalescingTasks<ChildKey> inboxes = new CoalescingTasks<>("processhub-inbox", this::drain,
            this::report);

    /** Leaves some of the hub's connections to the writes of states. */
    private final Semaphore connections = new Semaphore(2, true);

    private final LogRateLimiter warnings = new LogRateLimiter();

    private final Map<Event, LongAdder> counts = new ConcurrentHashMap<>();

    /** What can happen to a message. */
    public enum Event {

        DELIVERED, RETRIED, DEAD, COMPENSATED

    }

    public MessageDelivery(MemberId self, StateSettings settings, ValueJson json, ChildClient.Caller calls,
            Function<ChildKey, @Nullable ChildMailbox> mailboxes) {
        this.self = self;
        this.settings = settings;
        this.json = json;
        this.calls = calls;
        this.mailboxes = mailboxes;
    }

    @Override
    public @Nullable TransactionalStore database() {
        return this.settings.store().database();
    }

    /**
     * Return the database of the messages.
     * @throws ProcessHubException if there is none
     */
    public TransactionalStore requireDatabase() {
        TransactionalStore database = database();
        if (database == null || !database.checkInstalled()) {
            throw new ProcessHubException("Messages are unavailable, because " + ((database != null)
                    ? TransactionalStore.NOT_INSTALLED
                    : "they need a database. Set processhub.durability.store to jdbc; an embedded H2 database is enough to try them")
                    + ".");
        }
        return database;
    }

    public long now() {
        return this.settings.entities().clock().millis();
    }

    <T extends @Nullable Object> T withConnection(Supplier<T> work) {
        this.connections.acquireUninterruptibly();
        try {
            return work.get();
        }
        finally {
            this.connections.release();
        }
    }

    /** Return how often an event has occurred on this member. */
    public LongAdder count(Event event) {
        return this.counts.computeIfAbsent(event, (_) -> new LongAdder());
    }

    /**
     * Commit changes by themselves, and return whether the consumed messages still
     * existed.
     */
    public boolean commit(List<MessageChange> changes) {
        boolean applied = withConnection(
                () -> requireDatabase().commit(List.of(TransactionalStore.Commit.of(changes))));
        if (applied) {
            committed(changes);
        }
        return applied;
    }

    @Override
    public void committed(List<MessageChange> changes) {
        for (MessageChange change : changes) {
            if (change instanceof MessageChange.Send(StoredMessage message)
                    && message.status() == StoredMessage.Status.PENDING && message.dueAt() <= now()) {
                notifyReceiver(message.receiver());
            }
        }
    }

    void notifyReceiver(ChildKey receiver) {
        if (pendingNotifications() < MAX_NOTIFICATIONS) {
            this.notifications.request(receiver);
        }
    }

    int pendingNotifications() {
        return this.notifications.size();
    }

    private void sendNotification(ChildKey receiver) {
        try {
            this.calls.call(receiver, DELIVER, new Object[0], ChildClient.TIMEOUT).join();
        }
        catch (CompletionException | ProcessHubException ex) {
            // A receiver that does not exist or cannot be activated fails its messages.
            // Any other is notified again.
            if (ex.getCause() instanceof ChildCallException failure && (failure.reason() == Reason.UNKNOWN_CHILD
                    || failure.reason() == Reason.CHILD_STOPPED && failure.wasNotExecuted())) {
                process(receiver, (_) -> new Outcome(Verdict.FAILED, String.valueOf(failure.getMessage())));
            }
        }
    }

    /** Make a child of this member execute its due messages, without blocking. */
    public void deliver(ChildKey receiver) {
        this.inboxes.request(receiver);
    }

    private void drain(ChildKey receiver) {
        boolean more = true;
        while (more) {
            more = process(receiver, this::execute);
        }
    }

    /** Attempt a receiver's next messages, and return whether more may be due. */
    private boolean process(ChildKey receiver, Function<StoredMessage, Outcome> attempt) {
        List<StoredMessage> page = DeliveryRules
            .order(withConnection(() -> requireDatabase().messages().next(receiver, now(), PAGE)), PAGE);
        Set<String> blocked = new HashSet<>();
        for (StoredMessage message : page) {
            if (!blocked.contains(message.sender())) {
                Outcome outcome = attempt.apply(message);
                if (outcome.verdict() == Verdict.INTERRUPTED) {
                    return false;
                }
                if (!settle(message, outcome)) {
                    blocked.add(message.sender());
                }
            }
        }
        return page.size() == PAGE;
    }

    private Outcome execute(StoredMessage message) {
        MessageAttempt attempt = new MessageAttempt(message, this, () -> !message.isNamed() || isStored(message),
                new CompletableFuture<>());
        ChildMailbox mailbox = this.mailboxes.apply(message.receiver());
        return (mailbox != null
                && mailbox.offer(List.of(attempt.toCall(this.self, this.json, MessageEncoder.contextOf(message)))))
                        ? attempt.outcome().join() : new Outcome(Verdict.INTERRUPTED, "");
    }

    private boolean isStored(StoredMessage message) {
        try {
            return withConnection(() -> Optional.ofNullable(requireDatabase().messages().find(message.slot())))
                .filter((stored) -> stored.id().equals(message.id()))
                .isPresent();
        }
        catch (RuntimeException ex) {
            report(message.receiver(), ex);
            return false;
        }
    }

    /**
     * Record the outcome of an attempt, and return whether the sender's next message may
     * follow.
     */
    private boolean settle(StoredMessage message, Outcome outcome) {
        int attempts = message.attempts() + 1;
        if (outcome.verdict() == Verdict.DONE) {
            count(Event.DELIVERED).increment();
            return true;
        }
        if (outcome.verdict() == Verdict.UNSUPPORTED) {
            warn("A message to child {} waits for a version of the child that supports it{}: {}", message.receiver(),
                    outcome.cause());
            return retry(message, UNSUPPORTED_DELAY, message.attempts(), outcome);
        }
        if (outcome.verdict() == Verdict.FAILED && attempts < this.settings.messages().maxAttempts()) {
            count(Event.RETRIED).increment();
            return retry(message, EntitySettings.alarmRetryDelay(attempts), attempts, outcome);
        }
        boolean abandoned = outcome.verdict() == Verdict.ABANDONED;
        if (abandoned || commit(DeliveryRules.bury(message, outcome.cause(), now()))) {
            boolean compensated = !abandoned && message.compensation() != null;
            count(compensated ? Event.COMPENSATED : Event.DEAD).increment();
            if (!compensated) {
                warn("A message to child {} has become a dead letter. Retry or discard it in the dashboard or at the processhub endpoint{}: {}",
                        message.receiver(), outcome.cause());
            }
        }
        return true;
    }

    private boolean retry(StoredMessage message, Duration delay, int attempts, Outcome outcome) {
        return withConnection(() -> {
            requireDatabase().messages().retryAt(message, now() + delay.toMillis(), attempts, outcome.cause());
            return false;
        });
    }

    private void report(ChildKey receiver, Throwable failure) {
        warn("Failed to process the messages of child {}; will retry{}: {}", receiver, FailureText.withRoot(failure));
    }

    private void warn(String format, ChildKey receiver, String cause) {
        String suppressed = this.warnings.next(format, System.nanoTime());
        if (suppressed != null) {
            log.warn(format, receiver, suppressed, cause);
        }
    }

}
