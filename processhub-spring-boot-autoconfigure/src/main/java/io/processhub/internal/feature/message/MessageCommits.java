package io.processhub.internal.feature.message;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.HubMessage;
import io.processhub.ProcessHubException;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.execution.entity.DueWork;
import io.processhub.internal.execution.transaction.MessageOutbox;
import io.processhub.internal.feature.message.limit.MessageLimits;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.thread.Job;
import org.jspecify.annotations.Nullable;

/**
 * Commits changes to the messages, and announces each due message to its receiver or to
 * the dispatcher of its limit. Thread-safe.
 */
final class MessageCommits implements MessageOutbox {

    private static final Size MAX_REMINDERS = Size.of("MessageCommits.MAX_REMINDERS", 10_000);

    /**
     * When to read some inboxes again. Polling is slow to find a retry within a large
     * backlog.
     */
    private final Map<ChildKey, Long> reminders = new ConcurrentHashMap<>();

    /** Runs apart from the poll, which can take long. */
    private final Job retries = Job
        .onDemand(DueWork.INTERVAL.dividedBy(2), "queue the retries of messages", this::queueRetries)
        .blocking();

    private final StateSettings settings;

    private final Inboxes inboxes;

    private final MessageLimits limits;

    private final ReceiverQueue queue;

    private final MessageCancellations cancellations;

    MessageCommits(StateSettings settings, Inboxes inboxes, MessageLimits limits, ReceiverQueue queue,
            MessageCancellations cancellations) {
        this.cancellations = cancellations;
        this.settings = settings;
        this.inboxes = inboxes;
        this.limits = limits;
        this.queue = queue;
    }

    Job job() {
        return this.retries;
    }

    MessageCancellations cancellations() {
        return this.cancellations;
    }

    @Override
    public @Nullable TransactionalStore database() {
        return this.settings.store().database();
    }

    TransactionalStore requireDatabase() {
        return requireDatabase(this.settings);
    }

    static TransactionalStore requireDatabase(StateSettings settings) {
        TransactionalStore database = settings.store().database();
        if (database == null) {
            throw new ProcessHubException("Messages are unavailable, because they need a database. "
                    + TransactionalStore.SETUP + ". An embedded H2 database is enough to try them.");
        }
        database.requireSchema();
        return database;
    }

    /**
     * Commit changes by themselves, and return whether the consumed messages still
     * existed.
     */
    boolean commit(List<MessageChange> given) {
        List<MessageChange> changes = given.stream()
            .map((change) -> (change instanceof MessageChange.Send(StoredMessage message)
                    && message.lane().equals(Lane.NONE)) ? new MessageChange.Send(
                            assignLane(message, MessageEncoder.groupOf(message), MessageEncoder.priorityOf(message)))
                            : change)
            .toList();
        boolean applied = requireDatabase(this.settings).commitMessages(changes);
        if (applied) {
            committed(changes);
        }
        return applied;
    }

    @Override
    public void committed(List<MessageChange> changes) {
        for (MessageChange change : changes) {
            this.cancellations.committed(change);
            if (change instanceof MessageChange.Send(StoredMessage message)
                    && message.status() == StoredMessage.Status.PENDING && message.dueAt() <= this.inboxes.now()
                    && !isLeftToPoll(message)) {
                announce(addresseeOf(message), message.readyAt());
            }
        }
    }

    /** Announcing a paused message would activate its entity on another member. */
    private boolean isLeftToPoll(StoredMessage message) {
        PauseSet pauses = this.inboxes.pauses().known();
        return !pauses.isEmpty() && addresseeOf(message) instanceof Addressee.Receiver(ChildKey key)
                && pauses.holds(this.inboxes.typeOf(key), null, MessageEncoder.groupKeyOf(message), this.inboxes.now());
    }

    StoredMessage assignLane(StoredMessage message, @Nullable String group, HubMessage.Priority priority) {
        return message.in(this.inboxes.store().laneOf(this.inboxes.typeOf(message.receiver()), priority, group));
    }

    Addressee addresseeOf(StoredMessage message) {
        String type = this.inboxes.typeOf(message.receiver());
        return (this.limits.of(type) != null) ? new Addressee.Dispatcher(type, message.lane())
                : new Addressee.Receiver(message.receiver());
    }

    void announce(Addressee addressee, long readyAt) {
        switch (addressee) {
            case Addressee.Receiver(ChildKey key) -> this.queue.addFresh(key);
            case Addressee.Dispatcher(String type, Lane lane) ->
                this.limits.hint(new LimitMessage.Hint(type, lane.value(), readyAt, null));
        }
    }

    /** Record that a message is attempted again at a time. */
    void rescheduled(StoredMessage message, long time) {
        if (!message.lane().equals(Lane.NONE) && addresseeOf(message) instanceof Addressee.Dispatcher dispatcher) {
            announce(dispatcher, time);
        }
        else {
            remind(message.receiver(), time);
        }
    }

    void remind(ChildKey receiver, long time) {
        if (this.reminders.size() < MAX_REMINDERS.get()) {
            this.reminders.merge(receiver, time, Math::min);
            this.retries.wake();
        }
    }

    void dropReminders(Predicate<ChildKey> receivers) {
        this.reminders.keySet().removeIf(receivers);
    }

    private boolean queueRetries() {
        long now = this.inboxes.now();
        this.reminders.forEach((receiver, time) -> {
            if (time <= now && this.reminders.remove(receiver, time)) {
                this.queue.addToBacklog(receiver);
            }
        });
        return !this.reminders.isEmpty();
    }

    /** The part that is notified of a due message. */
    sealed interface Addressee {

        /** A receiver whose type has no limit. */
        record Receiver(ChildKey key) implements Addressee {
        }

        /** The dispatcher of a limited type, which selects the receivers in a lane. */
        record Dispatcher(String type, Lane lane) implements Addressee {
        }

    }

}
