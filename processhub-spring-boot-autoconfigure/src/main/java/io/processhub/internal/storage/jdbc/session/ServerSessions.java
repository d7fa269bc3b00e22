package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.RunningClock;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Opens, inspects and aborts connections, for the other classes of this package. */
public final class ServerSessions {

    private static final Logger log = EscapingLogger.of(ServerSessions.class);

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The round trips of a login with TLS and a password, and of one query. */
    private static final int INSPECTION_TRIPS = 8;

    /** Limits the checks of this JVM to one connection. */
    private static final Lock CHECK = new ReentrantLock(true);

    private ServerSessions() {
    }

    /** Return a database's URL, or an empty string if it cannot be reached. */
    public static String findUrl(DataSource database) {
        try (Connection connection = database.getConnection()) {
            return String.valueOf(connection.getMetaData().getURL());
        }
        catch (SQLException | RuntimeException ex) {
            return "";
        }
    }

    /**
     * Wait while the server is executing a statement of a connection. Returns at once if
     * that cannot be determined.
     * <p>
     * No timeout ends a commit that waits for a disk or a standby, and the server does
     * not notice that its client has disconnected. Replacing such connections would
     * therefore add sessions without limit. Ending the session instead could expose a
     * commit that is not replicated.
     * @param latency how long the server has recently taken to respond
     * @param waiting supplies the connection, or {@code null} once its statement has
     * ended
     */
    static void awaitIdle(DataSource database, Duration latency, Supplier<@Nullable Connection> waiting) {
        DataSource source = (database instanceof HubConnectionPool pool) ? pool.driver() : database;
        try {
            Connection connection = waiting.get();
            long id = (connection != null) ? Dialects.sessionId(Dialects.physical(connection)) : -1;
            boolean busy = false;
            while (id >= 0 && waiting.get() == connection) {
                busy = inspect(source, INTERVAL.plus(latency.multipliedBy(INSPECTION_TRIPS)),
                        (other) -> isBusy(other, id))
                    .orElse(busy);
                if (!busy) {
                    return;
                }
                Thread.sleep(INTERVAL);
            }
        }
        catch (SQLException ex) {
            log.debug("Failed to identify the session of a connection.", ex);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    /** Run a query on a new connection. The result is empty if it fails or times out. */
    private static <T> Optional<T> inspect(DataSource source, Duration timeout, ConnectionWork<T> inspection) {
        FutureTask<T> query = new FutureTask<>(() -> {
            try (Connection connection = source.getConnection()) {
                return inspection.apply(connection);
            }
        });
        CHECK.lock();
        try {
            Threads.virtual("processhub-session-check").start(query);
            return Optional.of(RunningClock.await(query, timeout));
        }
        catch (ExecutionException | TimeoutException ex) {
            log.debug("Failed to inspect the database server.", ex);
            return Optional.empty();
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
        finally {
            query.cancel(true);
            CHECK.unlock();
        }
    }

    private static boolean isBusy(Connection connection, long id) throws SQLException {
        Dialect.SessionQueries queries = Dialects.of(connection).sessionQueries();
        if (queries == null) {
            return false;
        }
        try (PreparedStatement statement = connection.prepareStatement(queries.busy())) {
            statement.setLong(1, id);
            return !Sql.read(statement.executeQuery(), (_) -> true).isEmpty();
        }
    }

    /**
     * Obtain a connection, and retry the failures that are temporary until the timeout.
     * @param firstUse takes over the connection, which it must close if it throws. It is
     * retried too, because a lazy connection is opened only then.
     */
    public static <T> T connect(DataSource database, Duration timeout, Duration pause,
            Predicate<SQLException> temporary, ConnectionWork<T> firstUse) throws SQLException {
        long end = Time.after(timeout);
        while (true) {
            try {
                return firstUse.apply(database.getConnection());
            }
            catch (SQLException ex) {
                if (!temporary.test(ex) || Time.hasPassed(end)) {
                    throw ex;
                }
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    /** Work on a new connection. */
    public interface ConnectionWork<T> {

        T apply(Connection connection) throws SQLException;

    }

    /** Read one row on a driver's connection, without beginning a transaction. */
    static <T> T describe(Connection physical, Dialect dialect, String query, SqlSession.RowReader<T> reader)
            throws SQLException {
        boolean beginsTransaction = dialect.queryBeginsTransaction(physical);
        if (beginsTransaction) {
            // Unlike a rollback afterward, this needs no round trip.
            physical.setAutoCommit(true);
        }
        try {
            return Sql.query(physical, query, reader).getFirst();
        }
        finally {
            if (beginsTransaction && !physical.isClosed()) {
                physical.setAutoCommit(false);
            }
        }
    }

    /**
     * End a connection without waiting for its statement, and keep a pool from reusing
     * it.
     */
    static void abort(@Nullable Connection connection) {
        try {
            if (connection != null) {
                connection.abort(Runnable::run);
            }
        }
        catch (SQLException ex) {
            log.debug("Failed to abort a database connection.", ex);
        }
    }

}
