package io.processhub.internal.store.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;

import io.processhub.ChildKey;
import io.processhub.internal.runtime.TextDigest;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.StoredMessage.Status;
import org.jspecify.annotations.Nullable;

/**
 * The table of messages. A query always begins at the oldest remaining row instead of
 * after the last one seen, so it finds a message whose transaction commits late.
 * <p>
 * Each index serves one query, and no other index has that query's first column, so plans
 * do not depend on statistics. {@code inbox} is the receiver of a pending message,
 * {@code retry_inbox} that of a message awaiting a retry, {@code queue} is the hub and
 * the status, and {@code poll_queue} is the hub of a pending message.
 */
final class JdbcMessageStore implements MessageStore {

    private static final List<String> COLUMNS = List.of("slot", "id", "sender", "receiver", "method", "args",
            "compensation", "context", "sent_at", "due_at", "status", "attempts", "last_error", "hub_id", "queue",
            "ready_at", "inbox", "poll_queue", "poll_at", "retry_inbox", "retry_at");

    private static final int PURGE_SIZE = 1000;

    private final SqlExecutor executor;

    private final String table;

    private final String hubId;

    private final String select;

    JdbcMessageStore(SqlExecutor executor, String table, String hubId) {
        this.executor = executor;
        this.table = table;
        this.hubId = hubId;
        this.select = "select seq, " + String.join(", ", COLUMNS) + " from " + table;
    }

    private String inbox(ChildKey receiver) {
        return TextDigest.hex(this.hubId, receiver.value());
    }

    private String queue(Status status) {
        return TextDigest.hex(this.hubId, status.name());
    }

    @Override
    public String slotOf(ChildKey receiver, String name) {
        return TextDigest.hex(inbox(receiver), name);
    }

    /**
     * Apply changes within a transaction, and return whether all consumed messages
     * existed.
     */
    boolean apply(SqlSession session, List<MessageChange> changes) throws SQLException {
        List<StoredMessage> consumed = new ArrayList<>();
        SequencedMap<String, StoredMessage> sent = new LinkedHashMap<>();
        Set<String> canceled = new TreeSet<>();
        for (MessageChange change : changes) {
            switch (change) {
                case MessageChange.Consume(StoredMessage message) -> {
                    if (sent.containsKey(message.slot()) || canceled.contains(message.slot())) {
                        return false;
                    }
                    consumed.add(message);
                }
                case MessageChange.Send(StoredMessage message) -> sent.putLast(message.slot(), message);
                case MessageChange.Cancel(String slot) -> {
                    sent.remove(slot);
                    canceled.add(slot);
                }
            }
        }
        for (List<StoredMessage> part : session.split(consumed, (_) -> 0)) {
            if (session.update(delete(session, part.stream().map(StoredMessage::slot).toList()).add(" and ")
                .in("concat(id, status)",
                        part.stream().map((message) -> message.id() + message.status()).toList())) != part.size()) {
                return false;
            }
        }
        for (List<String> part : session.split(canceled, (_) -> 0)) {
            cancel(session, part);
        }
        insert(session, sent.values());
        return true;
    }

    private void cancel(SqlSession session, List<String> slots) throws SQLException {
        if (session.isShared() && session.dialect().isMySqlFamily()) {
            // Under REPEATABLE READ, deleting a missing row locks a gap, and unrelated
            // senders would deadlock.
            insert(session,
                    slots.stream()
                        .map((slot) -> new StoredMessage(slot, slot, "", new StoredMessage.Invocation("", "", ""), null,
                                "", 0, 0, Status.DEAD, 0, null))
                        .toList());
        }
        session.update(delete(session, slots));
    }

    private Sql delete(SqlSession session, List<String> slots) {
        return session.dialect().deleteFrom(this.table).add(" where ").in("slot", slots);
    }

    private void insert(SqlSession session, Collection<StoredMessage> messages) throws SQLException {
        for (List<StoredMessage> part : session.split(messages, StoredMessage::size)) {
            session.update(session.dialect().upsert(this.table, COLUMNS, part.stream().map(this::values).toList()));
        }
    }

    private List<Object> values(StoredMessage message) {
        boolean pending = message.status() == Status.PENDING;
        return List.of(message.slot(), message.id(), message.sender(), message.call().receiver(),
                message.call().method(), message.call().args(), text(message.compensation()), message.context(),
                message.sentAt(), message.dueAt(), message.status().name(), message.attempts(), text(message.error()),
                this.hubId, queue(message.status()), message.readyAt(),
                text(pending ? inbox(message.receiver()) : null), text(pending ? queue(Status.PENDING) : null),
                message.readyAt(), text(null), 0L);
    }

    /** PostgreSQL rejects the NUL character, which an exception's message may contain. */
    static Object text(@Nullable String value) {
        return Sql.nullable((value != null) ? value.replace('\0', ' ') : null, Types.VARCHAR);
    }

    private static StoredMessage read(ResultSet row) throws SQLException {
        return new StoredMessage(row.getString("slot"), row.getString("id"), row.getString("sender"),
                new StoredMessage.Invocation(row.getString("receiver"), row.getString("method"), row.getString("args")),
                row.getString("compensation"), row.getString("context"), row.getLong("sent_at"), row.getLong("due_at"),
                Status.valueOf(row.getString("status")), row.getInt("attempts"), row.getString("last_error"));
    }

