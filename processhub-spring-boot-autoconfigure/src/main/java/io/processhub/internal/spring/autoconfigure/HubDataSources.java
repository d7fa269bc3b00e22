package io.processhub.internal.spring.autoconfigure;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.durability.ProcessHubDataSource;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.session.HubConnectionPool;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.internal.storage.jdbc.session.SharedPool;
import io.processhub.internal.storage.jdbc.session.UnpooledHikariDataSource;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.util.ClassUtils;

/**
 * Selects the hub's {@code DataSource}, and obtains connections that the application
 * cannot exhaust. A caller that holds a pooled connection while it waits for a child must
 * not keep that child from saving its state.
 */
final class HubDataSources {

    private static final Logger log = EscapingLogger.of(HubDataSources.class);

    private static final boolean HIKARI = ClassUtils.isPresent("com.zaxxer.hikari.HikariDataSource",
            HubDataSources.class.getClassLoader());

    private static final Duration MAX_LIFETIME = Duration.ofMinutes(30);

    /** Spring's classes that open a new connection on each call. */
    private static final Set<String> UNPOOLED = Set.of("org.springframework.jdbc.datasource.DriverManagerDataSource",
            "org.springframework.jdbc.datasource.SimpleDriverDataSource");

    private HubDataSources() {
    }

    /** Return the bean with {@link ProcessHubDataSource}, or else the application's. */
    static @Nullable DataSource select(ListableBeanFactory beans, ObjectProvider<DataSource> application) {
        List<String> qualified = Stream.of(beans.getBeanNamesForType(DataSource.class))
            .filter((name) -> beans.findAnnotationOnBean(name, ProcessHubDataSource.class) != null
                    && !ScopedProxyUtils.isScopedTarget(name))
            .toList();
        if (qualified.size() > 1) {
            throw new HubStartException(
                    "Several DataSources have @ProcessHubDataSource: " + String.join(", ", qualified) + ".",
                    "Remove the annotation from all but one of them.");
        }
        return qualified.isEmpty() ? usual(beans, application) : beans.getBean(qualified.getFirst(), DataSource.class);
    }

    /** Describe why {@link #select} has found no data source. */
    static String describeAbsence(ListableBeanFactory beans) {
        List<String> names = List.of(beans.getBeanNamesForType(DataSource.class));
        return names.isEmpty() ? "there is no DataSource"
                : "there are several DataSources and none is @Primary: " + String.join(", ", names);
    }

    /** Warn if the hub's data source has made Spring Boot omit the application's. */
    static void reportIfOnlyCandidate(ListableBeanFactory beans) {
        String[] names = beans.getBeanNamesForType(DataSource.class);
        if (names.length == 1 && beans.findAnnotationOnBean(names[0], ProcessHubDataSource.class) != null
                && beans.getBean(Environment.class).containsProperty("spring.datasource.url")) {
            log.warn(
                    "The bean '{}' has @ProcessHubDataSource, but is the only DataSource, so the application's own SQL uses it too."
                            + " To keep the one that Spring Boot creates from spring.datasource.url, declare it with @Bean(defaultCandidate = false).",
                    names[0]);
        }
    }

    /**
     * Return the application's usual data source. A primary one is looked up by name,
     * because a lookup by type makes the hub depend on every candidate, and Spring
     * destroys a bean together with its dependencies.
     */
    private static @Nullable DataSource usual(ListableBeanFactory beans, ObjectProvider<DataSource> application) {
        List<String> primary = Stream.of(beans.getBeanNamesForType(DataSource.class))
            .filter((name) -> beans instanceof ConfigurableListableBeanFactory factory
                    && factory.containsBeanDefinition(name) && factory.getMergedBeanDefinition(name).isPrimary())
            .toList();
        return (primary.size() == 1) ? beans.getBean(primary.getFirst(), DataSource.class) : application.getIfUnique();
    }

