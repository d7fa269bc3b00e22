package io.processhub.internal.feature.erasure;

import java.util.Objects;

import io.processhub.ChildKey;
import io.processhub.ErasureSelector;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.feature.message.ErasureHolds;
import io.processhub.internal.feature.message.PauseSet;
import io.processhub.internal.storage.store.ErasureStore;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.storage.store.StoredGroup;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredOrigin;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

/** Decides what an erasure selects. This class performs no I/O and reads no clock. */
public record ErasureScope(ErasureSelector selector) implements ErasureHolds.Selection {

    @Override
    public boolean hasEntity(String child) {
        int slash = child.indexOf('/', EntityKeys.PREFIX.length());
        if (!child.startsWith(EntityKeys.PREFIX) || slash <= EntityKeys.PREFIX.length()) {
            return false;
        }
        String type = this.selector.type();
        String prefix = this.selector.prefix();
        String id = child.substring(slash + 1);
        return (type == null || child.startsWith(EntityKeys.prefixOf(type)))
                && ((prefix != null) ? id.startsWith(prefix) : id.equals(this.selector.id()));
    }

    /** Return the entity if only one is selected. */
    public @Nullable ChildKey single() {
        String type = this.selector.type();
        String id = this.selector.id();
        return (type != null && id != null) ? EntityKeys.of(type, id) : null;
    }

    /** Return the beginning of the selected rows of a type, below a root. */
    String prefixIn(String root, String type) {
        String id = this.selector.id();
        return root + type + "/" + ((id != null) ? id : Objects.requireNonNull(this.selector.prefix()));
    }

    @Override
    public boolean hasMessages(String sender, String receiver, String groupKey) {
        String group = this.selector.group();
        return (group != null) ? Lane.groupKey(group).equals(groupKey) : hasEntity(sender) || hasEntity(receiver);
    }

    @Override
    public boolean concerns(StoredMessage message) {
        String group = this.selector.group();
        return (group != null) ? group.equals(StoredGroup.in(message.context()))
                : message.parties().anyMatch(this::hasEntity);
    }

    /** Return whether a row or its compensation is selected. */
    boolean hasRow(ErasureStore.MessageRow row) {
        return (row.kind() == RowKind.PAUSE) ? hasPause(row)
                : hasMessage(row.sender(), row.receiver(), row.json()) || hasCompensation(row.compensation());
    }

    boolean hasMessage(String sender, String receiver, String context) {
        String group = this.selector.group();
        return (group != null) ? group.equals(StoredGroup.in(context))
                : hasEntity(sender) || hasEntity(receiver) || hasOrigin(context);
    }

    boolean senderStays(ErasureStore.MessageRow row) {
        return !hasEntity(row.sender()) && !hasOrigin(row.json());
    }

    /**
     * Return whether a message of the selected entities is addressed to a child that
     * stays.
     */
    boolean isOutgoing(ErasureStore.MessageRow row) {
        return !senderStays(row) && !hasEntity(row.receiver()) && !keepsCompensation(row);
    }

    /** Return whether a selected message has a compensation that is not selected. */
    boolean owesCompensation(ErasureStore.MessageRow row) {
        return row.compensation() != null && senderStays(row) && !hasCompensation(row.compensation());
    }

    /**
     * Return whether a selected row is an undelivered compensation between children that
     * stay. A group's dead letters are not kept, because no other selector may reach
     * them.
     */
    boolean keepsCompensation(ErasureStore.MessageRow row) {
        return (row.kind() == RowKind.PENDING || row.kind() == RowKind.DEAD && this.selector.group() == null)
                && StoredOrigin.isCompensation(row.json()) && !hasOrigin(row.json()) && !hasEntity(row.receiver());
    }

    boolean hasCompensation(@Nullable String json) {
        String receiver = StoredMessage.receiverOf(json);
        return receiver != null && hasEntity(receiver);
    }

    boolean hasPause(ErasureStore.MessageRow row) {
        PauseSet.Content pause = (PauseSet.Content) Objects
            .requireNonNull(ValueJson.PLAIN.readLeniently(row.json(), PauseSet.Content.class));
        String group = this.selector.group();
        return (group != null) ? group.equals(pause.messages().group()) : pause.source() == PauseSet.Source.RECEIVER
                && hasEntity(pause.by().substring(PauseSet.BY_CHILD.length()));
    }

}
