package io.processhub.test;

import java.time.Instant;

import io.processhub.internal.storage.store.StoredMessage;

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
 */
public record SentMessage(String id, String receiver, String method, String arguments, Instant dueAt,
        boolean deadLetter) {

    static SentMessage of(StoredMessage stored) {
        String method = stored.call().method();
        return new SentMessage(stored.id(), stored.call().receiver(),
                method.substring(method.indexOf('#') + 1, method.indexOf('(')), stored.call().args(),
                Instant.ofEpochMilli(stored.readyAt()), stored.status() != StoredMessage.Status.PENDING);
    }

}