    /**
     * Return whether the hub's data source differs from the one that the application
     * normally uses.
     */
    static boolean isDedicated(DataSource selected, ListableBeanFactory beans, ObjectProvider<DataSource> application) {
        try {
            return selected != usual(beans, application);
        }
        catch (BeansException ex) {
            return true;
        }
    }

    /**
     * Run Flyway, Liquibase and {@code spring.sql.init}, which may create the tables.
     * Spring Boot makes each {@code JdbcOperations} bean depend on them. A lazy one is
     * not created, because its database may be unavailable.
     */
    static void runInitializers(ListableBeanFactory beans) {
        for (String name : beans.getBeanNamesForType(JdbcOperations.class)) {
            if (beans instanceof ConfigurableListableBeanFactory factory && factory.containsBeanDefinition(name)
                    && factory.getBeanDefinition(name).isLazyInit()) {
                Stream.ofNullable(factory.getBeanDefinition(name).getDependsOn())
                    .flatMap(Stream::of)
                    .forEach(beans::getBean);
            }
            else {
                beans.getBean(name);
            }
        }
    }

    /**
     * Return the connections for a hub's stores.
     * @param size the number of the hub's own connections, or 0 to borrow from the source
     * @param dedicated whether the source is not the one that the application normally
     * uses
     * @param reachable whether the database can be queried now
     */
    static DataSource forStores(DataSource source, int size, Duration timeout, boolean dedicated, DurableTables tables,
            boolean reachable) {
        return open(source, new HubConnectionPool.Settings(size, timeout, MAX_LIFETIME), dedicated, tables, reachable);
    }

    /**
     * Return the connection for the table of members.
     * @param own whether the hub may open connections outside the source's pool
     */
    static DataSource forMemberTable(DataSource source, boolean own, Duration timeout, DurableTables tables) {
        return open(source, new HubConnectionPool.Settings(own ? 1 : 0, timeout, MAX_LIFETIME, false), true, tables,
                true);
    }

    private static DataSource open(DataSource source, HubConnectionPool.Settings settings, boolean dedicated,
            DurableTables tables, boolean reachable) {
        int size = settings.size();
        if (source instanceof EmbeddedDatabase || UNPOOLED.contains(source.getClass().getName())
                || Dialects.isUnpooled(source)) {
            return (size > 0) ? new HubConnectionPool(source, PrimaryServer.of(source), () -> source, settings)
                    : source;
        }
        String name = source.getClass().getName();
        try {
            if (HIKARI) {
                name = Objects.requireNonNullElse(UnpooledHikariDataSource.poolName(source), name);
                UnpooledHikariDataSource unpooled = (size == 0) ? null
                        : UnpooledHikariDataSource.ifEquivalent(source, reachable, tables::isComplete);
                if (unpooled != null) {
                    return unpooled.pool(settings);
                }
            }
        }
        catch (SQLException | RuntimeException ex) {
            log.debug("Failed to unwrap the DataSource", ex);
        }
        if (dedicated) {
            return source;
        }
        log.warn(
                "The hub shares the connection pool {} with the application, because {}. If callers hold all its connections while"
                        + " they wait for durable children, those children cannot save their state. Define a separate"
                        + " DataSource bean with @ProcessHubDataSource.",
                name, (size == 0) ? "processhub.durability.connections is 0"
                        : "it cannot open equivalent connections outside that pool");
        return new SharedPool(source, name);
    }

    /** Return the source of the connections that the arbiter keeps open. */
    static DataSource forArbiter(DataSource source, DurableTables tables, boolean reachable) {
        DataSource unpooled = HIKARI ? UnpooledHikariDataSource.ifEquivalent(source, reachable, tables::isComplete)
                : null;
        if (unpooled != null) {
            return unpooled;
        }
        log.info("The database arbiter keeps one connection of the application's DataSource ({}) open. Allow for that "
                + "connection when sizing the pool.", source.getClass().getName());
        return source;
    }

}
