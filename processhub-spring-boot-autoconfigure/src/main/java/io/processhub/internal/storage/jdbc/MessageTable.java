package io.processhub.internal.storage.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

import io.processhub.ChildKey;
import io.processhub.internal.storage.jdbc.dialect.InboxQueries;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageStore.LongSnapshot;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredMessage.Status;
import io.processhub.internal.support.text.TextDigest;
import org.jspecify.annotations.Nullable;

/**
 * The table of messages. An inbox is always read from its oldest remaining row
 * ({@link InboxQueries}), so a message whose transaction commits late is not skipped.
 * <p>
 * Each index serves one query, and no other index has that query's first column, so plans
 * do not depend on statistics. {@code inbox} is the receiver of a pending message,
 * {@code retry_inbox} that of a message awaiting a retry, and {@code queue} is the hub
 * and the kind. {@code poll_queue} is the {@link Lane} of a pending message, and
 * {@code poll_at} its position there.
 * <p>
 * {@link RowKind} describes what a row can be, and {@link RowKindCodec} how that is
 * stored.
 */
final class MessageTable {

    static final List<String> COLUMNS = List.of("slot", "id", "sender", "receiver", "method", "args", "compensation",
            "context", "sent_at", "due_at", "status", "attempts", "last_error", "hub_id", "queue", "ready_at", "inbox",
            "poll_at", "retry_inbox", "retry_at", "poll_queue");

    private final String name;

    private final String hubId;

    private final String select;

    private final RowKindCodec kinds;

    /** Created by the first query, which reveals the dialect. */
    private final AtomicReference<@Nullable InboxQueries> queries = new AtomicReference<>();

    record RowState(String slot, String id, String status) {

        static RowState pending(StoredMessage message) {
            return new RowState(message.slot(), message.id(), Status.PENDING.name());
        }

        static RowState started(StoredMessage copy) {
            return new RowState(copy.originalSlot(), copy.id(), RowKindCodec.STARTED);
        }

        static RowState deadLetter(StoredMessage message) {
            return new RowState(message.id(), message.id(), Status.DEAD.name());
        }

        /** Return the row that retains the position of a message that has begun. */
        static RowState position(StoredMessage message) {
            return message.isNamed() ? new RowState(message.slot(), message.id(), RowKindCodec.STARTED)
                    : deadLetter(message);
        }

        static RowState read(ResultSet row) throws SQLException {
            return new RowState(row.getString("slot"), row.getString("id"), row.getString("status"));
        }

    }

    MessageTable(String name, String hubId) {
        this.name = name;
        this.hubId = hubId;
        this.select = "select seq, " + String.join(", ", COLUMNS.subList(0, COLUMNS.indexOf("hub_id")))
                + ", ready_at, retry_at, poll_queue from " + name;
        this.kinds = new RowKindCodec(hubId);
    }

    String name() {
        return this.name;
    }

    String hubId() {
        return this.hubId;
    }

    String select() {
        return this.select;
    }

    RowKindCodec kinds() {
        return this.kinds;
    }

    String inbox(ChildKey receiver) {
        return TextDigest.hex(this.hubId, receiver.value());
    }

    String queue(Status status) {
        return this.kinds.queue(RowKind.valueOf(status.name()));
    }

    InboxQueries queries(SqlSession session) {
        return Objects.requireNonNull(this.queries
            .updateAndGet((known) -> (known != null) ? known : session.dialect().inboxQueries(this.name)));
    }

    @Nullable LongSnapshot longSnapshot() {
        InboxQueries known = this.queries.get();
        return (known != null) ? known.longSnapshot() : null;
    }

    List<Object> values(StoredMessage message) {
        boolean pending = message.status() == Status.PENDING;
        return List.of(message.slot(), message.id(), message.sender(), message.call().receiver(),
                message.call().method(), message.call().args(), Sql.nullable(message.compensation(), Types.VARCHAR),
                Sql.escapable(message.context()), message.sentAt(), message.dueAt(), message.status().name(),
                message.attempts(), text(message.error()), this.hubId, queue(message.status()), message.readyAt(),
                text(pending ? inbox(message.receiver()) : null), Lane.position(message.readyAt(), message.id()),
                text(null), 0L, pending ? lane(message) : text(null));
    }

    static Object lane(StoredMessage message) {
        return text(message.lane().equals(Lane.NONE) ? null : message.lane().value());
    }

    /**
     * A database may reject the NUL character, which an exception's message may contain.
     */
    static Object text(@Nullable String value) {
        return Sql.escapable((value != null) ? value.replace('\0', ' ') : null);
    }

    static StoredMessage read(ResultSet row) throws SQLException {
        String lane = row.getString("poll_queue");
        boolean provisional = RowKindCodec.isProvisional(lane);
        StoredMessage message = new StoredMessage(row.getString("slot"), row.getString("id"), row.getString("sender"),
                new StoredMessage.Invocation(row.getString("receiver"), row.getString("method"), row.getString("args")),
                row.getString("compensation"), row.getString("context"), row.getLong("sent_at"), row.getLong("due_at"),
                Status.valueOf(row.getString("status")), row.getInt("attempts"), row.getString("last_error"),
                provisional ? Lane.NONE : Lane.parse(lane), row.getLong("retry_at"), null);
        return provisional ? message.as(Status.PENDING, message.attempts() - 1, null) : message;
    }

    Sql delete(SqlSession session, List<String> slots) {
        return session.dialect().deleteFrom(this.name).add(" where ").in("slot", slots);
    }

    Sql pageAfter(SqlSession session, long time, long sequence, int limit) {
        return queries(session).andAfter(time, sequence)
            .add(" order by queue, ready_at, seq" + session.dialect().limit(limit));
    }

    /** Return a table and a condition. A partial index needs the status as a literal. */
    Sql failedTo(List<ChildKey> receivers, Status status) {
        return new Sql(this.name + " where hub_id = ? and status = '" + status + "' and ", this.hubId).in("receiver",
                receivers.stream().map(ChildKey::value).toList());
    }

    /**
     * Lock the rows that are unchanged and meet a condition, and return their sequence
     * numbers. Locked rows are skipped, because a sender's transaction may last long.
     */
    Map<RowState, Long> lock(SqlSession session, List<RowState> rows, Sql condition) throws SQLException {
        Map<RowState, Long> locked = new HashMap<>();
        for (List<RowState> part : session.split(rows, (_) -> 0)) {
            Sql sql = new Sql(
                    "select slot, id, status, seq from " + session.dialect().byPrimaryKey(this.name) + " where ")
                .in("slot", part.stream().map(RowState::slot).toList())
                .add(condition)
                .add(" for update skip locked");
            locked.putAll(session.queryMap(sql, RowState::read, (row) -> row.getLong("seq")));
        }
        locked.keySet().retainAll(Set.copyOf(rows));
        return locked;
    }

    static <T> List<T> query(SqlSession session, Sql sql, SqlSession.RowReader<T> reader) throws SQLException {
        return session.query(new Sql(session.dialect().byIndex()).add(sql), reader);
    }

}