    /** Delete the pending messages that a child has sent to itself. */
    void deleteOwn(SqlSession session, ChildKey child, ChildKey sender) throws SQLException {
        List<String> slots = session.query(new Sql("select slot from " + this.table + " where inbox = ? and sender = ?",
                inbox(child), sender.value()), (row) -> row.getString(1));
        for (List<String> part : session.split(slots, (_) -> 0)) {
            session.update(delete(session, part));
        }
    }

    /**
     * Delete some compensated messages from before a time, and return whether more may
     * remain.
     */
    boolean purge(SqlSession session, long before) throws SQLException {
        List<String> slots = session
            .query(new Sql("select slot from " + this.table + " where queue = ? and ready_at < ? limit " + PURGE_SIZE,
                    queue(Status.COMPENSATED), before), (row) -> row.getString(1));
        return !slots.isEmpty() && session.update(delete(session, slots)) == PURGE_SIZE;
    }

    private <T> List<T> query(Sql sql, SqlSession.RowReader<T> reader) {
        // With outdated statistics, PostgreSQL would read and sort a whole backlog for
        // each page.
        return this.executor
            .execute((session) -> session.query(
                    new Sql((session.dialect() == Dialect.POSTGRESQL)
                            ? "set local enable_sort = off; set local enable_bitmapscan = off; " : "")
                        .add(sql),
                    reader));
    }

    @Override
    public @Nullable StoredMessage find(String slot) {
        return query(new Sql(this.select + " where slot = ? and hub_id = ?", slot, this.hubId), JdbcMessageStore::read)
            .stream()
            .findFirst()
            .orElse(null);
    }

    @Override
    public List<StoredMessage> next(ChildKey receiver, long now, int limit) {
        String inbox = inbox(receiver);
        String page = "(" + this.select
                + " where inbox = ? and due_at between ? and ? and sender not in (select sender from " + this.table
                + " where retry_inbox = ? and retry_at > ?) order by inbox, due_at, seq limit " + limit + ")";
        return query(new Sql(page, inbox, 0L, 0L, inbox, now).add(" union all " + page, inbox, 1L, now, inbox, now),
                (row) -> Map.entry(row.getLong("seq"), read(row)))
            .stream()
            .sorted(Map.Entry.comparingByKey())
            .map(Map.Entry::getValue)
            .sorted(Comparator.comparingLong(StoredMessage::dueAt))
            .toList();
    }

    @Override
    public int countDue(ChildKey receiver, long now, int limit) {
        return query(
                new Sql("select count(*) from (select 1 as one from " + this.table
                        + " where inbox = ? and due_at <= ? limit " + limit + ") due", inbox(receiver), now),
                (row) -> row.getInt(1))
            .getFirst();
    }

    @Override
    public void retryAt(StoredMessage message, long time, int attempts, String error) {
        this.executor.execute((session) -> session.update(new Sql("update " + this.table
                + " set retry_inbox = inbox, retry_at = ?, poll_at = ?, attempts = ?, last_error = ? where slot = ? and id = ? and status = 'PENDING'",
                time, time, attempts, text(error), message.slot(), message.id())));
    }

    @Override
    public List<Due> findDue(long now, int limit) {
        return query(
                new Sql("select slot, receiver, ready_at from " + this.table
                        + " where poll_queue = ? and poll_at <= ? order by poll_queue, poll_at limit " + limit,
                        queue(Status.PENDING), now),
                (row) -> new Due(row.getString(1), ChildKey.of(row.getString(2)), row.getLong(3)));
    }

    @Override
    public void postpone(List<String> slots, long until) {
        this.executor.inTransaction((session) -> {
            String byKey = session.dialect().byPrimaryKey(this.table);
            List<String> unlocked = session.query(
                    new Sql("select slot from " + byKey + " where ").in("slot", slots).add(" for update skip locked"),
                    (row) -> row.getString(1));
            return unlocked.isEmpty() ? 0
                    : session.update(new Sql("update " + byKey + " set poll_at = greatest(poll_at, ?) where ", until)
                        .in("slot", unlocked));
        });
    }

    @Override
    public Page list(Status status, @Nullable String after, int limit) {
        Sql sql = new Sql(this.select + " where queue = ?", queue(status));
        if (after != null) {
            if (!after.matches("\\d{1,18}-\\d{1,18}")) {
                throw new IllegalArgumentException(
                        "after: not a cursor (expected: the value of 'next' in the previous page)");
            }
            String[] parts = after.split("-", 2);
            long time = Long.parseLong(parts[0]);
            sql.add(" and ready_at >= ? and (ready_at > ? or seq > ?)", time, time, Long.parseLong(parts[1]));
        }
        List<Map.Entry<String, StoredMessage>> rows = query(
                sql.add(" order by queue, ready_at, seq limit " + (limit + 1)),
                (row) -> Map.entry(row.getLong("ready_at") + "-" + row.getLong("seq"), read(row)));
        return new Page(rows.stream().limit(limit).map(Map.Entry::getValue).toList(),
                (rows.size() > limit) ? rows.get(limit - 1).getKey() : null);
    }

    @Override
    public Backlog backlog(long now) {
        String oldest = "(select ready_at from " + this.table
                + " where queue = ? and ready_at <= ? order by queue, ready_at limit " + Backlog.MAX_COUNT + ")";
        return query(
                new Sql("select count(*), min(ready_at), (select count(*) from " + oldest + " dead) from " + oldest
                        + " due", queue(Status.DEAD), Long.MAX_VALUE, queue(Status.PENDING), now),
                (row) -> new Backlog(row.getInt(1), Duration.ofMillis((row.getInt(1) > 0) ? now - row.getLong(2) : 0),
                        row.getInt(3)))
            .getFirst();
    }

}
