package io.processhub.internal.message;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.HubMessage;
import io.processhub.ProcessHubException;
import io.processhub.internal.entity.DueWork;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.mailbox.MessageAttempt.Outcome;
import io.processhub.internal.mailbox.MessageAttempt.Verdict;
import io.processhub.internal.message.MessageAttempts.Attempted;
import io.processhub.internal.protocol.LimitMessage;
import io.processhub.internal.runtime.BackgroundWork;
import io.processhub.internal.runtime.Job;
import io.processhub.internal.size.Size;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.store.Lane;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.StatementLimit;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.time.Time;
import io.processhub.internal.transaction.MessageOutbox;
import io.processhub.internal.transaction.UnitOfWork;
import org.jspecify.annotations.Nullable;

/**
 * Notifies the receivers of messages, and gives this member's children their turns. The
 * turns under a limit come from a {@link LimitDispatcher} instead. Thread-safe.
 */
public final class MessageDelivery implements MessageOutbox {

    private static final Size MEDIUM_PAGE = Size.of("MessageDelivery.MEDIUM_PAGE", 8);

    private static final Size LARGE_PAGE = Size.of("MessageDelivery.LARGE_PAGE", 32);

    private static final int LARGE_MESSAGE = 4096;

    /** How long a receiver executes messages before others get their turn. */
    private static final long TURN = Duration.ofMillis(200).toNanos();

    private static final Size MAX_REMINDERS = Size.of("MessageDelivery.MAX_REMINDERS", 10_000);

    private final StateSettings settings;

    private final Receivers receivers;

    private final ReceiverQueue queue;

    private final MessageLimits limits;

    private final Inboxes inboxes;

    private final MessageAttempts attempts;

    private final LimitedTurns limitedTurns;

    private final GroupBacklogs groups;

    private final MessageStalls stalls;

    private final Members.View view;

    private final BacklogLimit backlogLimit;

    /**
     * When to read some inboxes again. Polling is slow to find a retry within a large
     * backlog.
     */
    private final Map<ChildKey, Long> reminders = new ConcurrentHashMap<>();

    /**
     * The receivers that have a turn. While a deployment adds or removes a limit, an
     * ordinary and a limited turn could otherwise execute the same message.
     */
    private final Set<ChildKey> executing = ConcurrentHashMap.newKeySet();

    /** Runs apart from the poll, which can take long. */
    private final Job retries = Job
        .onDemand(DueWork.INTERVAL.dividedBy(2), "queue the retries of messages", this::queueRetries)
        .blocking();

    private final StatementLimit connections = new StatementLimit();

    /** What can happen to a message. */
    public enum Event {

        DELIVERED, RETRIED, DEAD, COMPENSATED, POSTPONED

    }

