package io.processhub.internal.feature.message;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BiFunction;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.HubMessage;
import io.processhub.ProcessHubOperations;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.mailbox.ChildIdentity;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.transaction.CallTransaction;
import io.processhub.internal.execution.transaction.CallerNames;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.OperationOrder;
import io.processhub.internal.execution.transaction.ReactiveTransactions;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StateRow;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.context.Requester;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.thread.EventLoops;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;

/**
 * Adds messages to the current call or transaction, within the backlog limit.
 * Thread-safe.
 */
public final class MessageSender {

    /** The clusters in which a thread has sent messages. They outlast a hub restart. */
    private static final ThreadLocal<Set<Cluster>> SENT_TO = ThreadLocal
        .withInitial(() -> Collections.newSetFromMap(new WeakHashMap<>()));

    private final String hubId;

    private final MessageCommits commits;

    private final BacklogLimit backlogLimit;

    private final StateSettings settings;

    private final ValueJson json;

    private final ChildObserver observer;

    private final Cluster cluster;

    public MessageSender(String hubId, MessageCommits commits, BacklogLimit backlogLimit, StateSettings settings,
            ValueJson json, ChildObserver observer, Cluster cluster) {
        this.hubId = hubId;
        this.commits = commits;
        this.backlogLimit = backlogLimit;
        this.settings = settings;
        this.json = json;
        this.observer = observer;
        this.cluster = cluster;
    }

    /** Send a message, and return its ID. */
    public String send(HubMessage message, BiFunction<HubMessage.Target<?>, String, ChildKey> receivers) {
        EventLoops.warnIfBlocked(ProcessHubOperations.class, "send");
        MessageStore store = this.commits.requireDatabase().messages();
        String sender = currentSender(message.group());
        SENT_TO.get().add(this.cluster);
        StoredMessage stored = new MessageEncoder(this.json, this.settings.messages().maxSize(), receivers,
                store::slotOf)
            .encode(message, sender, this.settings.entities().clock().instant(), (call) -> context(call, sender));
        requireEncodable(stored);
        requireRoom(stored);
        // An entity's deletion includes its messages to itself.
        boolean precedesDeletion = stored.dueAt() <= stored.sentAt() && EntityKeys.isEntity(stored.receiver())
                && !stored.receiver().equals(ChildIdentity.currentKey());
        new OperationOrder(this.hubId).send(stored, precedesDeletion, () -> add(
                new MessageChange.Send(this.commits.assignLane(stored, message.group(), message.priority()))));
        return stored.id();
    }

    /**
     * Outside a child, each caller is a sender, so that its messages keep their order.
     * One thread can send for many groups, which must not wait for each other, so the
     * group is part of the sender.
     */
    private static String currentSender(@Nullable String group) {
        StateBinding child = CurrentWork.child();
        ChildKey running = (child != null) ? senderKey(child) : ChildIdentity.currentKey();
        return (running != null) ? running.value()
                : CallerNames.current() + ((group != null) ? "/" + Lane.groupKey(group) : "");
    }

    /**
     * Return the current sender's due messages to another child, or {@code null} if it
     * cannot have any. This method does not access the database.
     */
    public @Nullable DueMessages dueMessagesTo(ChildKey receiver) {
        TransactionalStore database = this.settings.store().database();
        String sender = currentSender(null);
        // A child may have sent messages on any of its threads, and in earlier runs.
        boolean mayHaveSent = !sender.startsWith(StoredMessage.CALLER_PREFIX) || SENT_TO.get().contains(this.cluster);
        // An operator is not the sender, although a pooled thread of WebFlux may be.
        if (database == null || !mayHaveSent || receiver.equals(ChildIdentity.currentKey())
                || Requester.current().isPresent()) {
            return null;
        }
        return new DueMessages(database.messages(), sender, receiver, this.settings.entities().clock().millis());
    }

    /**
     * A row distinguishes the starts of a child, so a stop deletes only its own timers.
     */
    static ChildKey senderKey(StateBinding child) {
        StateRow row = child.row();
        return (row != null) ? row.key() : child.key();
    }

    public void cancel(ChildKey receiver, String name, boolean interrupt) {
        EventLoops.warnIfBlocked(ProcessHubOperations.class, "cancelMessage");
        add(new MessageChange.Cancel(this.commits.requireDatabase().messages().slotOf(receiver, name), interrupt));
    }

    private void add(MessageChange change) {
        ReactiveTransactions.requireNone();
        if (!CurrentWork.addMessage(change, this.commits)) {
            CallerTransaction.add(change, this.commits);
        }
    }

    private Map<String, String> context(StoredMessage.Invocation call, String sender) {
        ChildObserver.ObservedCall observed = this.observer.send(this.hubId, ChildKey.of(call.receiver()),
                call.method());
        Map<String, String> context = new HashMap<>(Map.of(MessageEncoder.NODE, this.cluster.node()));
        if (observed != null) {
            observed.ending().end(null);
            context.putAll(
                    continuesLoop(call, sender) ? TraceHeaders.withoutTrace(observed.context()) : observed.context());
        }
        return context;
    }

    /**
     * Return whether a child sends itself a message during one that it has sent to
     * itself. The trace of such a loop would never end.
     */
    private static boolean continuesLoop(StoredMessage.Invocation call, String sender) {
        UnitOfWork unit = CurrentWork.unit();
        return unit != null
                && unit.transaction().trigger() instanceof CallTransaction.Trigger.Delivery(StoredMessage current)
                && current.sender().equals(sender) && current.call().receiver().equals(call.receiver());
    }

    private void requireEncodable(StoredMessage message) {
        for (String text : List.of(message.sender(), message.call().receiver(), message.call().method(),
                message.call().args(), Objects.toString(message.compensation(), ""))) {
            String problem = this.settings.store().findEncodingProblem(text);
            if (problem != null) {
                throw new ChildCallException(message.receiver(), ChildCallException.Reason.NOT_SERIALIZABLE,
                        "child '" + message.receiver() + "': the message was not sent, because " + problem, null, true,
                        false);
            }
        }
    }

    private void requireRoom(StoredMessage message) {
        int limit = this.settings.messages().maxBacklog();
        if (message.dueAt() <= message.sentAt() && !admit(message.receiver())) {
            throw new ChildCallException(message.receiver(), ChildCallException.Reason.OVERLOADED,
                    "child '" + message.receiver() + "': the message was not sent, because " + limit
                            + " messages are waiting for this child (processhub.messages.max-backlog)",
                    null, false, false);
        }
    }

    private boolean admit(ChildKey receiver) {
        try {
            return this.backlogLimit.admit(receiver);
        }
        catch (NotStoredException ex) {
            UnitOfWork call = CurrentWork.unit();
            if (call != null && call.hasState()) {
                call.failures().writeFailed(ex);
            }
            throw ex;
        }
    }

}
