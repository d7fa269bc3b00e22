package io.processhub.internal.storage.jdbc;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.SharedRequests;
import io.processhub.internal.storage.store.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * Finds a due message from one sender in one inbox. Concurrent searches share a query.
 * Thread-safe.
 */
final class SenderSearch {

    /** The sender of a row, without the group of a caller outside a child. */
    private static final String SENDER = "case when sender like '" + StoredMessage.CALLER_PREFIX
            + "%' then left(sender, " + StoredMessage.CALLER_LENGTH + ") else sender end";

    private final SqlExecutor executor;

    private final MessageTable table;

    private final SharedRequests<Search, Map<Channel, Earliest>> searches = new SharedRequests<>(this::findAll);

    private record Channel(String inbox, String sender) {
    }

    private record Search(Channel channel, long now) {
    }

    /** The earliest due time among a channel's messages, and the ID of one of them. */
    private record Earliest(long dueAt, String id) {
    }

    SenderSearch(SqlExecutor executor, MessageTable table) {
        this.executor = executor;
        this.table = table;
    }

    @Nullable String findDue(String sender, ChildKey receiver, long now) {
        Channel channel = new Channel(this.table.inbox(receiver), sender);
        Earliest found = this.searches.execute(new Search(channel, now), sender.length()).get(channel);
        return (found != null && found.dueAt() <= now) ? found.id() : null;
    }

    private Map<Channel, Earliest> findAll(List<Search> batch) {
        return this.executor.execute((session) -> {
            Map<Channel, Earliest> found = new HashMap<>();
            for (List<Search> part : session.split(batch, (_) -> 0)) {
                for (Map.Entry<Channel, Earliest> row : query(session, part)) {
                    found.merge(row.getKey(), row.getValue(),
                            (one, other) -> (one.dueAt() <= other.dueAt()) ? one : other);
                }
            }
            return found;
        });
    }

    private List<Map.Entry<Channel, Earliest>> query(SqlSession session, List<Search> part) throws SQLException {
        Sql sql = new Sql(
                "select inbox, " + SENDER + " as origin, min(due_at), min(id) from " + this.table.name() + " where ")
            .in("inbox", part.stream().map((search) -> search.channel().inbox()).distinct().toList())
            .add(" and due_at <= ? and ", part.stream().mapToLong(Search::now).max().orElseThrow())
            .in(SENDER, part.stream().map((search) -> search.channel().sender()).distinct().toList())
            .add(" group by inbox, origin");
        return MessageTable.query(session, sql, (row) -> Map.entry(new Channel(row.getString(1), row.getString(2)),
                new Earliest(row.getLong(3), row.getString(4))));
    }

}
