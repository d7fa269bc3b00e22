package io.processhub.internal.storage.jdbc;

import java.util.List;

import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.support.text.TextDigest;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the {@link RowKind} of one hub's rows in the message table, and
 * provides the conditions that distinguish rows by more than their {@code queue}.
 */
final class RowKindCodec {

    static final String STARTED = "STARTED";

    static final String INTERRUPT = "INTERRUPT";

    /** Assigns the status of a row that is discarded. */
    static final String DISCARDED_STATUS = "status = case when status = 'DEAD' then 'STARTED' else status end";

    /** Begins the {@code poll_queue} of provisional dead letters, and no lane or hash. */
    private static final String PROVISIONAL = "!";

    private static final List<RowKind> KINDS = List.of(RowKind.values());

    private final List<String> queues;

    RowKindCodec(String hubId) {
        this.queues = KINDS.stream().map((kind) -> TextDigest.hex(hubId, kind.name())).toList();
    }

    String queue(RowKind kind) {
        return this.queues.get(KINDS.indexOf(kind));
    }

    /**
     * Return the kind in a {@code queue}, or {@code null} for a dialect's marker or
     * another hub's row.
     */
    @Nullable RowKind decode(String queue) {
        int index = this.queues.indexOf(queue);
        return (index >= 0) ? KINDS.get(index) : null;
    }

    /** Return the {@code poll_queue} of the provisional dead letters. */
    String provisionalQueue() {
        return PROVISIONAL + queue(RowKind.STARTED).substring(1);
    }

    static boolean isProvisional(@Nullable String pollQueue) {
        return pollQueue != null && pollQueue.startsWith(PROVISIONAL);
    }

    /** Select the pending messages and all dead letters. */
    Sql andIsMessage() {
        return new Sql(" and status <> ? and concat(queue, '') not in (?, ?)", STARTED, queue(RowKind.DISCARDED),
                queue(RowKind.PAUSE));
    }

    /** With a condition on {@code inbox}, the database might scan that column's index. */
    Sql andInInbox() {
        return new Sql(" and status = 'PENDING' and queue <> ?", queue(RowKind.DISCARDED));
    }

    /** Select the pending messages and the provisional dead letters. */
    Sql andDiscardable() {
        return new Sql(" and (status = 'PENDING' and queue <> ? or coalesce(poll_queue, '') = ?)",
                queue(RowKind.DISCARDED), provisionalQueue());
    }

}
