package io.processhub.internal.message;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.HubMessage;
import io.processhub.ProcessHubException;
import io.processhub.ProcessHubOperations;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.mailbox.ChildIdentity;
import io.processhub.internal.mailbox.ChildObserver;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.EventLoops;
import io.processhub.internal.runtime.Requester;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.store.Lane;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.StateRow;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.time.Backoff;
import io.processhub.internal.time.Time;
import io.processhub.internal.transaction.CallTransaction;
import io.processhub.internal.transaction.OperationOrder;
import io.processhub.internal.transaction.ReactiveTransactions;
import io.processhub.internal.transaction.StateBinding;
import io.processhub.internal.transaction.UnitOfWork;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;

/**
 * Adds messages to the current call or transaction, within the backlog limit.
 * Thread-safe.
 */
public record MessageSender(String hubId, MessageCommits commits, BacklogLimit backlogLimit, StateSettings settings,
        ValueJson json, ChildObserver observer, Cluster cluster) {

    /**
     * Outside a child, each thread is a sender, so that its messages keep their order. A
     * pooled thread sends for many groups, which must not wait for each other, so the
     * group is part of the sender.
     */
    private static final String THREAD_PREFIX = "@caller/" + UUID.randomUUID() + "/";

    /** The clusters in which a thread has sent messages. They outlast a hub restart. */
    private static final ThreadLocal<Set<Cluster>> SENT_TO = ThreadLocal
        .withInitial(() -> Collections.newSetFromMap(new WeakHashMap<>()));

    private static final Backoff POLLS = new Backoff(Duration.ofMillis(10), 1.5, Duration.ofMillis(500));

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
        // A child's removal deletes its messages to itself.
        new OperationOrder(this.hubId).send(stored,
                stored.dueAt() <= stored.sentAt() && !stored.receiver().equals(ChildIdentity.currentKey()), () -> add(
                        new MessageChange.Send(this.commits.assignLane(stored, message.group(), message.priority()))));
        return stored.id();
    }

    private static String currentSender(@Nullable String group) {
        StateBinding child = UnitOfWork.currentChild();
        ChildKey running = (child != null) ? senderKey(child) : ChildIdentity.currentKey();
        return (running != null) ? running.value() : THREAD_PREFIX + Thread.currentThread().threadId()
                + ((group != null) ? "/" + Lane.groupKey(group) : "");
    }

    /**
     * Return a future that completes when other children have no due message from the
     * current sender, and fails if one remains after the timeout. Its value is the reason
     * if the database cannot be queried.
     */
    public CompletableFuture<Optional<String>> delivered(List<ChildKey> children, Duration timeout) {
        TransactionalStore database = this.settings.store().database();
        List<ChildKey> others = children.stream().filter((key) -> !key.equals(ChildIdentity.currentKey())).toList();
        String sender = currentSender(null);
        // A child may have sent messages on any of its threads, and in earlier runs.
        boolean mayHaveSent = !sender.startsWith(THREAD_PREFIX) || SENT_TO.get().contains(this.cluster);
        // An operator is not the sender, although the request's pooled thread may be.
        if (database == null || others.isEmpty() || Requester.current().isPresent() || !mayHaveSent) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        // The messages of a pipelined call are invisible until it has committed.
        UnitOfWork.requireCommitted();
        long now = this.settings.entities().clock().millis();
        Supplier<@Nullable String> due = () -> database.messages().findFrom(sender, others, now);
        try {
            // Usually none is due. The removal then stays on the caller's thread, with
            // its context and its deadlock detection.
            if (due.get() == null) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
        }
        catch (NotStoredException ex) {
            // The caller may only have been interrupted. The poll reports an outage.
        }
        return CompletableFuture.supplyAsync(() -> awaitNone(due, timeout), Threads.virtual("processhub-order")::start);
    }

    private static Optional<String> awaitNone(Supplier<@Nullable String> messages, Duration timeout) {
        long end = Time.after(timeout);
        int polls = 0;
        try {
            for (String id = messages.get(); id != null; id = messages.get()) {
                if (Time.hasPassed(end)) {
                    throw new ProcessHubException(
                            "The child was not stopped or deleted, because the caller's earlier message " + id
                                    + " to it has not been handled within " + timeout.toMillis()
                                    + " ms. Check whether it is paused, retry later, or cancel or discard it.");
                }
                LockSupport.parkNanos(POLLS.delay(++polls).toNanos());
            }
            return Optional.empty();
        }
        catch (NotStoredException ex) {
            return Optional.of(String.valueOf(ex.getMessage()));
        }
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
        if (!UnitOfWork.addToCurrent(change, this.commits)) {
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
        UnitOfWork unit = UnitOfWork.current();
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
            UnitOfWork call = UnitOfWork.current();
            if (call != null && call.hasState()) {
                call.writeFailed(ex);
            }
            throw ex;
        }
    }

}
