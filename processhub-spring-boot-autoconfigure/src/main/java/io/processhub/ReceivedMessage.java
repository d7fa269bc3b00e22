package io.processhub;

import org.jspecify.annotations.Nullable;

/**
 * Describes the {@link HubMessage} that a child is executing.
 *
 * @param id identifies the message in every attempt; use it as the idempotency key of
 * effects outside the database
 * @param failure for a {@linkplain HubMessage#onFailure compensation}, why the original
 * message failed; otherwise {@code null}
 */
public record ReceivedMessage(String id, @Nullable String failure) {
}
