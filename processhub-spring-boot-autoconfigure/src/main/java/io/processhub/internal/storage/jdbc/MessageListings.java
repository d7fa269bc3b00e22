package io.processhub.internal.storage.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.MessageStore.Backlog;
import io.processhub.internal.storage.store.MessageStore.Page;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredMessage.Status;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/** Lists and counts messages by their status. */
final class MessageListings {

    private static final Size MIN_SCAN = Size.of("MessageListings.MIN_SCAN", 100);

    private final SqlExecutor executor;

    private final MessageTable table;

    private volatile boolean hasProvisional;

    private record ListedRow(long readyAt, long sequence, StoredMessage message) {
    }

    MessageListings(SqlExecutor executor, MessageTable table) {
        this.executor = executor;
        this.table = table;
    }

    Page list(Status status, @Nullable String after, int limit, Predicate<StoredMessage> filter) {
        List<StoredMessage> found = new ArrayList<>();
        String cursor = after;
        int size = Math.max(limit + 1, MIN_SCAN.get());
        for (int scanned = 0; scanned < Backlog.MAX_COUNT; scanned += size) {
            List<Map.Entry<String, StoredMessage>> rows = rowsAfter(status, cursor, size);
            for (Map.Entry<String, StoredMessage> row : rows) {
                if (row.getValue().status() == status && filter.test(row.getValue())) {
                    if (found.size() == limit) {
                        return new Page(found, cursor);
                    }
                    found.add(row.getValue());
                }
                cursor = row.getKey();
            }
            if (rows.size() < size) {
                return new Page(found, null);
            }
        }
        return new Page(found, cursor);
    }

    /** Return messages with their cursors. */
    private List<Map.Entry<String, StoredMessage>> rowsAfter(Status status, @Nullable String after, int limit) {
        if (after != null && !after.matches("\\d{1,18}-\\d{1,18}")) {
            throw new IllegalArgumentException(
                    "after: not a cursor (expected: the value of 'next' in the previous page)");
        }
        long[] position = (after != null) ? Stream.of(after.split("-", 2)).mapToLong(Long::parseLong).toArray()
                : new long[] { Long.MIN_VALUE, 0 };
        return this.executor.execute((session) -> {
            String from = selectWithNote();
            Sql sql = new Sql(from + " where queue = ?", this.table.queue(status))
                .add(this.table.pageAfter(session, position[0], position[1], limit));
            if (status == Status.PENDING) {
                sql = new Sql("(").add(sql)
                    .add(") union all (" + from + " where poll_queue = ?", this.table.kinds().provisionalQueue())
                    .add(" and (ready_at > ? or ready_at = ? and seq > ?)", position[0], position[0], position[1])
                    .add(" order by ready_at, seq" + session.dialect().limit(limit) + ")");
            }
            List<ListedRow> rows = MessageTable.query(session, sql,
                    (row) -> new ListedRow(row.getLong("ready_at"), row.getLong("seq"), readWithNote(row)));
            return rows.stream()
                .sorted(Comparator.comparingLong(ListedRow::readyAt).thenComparingLong(ListedRow::sequence))
                .limit(limit)
                .map((row) -> Map.entry(row.readyAt() + "-" + row.sequence(), row.message()))
                .toList();
        });
    }

    List<StoredMessage> listTo(ChildKey receiver, Status status, int limit) {
        return this.executor.execute((session) -> (status != Status.PENDING)
                ? listFailed(session, receiver, status, limit) : listPending(session, receiver, limit));
    }

    private List<StoredMessage> listPending(SqlSession session, ChildKey receiver, int limit) throws SQLException {
        String from = selectWithNote();
        List<StoredMessage> waiting = MessageTable.query(session,
                new Sql(from + " where inbox = ? order by inbox, due_at, seq" + session.dialect().limit(limit),
                        this.table.inbox(receiver)),
                MessageListings::readWithNote);
        List<StoredMessage> begun = MessageTable.query(session,
                new Sql(from + " where poll_queue = ? and concat(receiver, '') = ?",
                        this.table.kinds().provisionalQueue(), receiver.value()),
                MessageListings::readWithNote);
        // A message may begin between the queries, and the collation may ignore the case.
        Map<String, StoredMessage> byId = new LinkedHashMap<>();
        Stream.concat(begun.stream().filter((message) -> message.receiver().equals(receiver)), waiting.stream())
            .forEach((message) -> byId.putIfAbsent(message.id(), message));
        return byId.values().stream().limit(limit).toList();
    }

    private List<StoredMessage> listFailed(SqlSession session, ChildKey receiver, Status status, int limit)
            throws SQLException {
        String from = selectWithNote();
        List<String> slots = MessageTable.query(session,
                new Sql("select slot from ").add(this.table.failedTo(List.of(receiver), status))
                    .add(" order by ready_at desc" + session.dialect().limit(limit)),
                (row) -> row.getString(1));
        List<StoredMessage> found = new ArrayList<>();
        for (List<String> part : session.split(slots, (_) -> 0)) {
            // With a plain condition, the database might scan the index of failed
            // messages.
            found.addAll(MessageTable.query(session,
                    new Sql(from + " where concat(status, '') = ? and ", status.name()).in("slot", part),
                    MessageListings::readWithNote));
        }
        // The column's collation may ignore the case.
        found.removeIf((message) -> !message.receiver().equals(receiver) || message.status() != status);
        found.sort(Comparator.comparingLong(StoredMessage::readyAt));
        return found;
    }

    private String selectWithNote() {
        return this.table.select().replace(" from ", ", last_attempt from ");
    }

    private static StoredMessage readWithNote(ResultSet row) throws SQLException {
        return MessageTable.read(row).withNote(row.getString("last_attempt"));
    }

    List<StoredMessage> listProvisional() {
        if (!this.hasProvisional) {
            return List.of();
        }
        return this.executor.execute((session) -> MessageTable.query(session,
                provisional(session, "id, receiver, method, attempts, last_error"),
                (row) -> new StoredMessage(row.getString(1), row.getString(1), "",
                        new StoredMessage.Invocation(row.getString(2), row.getString(3), ""), null, "", 0, 0,
                        Status.DEAD, row.getInt(4), row.getString(5))));
    }

    private Sql provisional(SqlSession session, String columns) {
        return new Sql("select " + columns + " from " + this.table.name()
                + " where poll_queue = ? order by poll_queue, poll_at" + session.dialect().limit(Backlog.MAX_COUNT),
                this.table.kinds().provisionalQueue());
    }

    Backlog backlog(long now) {
        return this.executor.execute((session) -> {
            String oldest = "(select ready_at from " + this.table.name()
                    + " where queue = ? and ready_at between ? and ? order by queue, ready_at"
                    + session.dialect().limit(Backlog.MAX_COUNT) + ")";
            Sql sql = new Sql("select count(*), min(ready_at), (select count(*) from " + oldest + " dead)",
                    this.table.queue(Status.DEAD), Long.MIN_VALUE, Long.MAX_VALUE)
                .add(", (select count(*) from (")
                .add(provisional(session, "poll_at"))
                .add(") begun) from " + oldest + " due", this.table.queue(Status.PENDING),
                        this.table.queries(session).startOf(session, this.table.queue(Status.PENDING), now), now);
            return MessageTable.query(session, sql, (row) -> {
                this.hasProvisional = row.getInt(4) > 0;
                return new Backlog(row.getInt(1), Duration.ofMillis((row.getInt(1) > 0) ? now - row.getLong(2) : 0),
                        Math.max(0, row.getInt(3) - row.getInt(4)), Duration.ZERO);
            });
        }).getFirst();
    }

}
