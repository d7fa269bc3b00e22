package io.processhub.internal.storage.jdbc.dialect;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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

    private Dialects() {
    }

    /** Return the dialect for a JDBC product name. */
    public static Optional<Dialect> find(String product) {
        return ALL.stream().filter((dialect) -> dialect.product().equalsIgnoreCase(product)).findFirst();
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
        return CONNECTION_TYPES.stream().anyMatch((type) -> type.isInstance(pooled)) && pooled == physical(pooled);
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
        Class<?>[] types = Collections.nCopies(arguments.length, String.class).toArray(Class<?>[]::new);
        Method method = ClassUtils.getMethodIfAvailable(physical.getClass(), name, types);
        return (method != null && method.trySetAccessible())
                ? ReflectionUtils.invokeMethod(method, physical, (Object[]) arguments) : null;
    }

}
