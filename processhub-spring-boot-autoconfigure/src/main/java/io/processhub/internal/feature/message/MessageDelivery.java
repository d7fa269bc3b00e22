package io.processhub.internal.feature.message;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ProcessHubException;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.transaction.SpringTransactions;
import io.processhub.internal.feature.message.limit.LimitedTurns;
import io.processhub.internal.feature.message.limit.Members;
import io.processhub.internal.feature.message.limit.MessageLimits;
import io.processhub.internal.feature.message.limit.Permits;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StatementLimit;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.thread.Job;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the parts that deliver messages, and exposes them to the rest of the hub. A
 * message passes {@link MessageCommits}, then {@link ReceiverTurns} or
 * {@link LimitedAttempts}, and then {@link MessageAttempts}. Thread-safe.
 */
public final class MessageDelivery {

    private final StateSettings settings;

    private final ReceiverTurns turns;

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

    private final BacklogLimit backlogLimit;

    private final MessageCommits commits;

    private final Cluster cluster;

    public MessageDelivery(StateSettings settings, ValueJson json, Receivers receivers, BackgroundWork background,
            Members members, MessageIncidents incidents) {
        this.incidents = incidents;
        this.settings = settings;
        this.cluster = members.cluster();
        this.queue = new ReceiverQueue(background, receivers, this::takeTurn);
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
                this.activity, incidents, this.cluster);
        this.turns = new ReceiverTurns(receivers, this.inboxes, this.attempts, this.activity, this.limits, this.commits,
                members.view());
        this.limitedTurns = new LimitedTurns(this.limits,
                new LimitedAttempts(receivers, this.inboxes, this.attempts, this.activity, this.limits, this.queue),
                members, this.inboxes, permits);
        this.groups = new GroupBacklogs(this.limits.census(), this.inboxes);
        StatementLimit connections = new StatementLimit();
        int limit = settings.messages().maxBacklog();
        this.backlogLimit = new BacklogLimit(limit,
                (receiver) -> connections.run(SpringTransactions.limitToTransaction(settings.entities().saveTimeout()),
                        () -> requireDatabase().messages().countDue(receiver, now(), limit)));
    }

    public MessagePoller createPoller(Predicate<ChildKey> responsible) {
        return new MessagePoller(this.commits, this.inboxes, this.limits, this.queue, this.attempts, this.stalls,
                this.backlogLimit, responsible);
    }

    public MessageSender createSender(String hubId, ValueJson json, ChildObserver observer) {
        return new MessageSender(hubId, this.commits, this.backlogLimit, this.settings, json, observer, this.cluster);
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

    /** Return how often an event has occurred on this member. */
    public LongAdder count(MessageEvent event) {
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

    /** The queue is created first, because turns add receivers to it. */
    private boolean takeTurn(ChildKey receiver, BackgroundWork.Task task) {
        return this.turns.take(receiver, task::renew);
    }

}
