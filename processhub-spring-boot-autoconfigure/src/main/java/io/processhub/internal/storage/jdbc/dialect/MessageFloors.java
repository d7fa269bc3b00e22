package io.processhub.internal.storage.jdbc.dialect;

import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;

/**
 * Remembers where the pending messages of each inbox, and of the whole hub, begin. Behind
 * a long snapshot, PostgreSQL would otherwise visit every delivered message on each read.
 * Thread-safe.
 *
 * @see SnapshotHorizon
 * @see RestoreMarkers
 */
final class MessageFloors {

    private static final Size MAX_FLOORS = Size.of("MessageFloors.MAX_FLOORS", 100_000);

    /** A floor is raised at most this often, because that takes a query. */
    private static final long RAISE_INTERVAL = Duration.ofMillis(500).toNanos();

    /**
     * A floor is found again from the beginning after one to two times this long. That
     * finds rows that were changed manually.
     */
    private static final long LIFETIME = Duration.ofMinutes(1).toNanos();

    private final String table;

    private final Map<String, Floor> floors = new ConcurrentHashMap<>();

    /**
     * The beginning of some pending messages, including any that commit later. It does
     * not cover a restored message whose marker is above the settled number.
     *
     * @param prompt no message without a delay has a smaller sequence number
     * @param time no other message up to the settled number has an earlier time
     */
    record Floor(long prompt, long time, long settled, long raisedAt, long expiresAt) {

        Floor raise(long nextPrompt, long nextTime, long nextSettled) {
            return new Floor(nextPrompt, nextTime, nextSettled, Time.nanos(), this.expiresAt);
        }

    }

    MessageFloors(String table) {
        this.table = table;
    }

    private Floor known(String name) {
        long now = Time.nanos();
        return this.floors.compute(name,
                (_, floor) -> (floor != null && now - floor.expiresAt() < 0) ? floor : new Floor(0, 1, Long.MAX_VALUE,
                        now - RAISE_INTERVAL, now + ThreadLocalRandom.current().nextLong(LIFETIME, 2 * LIFETIME)));
    }

    /** Return the floors of some inboxes, in the same order. */
    List<Floor> ofInboxes(SqlSession session, List<String> inboxes, long settled, long now) throws SQLException {
        if (this.floors.size() > MAX_FLOORS.get()) {
            this.floors.clear();
        }
        Map<String, Floor> found = new LinkedHashMap<>();
        inboxes.forEach((inbox) -> found.put(inbox, known(inbox)));
        List<String> outdated = inboxes.stream()
            .filter((inbox) -> Time.nanos() - Objects.requireNonNull(found.get(inbox)).raisedAt() >= RAISE_INTERVAL)
            .toList();
        if (!outdated.isEmpty()) {
            String first = "(select %s from " + this.table
                    + " where inbox = wanted.name and %s order by inbox, due_at, seq limit 1)";
            Sql sql = new Sql(PostgresDialect.BY_INDEX + PostgresDialect.CACHED_PLAN + "select name, least(?, "
                    + first.formatted("seq", "due_at = 0 and seq >= wanted.prompt") + "), least(?, "
                    + first.formatted("due_at", "due_at between wanted.time and ?") + ", "
                    + first.formatted("due_at", "due_at between 1 and wanted.time - 1 and seq > wanted.settled")
                    + ") from ", settled + 1, Math.max(1, now), now)
                .add(wanted(outdated, outdated.stream().map(found::get).toList()));
            Map<String, Floor> before = Map.copyOf(found);
            session.query(sql, (row) -> found.put(row.getString(1), Objects.requireNonNull(found.get(row.getString(1)))
                .raise(row.getLong(2), row.getLong(3), settled)));
            outdated.forEach((inbox) -> this.floors.replace(inbox, before.get(inbox), found.get(inbox)));
        }
        return List.copyOf(found.values());
    }

    /**
     * Return the table {@code wanted}, which has the name and the floor of each inbox.
     * The floors are lowered to the messages that have been restored in the meantime.
     */
    Sql wanted(List<String> inboxes, List<Floor> floors) {
        return new Sql("(select name, least(known.prompt, restored.prompt), least(known.time, restored.time), settled"
                + " from unnest(?::text[], ?::bigint[], ?::bigint[], ?::bigint[]) known (name, prompt, time, settled),"
                + " lateral (" + new RestoreMarkers(this.table).firstPositions("known.name", "known.settled")
                + ") restored (prompt, time)) wanted (name, prompt, time, settled)", inboxes.toArray(String[]::new),
                floors.stream().map(Floor::prompt).toArray(Long[]::new),
                floors.stream().map(Floor::time).toArray(Long[]::new),
                floors.stream().map(Floor::settled).toArray(Long[]::new));
    }

    /** Return the time before which a queue has no message. */
    long ofQueue(SqlSession session, String queue, long settled, long now) throws SQLException {
        Floor floor = known(queue);
        if (Time.nanos() - floor.raisedAt() >= RAISE_INTERVAL) {
            String first = "(select ready_at from " + this.table
                    + " where queue = ? and %s order by queue, ready_at limit 1)";
            String late = first.formatted("ready_at < ? and seq > ?");
            long seen = (floor.time() > 1) ? floor.settled() : 0;
            Sql sql = new Sql(PostgresDialect.BY_INDEX + "select least(?, ", now)
                .add(first.formatted("ready_at between ? and ?") + ", ", queue, floor.time(), now)
                .add(late + ", ", queue, floor.time(), seen)
                .add(late + ")", RestoreMarkers.nameFor(queue), floor.time(), seen);
            long time = session.query(sql, (row) -> row.getLong(1)).getFirst();
            this.floors.replace(queue, floor, floor.raise(0, time, settled));
            return time;
        }
        return floor.time();
    }

}
