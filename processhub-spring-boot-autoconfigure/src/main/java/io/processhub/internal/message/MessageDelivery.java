package io.processhub.internal.message;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ProcessHubException;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.mailbox.ChildObserver;
import io.processhub.internal.mailbox.MessageAttempt.Outcome;
import io.processhub.internal.mailbox.MessageAttempt.Verdict;
import io.processhub.internal.message.MessageAttempts.Attempted;
import io.processhub.internal.message.limit.LimitedTurns;
import io.processhub.internal.message.limit.Members;
import io.processhub.internal.message.limit.MessageLimits;
import io.processhub.internal.message.limit.Permits;
import io.processhub.internal.protocol.ErasureMessage;
import io.processhub.internal.protocol.LimitMessage;
import io.processhub.internal.runtime.BackgroundWork;
import io.processhub.internal.runtime.Job;
import io.processhub.internal.size.Size;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.StatementLimit;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.time.Time;
import io.processhub.internal.transaction.UnitOfWork;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the parts that deliver messages, and executes the turns of the receivers
 * without a limit. {@link LimitedTurns} has the others. Thread-safe.
 */
public final class MessageDelivery {

    private static final Size MEDIUM_PAGE = Size.of("MessageDelivery.MEDIUM_PAGE", 8);

    private static final Size LARGE_PAGE = Size.of("MessageDelivery.LARGE_PAGE", 32);

    private static final int LARGE_MESSAGE = 4096;

    /** How long a receiver executes messages before others get their turn. */
    private static final long TURN = Duration.ofMillis(200).toNanos();

    private final StateSettings settings;

    private final Receivers receivers;

    private final ReceiverQueue queue;

    private final MessageLimits limits;

    private final Inboxes inboxes;

    private final MessageAttempts attempts;

    private final LimitedTurns limitedTurns;

    private final GroupBacklogs groups;

    private final MessageStalls stalls;

    private final ReceiverActivity activity;

    private final MessageInspector inspector;

    private final MessageIncidents incidents;

    private final Members.View view;

    private final BacklogLimit backlogLimit;

    private final MessageCommits commits;

    private final StatementLimit connections = new StatementLimit();

    /** What can happen to a message. */
    public enum Event {

        DELIVERED, RETRIED, DEAD, COMPENSATED, POSTPONED

    }

    public MessageDelivery(StateSettings settings, ValueJson json, Receivers receivers, BackgroundWork background,
            Members members, MessageIncidents incidents) {
        this.incidents = incidents;
        this.settings = settings;

        this.receivers = receivers;
        this.view = members.view();
        this.queue = new ReceiverQueue(background, receivers, (receiver, task) -> erasures().during(receiver,
                () -> !erasures().holds(receiver) && takeTurn(receiver, task::renew)));
        this.limits = new MessageLimits(settings.messages(), members, this::inboxes);
        Supplier<MessageStore> store = () -> MessageCommits.requireDatabase(settings).messages();
        InstantSource clock = settings.entities().clock();
        this.inboxes = new Inboxes(store, clock, receivers.locator()::typeOf,
                new MessagePauses(store, clock, this.limits::current), new ErasureHolds());
        this.commits = new MessageCommits(settings, this.inboxes, this.limits, this.queue,
                new MessageCancellations(members.cluster(), store));
        Permits permits = new Permits(members, members.cluster().texts());
        this.activity = new ReceiverActivity(receivers, members, this.limits);
        this.inspector = new MessageInspector(receivers, this.inboxes, this.limits, permits, this.activity);
        this.stalls = new MessageStalls(this.inboxes, this.inspector, this.activity);
        this.attempts = new MessageAttempts(this.commits, settings.messages(), json, this.inboxes, this.stalls,
                this.activity, incidents);
        this.limitedTurns = new LimitedTurns(this.limits,
                new LimitedAttempts(receivers, this.inboxes, this.attempts, this.activity, this.limits, this.queue),
                members, this.inboxes, permits);
        this.groups = new GroupBacklogs(this.limits.census(), this.inboxes);
        int limit = settings.messages().maxBacklog();
        this.backlogLimit = new BacklogLimit(limit,
                (receiver) -> withConnection(() -> requireDatabase().messages().countDue(receiver, now(), limit)));
    }

