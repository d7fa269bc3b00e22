package io.processhub.internal.storage.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * What is committed together with a state, but stored in other rows.
 *
 * @param receipts the idempotency keys to store
 * @param purge whether to delete the child's keys, and the messages that it sent to
 * itself
 */
public record Attachments(Map<UUID, StateEnvelope.Receipt> receipts, List<MessageChange> messages, boolean purge) {

    public static final Attachments NONE = of(List.of());

    public static Attachments of(List<MessageChange> messages) {
        return new Attachments(Map.of(), messages, false);
    }

    public boolean isEmpty() {
        return this.receipts.isEmpty() && this.messages.isEmpty() && !this.purge;
    }

    /** Combine the attachments of consecutive changes that share a write. */
    public static Attachments combine(List<Attachments> changes) {
        Map<UUID, StateEnvelope.Receipt> receipts = new LinkedHashMap<>();
        List<MessageChange> messages = new ArrayList<>();
        boolean purge = false;
        for (Attachments change : changes) {
            receipts.putAll(change.receipts);
            messages.addAll(change.messages);
            purge |= change.purge;
        }
        return new Attachments(receipts, messages, purge);
    }

}
