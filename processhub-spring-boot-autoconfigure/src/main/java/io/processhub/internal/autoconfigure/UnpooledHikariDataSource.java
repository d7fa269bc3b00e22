package io.processhub.internal.autoconfigure;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariCredentialsProvider;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import com.zaxxer.hikari.util.Credentials;
import io.processhub.durability.DurableTables;
import io.processhub.internal.runtime.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * Opens connections as a Hikari pool does, but outside the pool, which may be exhausted.
 * It uses the pool's own driver-level {@code DataSource}, so all driver properties apply.
 * Nothing is copied: the pool and its credentials are looked up for each connection.
 */
final class UnpooledHikariDataSource extends AbstractDataSource {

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
     * reach the same table as pooled ones. Otherwise return the application's {@code
     * DataSource}. The arbiter then keeps one pooled connection open.
     * @param reachable whether the database can be queried now
     */
    static DataSource ifEquivalent(DataSource application, DurableTables tables, boolean reachable) {
        DataSource unpooled = new UnpooledHikariDataSource(application);
        if (application.getClass() == HikariDataSource.class) {
            return unpooled;
        }
        // A wrapper or a subclass may change the connections that it returns, so compare
        // a pooled connection with an unpooled one.
        try {
            if (reachable && application.isWrapperFor(HikariDataSource.class)
                    && target(application).equals(target(unpooled)) && !tables.isArbiterMissingFrom(unpooled)) {
                return unpooled;
            }
        }
        catch (SQLException | RuntimeException ex) {
            log.debug("Failed to open a connection outside the pool", ex);
        }
        log.info("The database arbiter keeps one connection of the application's DataSource ({}) open. Allow for that "
                + "connection when sizing the pool.", application.getClass().getName());
        return application;
    }

    private static List<@Nullable String> target(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            return Arrays.<@Nullable String>asList(connection.getMetaData().getURL(),
                    connection.getMetaData().getUserName(), connection.getCatalog(), connection.getSchema());
        }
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
     * are left to the arbiter.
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
