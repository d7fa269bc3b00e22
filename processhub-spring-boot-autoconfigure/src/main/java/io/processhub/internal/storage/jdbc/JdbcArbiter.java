package io.processhub.internal.storage.jdbc;

import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletionStage;

import javax.sql.DataSource;

import io.processhub.MemberId;
import io.processhub.internal.cluster.arbiter.Arbiter;
import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.ArbiterConnection;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Arbiter} that stores the list of voters in a database, as one row
 * ({@link ArbiterRecord}) per hub. Each change is a single compare-and-set statement on
 * the record's sequence number. Thread-safe.
 * <p>
 * The column {@code seen} holds two facts. It is positive once a voter has confirmed the
 * record. Its absolute value is the record's timeout in milliseconds, except that 0 and 1
 * mean that the {@code outage} property applies instead.
 */
public final class JdbcArbiter implements Arbiter {

    private final PrimaryServer primary;

    private final String table;

    private final RestoreWitness witness;

    private final String hubId;

    private final Duration limit;

    private final ArbiterConnection writer;

    private final ArbiterConnection reader;

    /**
     * Create the arbiter of one hub.
     * @param unpooled whether each connection is a new one. A second one then keeps reads
     * from waiting for slow commits.
     */
    public JdbcArbiter(DataSource database, PrimaryServer primary, DurableTables tables, String hubId, Duration limit,
            boolean unpooled) {
        this.primary = primary;
        this.table = tables.arbiterTable();
        this.witness = new RestoreWitness(tables.prefix() + "MEMBER");
        this.hubId = hubId;
        this.limit = limit;
        this.writer = new ArbiterConnection(database, unpooled, primary, "processhub-arbiter-" + hubId);
        this.reader = unpooled ? new ArbiterConnection(database, true, primary, "processhub-arbiter-" + hubId)
                : this.writer;
    }

    @Override
    public CompletionStage<@Nullable ArbiterRecord> ask(Effect.CallArbiter question) {
        return this.writer.execute((session) -> {
            long end = Time.leaseNanos() + this.limit.toNanos();
            while (true) {
                try {
                    long begin = Time.leaseNanos();
                    // A database can report success when the timeout ends its wait for a
                    // replica.
                    boolean committed = write(session, question) > 0
                            && Time.leaseNanos() - begin < session.timeout().toNanos();
                    VoterSet next = question.next();
                    return read(session, !committed ? -1 : (next != null) ? next.term().ballot() : question.number());
                }
                catch (SQLException ex) {
                    // Members that update the row together can cause a serialization
                    // failure.
                    if (!"40001".equals(ex.getSQLState()) || Time.leaseNanos() - end > 0) {
                        throw ex;
                    }
                }
            }
        }, this.limit, false);
    }

    @Override
    public CompletionStage<@Nullable ArbiterRecord> read() {
        return this.reader.execute((session) -> read(session, -1), this.limit, true);
    }

    /** Return the number of rows that the request has changed. */
    private int write(SqlSession session, Effect.CallArbiter question) throws SQLException {
        VoterSet next = question.next();
        if (next != null) {
            return (question.number() == 0) ? insert(session, question, next) : replace(session, question, next);
        }
        if (question.touches()) {
            return session.update(new Sql(
                    "update " + this.table + " set confirmed_at = confirmed_at + 1 where hub_id = ? and ruling = ?",
                    this.hubId, question.number()));
        }
        return (question.number() > 0) ? confirm(session, question) : 0;
    }

    /**
     * Confirm the record by updating its timestamp. If the database's clock shows the
     * stored time, for example after being set back, 1 ms is added so that the timestamp
     * still changes.
     */
    private int confirm(SqlSession session, Effect.CallArbiter question) throws SQLException {
        String now = session.dialect().millis();
        return session.update(new Sql(
                "update " + this.table + " set seen = ?, confirmed_at = case when confirmed_at = " + now
                        + " then confirmed_at + 1 else " + now + " end where hub_id = ? and ruling = ?",
                Math.max(1, timeoutMillis(question)), this.hubId, question.number()));
    }

