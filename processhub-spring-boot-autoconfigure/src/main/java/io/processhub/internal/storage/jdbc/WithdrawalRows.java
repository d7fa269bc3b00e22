package io.processhub.internal.storage.jdbc;

import java.sql.SQLException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

import io.processhub.internal.storage.jdbc.MessageTable.RowState;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.storage.store.StoredGroup;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredMessage.Status;
import io.processhub.internal.support.text.TextDigest;
import org.jspecify.annotations.Nullable;

/** Discards messages, requests interrupts, and finds the attempts that they affect. */
final class WithdrawalRows {

    private final SqlExecutor executor;

    private final MessageTable table;

    private final InstantSource clock;

    WithdrawalRows(SqlExecutor executor, MessageTable table, InstantSource clock) {
        this.executor = executor;
        this.table = table;
        this.clock = clock;
    }

    private record QueuedRow(String id, @Nullable RowKind kind, long sequence) {
    }

    boolean discard(StoredMessage message, long now) {
        return this.executor.execute((session) -> session
            .update(discard(session, List.of(message), now).add("slot = ? and id = ?", message.slot(), message.id())
                .add(this.table.kinds().andDiscardable()))) == 1;
    }

    List<StoredMessage> discardUnlocked(List<StoredMessage> messages, long now) {
        return this.executor.inTransaction((session) -> {
            // A named message moves to another slot when its receiver commits a part.
            List<RowState> rows = messages.stream()
                .flatMap((message) -> Stream.of(RowState.pending(message), RowState.deadLetter(message)))
                .toList();
            Set<RowState> locked = this.table.lock(session, rows, this.table.kinds().andDiscardable()).keySet();
            List<StoredMessage> discarded = new ArrayList<>();
            for (StoredMessage message : messages) {
                if (locked.contains(RowState.pending(message))) {
                    discarded.add(message);
                }
                else if (locked.contains(RowState.deadLetter(message))) {
                    discarded.add(message.as(Status.PENDING, message.attempts(), null));
                }
            }
            for (List<StoredMessage> part : session.split(discarded, (_) -> 0)) {
                session.update(discard(session, part, now).in("slot", part.stream().map(StoredMessage::slot).toList()));
            }
            return discarded;
        });
    }

    private Sql discard(SqlSession session, List<StoredMessage> messages, long now) {
        return new Sql(
                "update " + session.dialect().byPrimaryKey(this.table.name()) + " set " + RowKindCodec.DISCARDED_STATUS
                        + ", queue = ?, ready_at = ?, inbox = null, retry_inbox = null, poll_queue = null, args = '',"
                        + " compensation = null, last_error = null, context = case slot ",
                this.table.kinds().queue(RowKind.DISCARDED), now)
            .each(messages, "when ? then ?", " ",
                    (message) -> List.of(message.slot(), Sql.escapable(StoredGroup.retainIn(message.context()))))
            .add(" else '' end where ");
    }

    void requestInterrupts(List<StoredMessage> messages) {
        this.executor.inTransaction((session) -> {
            requestInterrupts(session, messages.stream().map(StoredMessage::id).toList());
            return true;
        });
    }

    void requestInterrupts(SqlSession session, List<String> slotsOrIds) throws SQLException {
        List<String> requests = slotsOrIds.stream().map(WithdrawalRows::interruptSlot).distinct().sorted().toList();
        for (List<String> part : session.split(requests, (_) -> 0)) {
            Sql upsert = session.dialect()
                .upsert(this.table.name(), MessageTable.COLUMNS, part.stream().map(this::interruptRow).toList());
            // A repeated request needs a new sequence number.
            if (session.dialect().upsertMessages(session, upsert, part.size())) {
                session.update(this.table.delete(session, part));
                session.update(upsert);
            }
        }
    }

    private static String interruptSlot(String slotOrId) {
        return TextDigest.hex(slotOrId, RowKindCodec.INTERRUPT);
    }

    private List<Object> interruptRow(String slot) {
        long now = this.clock.millis();
        return List.of(slot, UUID.randomUUID().toString(), "", "", "", "", MessageTable.text(null), "", now, 0L,
                RowKindCodec.INTERRUPT, 0, MessageTable.text(null), this.table.hubId(),
                this.table.kinds().queue(RowKind.DISCARDED), now, MessageTable.text(null), 0L, MessageTable.text(null),
                0L, MessageTable.text(null));
    }

    Map<String, Boolean> findWithdrawn(List<StoredMessage> running) {
        return this.executor.execute((session) -> {
            Map<String, Boolean> withdrawn = new HashMap<>();
            for (List<StoredMessage> part : session.split(running, (_) -> 0)) {
                Map<String, QueuedRow> rows = readRelatedRows(session, part);
                for (StoredMessage message : part) {
                    QueuedRow begun = rows.get(message.id());
                    QueuedRow own = (begun != null && begun.kind() == RowKind.DISCARDED) ? begun
                            : rows.get(message.slot());
                    QueuedRow name = rows.get(message.originalSlot());
                    boolean hasName = name != null && name.id().equals(message.id());
                    if (own != null && own.id().equals(message.id()) && (own.kind() == RowKind.DISCARDED || !hasName)) {
                        withdrawn.put(message.id(),
                                Stream.of(message.originalSlot(), message.id())
                                    .map((target) -> rows.get(interruptSlot(target)))
                                    .anyMatch((request) -> request != null && request.sequence() > own.sequence()));
                    }
                }
            }
            return withdrawn;
        });
    }

    /** Return the rows, names and interrupt requests of some messages, by slot. */
    private Map<String, QueuedRow> readRelatedRows(SqlSession session, List<StoredMessage> messages)
            throws SQLException {
        List<String> slots = messages.stream()
            .flatMap((message) -> Stream.of(message.slot(), message.originalSlot(), message.id(),
                    interruptSlot(message.originalSlot()), interruptSlot(message.id())))
            .distinct()
            .toList();
        Sql sql = new Sql("select slot, id, queue, seq from " + this.table.name() + " where ").in("slot", slots);
        return session.queryMap(sql, (row) -> row.getString(1),
                (row) -> new QueuedRow(row.getString(2), this.table.kinds().decode(row.getString(3)), row.getLong(4)));
    }

}