    public MessagePoller createPoller(Predicate<ChildKey> responsible) {
        return new MessagePoller(this.commits, this.inboxes, this.limits, this.queue, this.attempts, this.stalls,
                this.backlogLimit, responsible);
    }

    public MessageSender createSender(String hubId, ValueJson json, ChildObserver observer) {
        return new MessageSender(hubId, this.commits, this.backlogLimit, this.settings, json, observer);
    }

    public MessageLimits limits() {
        return this.limits;
    }

    public MessagePauses pauses() {
        return this.inboxes.pauses();
    }

    public MessageCancellations cancellations() {
        return this.commits.cancellations();
    }

    public ErasedMessages erased() {
        return new ErasedMessages(this.commits, this.inboxes, this.attempts, incidents());
    }

    public ErasureHolds erasures() {
        return this.inboxes.erasures();
    }

    /**
     * Hold back the messages of an erasure, and return the work that it has to wait for.
     */
    public List<ErasureMessage.UnfinishedWork> hold(String erasure, ErasureHolds.Selection selection) {
        // A late notification would activate an erased entity on another member.
        Predicate<ChildKey> selected = (receiver) -> selection.hasEntity(receiver.value());
        this.commits.dropReminders(selected);
        this.queue.dropRemote(selected);
        return erasures().hold(erasure, selection);
    }

    public MessageStalls stalls() {
        return this.stalls;
    }

    public MessageInspector inspector() {
        return this.inspector;
    }

    public MessageIncidents incidents() {
        return this.incidents;
    }

    public GroupBacklogs groups() {
        return this.groups;
    }

    /** Return the type of a receiver, or an empty text if it is unknown. */
    public String typeOf(ChildKey receiver) {
        return this.inboxes.typeOf(receiver);
    }

    private Inboxes inboxes() {
        return this.inboxes;
    }

    public List<Job> jobs() {
        return List.of(this.limitedTurns.job(), this.commits.job(), cancellations().job());
    }

    /** Handle a message from another member, or from this one, without blocking. */
    public void receive(LimitMessage message) {
        switch (message) {
            case LimitMessage.Activity reported -> this.activity.receive(reported);
            case LimitMessage.Inquiry inquiry -> this.activity.receive(inquiry);
            case LimitMessage.Hints hints -> this.limits.receive(hints);
            case LimitMessage.TurnOffer offer -> this.limitedTurns.receive(offer);
            case LimitMessage.TurnReport report -> this.limits.receive(report);
        }
    }

    public void close() {
        this.limits.close();
        this.limitedTurns.close();
    }

    public @Nullable TransactionalStore database() {
        return this.settings.store().database();
    }

    /**
     * Return the database of the messages.
     * @throws ProcessHubException if there is none
     */
    public TransactionalStore requireDatabase() {
        return MessageCommits.requireDatabase(this.settings);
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
    public boolean commit(List<MessageChange> changes) {
        return this.commits.commit(changes);
    }

    /** Make a child execute its due messages, without blocking. */
    public void deliver(ChildKey receiver) {
        this.queue.addFresh(receiver);
    }

    /**
     * Attempt a receiver's next messages or notify its member, and return whether more
     * may be due.
     */
    private boolean takeTurn(ChildKey receiver, BooleanSupplier mayContinue) {
        boolean limited = this.limits.of(typeOf(receiver)) != null;
        if (!limited && !this.activity.beginTurn(receiver)) {
            this.commits.remind(receiver, now());
            return false;
        }
        try {
            if (this.receivers.locator().hasUndefinedType(receiver)) {
                return this.attempts.awaitType(receiver);
            }
            if (this.receivers.isLocal(receiver) && !this.receivers.isPausedOrParked(receiver)) {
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
                this.activity.endTurn(receiver);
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
                    this.commits.remind(message.receiver(), now());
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
