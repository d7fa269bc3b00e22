package io.processhub.internal.storage.jdbc.dialect;

import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;

import io.processhub.internal.storage.store.MessageStore.LongSnapshot;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Reads all inboxes with one plan, and skips the deleted rows that a long snapshot
 * retains.
 */
final class PostgresInboxQueries extends InboxQueries {

    private final SnapshotHorizon horizon;

    private final RestoreMarkers markers;

    PostgresInboxQueries(String table) {
        this.horizon = new SnapshotHorizon(table);
        this.markers = new RestoreMarkers(table);
    }

    @Override
    public List<Sql> pages(SqlSession session, List<String> inboxes, long now, String page) throws SQLException {
        return List.of(new Sql(PostgresDialect.CACHED_PLAN + "select m.* from ")
            .add(dueIn(session, inboxes, now, (range) -> new Sql(page.formatted("wanted.name", range), now))));
    }

    @Override
    public Sql due(SqlSession session, String inbox, long now, String rows) throws SQLException {
        return dueIn(session, List.of(inbox), now, (range) -> new Sql(rows.formatted("wanted.name", range)));
    }

    /**
     * Return a table {@code m} that has the rows of a query for each inbox and each
     * condition that selects due messages.
     */
    private Sql dueIn(SqlSession session, List<String> inboxes, long now, Function<String, Sql> query)
            throws SQLException {
        SnapshotHorizon.Held held = this.horizon.held();
        Sql sql = (held != null)
                ? held.floors().wanted(inboxes, held.floors().ofInboxes(session, inboxes, held.settled(), now))
                : new Sql("unnest(?::text[]) wanted (name)", (Object) inboxes.toArray(String[]::new));
        // The last condition passes over delivered messages within the index.
        List<String> ranges = (held != null)
                ? List.of("due_at = 0 and seq >= wanted.prompt", "due_at between wanted.time and clock.now",
                        "due_at between 1 and least(wanted.time - 1, clock.now) and seq > wanted.settled")
                : List.of("due_at between 0 and 0", "due_at between 1 and clock.now");
        sql.add(", (select ?::bigint) clock (now), lateral (", now);
        for (int i = 0; i < ranges.size(); i++) {
            sql.add((i > 0) ? " union all " : "").add(query.apply(ranges.get(i)));
        }
        return sql.add(") m");
    }

    @Override
    public Sql andAfter(long time, long sequence) {
        return new Sql(" and (ready_at, seq) > (?, ?)", time, sequence);
    }

    @Override
    public Sql andUpTo(long time, long sequence) {
        return new Sql(" and (ready_at, seq) <= (?, ?)", time, sequence);
    }

    @Override
    public long startOf(SqlSession session, String queue, long now) throws SQLException {
        SnapshotHorizon.Held held = this.horizon.held();
        return (held != null) ? held.floors().ofQueue(session, queue, held.settled(), now) : Long.MIN_VALUE;
    }

    @Override
    public void addMarkers(SqlSession session, String hubId, String queue, List<Restored> messages)
            throws SQLException {
        this.markers.add(session, hubId, queue, messages);
    }

    @Override
    public Sql obsoleteMarkers(String queue) {
        return this.markers.obsolete(queue);
    }

    @Override
    public void checkSnapshots(SqlSession session) throws SQLException {
        this.horizon.check(session);
    }

    @Override
    public @Nullable LongSnapshot longSnapshot() {
        SnapshotHorizon.Held held = this.horizon.held();
        return (held != null) ? new LongSnapshot(held.holder(), Time.since(held.since())) : null;
    }

}
