package io.processhub.internal.message;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import io.processhub.ChildKey;
import io.processhub.ProcessHubException;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.logging.RepeatedFailures;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.mailbox.MessageAttempt;
import io.processhub.internal.mailbox.MessageAttempt.Outcome;
import io.processhub.internal.mailbox.MessageAttempt.Verdict;
import io.processhub.internal.runtime.BackgroundWork;
import io.processhub.internal.state.ReceiverSettings;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.StatementLimit;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.time.Time;
import io.processhub.internal.transaction.MessageOutbox;
import io.processhub.internal.transaction.UnitOfWork;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notifies the receivers of messages, and passes the messages of this member's children
 * to their mailboxes. Thread-safe.
 */
public final class MessageDelivery implements MessageOutbox {

    private static final Logger log = EscapingLogger.of(MessageDelivery.class);

    /**
     * The first page of an inbox is small, because many are read at once and the size of
     * their messages is unknown.
     */
    private static final int SMALL_PAGE = 2;

    private static final int MEDIUM_PAGE = 8;

    private static final int LARGE_PAGE = 32;

    private static final int LARGE_MESSAGE = 4096;

    /** How long a receiver executes messages before others get their turn. */
    private static final long TURN = Duration.ofMillis(200).toNanos();

    /** Finds the simple names of the exceptions in the description of a failure. */
    private static final Pattern CLASS_NAME = Pattern.compile("(?<=[a-z]\\.)[A-Z][A-Za-z$]+(?=[:,]|$)");

    private static final int MAX_REMINDERS = 10_000;

    /**
     * How often a message that this version of its receiver does not support is offered
     * again.
     */
    private static final Duration UNSUPPORTED_DELAY = Duration.ofSeconds(2);

    /** How long a message keeps a permit while its receiver is stuck in other work. */
    private static final Duration MAX_STALL = Duration.ofMillis(500);

    /**
     * How long after it was read a message without a name begins without another query.
     * Only an operator can withdraw it.
     */
    private static final Duration MAX_UNCHECKED = Duration.ofSeconds(1);

    private static final Duration MAX_TYPE_DELAY = Duration.ofMinutes(1);

    private final StateSettings settings;

    private final ValueJson json;

    private final Receivers receivers;

    private final ReceiverQueue queue;

    private final MessageLimits limits;

    private final BooleanSupplier leaving;

    private final BacklogLimit backlogLimit;

    /**
     * When to read some inboxes again. Polling is slow to find a retry within a large
     * backlog.
     */
    private final Map<ChildKey, Long> reminders = new ConcurrentHashMap<>();

    private final StatementLimit connections = new StatementLimit();

    private final RepeatedFailures failures = new RepeatedFailures();

    private final Map<Event, LongAdder> counts = new ConcurrentHashMap<>();

    /** What can happen to a message. */
    public enum Event {

        DELIVERED, RETRIED, DEAD, COMPENSATED

    }

    public MessageDelivery(StateSettings settings, ValueJson json, Receivers receivers, BackgroundWork background,
            MessageLimits.Members members) {

        this.settings = settings;
        this.json = json;
        this.receivers = receivers;
        this.leaving = members.leaving();
        this.queue = new ReceiverQueue(background, receivers, (receiver, task) -> takeTurn(receiver, task::renew));
        this.limits = new MessageLimits(settings.messages(), receivers.types(), members, this::takeTurn);
        int limit = settings.messages().maxBacklog();
        this.backlogLimit = new BacklogLimit(limit,
                (receiver) -> withConnection(() -> requireDatabase().messages().countDue(receiver, now(), limit)));
    }

    ReceiverQueue queue() {
        return this.queue;
    }

    public MessageLimits limits() {
        return this.limits;
    }

