package io.processhub.internal.message;

import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.MessageIncidentEvent;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.message.MessageDelivery.Event;
import io.processhub.internal.store.ErasureStore.MessageRow;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.StoredGroup;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.StoredOrigin;

/**
 * Gives up the erased messages of senders that stay. Their compensations lose what refers
 * to the erased receiver or group, so that the erasure does not select them. A method
 * changes nothing if its row has changed. Thread-safe.
 */
public final class ErasedMessages {

    private static final String SENDER = "@erased";

    private static final String CAUSE = "the receiver or the group of the message was erased";

    private final MessageCommits commits;

    private final Inboxes inboxes;

    private final MessageAttempts attempts;

    private final MessageIncidents incidents;

    ErasedMessages(MessageCommits commits, Inboxes inboxes, MessageAttempts attempts, MessageIncidents incidents) {
        this.commits = commits;
        this.inboxes = inboxes;
        this.attempts = attempts;
        this.incidents = incidents;
    }

    /**
     * Replace a pending message with its compensation, unless it has been canceled, and
     * return whether it was removed.
     */
    public boolean compensate(MessageRow row, boolean leaveGroup) {
        StoredMessage message = this.inboxes.store().find(row.slot());
        StoredMessage compensation = (message != null)
                ? MessageEncoder.compensationOf(message, CAUSE, this.inboxes.now()) : null;
        if (message == null || compensation == null || !message.id().equals(row.id())) {
            return false;
        }
        MessageChange consume = new MessageChange.Consume(message);
        if (!this.inboxes.store().exists(message)) {
            return message.isRunningCopy() && this.commits.commit(List.of(consume));
        }
        boolean sent = this.commits
            .commit(List.of(new MessageChange.Require(message), consume, send(compensation, leaveGroup)));
        if (sent) {
            this.attempts.count(Event.COMPENSATED).increment();
            report(MessageIncidentEvent.Kind.COMPENSATED, row);
        }
        return sent;
    }

    /** Keep a compensation that has already been sent. */
    public void detach(MessageRow row, boolean leaveGroup) {
        StoredMessage message = this.inboxes.store().find(row.slot());
        if (message != null) {
            this.commits.commit(List.of(new MessageChange.Consume(message), send(message, leaveGroup)));
        }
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
