package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.MessageIncidentEvent;
import io.processhub.MessagePostponedException;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.FailureSummary;
import io.processhub.internal.execution.mailbox.IncomingArguments;
import io.processhub.internal.execution.mailbox.MessageAttempt;
import io.processhub.internal.execution.mailbox.MessageAttempt.Outcome;
import io.processhub.internal.execution.mailbox.MessageAttempt.Verdict;
import io.processhub.internal.storage.state.MessageSettings;
import io.processhub.internal.storage.state.ReceiverSettings;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StatementLimit;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.RepeatedFailures;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Passes one message at a time to its receiver's mailbox, and stores what has become of
 * it. Methods block. Thread-safe.
 */
final class MessageAttempts {

    private static final Logger log = EscapingLogger.of(MessageAttempts.class);

    /** Finds the simple names of the exceptions in the description of a failure. */
    private static final Pattern CLASS_NAME = Pattern.compile("(?<=[a-z]\\.)[A-Z][A-Za-z$]+(?=[:,]|$)");

    /**
     * How often a message that this version of its receiver does not support is offered
     * again.
     */
    private static final Duration UNSUPPORTED_DELAY = Duration.ofSeconds(2);

    /**
     * How long after it was read a message without a name begins without another query.
     * Only an operator can withdraw it.
     */
    private static final Duration MAX_UNCHECKED = Duration.ofSeconds(1);

    private static final Duration MAX_TYPE_DELAY = Duration.ofMinutes(1);

    /** For how long a due message's attempts do not count if they find the disk full. */
    private static final Duration DISK_FULL_GRACE = Duration.ofDays(1);

    private static final AttemptNote LOST = new AttemptNote(MessageWait.Cause.ENDED,
            "The method has committed a part of its work, and its child or member has stopped before it completed");

    private final MessageCommits commits;

    private final MessageStalls stalls;

    private final ReceiverActivity activity;

    private final MessageIncidents incidents;

    private final MessageSettings settings;

    private final ValueJson json;

    private final Inboxes inboxes;

    private final Cluster cluster;

    private final StatementLimit retryWrites = new StatementLimit();

    private final RepeatedFailures failures = new RepeatedFailures();

    private final Map<MessageEvent, LongAdder> counts = new ConcurrentHashMap<>();

    private final ReceiverThrottle givenUp = new ReceiverThrottle();

    /** The fields without which a message has run, so that each is logged once. */
    private final Set<String> droppedFields = ConcurrentHashMap.newKeySet();

    /** The IDs of the provisional dead letters that had no attempt at the last check. */
    private volatile Set<String> suspected = Set.of();

    MessageAttempts(MessageCommits commits, MessageSettings settings, ValueJson json, Inboxes inboxes,
            MessageStalls stalls, ReceiverActivity activity, MessageIncidents incidents, Cluster cluster) {
        this.cluster = cluster;
        this.commits = commits;
        this.stalls = stalls;
        this.activity = activity;
        this.incidents = incidents;
        this.settings = settings;
        this.json = json;
        this.inboxes = inboxes;
    }

    LongAdder count(MessageEvent event) {
        return this.counts.computeIfAbsent(event, (_) -> new LongAdder());
    }

    void logRepeatedFailures() {
        this.failures.logDue();
    }

    private long now() {
        return this.inboxes.now();
    }

    /**
     * Record the cause on the next message of each sender, without counting an attempt.
     * The delay grows with the wait, so that a large backlog causes few writes.
     */
    boolean awaitType(ChildKey receiver) {
        this.activity.advanced(receiver);
        String cause = "no member defines the type '" + this.inboxes.typeOf(receiver) + "'";
        Outcome outcome = new Outcome(Verdict.UNSUPPORTED, cause, null, new FailureSummary(cause, false));
        List<StoredMessage> page = this.inboxes.read(receiver, Inboxes.SMALL_PAGE);
        Set<String> senders = new HashSet<>();
        for (StoredMessage message : page) {
            if (senders.add(message.sender())) {
                long delay = Math.clamp(now() - message.readyAt(), UNSUPPORTED_DELAY.toMillis(),
                        MAX_TYPE_DELAY.toMillis());
                retry(message, Duration.ofMillis(delay), message.attempts(), outcome);
            }
        }
        return page.size() == Inboxes.SMALL_PAGE;
    }

