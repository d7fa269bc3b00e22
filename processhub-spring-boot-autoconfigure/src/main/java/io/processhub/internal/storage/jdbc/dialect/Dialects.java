package io.processhub.internal.storage.jdbc.dialect;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The supported databases, and what can be asked before the dialect is known. */
public final class Dialects {

    static final List<Dialect> ALL = List.of(new H2Dialect(), new PostgresDialect(), new MySqlDialect(),
            new MySqlDialect.MariaDb());

    /** A driver may also serve another vendor's database. */
    private static final List<Dialect.Driver> DRIVERS = ALL.stream()
        .flatMap((dialect) -> dialect.drivers().stream())
        .toList();

    /** Unwrapping to {@link Connection} would stop at the first wrapper. */
    private static final List<Class<?>> CONNECTION_TYPES = DRIVERS.stream()
        .map(Dialect.Driver::connection)
        .filter((name) -> ClassUtils.isPresent(name, Dialects.class.getClassLoader()))
        .<Class<?>>map((name) -> ClassUtils.resolveClassName(name, Dialects.class.getClassLoader()))
        .toList();

    private static final @Nullable Class<?> HIKARI_PROXY = ClassUtils
        .isPresent("com.zaxxer.hikari.pool.ProxyConnection", Dialects.class.getClassLoader())
                ? ClassUtils.resolveClassName("com.zaxxer.hikari.pool.ProxyConnection", Dialects.class.getClassLoader())
                : null;

    /** The methods of each driver's connection. Some are called in every transaction. */
    private static final ClassValue<Map<String, Optional<Method>>> METHODS = new ClassValue<>() {
        @Override
        protected Map<String, Optional<Method>> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private Dialects() {
    }

    /** Return the dialect for a JDBC product name. */
    public static Optional<Dialect> find(String product) {
        for (Dialect dialect : ALL) {
            if (dialect.product().equalsIgnoreCase(product)) {
                return Optional.of(dialect);
            }
        }
        return Optional.empty();
    }

    public static Dialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        return find(product).orElseThrow(() -> new UnsupportedDatabaseException(product, supported()));
    }

    public static String supported() {
        return ALL.stream().map(Dialect::product).collect(Collectors.joining(" or "));
    }

    public static boolean isInMemory(@Nullable String url) {
        return url != null && ALL.stream().anyMatch((dialect) -> dialect.isInMemory(url));
    }

    public static boolean switchesCatalogs(String url) {
        return ALL.stream().anyMatch((dialect) -> dialect.switchesCatalogs(url));
    }

    /**
     * Return whether a driver's {@code DataSource} opens a new connection on each call.
     */
    public static boolean isUnpooled(DataSource source) {
        return DRIVERS.stream().anyMatch((driver) -> driver.unpooled().equals(source.getClass().getName()));
    }

    /**
     * Return the driver's connection. A vendor's wrapper may replace it in a failover.
     * Fetches a lazy connection.
     */
    public static Connection physical(Connection connection) throws SQLException {
        Connection target = DataSourceUtils.getTargetConnection(connection);
        for (Class<?> type : CONNECTION_TYPES) {
            if (target.isWrapperFor(type)) {
                return (Connection) target.unwrap(type);
            }
        }
        return target.unwrap(Connection.class);
    }

    /**
     * Return whether only Spring and HikariCP stand between a connection and its driver.
     * Any other wrapper could do work of its own in {@code commit()}.
     */
    public static boolean commitsDirectly(Connection connection) throws SQLException {
        Connection target = DataSourceUtils.getTargetConnection(connection);
        Connection pooled = (HIKARI_PROXY != null && HIKARI_PROXY.isInstance(target)) ? target.unwrap(Connection.class)
                : target;
        for (Class<?> type : CONNECTION_TYPES) {
            if (type.isInstance(pooled)) {
                return pooled == physical(pooled);
            }
        }
        return false;
    }

    /**
     * Prepare a connection that a pool is about to hand out, so that only a child's
     * transaction finds the hub's idle limit on it. Never throws: a connection that does
     * not respond is closed.
     * @param pooled the connection that the pool manages. A vendor's wrapper is ignored,
     * because it can switch between sessions.
     * @param limited whether a child's transaction is about to limit its idle time
     * @param timeout how long the borrower may be delayed
     */
    public static void borrowed(Connection pooled, boolean limited, Duration timeout) {
        PostgresIdleTimeout.borrowed(pooled, limited, timeout);
    }

    /** Return the server's ID of the session of a driver's connection, or -1. */
    public static long sessionId(Connection physical) {
        for (Dialect.Driver driver : DRIVERS) {
            if (driver.sessionId() != null && call(physical, driver.sessionId()) instanceof Number id) {
                return id.longValue();
            }
        }
        return -1;
    }

    /**
     * Call a method of a driver's connection, and return {@code null} if there is none.
     */
    static @Nullable Object call(Connection physical, String name, String... arguments) {
        Method method = METHODS.get(physical.getClass()).computeIfAbsent(name, (_) -> {
            Class<?>[] types = Collections.nCopies(arguments.length, String.class).toArray(Class<?>[]::new);
            return Optional.ofNullable(ClassUtils.getMethodIfAvailable(physical.getClass(), name, types))
                .filter(Method::trySetAccessible);
        }).orElse(null);
        return (method != null) ? ReflectionUtils.invokeMethod(method, physical, (Object[]) arguments) : null;
    }

}