    private static int timeoutMillis(Effect.CallArbiter question) {
        return Math.toIntExact(question.timeout().toMillis());
    }

    private int insert(SqlSession session, Effect.CallArbiter question, VoterSet next) throws SQLException {
        try {
            return session
                .update(new Sql(
                        "insert into " + this.table + " (seen, ruling, voters, epoch_floor, hub_id, confirmed_at)"
                                + " values (?, ?, ?, ?, ?, " + session.dialect().millis() + ")",
                        values(question, next)));
        }
        catch (SQLException ex) {
            if (!isDuplicate(ex)) {
                throw ex;
            }
            // Another member inserted the row first.
            return 0;
        }
    }

    private static boolean isDuplicate(SQLException failure) {
        return failure instanceof SQLIntegrityConstraintViolationException
                || String.valueOf(failure.getSQLState()).startsWith("23");
    }

    private int replace(SqlSession session, Effect.CallArbiter question, VoterSet next) throws SQLException {
        Sql update = new Sql(
                "update " + this.table + " set seen = ?, ruling = ?, voters = ?, epoch_floor = ?, confirmed_at = "
                        + session.dialect().millis() + " where hub_id = ?",
                values(question, next))
            .add(new Sql(" and ruling = ?", question.number()));
        Instant confirmedAt = question.confirmedAt();
        return session.update((confirmedAt != null)
                ? update.add(new Sql(" and confirmed_at = ?", confirmedAt.toEpochMilli())) : update);
    }

    private Object[] values(Effect.CallArbiter question, VoterSet next) {
        return new Object[] { -timeoutMillis(question), next.term().ballot(), text(next), next.floor(), this.hubId };
    }

    /** Read the record, given the number that this request has committed or else -1. */
    private @Nullable ArbiterRecord read(SqlSession session, long committed) throws SQLException {
        List<ArbiterRecord> found = session.query(
                new Sql("select ruling, voters, epoch_floor, seen, confirmed_at, " + session.dialect().millis() + ", "
                        + session.dialect().isPrimary() + " from " + this.table + " where hub_id = ?", this.hubId),
                (row) -> {
                    this.primary.require(session.dialect(), row.getBoolean(7));
                    int seen = row.getInt(4);
                    return new ArbiterRecord(
                            VoterSet.arbitrated(row.getLong(1), voters(row.getString(2)), row.getLong(3)), seen > 0,
                            Instant.ofEpochMilli(row.getLong(5)), Instant.ofEpochMilli(row.getLong(6)),
                            Duration.ofMillis((seen == 1) ? 0 : Math.abs(seen)), row.getLong(1) == committed,
                            Duration.ZERO);
                });
        ArbiterRecord last = found.isEmpty() ? null : found.getFirst();
        return (last != null && committed < 0 && last.voterSet().voters().isEmpty())
                ? last.unrestoredFor(this.witness.age(session)) : last;
    }

    /**
     * Format the voters one per line. Each line starts with the sequence number of the
     * {@link ArbiterRecord} that added the voter.
     */
    private static String text(VoterSet voterSet) {
        StringBuilder text = new StringBuilder();
        voterSet.voters()
            .forEach((address, letIn) -> text.append(letIn.ballot())
                .append(' ')
                .append(voterSet.admitted().get(address))
                .append('\n'));
        return text.toString();
    }

    private static SequencedMap<MemberId, Term> voters(@Nullable String text) {
        SequencedMap<MemberId, Term> voters = new LinkedHashMap<>();
        // Some databases store an empty string as null.
        String lines = (text == null) ? "" : text;
        lines.lines().forEach((line) -> {
            int end = line.indexOf(' ');
            voters.put(new MemberId(line.substring(end + 1)), new Term(Long.parseLong(line.substring(0, end)), "", 0));
        });
        return voters;
    }

    @Override
    public void release() {
        this.writer.close();
        this.reader.close();
    }

}
