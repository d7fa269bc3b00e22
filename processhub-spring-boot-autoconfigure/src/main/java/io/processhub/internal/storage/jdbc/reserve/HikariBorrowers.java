package io.processhub.internal.storage.jdbc.reserve;

import java.lang.reflect.Field;
import java.sql.Connection;
import java.time.Duration;
import java.util.Objects;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.support.context.ThreadContext;
import io.processhub.internal.support.logging.EscapingLogger;

/**
 * Tells the {@linkplain Dialects#borrowed dialects} who borrows each connection of a
 * Hikari pool, before the borrower receives it.
 * <p>
 * Hikari's public metrics do not name the connection, and a wrapper around the connection
 * would be visible to the application. However, the pool passes each entry to its leak
 * detector on the borrower's thread, even if detection is off. This class decorates the
 * detector, which the pool never replaces, unlike the adapter of its metrics.
 */
final class HikariBorrowers implements MethodInterceptor {

    private static final Logger log = EscapingLogger.of(HikariBorrowers.class);

    private final HikariDataSource pool;

    private final Field connection;

    private HikariBorrowers(HikariDataSource pool) {
        this.pool = pool;
        this.connection = field(
                ClassUtils.resolveClassName("com.zaxxer.hikari.pool.PoolEntry", HikariPool.class.getClassLoader()),
                "connection");
    }

    /**
     * Observe a pool that has started, unless that has been done. This is impossible if
     * Hikari's class loader lacks Spring, as that of a servlet container does. Each
     * transaction then sets its own idle limit, as with other pools.
     * @throws RuntimeException if this version of Hikari lacks the members
     */
    static synchronized void observe(HikariDataSource pool) {
        Field detector = field(HikariPool.class, "leakTaskFactory");
        Object target = Objects.requireNonNull(ReflectionUtils.getField(detector, pool.getHikariPoolMXBean()));
        if (AopUtils.isAopProxy(target)) {
            return;
        }
        try {
            ProxyFactory proxy = new ProxyFactory(target);
            proxy.addAdvice(new HikariBorrowers(pool));
            proxy.setFrozen(true);
            // Only a subclass in Hikari's class loader overrides package-private methods.
            ReflectionUtils.setField(detector, pool.getHikariPoolMXBean(),
                    proxy.getProxy(HikariPool.class.getClassLoader()));
        }
        catch (AopConfigException ex) {
            log.debug("Failed to observe the borrowers of the pool {}.", pool.getPoolName(), ex);
        }
    }

    private static Field field(Class<?> type, String name) {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(type, name));
        ReflectionUtils.makeAccessible(field);
        return field;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        if (invocation.getMethod().getName().equals("schedule")) {
            report(invocation.getArguments()[0]);
        }
        return invocation.proceed();
    }

    private void report(@Nullable Object entry) {
        if (ReflectionUtils.getField(this.connection, entry) instanceof Connection pooled) {
            ThreadContext.Transactions transactions = ThreadContext.current().transactions();
            // A slow connection gets at least the time that the pool's validation allows.
            long timeout = Math.max(this.pool.getConnectionTimeout(), this.pool.getValidationTimeout());
            Dialects.borrowed(pooled, transactions != null && transactions.isConnectingWithIdleLimit(),
                    Duration.ofMillis(timeout));
        }
    }

}
