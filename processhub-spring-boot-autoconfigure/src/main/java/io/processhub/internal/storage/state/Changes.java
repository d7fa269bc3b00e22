package io.processhub.internal.storage.state;

import java.time.Instant;
import java.util.List;
import java.util.UUID;

import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StateEnvelope;
import org.jspecify.annotations.Nullable;

/**
 * What one commit contains. A component is {@code null} if it does not change.
 *
 * @param deleted whether the entity is deleted after the other changes
 */
public record Changes(@Nullable Assignment<byte @Nullable []> state, @Nullable Assignment<@Nullable Instant> alarm,
        List<MessageChange> messages, @Nullable KeyChange key, boolean deleted) {

    public static final Changes NONE = new Changes(null, null, List.of(), null, false);

    /** A new value, which may be {@code null}. */
    public record Assignment<T extends @Nullable Object>(T value) {
    }

    /** An idempotency key to store or remove. */
    public record KeyChange(UUID id, StateEnvelope.Receipt receipt, boolean removed) {
    }

    public boolean isEmpty() {
        return this.state == null && this.alarm == null && this.messages.isEmpty() && this.key == null && !this.deleted;
    }

}