    BacklogLimit backlogLimit() {
        return this.backlogLimit;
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

    public List<MessageLimits.Status> limitStatus() {
        return this.limits.status(now());
    }

    /**
     * Describe a snapshot that has been open in the database for long, if there is one.
     */
    public Optional<String> snapshotProblem() {
        return Optional.ofNullable(database())
            .map((database) -> database.messages().longSnapshot())
            .map(MessageStore.LongSnapshot::problem);
    }

    public long now() {
        return this.settings.entities().clock().millis();
    }

    private <T extends @Nullable Object> T withConnection(Supplier<T> work) {
        return this.connections.run(UnitOfWork.limitToTransaction(this.settings.entities().saveTimeout()), work);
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
        boolean applied = requireDatabase().commitMessages(changes);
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
                deliver(message.receiver());
            }
        }
    }

    /** Make a child execute its due messages, without blocking. */
    public void deliver(ChildKey receiver) {
        this.queue.addFresh(receiver);
    }

    private void remind(ChildKey receiver, long time) {
        if (this.reminders.size() < MAX_REMINDERS) {
            this.reminders.merge(receiver, time, Math::min);
        }
    }

    void queueRetries(long now) {
        this.failures.logDue();
        this.reminders.forEach((receiver, time) -> {
            if (time <= now && this.reminders.remove(receiver, time)) {
                this.queue.addToBacklog(receiver);
            }
        });
    }

    /**
     * Attempt a receiver's next messages or notify its member, and return whether more
     * may be due.
     */
    private boolean takeTurn(ChildKey receiver, Turn turn) {
        try {
            if (this.receivers.undefined().test(receiver)) {
                return awaitType(receiver);
            }
            if (this.receivers.isLocal(receiver)) {
                LimitQueue limit = turn.isPermitted() ? null : this.limits.queueOf(receiver);
                if (limit != null) {
                    limit.add(receiver);
                }
                long readAt = now();
                // The next holder of a leaving member's receiver finds its messages.
                List<StoredMessage> page = (limit != null || this.leaving.getAsBoolean()) ? List.of()
                        : read(receiver, SMALL_PAGE);
                if (page.isEmpty()) {
                    return false;
                }
                ChildMailbox mailbox = this.receivers.open(receiver);
                if (mailbox != null) {
                    return process(page, readAt, (message, time) -> execute(mailbox, message, turn, time), turn);
                }
            }
            turn.release();
            String cause = this.receivers.wake(receiver);
            return cause != null && process(read(receiver, SMALL_PAGE), now(),
                    (message, _) -> new Attempted(message, new Outcome(Verdict.NO_RECEIVER, cause)), turn);
        }
        catch (RuntimeException | Error ex) {
            report(receiver, ex);
            return false;
        }
    }

    /**
     * Record the cause on the next message of each sender, without counting an attempt.
     * The delay grows with the wait, so that a large backlog causes few writes.
     */
    private boolean awaitType(ChildKey receiver) {
        Outcome outcome = new Outcome(Verdict.UNSUPPORTED,
                "no member defines the type '" + this.receivers.types().apply(receiver) + "'");
        List<StoredMessage> page = read(receiver, SMALL_PAGE);
        Set<String> senders = new HashSet<>();
        for (StoredMessage message : page) {
            if (senders.add(message.sender())) {
                long delay = Math.clamp(now() - message.readyAt(), UNSUPPORTED_DELAY.toMillis(),
                        MAX_TYPE_DELAY.toMillis());
                retry(message, Duration.ofMillis(delay), message.attempts(), outcome);
            }
        }
        return page.size() == SMALL_PAGE;
    }

    private List<StoredMessage> read(ChildKey receiver, int limit) {
        return DeliveryRules.order(requireDatabase().messages().next(receiver, now(), limit), limit);
    }

    private boolean process(List<StoredMessage> first, long firstReadAt,
            BiFunction<StoredMessage, Long, Attempted> attempt, Turn turn) {
        long end = Time.nanos() + TURN;
        List<StoredMessage> page = first;
        int limit = SMALL_PAGE;
        long readAt = firstReadAt;
        Outcome outcome = null;
        int attempted = 0;
        while (true) {
            Set<String> blocked = new HashSet<>();
            for (StoredMessage message : page) {
                if (blocked.contains(message.sender())) {
                    continue;
                }
                // A page that has been read may take a second turn's time.
                if (attempted++ > 0 && (Time.nanos() - end > TURN || !turn.mayContinue())) {
                    return true;
                }
                Attempted result = (outcome != null && outcome.verdict() == Verdict.NO_RECEIVER)
                        ? new Attempted(message, outcome) : attempt.apply(message, readAt);
                outcome = result.outcome();
                if (outcome.verdict() == Verdict.INTERRUPTED) {
                    remind(message.receiver(), now());
                    return false;
                }
                if (!settle(result.message(), outcome)) {
                    blocked.add(message.sender());
                }
                if (!result.message().id().equals(message.id())) {
                    // The substitute may also be on this page.
                    return true;
                }
            }
            if (page.size() < limit) {
                return false;
            }
            long left = end - Time.nanos();
            if (left < 0) {
                return true;
            }
            // Inboxes share a query only if their limits are equal.
            boolean fast = (TURN - left) / attempted * LARGE_PAGE < TURN;
            limit = page.stream().anyMatch((message) -> message.size() > LARGE_MESSAGE) ? SMALL_PAGE
                    : fast ? LARGE_PAGE : MEDIUM_PAGE;
            readAt = now();
            page = read(page.getFirst().receiver(), limit);
        }
    }

    private Attempted execute(ChildMailbox mailbox, StoredMessage message, Turn turn, long readAt) {
        QueuedMessage queued = new QueuedMessage(mailbox, message, turn, readAt);
        return mailbox.offer(List.of(queued.attempt)) ? queued.await()
                : new Attempted(message, new Outcome(Verdict.INTERRUPTED, ""));
    }

    /**
     * Return whether a message has not been replaced, canceled or discarded. Otherwise
     * delete its running copy, which is still in the inbox.
     */
    private boolean isWanted(StoredMessage message) {
        boolean wanted = requireDatabase().messages().exists(message);
        if (!wanted && message.isRunningCopy()) {
            commit(List.of(new MessageChange.Consume(message)));
        }
        return wanted;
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
            warn("A message to child {} waits for a version of the child that supports it: {}",
                    "do not support a message", message.receiver(), outcome.cause());
            return retry(message, UNSUPPORTED_DELAY, message.attempts(), outcome);
        }
        ReceiverSettings.Retries retries = this.settings.messages()
            .retriesOf(this.receivers.types().apply(message.receiver()));
        if ((outcome.verdict() == Verdict.FAILED || outcome.verdict() == Verdict.NO_RECEIVER)
                && attempts < retries.maxAttempts()) {
            count(Event.RETRIED).increment();
            return retry(message, retries.delay(attempts), attempts, outcome);
        }
        boolean abandoned = outcome.verdict() == Verdict.ABANDONED;
        if (abandoned || isWanted(message) && commit(DeliveryRules.bury(message, outcome.cause(), now()))) {
            boolean compensated = !abandoned && message.compensation() != null;
            count(compensated ? Event.COMPENSATED : Event.DEAD).increment();
            if (!compensated) {
                warn("A message to child {} has become a dead letter. Retry or discard it in the dashboard or at the processhub endpoint: {}",
                        "received messages that have become dead letters", message.receiver(), outcome.cause());
            }
        }
        return true;
    }

    private boolean retry(StoredMessage message, Duration delay, int attempts, Outcome outcome) {
        return withConnection(() -> {
            long time = now() + delay.toMillis();
            requireDatabase().messages().retryAt(message, time, attempts, outcome.cause());
            remind(message.receiver(), time);
            return false;
        });
    }

    private void report(ChildKey receiver, Throwable failure) {
        warn("Failed to process the messages of child {}; will retry: {}", "could not process their messages", receiver,
                FailureText.withRoot(failure));
    }

    private void warn(String format, String event, ChildKey receiver, String cause) {
        List<String> exceptions = CLASS_NAME.matcher(cause).results().map(MatchResult::group).toList();
        if (this.failures.isFirst(receiver, this.receivers.types().apply(receiver), event, exceptions, cause)) {
            log.warn(format, receiver, cause);
        }
    }

    /** The row of a message after an attempt, and how that has ended. */
    private record Attempted(StoredMessage message, Outcome outcome) {
    }

    /** A message in its receiver's mailbox. */
    private final class QueuedMessage {

        private final ChildMailbox mailbox;

        private final StoredMessage message;

        private final Turn turn;

        private final long readAt;

        private final MessageAttempt attempt;

        private volatile boolean begun;

        private volatile @Nullable QueuedMessage substitute;

        QueuedMessage(ChildMailbox mailbox, StoredMessage message, Turn turn, long readAt) {
            this.mailbox = mailbox;
            this.message = message;
            this.turn = turn;
            this.readAt = readAt;
            this.attempt = MessageAttempt.of(message.runningCopy(), MessageDelivery.this.json,
                    MessageEncoder.contextOf(message), MessageDelivery.this, this::begin);
        }

        /** Called on the receiver's thread, after the commits of earlier calls. */
        private boolean begin() {
            try {
                this.begun = this.message.needsRunningCopy() ? requireDatabase().messages().start(this.message)
                        : !this.message.isNamed() && now() - this.readAt < MAX_UNCHECKED.toMillis()
                                || isWanted(this.message);
                if (this.begun) {
                    this.turn.started();
                }
                else {
                    passOnPlace();
                }
            }
            catch (RuntimeException ex) {
                report(this.message.receiver(), ex);
            }
            return this.begun;
        }

        /**
         * At the end of a busy mailbox, each replacement could be replaced before it
         * begins.
         */
        private void passOnPlace() {
            long time = now();
            read(this.message.receiver(), SMALL_PAGE).stream()
                .findFirst()
                .filter((next) -> !next.id().equals(this.message.id()))
                .map((next) -> new QueuedMessage(this.mailbox, next, this.turn, time))
                .ifPresent((next) -> this.substitute = this.mailbox.offerFirst(next.attempt) ? next : null);
        }

        Attempted await() {
            CompletableFuture<Outcome> outcome = this.attempt.outcome();
            while (this.turn.isPermitted() && !outcome.isDone()) {
                int started = this.mailbox.startedCalls();
                outcome.thenApply((_) -> true)
                    .completeOnTimeout(false, MAX_STALL.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
                if (this.mailbox.startedCalls() == started) {
                    this.mailbox.withdraw(this.attempt);
                    break;
                }
            }
            Outcome result = outcome.join();
            QueuedMessage next = this.substitute;
            return (next != null) ? next.await()
                    : new Attempted(this.begun ? this.attempt.message() : this.message, result);
        }

    }

}
