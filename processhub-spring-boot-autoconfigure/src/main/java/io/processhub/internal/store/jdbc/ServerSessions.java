package io.processhub.internal.store.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.time.RunningClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds out whether the server is still working for a connection that has timed out. No
 * timeout ends a commit that waits for a disk or a standby, and the server does not
 * notice that its client has disconnected. Replacing such connections would therefore add
 * sessions without limit. Ending the session instead could expose a commit that is not
 * replicated.
 */
final class ServerSessions {

    private static final Logger log = EscapingLogger.of(ServerSessions.class);

    /**
     * The methods with which the PostgreSQL, MariaDB and MySQL drivers return the
     * server's ID of a session.
     */
    private static final List<String> ID_METHODS = List.of("getBackendPID", "getThreadId", "getId");

    /** Unwrapping to {@link Connection} would stop at the first wrapper. */
    private static final List<Class<?>> DRIVER_TYPES = Stream
        .of("org.postgresql.core.BaseConnection", "com.mysql.cj.jdbc.JdbcConnection", "org.mariadb.jdbc.Connection",
                "org.h2.jdbc.JdbcConnection")
        .filter((name) -> ClassUtils.isPresent(name, ServerSessions.class.getClassLoader()))
        .<Class<?>>map((name) -> ClassUtils.resolveClassName(name, ServerSessions.class.getClassLoader()))
        .toList();

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Limits the checks of this JVM to one connection. */
    private static final Lock CHECK = new ReentrantLock(true);

    private ServerSessions() {
    }

    /**
     * Return the driver's connection. A vendor's wrapper may replace it in a failover.
     * Fetches a lazy connection.
     */
    static Connection physical(Connection connection) throws SQLException {
        Connection target = DataSourceUtils.getTargetConnection(connection);
        for (Class<?> type : DRIVER_TYPES) {
            if (target.isWrapperFor(type)) {
                return (Connection) target.unwrap(type);
            }
        }
        return target.unwrap(Connection.class);
    }

    /**
     * Read one row on a driver's connection, without beginning a transaction. PostgreSQL
     * takes the snapshot at the first query, and then rejects a change of the isolation
     * level.
     */
    static <T> T describe(Connection physical, String query, SqlSession.RowReader<T> reader) throws SQLException {
        boolean beginsTransaction = !physical.getAutoCommit() && isPostgresIdle(physical);
        try (Statement statement = physical.createStatement(); ResultSet row = statement.executeQuery(query)) {
            row.next();
            return reader.read(row);
        }
        finally {
            if (beginsTransaction && !physical.isClosed()) {
                physical.rollback();
            }
        }
    }

    /** Return whether PostgreSQL's driver has not yet begun a transaction. */
    static boolean isPostgresIdle(Connection physical) {
        Method method = ClassUtils.getMethodIfAvailable(physical.getClass(), "getTransactionState");
        return method != null && method.trySetAccessible()
                && "IDLE".equals(String.valueOf(ReflectionUtils.invokeMethod(method, physical)));
    }

    /** Return {@code false} if PostgreSQL's encoding lacks some characters. */
    static boolean storesUnicode(Connection connection) throws SQLException {
        Connection physical = physical(connection);
        Method method = ClassUtils.getMethodIfAvailable(physical.getClass(), "getParameterStatus", String.class);
        return method == null || !method.trySetAccessible()
                || !(ReflectionUtils.invokeMethod(method, physical, "server_encoding") instanceof String encoding)
                || encoding.equals("UTF8") || encoding.equals("SQL_ASCII");
    }

    /** Return the server's ID of the session of a driver's connection, or -1. */
    static long idOf(Connection physical) {
        for (String name : ID_METHODS) {
            Method method = ClassUtils.getMethodIfAvailable(physical.getClass(), name);
            if (method != null && method.trySetAccessible()
                    && ReflectionUtils.invokeMethod(method, physical) instanceof Number id) {
                return id.longValue();
            }
        }
        return -1;
    }

    /**
     * Wait while the server is executing a statement of a connection. Returns at once if
     * that cannot be determined.
     * @param waiting supplies the connection, or {@code null} once its statement has
     * ended
     */
    static void awaitIdle(DataSource database, Supplier<@Nullable Connection> waiting) {
        DataSource source = (database instanceof HubConnectionPool pool) ? pool.driver() : database;
        try {
            Connection connection = waiting.get();
            long id = (connection != null) ? idOf(physical(connection)) : -1;
            boolean busy = false;
            while (id >= 0 && waiting.get() == connection) {
                busy = inspect(source, (other) -> isBusy(other, id)).orElse(busy);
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

    /** A query on a connection of its own. */
    interface Inspection<T> {

        T run(Connection connection) throws SQLException;

    }

    /** Run a query on a new connection. The result is empty if it fails or times out. */
    static <T> Optional<T> inspect(DataSource source, Inspection<T> inspection) {
        FutureTask<T> query = new FutureTask<>(() -> {
            try (Connection connection = source.getConnection()) {
                return inspection.run(connection);
            }
        });
        CHECK.lock();
        try {
            Threads.virtual("processhub-session-check").start(query);
            return Optional.of(RunningClock.await(query, INTERVAL));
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
        try (PreparedStatement statement = connection.prepareStatement((Dialect.of(connection) == Dialect.POSTGRESQL)
                ? "select 1 from pg_stat_activity where pid = ? and state = 'active' and wait_event_type is distinct from 'Client' and pid <> pg_backend_pid()"
                : "select 1 from information_schema.processlist where id = ? and command <> 'Sleep' and id <> connection_id()")) {
            statement.setLong(1, id);
            try (ResultSet row = statement.executeQuery()) {
                return row.next();
            }
        }
    }

}
