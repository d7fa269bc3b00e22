package io.processhub.internal.storage.jdbc.dialect;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Observes whether PostgreSQL has to keep deleted rows for a long snapshot, and which
 * sequence numbers of messages can no longer appear. It needs no privileges.
 * <p>
 * A writer locks the table before it draws a number, and keeps the lock until its commit
 * is visible. Once all transactions that held that lock after this class drew a number
 * have ended, no smaller number can commit. A backup or report holds no such lock. The
 * number of a stored row would prove nothing, because it may come from another server.
 * <p>
 * One thread checks, and any may read.
 */
final class SnapshotHorizon {

    private static final Logger log = EscapingLogger.of(SnapshotHorizon.class);

    /** Ordinary transactions are shorter. */
    private static final long LONG = Duration.ofSeconds(2).toNanos();

    /** A failover, after which numbers can repeat, takes longer than a check is valid. */
    private static final long VALIDITY = Duration.ofSeconds(3).toNanos();

    private static final int MAX_SAMPLES = 10_000;

    /**
     * Every snapshot that begins during a write is as old as that write, so ties matter.
     */
    private static final String OLDEST = """
            select concat(pg_postmaster_start_time(), ' ', pg_relation_filenode(to_regclass(?))),
                txid_snapshot_xmax(txid_current_snapshot()), coalesce(oldest.age, 0), oldest.holder
            from (select) one left join (
                select greatest(age(backend_xmin), age(backend_xid)) as age, concat('the session with the PID ', pid,
                    ', of the user ', usename, ' (' || nullif(application_name, '') || ')') as holder,
                        age(backend_xid) >= coalesce(age(backend_xmin), 0) and backend_xid is not null as writes, xact_start
                from pg_stat_activity
                where usesysid is not null and pid <> pg_backend_pid()
                    and (datname is null or datname = current_database() or backend_xid is not null)
                union all select age(xmin), concat('the replication slot ', slot_name), false, null from pg_replication_slots
                union all select age(transaction), concat('the prepared transaction ', gid), true, prepared
                    from pg_prepared_xacts
                order by 1 desc nulls last, 3 desc, 4 limit 1) oldest on true""";

    private static final String WRITERS = """
            select case when pid is null then '' else virtualtransaction end from pg_locks
            where relation = to_regclass(?) and mode = 'RowExclusiveLock'
                and database = (select oid from pg_database where datname = current_database())""";

    private final String table;

    /** When each transaction ID that the oldest snapshot cannot see was first reached. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    private String server = "";

    private long candidate;

    private List<String> awaitedWriters = List.of();

    private volatile @Nullable Held held;

    private record Sample(long nextTransaction, long time) {
    }

    private record Oldest(String server, long nextTransaction, long age, @Nullable String holder) {
    }

    /**
     * A long snapshot.
     *
     * @param settled every message up to this number is visible, or never will be
     * @param floors the positions that have been found during this snapshot
     */
    record Held(String holder, long since, long checkedAt, long settled, MessageFloors floors) {
    }

    SnapshotHorizon(String table) {
        this.table = table;
    }

    /** Return the long snapshot, if a recent check has found one. */
    @Nullable Held held() {
        Held current = this.held;
        return (current != null && Time.nanos() - current.checkedAt() < VALIDITY) ? current : null;
    }

    void check(SqlSession session) throws SQLException {
        long now = Time.nanos();
        Oldest oldest = session
            .query(new Sql(OLDEST, this.table),
                    (row) -> new Oldest(row.getString(1), row.getLong(2), row.getLong(3), row.getString(4)))
            .getFirst();
        if (!oldest.server().equals(this.server)) {
            this.server = oldest.server();
            this.samples.clear();
            this.held = null;
            reportOutdatedSequence(session);
        }
        this.samples.removeIf((sample) -> sample.nextTransaction() <= oldest.nextTransaction() - oldest.age());
        if (oldest.age() > 0 && this.samples.size() < MAX_SAMPLES) {
            this.samples.add(new Sample(oldest.nextTransaction(), now));
        }
        if (this.samples.isEmpty() || now - this.samples.getFirst().time() < LONG) {
            this.held = null;
            return;
        }
        long next = draw(session);
        // A crash or an administrator can set the sequence back.
        Held before = (next > this.candidate) ? this.held : null;
        if (before == null) {
            this.awaitedWriters = List.of();
            this.candidate = 0;
        }
        this.held = new Held(Objects.toString(oldest.holder()), this.samples.getFirst().time(), now,
                settle(session, next, (before != null) ? before.settled() : 0),
                (before != null) ? before.floors() : new MessageFloors(this.table));
    }

    /** Unlike {@code nextval}, an insert needs no privilege on the sequence. */
    private long draw(SqlSession session) throws SQLException {
        String sql = """
                set local synchronous_commit = off; savepoint draw;
                insert into %s (slot, id, hub_id, sender, receiver, method, args, context, status, attempts, sent_at, queue,
                    ready_at, due_at, retry_at, poll_at)
                values (?, '', '', '', '', '', '', '', '', 0, 0, '', 0, 0, 0, 0) returning seq;
                rollback to savepoint draw"""
            .formatted(this.table);
        return session.query(new Sql(sql, UUID.randomUUID().toString()), (row) -> row.getLong(1)).getFirst();
    }

    private void reportOutdatedSequence(SqlSession session) throws SQLException {
        long stored = session
            .query(new Sql("select max(seq) from (select seq from " + this.table + " limit 1000) sample"),
                    (row) -> row.getLong(1))
            .getFirst();
        if (stored > 0 && draw(session) <= stored) {
            log.error(
                    "The sequence of the table {} is behind its rows, as it is after logical replication. New messages can"
                            + " overtake the stored ones. Repair it with: select setval(pg_get_serial_sequence('{}', 'seq'), max(seq)) from {};",
                    this.table, this.table, this.table);
        }
    }

    private long settle(SqlSession session, long next, long settled) throws SQLException {
        List<String> writers = session.query(new Sql(WRITERS, this.table), (row) -> row.getString(1));
        // A transaction changes its name when it is prepared.
        if (writers.contains("") || !Collections.disjoint(writers, this.awaitedWriters)) {
            return settled;
        }
        long reached = writers.isEmpty() ? next : this.candidate;
        this.candidate = next;
        this.awaitedWriters = writers;
        return reached;
    }

}
