package io.processhub.internal.storage.jdbc.dialect;

import java.sql.SQLException;
import java.util.List;

import io.processhub.internal.storage.store.MessageStore.LongSnapshot;
import io.processhub.internal.storage.store.StoredMessage;
import org.jspecify.annotations.Nullable;

/** Builds the queries with which one store finds due messages. Thread-safe. */
public class InboxQueries {

    /**
     * Return queries that together read the due messages of some inboxes.
     * @param page the format of a query, given an inbox and a condition on
     * {@code due_at}; it has the inbox twice, and ends with a parameter for the current
     * time
     */
    public List<Sql> pages(SqlSession session, List<String> inboxes, long now, String page) throws SQLException {
        String both = (page + " union all " + page).formatted("?", "due_at between ? and ?");
        return session.split(inboxes, (_) -> 0)
            .stream()
            .map((part) -> new Sql("").each(part, both, " union all ",
                    (name) -> List.of(name, 0L, 0L, name, now, name, 1L, now, name, now)))
            .toList();
    }

    /**
     * Return a table of the due messages of an inbox.
     * @param rows the format of a query, given an inbox and a condition on {@code due_at}
     */
    public Sql due(SqlSession session, String inbox, long now, String rows) throws SQLException {
        return new Sql(rows.formatted("?", "due_at <= ?") + " due", inbox, now);
    }

    /**
     * Return the condition for the messages after a position. Many can have the same
     * time, so the index must find the position among them.
     */
    public Sql andAfter(long time, long sequence) {
        return new Sql(" and ready_at >= ? and (ready_at > ? or ready_at = ? and seq > ?)", time, time, time, sequence);
    }

    /** Return the condition for the messages up to and including a position. */
    public Sql andUpTo(long time, long sequence) {
        return new Sql(" and ready_at <= ? and (ready_at < ? or ready_at = ? and seq <= ?)", time, time, time,
                sequence);
    }

    /** Return a time before which a queue has no message. */
    public long startOf(SqlSession session, String queue, long now) throws SQLException {
        return Long.MIN_VALUE;
    }

    /**
     * Make the queries of all members find some restored messages. Called within the
     * transaction that restores them.
     */
    public void addMarkers(SqlSession session, String hubId, String queue, List<Restored> messages)
            throws SQLException {
    }

    /**
     * Return the condition for the markers in a table {@code m} that can be deleted, or
     * {@code null} if this database needs no markers.
     */
    public @Nullable Sql obsoleteMarkers(String queue) {
        return null;
    }

    /** Check whether a long snapshot makes queries visit deleted rows. */
    public void checkSnapshots(SqlSession session) throws SQLException {
    }

    public @Nullable LongSnapshot longSnapshot() {
        return null;
    }

    /** A message that has returned to its former position in an inbox. */
    public record Restored(StoredMessage message, String inbox, long sequence) {
    }

}
