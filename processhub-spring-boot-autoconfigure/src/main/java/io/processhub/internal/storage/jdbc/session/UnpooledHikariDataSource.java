package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariCredentialsProvider;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import com.zaxxer.hikari.util.Credentials;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * Opens connections as a Hikari pool does, but outside the pool, which may be exhausted.
 * It uses the pool's own driver-level {@code DataSource}, so all driver properties apply.
 * Nothing is copied: the pool and its credentials are looked up for each connection.
 */
public final class UnpooledHikariDataSource extends AbstractDataSource {

    private static final Logger log = EscapingLogger.of(UnpooledHikariDataSource.class);

    /**
     * The system property that makes Hikari read the credentials through {@code
     * getUsername} and {@code getPassword}, which a subclass may override.
     */
    private static final String LEGACY_CREDENTIALS = "com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride";

    private final DataSource application;

    private UnpooledHikariDataSource(DataSource application) {
        this.application = application;
    }

    /**
     * Return a {@code DataSource} that bypasses the pool, if its connections are known to
     * reach the same table as pooled ones. Otherwise return {@code null}.
     * @param reachable whether the database can be queried now
     * @param hasTables tests whether the hub's tables can be read through a
     * {@code DataSource}
     */
    public static @Nullable UnpooledHikariDataSource ifEquivalent(DataSource application, boolean reachable,
            Predicate<DataSource> hasTables) {
        UnpooledHikariDataSource unpooled = new UnpooledHikariDataSource(application);
        if (application.getClass() == HikariDataSource.class) {
            return unpooled;
        }
        // A wrapper or a subclass may change the connections that it returns, so compare
        // a pooled connection with an unpooled one.
        try {
            if (reachable && application.isWrapperFor(HikariDataSource.class)
                    && target(application).equals(target(unpooled)) && hasTables.test(unpooled)) {
                return unpooled;
            }
        }
        catch (SQLException | RuntimeException ex) {
            log.debug("Failed to open a connection outside the pool", ex);
        }
        return null;
    }

    private static List<@Nullable String> target(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet role = statement.executeQuery("select current_user")) {
            DatabaseIdentity identity = DatabaseIdentity.of(connection);
            return Arrays.<@Nullable String>asList(identity.server(), identity.name(),
                    role.next() ? role.getString(1) : null, connection.getCatalog(), connection.getSchema());
        }
    }

    /**
     * Create a pool of these connections. It replaces them when a routing or refreshed
     * {@code DataSource} switches to another Hikari pool, and when the user or catalog
     * changes.
     */
    public HubConnectionPool pool(HubConnectionPool.Settings settings) throws SQLException {
        long configured = this.application.unwrap(HikariDataSource.class).getMaxLifetime();
        return new HubConnectionPool(this, PrimaryServer.of(this.application), () -> {
            HikariDataSource pool = this.application.unwrap(HikariDataSource.class);
            return Arrays.<@Nullable Object>asList(pool, pool.getCredentials().getUsername(), pool.getCatalog());
        }, (configured > 0) ? settings.withMaxLifetime(Duration.ofMillis(configured)) : settings);
    }

    /**
     * Return the name of the Hikari pool behind a {@code DataSource}, if there is one.
     */
    public static @Nullable String poolName(DataSource application) throws SQLException {
        return application.isWrapperFor(HikariDataSource.class)
                ? application.unwrap(HikariDataSource.class).getPoolName() : null;
    }

    @Override
    public Connection getConnection() throws SQLException {
        HikariDataSource pool = this.application.unwrap(HikariDataSource.class);
        if (pool.getHikariPoolMXBean() == null) {
            // The pool starts, and creates its driver, with its first connection.
            pool.getConnection().close();
        }
        DataSource driver = ((HikariPool) pool.getHikariPoolMXBean()).getUnwrappedDataSource();
        Credentials credentials = credentials(pool);
        Connection connection = (credentials.getUsername() == null) ? driver.getConnection()
                : driver.getConnection(credentials.getUsername(), credentials.getPassword());
        try {
            initialize(connection, pool);
            return connection;
        }
        catch (SQLException | RuntimeException ex) {
            JdbcUtils.closeConnection(connection);
            throw ex;
        }
    }

    private static Credentials credentials(HikariDataSource pool) {
        HikariCredentialsProvider provider = pool.getCredentialsProvider();
        if (provider != null) {
            return provider.getCredentials();
        }
        return Boolean.getBoolean(LEGACY_CREDENTIALS) ? Credentials.of(pool.getUsername(), pool.getPassword())
                : pool.getCredentials();
    }

    /**
     * Apply the pool's catalog, schema and initialization SQL. The transaction settings
     * are left to the caller.
     */
    private static void initialize(Connection connection, HikariDataSource pool) throws SQLException {
        if (pool.getCatalog() != null) {
            connection.setCatalog(pool.getCatalog());
        }
        if (pool.getSchema() != null) {
            connection.setSchema(pool.getSchema());
        }
        if (pool.getConnectionInitSql() != null) {
            try (Statement statement = connection.createStatement()) {
                statement.execute(pool.getConnectionInitSql());
            }
        }
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException(
                "This DataSource supports only the user name and password that are " + "configured for the pool");
    }

}
