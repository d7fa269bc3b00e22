package io.processhub.internal.storage.jdbc;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.internal.storage.jdbc.MessageTable.RowState;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredMessage.Status;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;

/** Deletes expired and obsolete rows, and the messages of deleted children. */
final class MessageCleanup {

    private static final Size PURGE_SIZE = Size.of("MessageCleanup.PURGE_SIZE", 1000);

    /** Overlapping reports can hold some snapshot at all times. */
    private static final Duration MAX_PURGE_DELAY = Duration.ofMinutes(5);

    private final MessageTable table;

    private volatile long namesPurgedAt = Time.nanos();

    MessageCleanup(MessageTable table) {
        this.table = table;
    }

    /**
     * Delete the pending and failed messages that children have sent to themselves.
     * @param children each child, and its name as a sender
     */
    void deleteOwn(SqlSession session, List<Map.Entry<ChildKey, ChildKey>> children) throws SQLException {
        List<String> slots = new ArrayList<>();
        for (List<Map.Entry<ChildKey, ChildKey>> part : session.split(children, (_) -> 0)) {
            Sql own = new Sql("").each(part,
                    "select slot, receiver, sender from " + this.table.name() + " where inbox = ? and sender = ?",
                    " union all ", (child) -> List.of(this.table.inbox(child.getKey()), child.getValue().value()));
            for (Status status : List.of(Status.DEAD, Status.COMPENSATED)) {
                own.add(" union all select slot, receiver, sender from ")
                    .add(this.table.failedTo(part.stream().map(Map.Entry::getKey).toList(), status))
                    .add(" and sender = receiver");
            }
            // The columns' collation may ignore the case.
            Set<List<String>> exact = part.stream()
                .map((child) -> List.of(child.getKey().value(), child.getValue().value()))
                .collect(Collectors.toSet());
            session.query(own, (row) -> Map.entry(row.getString(1), List.of(row.getString(2), row.getString(3))))
                .stream()
                .filter((row) -> exact.contains(row.getValue()))
                .forEach((row) -> slots.add(row.getKey()));
        }
        for (List<String> part : session.split(slots, (_) -> 0)) {
            session.update(this.table.delete(session, part));
        }
    }

    /**
     * Delete some compensated and discarded messages and ended pauses from before a time,
     * some names whose running copy no longer exists, and some obsolete markers of
     * restored messages. Return whether more may remain.
     */
    boolean purge(SqlSession session, long before) throws SQLException {
        String expired = "queue = ? and ready_at < ?";
        int compensated = purge(session, new Sql(expired, this.table.queue(Status.COMPENSATED), before));
        int discarded = purge(session, new Sql(expired, this.table.kinds().queue(RowKind.DISCARDED), before));
        int paused = purge(session, new Sql(expired, this.table.kinds().queue(RowKind.PAUSE), before));
        // Behind a long snapshot, each purge would visit all names that it has deleted.
        boolean waits = this.table.longSnapshot() != null
                && Time.nanos() - this.namesPurgedAt < MAX_PURGE_DELAY.toNanos();
        return (!waits && purgePositions(session)) || compensated == PURGE_SIZE.get() || discarded == PURGE_SIZE.get()
                || paused == PURGE_SIZE.get();
    }

    /**
     * Delete some rows that have only a hash of their receiver, and return whether more
     * may remain.
     */
    boolean purgeHashes(SqlSession session, long upTo) throws SQLException {
        Sql interrupts = new Sql("queue = ? and ready_at <= ? and status = ?",
                this.table.kinds().queue(RowKind.DISCARDED), upTo, RowKindCodec.INTERRUPT);
        return purge(session, interrupts) == PURGE_SIZE.get() || purgePositions(session);
    }

    private boolean purgePositions(SqlSession session) throws SQLException {
        int names = purge(session, new Sql(
                "queue = ? and (select id from " + this.table.name() + " running where running.slot = concat(m.slot, '"
                        + StoredMessage.RUNNING + "')) is null and (sender <> '' or (select id from "
                        + this.table.name() + " dead where dead.slot = m.id) is null)",
                this.table.kinds().queue(RowKind.STARTED)));
        Sql obsolete = this.table.queries(session).obsoleteMarkers(this.table.queue(Status.PENDING));
        int markers = (obsolete == null) ? 0 : purge(session, obsolete);
        if (names < PURGE_SIZE.get() && markers < PURGE_SIZE.get()) {
            this.namesPurgedAt = Time.nanos();
        }
        return names == PURGE_SIZE.get() || markers == PURGE_SIZE.get();
    }

    private int purge(SqlSession session, Sql condition) throws SQLException {
        List<RowState> rows = MessageTable.query(session,
                new Sql("select slot, id, status from " + this.table.name() + " m where ").add(condition)
                    .add(session.dialect().limit(PURGE_SIZE.get())),
                RowState::read);
        if (rows.isEmpty()) {
            return 0;
        }
        session.begin();
        List<String> slots = this.table.lock(session, rows, new Sql("")).keySet().stream().map(RowState::slot).toList();
        for (List<String> part : session.split(slots, (_) -> 0)) {
            session.update(this.table.delete(session, part));
        }
        session.commit();
        // Otherwise the next query would open a transaction before the next purge begins.
        session.reset();
        return slots.size();
    }

}