    /**
     * A delayed message starts a new trace, as an alarm does. A child that polls by
     * sending itself the next message would otherwise never end its trace.
     */
    private static Map<String, String> contextOf(StoredMessage message) {
        Map<String, String> context = MessageEncoder.contextOf(message);
        return (message.dueAt() != 0) ? TraceHeaders.withoutTrace(context) : context;
    }

    /**
     * A message with an unknown field waits for its sender's release to arrive. Once the
     * sender has left, that release may have been rolled back.
     */
    private IncomingArguments argumentsOf(StoredMessage message) {
        return new IncomingArguments.Serialized(message.call().args(), this.json, (owner, field) -> {
            boolean waits = this.cluster
                .mayHaveNode(MessageEncoder.contextOf(message).getOrDefault(MessageEncoder.NODE, ""));
            if (!waits && this.droppedFields.add(owner.getName() + "." + field)) {
                log.warn(
                        "A message to child {} runs without the field '{}', because {} does not have it and the member"
                                + " that sent the message has left. This is logged once per field.",
                        message.receiver(), field, owner.getName());
            }
            return waits;
        });
    }

    Attempted execute(ChildMailbox mailbox, StoredMessage message, long readAt, Turn turn) {
        QueuedMessage queued = new QueuedMessage(mailbox, message, turn, readAt);
        try {
            return mailbox.offer(List.of(queued.attempt)) ? queued.await()
                    : new Attempted(message, new Outcome(Verdict.INTERRUPTED, ""));
        }
        finally {
            this.activity.left(message.receiver());
        }
    }

    /**
     * Return whether a message has not been replaced, canceled or discarded. Otherwise
     * delete its running copy, which is still in the inbox.
     */
    private boolean isWanted(StoredMessage message) {
        boolean wanted = this.inboxes.store().exists(message);
        if (!wanted && message.isRunningCopy()) {
            this.commits.commit(List.of(new MessageChange.Consume(message)));
        }
        return wanted;
    }

    /**
     * Record the outcome of an attempt, and return whether the sender's next message may
     * follow.
     */
    boolean settle(StoredMessage message, Outcome outcome) {
        try {
            return (outcome.verdict() != Verdict.NO_RECEIVER || this.inboxes.tryBegin(message))
                    && store(message, outcome);
        }
        finally {
            this.inboxes.erasures().settled(message);
        }
    }

    private boolean store(StoredMessage message, Outcome outcome) {
        this.activity.advanced(message.receiver());
        int attempts = message.attempts() + 1;
        if (outcome.verdict() == Verdict.DONE) {
            count(MessageEvent.DELIVERED).increment();
            return true;
        }
        if (outcome.verdict() == Verdict.UNSUPPORTED) {
            warn("A message to child {} waits for a version of the child that supports it. If only an added field is unknown, the wait also ends when the member that sent the message leaves, and the message then runs without that field. Cause: {}",
                    "do not support a message", message.receiver(), outcome.cause());
            return retry(message, UNSUPPORTED_DELAY, message.attempts(), outcome);
        }
        MessagePostponedException postponed = outcome.postponement();
        if (postponed != null) {
            count(MessageEvent.POSTPONED).increment();
            Duration delay = DeliveryRules.delayOf(postponed);
            this.inboxes.pauses()
                .postpone(message, this.inboxes.typeOf(message.receiver()), postponed.extent(),
                        now() + delay.toMillis());
            return retry(message, delay, message.attempts(), outcome);
        }
        FailureSummary summary = outcome.summary();
        if (summary != null && summary.timedOut()) {
            this.incidents.attemptEnded(MessageIncidentEvent.Kind.TIMED_OUT, message, summary.text());
        }
        ReceiverSettings.Retries retries = this.settings.retriesOf(this.inboxes.typeOf(message.receiver()));
        Duration overdue = Duration.ofMillis(now() - message.readyAt());
        if (outcome.verdict() == Verdict.DISK_FULL && overdue.compareTo(DISK_FULL_GRACE) < 0) {
            count(MessageEvent.RETRIED).increment();
            return retry(message, retries.delayAfter(overdue), message.attempts(), outcome);
        }
        if ((outcome.verdict() == Verdict.FAILED || outcome.verdict() == Verdict.DISK_FULL
                || outcome.verdict() == Verdict.NO_RECEIVER) && attempts < retries.maxAttempts()) {
            count(MessageEvent.RETRIED).increment();
            return retry(message, retries.delay(attempts), attempts, outcome);
        }
        giveUp(message, outcome);
        return true;
    }

