package io.processhub.internal.store.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

import javax.sql.DataSource;

import io.processhub.MemberId;
import io.processhub.durability.DurableTables;
import io.processhub.internal.protocol.ArbiterRecord;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VoterSet;
import io.processhub.internal.runtime.Arbiter;
import io.processhub.internal.runtime.Threads;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Arbiter} that stores the list of voters in a database, as one row
 * ({@link ArbiterRecord}) per hub. It keeps one connection open, so that an exhausted
 * pool cannot delay a response. Each change is a single compare-and-set statement on the
 * record's sequence number. An arbiter may be used from any thread, but by only one
 * thread at a time.
 * <p>
 * The column {@code seen} holds two facts. It is positive once a voter has confirmed the
 * record. Its absolute value is the record's timeout in milliseconds, except that 0 and 1
 * mean that the {@code outage} property applies instead.
 * <p>
 * Earlier versions of ProcessHub read every value except 1 as unconfirmed, and overwrite
 * the column with 0 or 1. Both are safe, because they only make other members wait
 * longer.
 */
public final class JdbcArbiter implements Arbiter {

    private final DataSource database;

    private final String table;

    private final String hubId;

    private final Duration limit;

    /**
     * Platform threads, because leases depend on the response, and virtual threads queue
     * behind the children.
     */
    private final Executor threads;

    private final AtomicReference<@Nullable Connection> cachedConnection = new AtomicReference<>();

    private volatile @Nullable Dialect dialect;

