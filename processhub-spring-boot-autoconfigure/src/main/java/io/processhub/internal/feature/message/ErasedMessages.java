package io.processhub.internal.feature.message;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.MessageIncidentEvent;
import io.processhub.internal.storage.store.ErasureStore.MessageRow;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StoredGroup;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredOrigin;
import io.processhub.internal.support.json.ValueJson;

import static io.processhub.internal.storage.store.StoredMessage.Status.PENDING;

/**
 * Gives up the erased messages of senders that stay. Their compensations lose what refers
 * to the erased receiver or group, so that the erasure does not select them. A method
 * uses one transaction, which changes nothing if a row changes meanwhile. Thread-safe.
 */
public final class ErasedMessages {

    private static final String SENDER = "@erased";

    private static final String CAUSE = "the receiver or the group of the message was erased";

    private final MessageCommits commits;

    private final Inboxes inboxes;

    private final MessageAttempts attempts;

    private final MessageIncidents incidents;

    public ErasedMessages(MessageCommits commits, Inboxes inboxes, MessageAttempts attempts,
            MessageIncidents incidents) {
        this.commits = commits;
        this.inboxes = inboxes;
        this.attempts = attempts;
        this.incidents = incidents;
    }

    /**
     * Replace pending messages with their compensations, unless they have been canceled,
     * and return how many were removed.
     */
    public int compensate(List<MessageRow> rows, boolean leaveGroup) {
        Map<String, MessageRow> bySlot = rows.stream().collect(Collectors.toMap(MessageRow::slot, (row) -> row));
        List<MessageChange> changes = new ArrayList<>();
        List<MessageRow> compensated = new ArrayList<>();
        for (StoredMessage message : this.inboxes.store().findAll(List.copyOf(bySlot.keySet()))) {
            MessageRow row = bySlot.get(message.slot());
            StoredMessage compensation = MessageEncoder.compensationOf(message, CAUSE, this.inboxes.now());
            if (row != null && row.id().equals(message.id()) && compensation != null && message.status() == PENDING) {
                changes.add(new MessageChange.Consume(message));
                if (!message.isRunningCopy() || this.inboxes.store().exists(message)) {
                    changes.addAll(List.of(new MessageChange.Require(message), send(compensation, leaveGroup)));
                    compensated.add(row);
                }
            }
        }
        if (changes.isEmpty() || !this.commits.commit(changes)) {
            return 0;
        }
        this.attempts.count(MessageEvent.COMPENSATED).add(compensated.size());
        compensated.forEach((row) -> report(MessageIncidentEvent.Kind.COMPENSATED, row));
        return (int) changes.stream().filter(MessageChange.Consume.class::isInstance).count();
    }

    /** Keep compensations that have already been sent. */
    public void detach(List<MessageRow> rows, boolean leaveGroup) {
        List<MessageChange> changes = new ArrayList<>();
        List<StoredMessage> found = this.inboxes.store().findAll(rows.stream().map(MessageRow::slot).toList());
        found.forEach((sent) -> changes.addAll(List.of(new MessageChange.Consume(sent), send(sent, leaveGroup))));
        this.commits.commit(changes);
    }

    /** Publish the incident of a removed message. */
    public void report(MessageIncidentEvent.Kind kind, MessageRow row) {
        this.incidents.listener()
            .accept(new MessageIncidentEvent(kind, row.id(), ChildKey.of(row.receiver()), row.method(), row.attempts(),
                    CAUSE));
    }

    /**
     * The original cause can quote erased data, and the last error can quote that cause.
     */
    private static MessageChange send(StoredMessage compensation, boolean leaveGroup) {
        Map<String, String> context = MessageEncoder.contextOf(compensation);
        context.put(StoredOrigin.FAILURE, CAUSE);
        if (leaveGroup) {
            context.remove(StoredGroup.ENTRY);
        }
        return new MessageChange.Send(new StoredMessage(compensation.slot(), compensation.id(), SENDER,
                compensation.call(), null, ValueJson.PLAIN.write(context, MessageEncoder.CONTEXT),
                compensation.sentAt(), 0, compensation.status(), compensation.attempts(), null));
    }

}