    private void giveUp(StoredMessage message, Outcome outcome) {
        int attempts = message.attempts() + 1;
        String note = AttemptNote.of(outcome).encode(attempts, 0);
        if (outcome.verdict() == Verdict.ABANDONED) {
            // The receiver's own transaction has stored the dead letter, unless the
            // message has been discarded or erased.
            boolean removed = false;
            try {
                removed = this.inboxes.store().find(message.id()) == null;
            }
            finally {
                // If the query fails, nothing else reports this dead letter.
                if (!removed) {
                    reportGivingUp(message, outcome, false);
                }
            }
            if (!removed) {
                this.inboxes.store().updateNote(message.as(StoredMessage.Status.DEAD, attempts, null).withNote(note));
            }
        }
        else {
            bury(message.withNote(note), outcome);
        }
    }

    private void bury(StoredMessage message, Outcome outcome) {
        if (!isWanted(message)) {
            return;
        }
        boolean compensated = message.compensation() != null;
        List<MessageChange> changes = new ArrayList<>(DeliveryRules.bury(message, outcome.cause(), now()));
        if (compensated) {
            changes.addFirst(new MessageChange.Require(message));
        }
        if (this.commits.commit(changes)) {
            reportGivingUp(message, outcome, compensated);
        }
        else if (compensated) {
            // An erasure may have removed only the compensation.
            bury(message.withoutCompensation(), outcome);
        }
    }

    /**
     * Give up the messages whose attempts were lost after a commit. That takes two
     * checks, because an attempt may end during the first, or its last commit may be in
     * flight.
     */
    void giveUpLost() {
        List<StoredMessage> lost = this.inboxes.store()
            .listProvisional()
            .stream()
            .filter(this.activity::isLost)
            .toList();
        List<StoredMessage> confirmed = lost.stream()
            .filter((dead) -> this.suspected.contains(dead.id()))
            .map((dead) -> dead.withNote(LOST.encode(dead.attempts(), 0)))
            .toList();
        this.suspected = lost.stream().map(StoredMessage::id).collect(Collectors.toSet());
        if (!confirmed.isEmpty()) {
            for (StoredMessage dead : this.inboxes.store().confirmDead(confirmed)) {
                reportGivingUp(dead.as(StoredMessage.Status.PENDING, dead.attempts() - 1, null),
                        new Outcome(Verdict.ABANDONED, LOST.text()), false);
            }
        }
    }

    private void reportGivingUp(StoredMessage message, Outcome outcome, boolean compensated) {
        String cause = outcome.cause();
        count(compensated ? MessageEvent.COMPENSATED : MessageEvent.DEAD).increment();
        String format = compensated
                ? "The hub has given up a message to child {}, and has sent its onFailure message: {}"
                : "A message to child {} has become a dead letter. Retry or discard it in the dashboard or at the processhub endpoint: {}";
        // The sender has provided for a business exception.
        boolean expected = compensated && outcome.verdict() == Verdict.REFUSED;
        if (!expected && this.givenUp.admit(message.receiver())) {
            log.warn(format, message.receiver(), cause);
        }
        else if (!expected) {
            warn(format, "received messages that have " + (compensated ? "been compensated" : "become dead letters"),
                    message.receiver(), cause);
        }
        log.debug("Gave up message {} to child {}: {}", message.id(), message.receiver(), cause);
        this.incidents.attemptEnded(
                compensated ? MessageIncidentEvent.Kind.COMPENSATED : MessageIncidentEvent.Kind.DEAD_LETTER, message,
                cause);
    }

