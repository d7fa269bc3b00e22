package io.processhub.internal.storage.jdbc.reserve;

import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.internal.storage.connection.ConnectionReserve;
import io.processhub.internal.support.background.ConnectionPressure;
import io.processhub.internal.support.context.BackgroundScope;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.SpringProxy;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the application's Hikari pools, and gives children a {@link HikariReserve} for
 * each. All connections of a pool may be held by callers that wait for those children. No
 * bean is created, changed or replaced. Thread-safe.
 */
public final class HikariReserves
        implements ConnectionReserve, ConnectionPressure, BeanPostProcessor, PriorityOrdered, DisposableBean {

    private static final Logger log = EscapingLogger.of(HikariReserves.class);

    private final List<WeakReference<DataSource>> beans = new CopyOnWriteArrayList<>();

    private final Map<HikariDataSource, Optional<HikariReserve>> reserves = new ConcurrentHashMap<>();

    private volatile int size;

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof DataSource source) {
            this.beans.removeIf((known) -> known.refersTo(null));
            this.beans.add(new WeakReference<>(source));
        }
        return bean;
    }

    @Override
    public void enable(int connections) {
        this.size = connections;
    }

    @Override
    public void attach(@Nullable DataSource used) {
        if (this.size < 1 && BackgroundScope.current() == null) {
            return;
        }
        try {
            this.beans.forEach((bean) -> discover(bean.get()));
            if (used != null && !discover(used) && used.isWrapperFor(HikariDataSource.class)) {
                discover(used.unwrap(HikariDataSource.class));
            }
        }
        catch (SQLException | RuntimeException ex) {
            log.debug("Failed to find the pool behind a DataSource", ex);
        }
        this.reserves.forEach((pool, reserve) -> {
            if (!pool.isClosed()) {
                reserve.ifPresent(HikariReserve::attach);
            }
            else if (this.reserves.remove(pool, reserve)) {
                reserve.ifPresent(HikariReserve::close);
            }
        });
    }

    /** A pool is scarce once no more than a fifth of it is free. */
    @Override
    public boolean areConnectionsScarce() {
        Set<HikariDataSource> pools = new HashSet<>(this.reserves.keySet());
        try {
            this.beans.forEach((bean) -> discover(bean.get(), pools::add));
        }
        catch (RuntimeException ex) {
            log.debug("Failed to find the pool behind a DataSource", ex);
        }
        return pools.stream()
            .anyMatch(
                    (pool) -> 5L * pool.getHikariPoolMXBean().getActiveConnections() >= 4L * pool.getMaximumPoolSize());
    }

    @Override
    public boolean isShareExhausted(String type, boolean urgent) {
        return budgets().anyMatch((budget) -> budget.isExhausted(type, urgent));
    }

    @Override
    public boolean lacksConnections(String type) {
        return budgets().anyMatch((budget) -> budget.lacksConnections(type));
    }

    private Stream<ConnectionBudget> budgets() {
        return this.reserves.values().stream().flatMap(Optional::stream).map(HikariReserve::budget);
    }

    private boolean discover(@Nullable DataSource source) {
        return discover(source, (pool) -> this.reserves.computeIfAbsent(pool, this::reserveOf));
    }

    /**
     * Report the running pools behind a data source, and return whether it can have no
     * others.
     */
    private static boolean discover(@Nullable DataSource source, Consumer<HikariDataSource> found) {
        return switch (source) {
            case null -> true;
            // Any method of a scoped or lazy proxy would create its target.
            case SpringProxy _ -> false;
            case HikariDataSource pool -> {
                if (pool.isRunning()) {
                    found.accept(pool);
                }
                yield true;
            }
            case DelegatingDataSource wrapper -> discover(wrapper.getTargetDataSource(), found);
            case AbstractRoutingDataSource router -> discoverRoutes(router, found);
            default -> false;
        };
    }

    private static boolean discoverRoutes(AbstractRoutingDataSource router, Consumer<HikariDataSource> found) {
        boolean complete = discover(router.getResolvedDefaultDataSource(), found);
        try {
            for (DataSource route : router.getResolvedDataSources().values()) {
                complete &= discover(route, found);
            }
        }
        catch (IllegalStateException ex) {
            // A subclass manages its routes itself.
            return false;
        }
        Method lookup = ReflectionUtils.findMethod(router.getClass(), "determineTargetDataSource");
        return complete && lookup != null && lookup.getDeclaringClass() == AbstractRoutingDataSource.class;
    }

    private Optional<HikariReserve> reserveOf(HikariDataSource pool) {
        try {
            return Optional.of(new HikariReserve(pool, this.size));
        }
        catch (RuntimeException | LinkageError ex) {
            log.warn(
                    "Children have no reserve connections for the pool {}, and background work can exhaust it, because this version of HikariCP is not supported."
                            + " Call children outside transactions. Cause: {}",
                    pool.getPoolName(), ex.toString());
            return Optional.empty();
        }
    }

    @Override
    public void destroy() {
        this.size = 0;
        this.reserves.values().forEach((reserve) -> reserve.ifPresent(HikariReserve::close));
    }

}