    /**
     * Create the arbiter of one hub, without accessing the database yet.
     * @param database a data source whose connections no other component competes for
     * @param limit the timeout of each request
     */
    public JdbcArbiter(DataSource database, DurableTables tables, String hubId, Duration limit) {
        this.database = database;
        this.table = tables.arbiterTable();
        this.hubId = hubId;
        this.limit = limit;
        this.threads = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 2, TimeUnit.SECONDS, new SynchronousQueue<>(),
                Threads.platform("processhub-arbiter-" + hubId));
    }

    @Override
    public CompletionStage<@Nullable ArbiterRecord> ask(Effect.CallArbiter question) {
        CompletableFuture<@Nullable ArbiterRecord> answer = new CompletableFuture<>();
        this.threads.execute(() -> {
            try {
                answer.complete(executeWithTimeout(question));
            }
            catch (SQLException | RuntimeException | Error ex) {
                answer.completeExceptionally(ex);
            }
        });
        return answer;
    }

    /**
     * Execute a request with a timeout. It runs on a separate thread, so that a hung
     * database blocks only that thread and its connection.
     */
    private @Nullable ArbiterRecord executeWithTimeout(Effect.CallArbiter question) throws SQLException {
        AtomicReference<@Nullable Connection> used = new AtomicReference<>();
        CompletableFuture<@Nullable ArbiterRecord> answer = new CompletableFuture<>();
        this.threads.execute(() -> {
            try {
                answer.complete(decide(question, used));
            }
            catch (SQLException | RuntimeException | Error ex) {
                answer.completeExceptionally(ex);
            }
        });
        try {
            return answer.get(this.limit.toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (TimeoutException ex) {
            Connection hanging = used.getAndSet(null);
            if (hanging != null) {
                // Some drivers block while they ask the database to abort the connection.
                Thread.ofVirtual().name("processhub-abort").start(() -> abort(hanging));
            }
            throw new SQLException("no response within " + this.limit.toMillis() + " ms", ex);
        }
        catch (ExecutionException ex) {
            throw (ex.getCause() instanceof SQLException failure) ? failure : new SQLException(ex.getCause());
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted", ex);
        }
    }

    private static void abort(Connection connection) {
        try {
            connection.abort(Runnable::run);
        }
        catch (SQLException ex) {
            // The connection is already broken.
        }
    }

    /**
     * Execute a request on the cached connection. Use a new one if there is none, or if a
     * restart of the database has closed it. Every request is idempotent.
     */
    private @Nullable ArbiterRecord decide(Effect.CallArbiter question, AtomicReference<@Nullable Connection> used)
            throws SQLException {
        Connection cached = this.cachedConnection.getAndSet(null);
        if (cached != null) {
            try {
                return decideAndCache(question, cached, used);
            }
            catch (SQLException ex) {
                boolean timedOut = used.getAndSet(null) == null;
                if (timedOut || SqlFailure.of(ex) != SqlFailure.UNAVAILABLE) {
                    throw ex;
                }
            }
        }
        return decideAndCache(question, this.database.getConnection(), used);
    }

    /**
     * Execute a request. The connection is cached if the request succeeds in time.
     * Otherwise it is closed, even if the request ends long after its timeout. Abandoned
     * connections could exhaust a database that has just recovered.
     */
    private @Nullable ArbiterRecord decideAndCache(Effect.CallArbiter question, Connection connection,
            AtomicReference<@Nullable Connection> used) throws SQLException {
        used.set(connection);
        boolean good = false;
        try {
            ArbiterRecord arbiterRecord = decideWithRetry(question, connection);
            good = used.compareAndSet(connection, null) && this.cachedConnection.compareAndSet(null, connection);
            return arbiterRecord;
        }
        finally {
            if (!good) {
                close(connection);
            }
        }
    }

    /**
     * Repeat a request after a serialization failure. Members that update the row
     * together cause one if the database's default isolation level is above READ
     * COMMITTED.
     */
    private @Nullable ArbiterRecord decideWithRetry(Effect.CallArbiter question, Connection connection)
            throws SQLException {
        long end = System.nanoTime() + this.limit.toNanos();
        while (true) {
            try {
                return decide(question, connection);
            }
            catch (SQLException ex) {
                if (!"40001".equals(ex.getSQLState()) || System.nanoTime() - end > 0) {
                    throw ex;
                }
            }
        }
    }

    private static void close(Connection connection) {
        try {
            connection.close();
        }
        catch (SQLException ex) {
            // The connection is already broken.
        }
    }

    private @Nullable ArbiterRecord decide(Effect.CallArbiter question, Connection connection) throws SQLException {
        connection.setAutoCommit(true);
        String now = dialect(connection).millis();
        VoterSet next = question.next();
        if (next == null && question.number() > 0) {
            confirm(connection, question, now);
        }
        else if (next != null && question.number() == 0) {
            insert(connection, question, next, now);
        }
        else if (next != null) {
            replace(connection, question, next, now);
        }
        return read(connection, now);
    }

    /**
     * Detect the dialect on the given connection, because the pool may not have another.
     */
    private Dialect dialect(Connection connection) throws SQLException {
        Dialect known = this.dialect;
        if (known == null) {
            known = Dialect.of(connection);
            this.dialect = known;
        }
        return known;
    }

    /**
     * Confirm the record by updating its timestamp. If the database's clock shows the
     * stored time, for example after being set back, 1 ms is added so that the timestamp
     * still changes.
     */
    private void confirm(Connection connection, Effect.CallArbiter question, String now) throws SQLException {
        try (PreparedStatement statement = connection
            .prepareStatement("update " + this.table + " set seen = ?, confirmed_at = case when confirmed_at = " + now
                    + " then confirmed_at + 1 else " + now + " end where hub_id = ? and ruling = ?")) {
            statement.setInt(1, Math.max(1, timeoutMillis(question)));
            statement.setString(2, this.hubId);
            statement.setLong(3, question.number());
            statement.executeUpdate();
        }
    }

    private static int timeoutMillis(Effect.CallArbiter question) {
        return Math.toIntExact(question.timeout().toMillis());
    }

    private void insert(Connection connection, Effect.CallArbiter question, VoterSet next, String now)
            throws SQLException {
        try (PreparedStatement statement = connection
            .prepareStatement("insert into " + this.table + " (seen, ruling, voters, epoch_floor, hub_id, confirmed_at)"
                    + " values (?, ?, ?, ?, ?, " + now + ")")) {
            set(statement, question, next);
            statement.executeUpdate();
        }
        catch (SQLException ex) {
            if (!isDuplicate(ex)) {
                throw ex;
            }
            // Another member inserted the row first.
        }
    }

    private static boolean isDuplicate(SQLException failure) {
        return failure instanceof SQLIntegrityConstraintViolationException
                || String.valueOf(failure.getSQLState()).startsWith("23");
    }

    private void replace(Connection connection, Effect.CallArbiter question, VoterSet next, String now)
            throws SQLException {
        Instant confirmedAt = question.confirmedAt();
        try (PreparedStatement statement = connection.prepareStatement("update " + this.table
                + " set seen = ?, ruling = ?, voters = ?, epoch_floor = ?, confirmed_at = " + now
                + " where hub_id = ? and ruling = ?" + ((confirmedAt != null) ? " and confirmed_at = ?" : ""))) {
            set(statement, question, next);
            statement.setLong(6, question.number());
            if (confirmedAt != null) {
                statement.setLong(7, confirmedAt.toEpochMilli());
            }
            statement.executeUpdate();
        }
    }

    private void set(PreparedStatement statement, Effect.CallArbiter question, VoterSet next) throws SQLException {
        statement.setInt(1, -timeoutMillis(question));
        statement.setLong(2, next.term().ballot());
        statement.setString(3, text(next));
        statement.setLong(4, next.floor());
        statement.setString(5, this.hubId);
    }

    private @Nullable ArbiterRecord read(Connection connection, String now) throws SQLException {
        try (PreparedStatement statement = connection
            .prepareStatement("select ruling, voters, epoch_floor, seen, confirmed_at, " + now + " from " + this.table
                    + " where hub_id = ?")) {
            statement.setString(1, this.hubId);
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    return null;
                }
                int seen = row.getInt(4);
                return new ArbiterRecord(VoterSet.arbitrated(row.getLong(1), voters(row.getString(2)), row.getLong(3)),
                        seen > 0, Instant.ofEpochMilli(row.getLong(5)), Instant.ofEpochMilli(row.getLong(6)),
                        Duration.ofMillis((seen == 1) ? 0 : Math.abs(seen)));
            }
        }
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
        // Some databases, such as Oracle, store an empty string as null.
        String lines = (text == null) ? "" : text;
        lines.lines().forEach((line) -> {
            int end = line.indexOf(' ');
            voters.put(new MemberId(line.substring(end + 1)), new Term(Long.parseLong(line.substring(0, end)), "", 0));
        });
        return voters;
    }

    @Override
    public void release() {
        Connection connection = this.cachedConnection.getAndSet(null);
        if (connection != null) {
            close(connection);
        }
    }

}
