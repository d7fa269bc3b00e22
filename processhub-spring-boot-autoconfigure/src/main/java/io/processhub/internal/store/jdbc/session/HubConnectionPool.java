package io.processhub.internal.store.jdbc.session;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * The connections that only the stores of one hub use. They are opened on demand, by the
 * thread that needs one. HikariCP does not suit this job: it connects in the background
 * and waits up to 5 s between attempts, so writes would resume long after a database
 * restart. Thread-safe.
 */
public final class HubConnectionPool extends AbstractDataSource implements AutoCloseable {

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(1);

    private final DataSource driver;

    private final PrimaryServer primary;

    private final Callable<?> target;

    private final int size;

    private final Duration maxLifetime;

    private final Semaphore permits;

    private final Deque<Pooled> idle = new ConcurrentLinkedDeque<>();

    private volatile boolean closed;

    private record Pooled(PrimaryServer.Tracked tracked, Object target) {

        Connection connection() {
            return this.tracked.connection();
        }

    }

    /**
     * Create an empty pool.
     * @param driver opens a new connection on each call
     * @param target identifies what the driver currently connects to; connections to an
     * earlier target are not reused
     */
    public HubConnectionPool(DataSource driver, PrimaryServer primary, Callable<?> target, int size,
            Duration maxLifetime) {
        this.primary = primary;
        this.driver = driver;
        this.target = target;
        this.size = size;
        this.maxLifetime = maxLifetime;
        this.permits = new Semaphore(size, true);
    }

    /** Borrow a connection, waiting until one is free or the thread is interrupted. */
    @Override
    public Connection getConnection() throws SQLException {
        boolean unusedPermit = false;
        try {
            this.permits.acquire();
            unusedPermit = true;
            Connection connection = (Connection) Proxy.newProxyInstance(HubConnectionPool.class.getClassLoader(),
                    new Class<?>[] { Connection.class }, new Borrowed(take(this.target.call())));
            unusedPermit = false;
            return connection;
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new SQLException("Interrupted while waiting for " + this, ex);
        }
        catch (Exception ex) {
            throw (ex instanceof SQLException failure) ? failure : new SQLException(ex);
        }
        finally {
            if (unusedPermit) {
                this.permits.release();
            }
        }
    }

    private Pooled take(Object current) throws SQLException {
        this.primary.probe(this.driver);
        for (Pooled pooled = this.idle.poll(); pooled != null; pooled = this.idle.poll()) {
            if (!pooled.target().equals(current) || pooled.tracked().isOlderThan(this.maxLifetime)) {
                JdbcUtils.closeConnection(pooled.connection());
            }
            else if (pooled.tracked().isCurrent(CHECK_TIMEOUT)) {
                return pooled;
            }
            else {
                JdbcUtils.closeConnection(pooled.connection());
                closeIdle();
            }
        }
        return new Pooled(open(), current);
    }

    private PrimaryServer.Tracked open() throws SQLException {
        Connection connection = this.driver.getConnection();
        try {
            connection.setAutoCommit(true);
            PrimaryServer.Tracked tracked = this.primary.track(connection);
            tracked.dialect().configure(connection);
            return tracked;
        }
        catch (SQLException | RuntimeException ex) {
            JdbcUtils.closeConnection(connection);
            throw ex;
        }
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("The hub's pool uses only the credentials of its DataSource");
    }

    /** Return the source of connections outside this pool. */
    DataSource driver() {
        return this.driver;
    }

    /** Reuse none of the current connections, including those that are borrowed. */
    void renew() {
        this.primary.renew();
    }

    /** Close the idle connections, which an outage has probably broken too. */
    void closeIdle() {
        for (Pooled pooled = this.idle.poll(); pooled != null; pooled = this.idle.poll()) {
            JdbcUtils.closeConnection(pooled.connection());
        }
    }

    /**
     * Stop pooling. Connections can still be borrowed, because Hazelcast may write its
     * last checkpoints later.
     */
    @Override
    public void close() {
        this.closed = true;
        closeIdle();
    }

    @Override
    public String toString() {
        return "the hub's own pool (processhub.durability.connections: " + this.size + ")";
    }

    /** Returns a connection to the pool when it is closed. */
    private final class Borrowed implements InvocationHandler {

        private final Pooled pooled;

        private final AtomicBoolean returned = new AtomicBoolean();

        Borrowed(Pooled pooled) {
            this.pooled = pooled;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
                throws Throwable {
            if (method.getName().equals("close")) {
                if (this.returned.compareAndSet(false, true)) {
                    release();
                }
                return null;
            }
            try {
                return method.invoke(this.pooled.connection(), arguments);
            }
            catch (InvocationTargetException ex) {
                throw ex.getTargetException();
            }
        }

        private void release() throws SQLException {
            try {
                if (!this.pooled.connection().isClosed()) {
                    HubConnectionPool.this.idle.push(this.pooled);
                }
            }
            finally {
                HubConnectionPool.this.permits.release();
            }
            if (HubConnectionPool.this.closed) {
                closeIdle();
            }
        }

    }

}