    public MessageDelivery(StateSettings settings, ValueJson json, Receivers receivers, BackgroundWork background,
            Members members) {

        this.settings = settings;

        this.receivers = receivers;
        this.view = members.view();
        this.queue = new ReceiverQueue(background, receivers, (receiver, task) -> takeTurn(receiver, task::renew));
        this.limits = new MessageLimits(settings.messages(), members, this::inboxes);
        Supplier<MessageStore> store = () -> requireDatabase().messages();
        InstantSource clock = settings.entities().clock();
        this.inboxes = new Inboxes(store, clock, receivers.locator()::typeOf,
                new MessagePauses(store, clock, this.limits::current));
        this.attempts = new MessageAttempts(this, settings.messages(), json, this.inboxes);
        Permits permits = new Permits(members, members.cluster().texts());
        this.limitedTurns = new LimitedTurns(this, members, receivers, permits);
        this.stalls = new MessageStalls(receivers, this.inboxes, this.limits, permits);
        this.groups = new GroupBacklogs(this.limits.census(), this.inboxes);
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

    public MessagePauses pauses() {
        return this.inboxes.pauses();
    }

    public MessageStalls stalls() {
        return this.stalls;
    }

    public GroupBacklogs groups() {
        return this.groups;
    }

    /** Return the type of a receiver, or an empty text if it is unknown. */
    public String typeOf(ChildKey receiver) {
        return this.inboxes.typeOf(receiver);
    }

    Set<ChildKey> executing() {
        return this.executing;
    }

    Inboxes inboxes() {
        return this.inboxes;
    }

    MessageAttempts attempts() {
        return this.attempts;
    }

    public List<Job> jobs() {
        return List.of(this.limitedTurns.job(), this.retries);
    }

    /** Handle a message from another member, or from this one, without blocking. */
    public void receive(LimitMessage message) {
        switch (message) {
            case LimitMessage.Hints hints -> this.limits.receive(hints);
            case LimitMessage.TurnOffer offer -> this.limitedTurns.receive(offer);
            case LimitMessage.TurnReport report -> this.limits.receive(report);
        }
    }

    public void close() {
        this.limits.close();
        this.limitedTurns.close();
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
        return this.attempts.count(event);
    }

    /**
     * Commit changes by themselves, and return whether the consumed messages still
     * existed.
     */
    public boolean commit(List<MessageChange> given) {
        List<MessageChange> changes = given.stream()
            .map((change) -> (change instanceof MessageChange.Send(StoredMessage message)
                    && message.lane().equals(Lane.NONE)) ? new MessageChange.Send(
                            assignLane(message, MessageEncoder.groupOf(message), MessageEncoder.priorityOf(message)))
                            : change)
            .toList();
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
                announce(noticeOf(message));
            }
            else if (change instanceof MessageChange.Restore(StoredMessage message)) {
                this.inboxes.store().restored(message);
            }
        }
    }

    StoredMessage assignLane(StoredMessage message, @Nullable String group, HubMessage.Priority priority) {
        return message.in(this.inboxes.store().laneOf(typeOf(message.receiver()), priority, group));
    }

    /**
     * What to announce after the commit of a due message.
     *
     * @param subject the receiver, or the {@link Flow} if that has a limit
     */
    record Notice(Object subject, long time) {
    }

    Notice noticeOf(StoredMessage message) {
        String type = typeOf(message.receiver());
        return new Notice((this.limits.of(type) != null) ? new Flow(type, message.lane()) : message.receiver(),
                message.readyAt());
    }

    void announce(Notice notice) {
        if (notice.subject() instanceof Flow(String type, Lane lane)) {
            this.limits.hint(new LimitMessage.Hint(type, lane.value(), notice.time(), null));
        }
        else {
            deliver((ChildKey) notice.subject());
        }
    }

    /** Record that a message is attempted again at a time. */
    void rescheduled(StoredMessage message, long time) {
        if (!message.lane().equals(Lane.NONE) && noticeOf(message).subject() instanceof Flow flow) {
            announce(new Notice(flow, time));
        }
        else {
            remind(message.receiver(), time);
        }
    }

    /** Make a child execute its due messages, without blocking. */
    public void deliver(ChildKey receiver) {
        this.queue.addFresh(receiver);
    }

    private void remind(ChildKey receiver, long time) {
        if (this.reminders.size() < MAX_REMINDERS.get()) {
            this.reminders.merge(receiver, time, Math::min);
            this.retries.wake();
        }
    }

    private boolean queueRetries() {
        long now = now();
        this.reminders.forEach((receiver, time) -> {
            if (time <= now && this.reminders.remove(receiver, time)) {
                this.queue.addToBacklog(receiver);
            }
        });
        return !this.reminders.isEmpty();
    }

    /**
     * Attempt a receiver's next messages or notify its member, and return whether more
     * may be due.
     */
    private boolean takeTurn(ChildKey receiver, BooleanSupplier mayContinue) {
        boolean limited = this.limits.of(typeOf(receiver)) != null;
        if (!limited && !this.executing.add(receiver)) {
            remind(receiver, now());
            return false;
        }
        try {
            if (this.receivers.locator().hasUndefinedType(receiver)) {
                return this.attempts.awaitType(receiver);
            }
            if (this.receivers.isLocal(receiver)) {
                // The next holder of a leaving member's receiver finds its messages.
                Inboxes.Page page = this.view.isLeaving() ? null : this.inboxes.next(receiver, Inboxes.SMALL_PAGE);
                if (page == null || page.messages().isEmpty()) {
                    return false;
                }
                ChildMailbox mailbox = this.receivers.open(receiver);
                if (mailbox != null && limited) {
                    page.messages().forEach(this::reportToDispatcher);
                    return false;
                }
                if (mailbox != null) {
                    Turn turn = () -> this.inboxes.next(receiver, Inboxes.SMALL_PAGE).messages();
                    return process(page, (message, time) -> this.attempts.execute(mailbox, message, time, turn),
                            () -> mayContinue.getAsBoolean() && this.limits.of(typeOf(receiver)) == null);
                }
            }
            String cause = this.receivers.wake(receiver);
            return cause != null && process(this.inboxes.next(receiver, Inboxes.SMALL_PAGE),
                    (message, _) -> new Attempted(message, new Outcome(Verdict.NO_RECEIVER, cause)), mayContinue);
        }
        catch (RuntimeException | Error ex) {
            this.attempts.report(receiver, ex);
            return false;
        }
        finally {
            if (!limited) {
                this.executing.remove(receiver);
            }
        }
    }

    private void reportToDispatcher(StoredMessage message) {
        ChildKey receiver = message.receiver();
        this.limits.hint(new LimitMessage.Hint(typeOf(receiver), message.lane().value(), message.readyAt(), receiver));
    }

    private boolean process(Inboxes.Page first, BiFunction<StoredMessage, Long, Attempted> attempt,
            BooleanSupplier mayContinue) {
        long end = Time.nanos() + TURN;
        Inboxes.Page page = first;
        Outcome outcome = null;
        int attempted = 0;
        while (true) {
            Set<String> blocked = new HashSet<>();
            for (StoredMessage message : page.messages()) {
                if (blocked.contains(message.sender())) {
                    continue;
                }
                // A page that has been read may take a second turn's time.
                if (attempted++ > 0 && (Time.nanos() - end > TURN || !mayContinue.getAsBoolean())) {
                    return true;
                }
                Attempted result = (outcome != null && outcome.verdict() == Verdict.NO_RECEIVER)
                        ? new Attempted(message, outcome) : attempt.apply(message, page.readAt());
                outcome = result.outcome();
                if (outcome.verdict() == Verdict.INTERRUPTED) {
                    remind(message.receiver(), now());
                    return false;
                }
                if (!this.attempts.settle(result.message(), outcome)) {
                    blocked.add(message.sender());
                }
                if (!result.message().id().equals(message.id())) {
                    // The substitute may also be on this page.
                    return true;
                }
            }
            if (!page.more()) {
                return false;
            }
            long left = end - Time.nanos();
            if (left < 0) {
                return true;
            }
            // Inboxes share a query only if their limits are equal.
            boolean fast = (TURN - left) / attempted * LARGE_PAGE.get() < TURN;
            int limit = page.messages().stream().anyMatch((message) -> message.size() > LARGE_MESSAGE)
                    ? Inboxes.SMALL_PAGE : fast ? LARGE_PAGE.get() : MEDIUM_PAGE.get();
            page = this.inboxes.next(page.messages().getFirst().receiver(), limit);
        }
    }

}