    private boolean retry(StoredMessage message, Duration delay, int attempts, Outcome outcome) {
        // After a timeout, the message would be repeated at once, and not be counted.
        return this.retryWrites.run(() -> {
            long time = now() + delay.toMillis();
            this.inboxes.store()
                .retryAt(message.withNote(AttemptNote.of(outcome).encode(attempts, time)), time, attempts,
                        outcome.cause());
            this.commits.rescheduled(message, time);
            return false;
        });
    }

    void report(ChildKey receiver, Throwable failure) {
        this.stalls.failed(FailureText.withRoot(failure));
        warn("Failed to process the messages of child {}; will retry: {}", "could not process their messages", receiver,
                FailureText.withRoot(failure));
    }

    private void warn(String format, String event, ChildKey receiver, String cause) {
        List<String> exceptions = CLASS_NAME.matcher(cause).results().map(MatchResult::group).toList();
        if (this.failures.isFirst(receiver, this.inboxes.typeOf(receiver), event, exceptions, cause)) {
            log.warn(format, receiver, cause);
        }
    }

    /** The row of a message after an attempt, and how that has ended. */
    record Attempted(StoredMessage message, Outcome outcome) {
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
            this.attempt = MessageAttempt.of(message.runningCopy(), argumentsOf(message), contextOf(message),
                    MessageAttempts.this.commits, this::begin,
                    MessageAttempts.this.settings.timeoutOf(MessageAttempts.this.inboxes.typeOf(message.receiver())),
                    turn.urgent());
        }

        /** Called on the receiver's thread, after the commits of earlier calls. */
        private boolean begin() {
            MessageAttempts.this.activity.preparing(this.message.receiver());
            try {
                if (!this.turn.arrived() || MessageAttempts.this.inboxes.isPaused(this.message)
                        || !MessageAttempts.this.inboxes.tryBegin(this.message)) {
                    MessageAttempts.this.activity.endAdmission(this.message.receiver());
                    return false;
                }
                MessageAttempts.this.commits.cancellations().track(this.attempt);
                this.begun = this.message.needsRunningCopy() ? MessageAttempts.this.inboxes.store().start(this.message)
                        : !this.message.isNamed() && now() - this.readAt < MAX_UNCHECKED.toMillis()
                                || isWanted(this.message);
                if (this.begun) {
                    MessageAttempts.this.activity.started(this.message);
                    this.turn.started();
                }
                else {
                    if (this.message.needsRunningCopy()) {
                        MessageAttempts.this.stalls
                            .failed("a transaction is replacing or canceling a named message to child "
                                    + this.message.receiver());
                    }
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
            this.turn.substitutes()
                .stream()
                .findFirst()
                .filter((next) -> !next.id().equals(this.message.id()))
                .map((next) -> new QueuedMessage(this.mailbox, next, this.turn, time))
                .ifPresent((next) -> this.substitute = this.mailbox.offerFirst(next.attempt) ? next : null);
        }

        Attempted await() {
            CompletableFuture<Outcome> outcome = this.attempt.outcome();
            this.turn.awaitReceiver(this.mailbox, outcome);
            Outcome result = outcome.join();
            if (this.begun && this.attempt.cancellation().isCanceled()) {
                MessageAttempts.this.incidents.attemptEnded(MessageIncidentEvent.Kind.CANCELED, this.message,
                        "the message was canceled, replaced or discarded while it was running, and "
                                + ((result.verdict() == Verdict.DONE) ? "its attempt has committed"
                                        : "its attempt has failed"));
                if (result.verdict() == Verdict.FAILED || result.verdict() == Verdict.DISK_FULL) {
                    // Until the time of a retry, the row would hold up its sender.
                    result = new Outcome(Verdict.REFUSED, result.cause(), null, result.summary());
                }
            }
            QueuedMessage next = this.substitute;
            return (next != null) ? next.await()
                    : new Attempted(this.begun ? this.attempt.message() : this.message, result);
        }

    }

}
