package io.processhub.test;

import java.time.Instant;

import io.processhub.HubMessage;
import io.processhub.internal.message.MessageEncoder;
import io.processhub.internal.store.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * A message that has been committed and has not taken effect.
 *
 * @param id the ID of the message
 * @param receiver the child ID of the receiver, which is {@code "@entity/<type>/<id>"}
 * for an entity
 * @param method the name of the method
 * @param arguments the arguments as a JSON array
 * @param dueAt when the message is due
 * @param deadLetter whether the message has failed permanently
 * @param group the group, or {@code null} if the message has none
 * @param priority the priority
 */
public record SentMessage(String id, String receiver, String method, String arguments, Instant dueAt,
        boolean deadLetter, @Nullable String group, HubMessage.Priority priority) {

    /**
     * Create a message without a group, and with the normal priority.
     * @param id the ID of the message
     * @param receiver the child ID of the receiver
     * @param method the name of the method
     * @param arguments the arguments as a JSON array
     * @param dueAt when the message is due
     * @param deadLetter whether the message has failed permanently
     */
    public SentMessage(String id, String receiver, String method, String arguments, Instant dueAt, boolean deadLetter) {
        this(id, receiver, method, arguments, dueAt, deadLetter, null, HubMessage.Priority.NORMAL);
    }

    static SentMessage of(StoredMessage stored) {
        String method = stored.call().method();
        return new SentMessage(stored.id(), stored.call().receiver(),
                method.substring(method.indexOf('#') + 1, method.indexOf('(')), stored.call().args(),
                Instant.ofEpochMilli(stored.readyAt()), stored.status() != StoredMessage.Status.PENDING,
                MessageEncoder.groupOf(stored), MessageEncoder.priorityOf(stored));
    }

}
