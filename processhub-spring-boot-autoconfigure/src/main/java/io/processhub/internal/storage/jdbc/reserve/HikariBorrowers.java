package io.processhub.internal.storage.jdbc.reserve;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.time.Duration;
import java.util.Objects;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.support.context.ThreadContext;

/**
 * Tells the {@linkplain Dialects#borrowed dialects} who borrows each connection of a
 * Hikari pool, before the borrower receives it.
 * <p>
 * Hikari's public metrics do not name the connection, and a wrapper around the connection
 * would be visible to the application. However, the pool passes each entry to a private
 * adapter of those metrics, on the borrower's thread. This class decorates that adapter.
 */
final class HikariBorrowers {

    private final HikariDataSource pool;

    private final Field adapter;

    private final Field connection;

    private final Method borrowed;

    /**
     * Prepare to observe a pool that has started.
     * @throws RuntimeException if this version of Hikari lacks the members
     */
    HikariBorrowers(HikariDataSource pool) {
        Class<?> entry = ClassUtils.resolveClassName("com.zaxxer.hikari.pool.PoolEntry",
                HikariPool.class.getClassLoader());
        this.pool = pool;
        this.adapter = field(HikariPool.class, "metricsTracker");
        this.connection = field(entry, "connection");
        this.borrowed = ClassUtils.getMethod(this.adapter.getType(), "recordBorrowStats", entry, long.class);
    }

    private static Field field(Class<?> type, String name) {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(type, name));
        ReflectionUtils.makeAccessible(field);
        return field;
    }

    /**
     * Decorate the adapter unless that has been done. The pool replaces it if its metrics
     * are bound after its start.
     */
    void observe() {
        if (!isObserver(currentAdapter())) {
            decorate();
        }
    }

    private synchronized void decorate() {
        Object target = currentAdapter();
        if (!isObserver(target)) {
            Class<?> type = this.adapter.getType();
            ReflectionUtils.setField(this.adapter, this.pool.getHikariPoolMXBean(),
                    Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type }, new Observer(target)));
        }
    }

    private Object currentAdapter() {
        return Objects.requireNonNull(ReflectionUtils.getField(this.adapter, this.pool.getHikariPoolMXBean()));
    }

    private static boolean isObserver(Object adapter) {
        return adapter instanceof Proxy && Proxy.getInvocationHandler(adapter) instanceof Observer;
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

    private final class Observer implements InvocationHandler {

        private final Object target;

        Observer(Object target) {
            this.target = target;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
                throws Throwable {
            if (arguments != null && method.equals(HikariBorrowers.this.borrowed)) {
                report(arguments[0]);
            }
            return AopUtils.invokeJoinpointUsingReflection(this.target, method,
                    (arguments != null) ? arguments : new Object[0]);
        }

    }

}
