package io.processhub.internal.storage.jdbc.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.text.TextDigest;

/**
 * The rows that lead {@link MessageFloors} back to restored messages. Such a message
 * retains its sequence number, which the floors of any member may have passed. Its marker
 * commits with it and has a new number, so it is found like any row that commits late.
 * <p>
 * Markers have inboxes and a queue of their own. Like the other rows that only refer to a
 * message that has begun, they have the status {@code STARTED}. {@code method} is the
 * message's slot. Its position is in {@code poll_at} if it has no delay, and otherwise in
 * {@code retry_at}.
 */
final class RestoreMarkers {

    private static final List<String> COLUMNS = List.of("slot", "id", "hub_id", "method", "queue", "ready_at", "inbox",
            "poll_at", "retry_at", "status", "sender", "receiver", "args", "context", "attempts", "sent_at", "due_at");

    private final String table;

    RestoreMarkers(String table) {
        this.table = table;
    }

    /** Return the inbox or queue that has the markers of the given one. */
    static String nameFor(String name) {
        return "+" + name.substring(1);
    }

    /** Write the markers of some messages, replacing their earlier ones. */
    void add(SqlSession session, String hubId, String queue, List<InboxQueries.Restored> messages) throws SQLException {
        List<List<Object>> rows = new ArrayList<>();
        for (InboxQueries.Restored restored : messages) {
            StoredMessage message = restored.message();
            boolean delayed = message.dueAt() != 0;
            rows.add(List.of(TextDigest.hex(message.id(), message.originalSlot()), message.id(), hubId,
                    message.originalSlot(), nameFor(queue), message.readyAt(), nameFor(restored.inbox()),
                    delayed ? Long.MAX_VALUE : restored.sequence(), delayed ? message.dueAt() : Long.MAX_VALUE,
                    "STARTED", "", "", "", "", 0, 0L, 0L));
        }
        session.dialect().upsertMessages(session, session.dialect().upsert(this.table, COLUMNS, rows), rows.size());
    }

    /**
     * Return a query for the smallest sequence number and the earliest time to which an
     * inbox's markers refer. Its order makes the plan independent of statistics.
     * @param inbox the expression for the inbox
     * @param after the expression for the number up to which markers are ignored
     */
    String firstPositions(String inbox, String after) {
        return "select min(poll_at), min(retry_at) from (select poll_at, retry_at from " + this.table
                + " where inbox = '+' || substr(" + inbox + ", 2) and due_at = 0 and seq > " + after
                + " order by inbox, due_at, seq) markers";
    }

    /** Return the condition for the markers in {@code m} whose message was removed. */
    Sql obsolete(String queue) {
        return new Sql("queue = ? and id is distinct from (select id from " + this.table
                + " marked where marked.slot = m.method)", nameFor(queue));
    }

}
