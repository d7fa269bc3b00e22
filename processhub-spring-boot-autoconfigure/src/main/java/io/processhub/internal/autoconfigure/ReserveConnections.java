package io.processhub.internal.autoconfigure;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import io.processhub.internal.transaction.UnitOfWork;
import io.processhub.internal.type.SpringChildTypes;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * Gives children a few extra connections while a Hikari pool is exhausted. Its
 * connections may all be held by callers that wait for those children. A transaction
 * manager has no hook for supplying a connection, so the pool's bean is proxied, but only
 * in an application that uses {@link io.processhub.State}.
 */
final class ReserveConnections implements BeanPostProcessor, PriorityOrdered, BeanFactoryAware, DisposableBean {

    private static final long ATTEMPT_MILLIS = 250;

    private static final Duration POLL_INTERVAL = Duration.ofNanos(500_000);

    private final List<HikariDataSource> reserves = new CopyOnWriteArrayList<>();

    private @Nullable BeanFactory beans;

    @Override
    public void setBeanFactory(BeanFactory factory) {
        this.beans = factory;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean.getClass() != HikariDataSource.class
                || !(this.beans instanceof ConfigurableListableBeanFactory factory)
                || !SpringChildTypes.usesState(factory)) {
            return bean;
        }
        int size = factory.getBean(Environment.class)
            .getProperty("processhub.durability.connections", Integer.class, 4);
        if (size < 1) {
            return bean;
        }
        HikariDataSource pool = (HikariDataSource) bean;
        SingletonSupplier<HikariDataSource> reserve = SingletonSupplier.of(() -> reserveOf(pool, size));
        Lock queue = new ReentrantLock(true);
        ProxyFactory proxy = new ProxyFactory(bean);
        proxy.setProxyTargetClass(true);
        proxy.addInterface(Proxied.class);
        proxy.addAdvice((MethodInterceptor) (call) -> (call.getMethod().getName().equals("getConnection")
                && call.getArguments().length == 0 && UnitOfWork.currentChild() != null && pool.isRunning())
                        ? borrow(pool, reserve, queue) : call.proceed());
        return proxy.getProxy(factory.getBeanClassLoader());
    }

    private HikariDataSource reserveOf(HikariDataSource pool, int size) {
        HikariConfig config = new HikariConfig();
        pool.copyStateTo(config);
        config.setPoolName(pool.getPoolName() + "-processhub-reserve");
        config.setMaximumPoolSize(size);
        config.setMinimumIdle(0);
        config.setInitializationFailTimeout(-1);
        // The short attempts must not count as connection timeouts.
        if (config.getMetricRegistry() != null) {
            config.setMetricRegistry(null);
        }
        config.setMetricsTrackerFactory(null);
        HikariDataSource reserve = new HikariDataSource(config);
        this.reserves.add(reserve);
        return reserve;
    }

    /**
     * Children wait in their own queue, because a thread cannot wait in the queues of
     * both pools.
     */
    private static Connection borrow(HikariDataSource pool, SingletonSupplier<HikariDataSource> reserve, Lock queue)
            throws SQLException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pool.getConnectionTimeout());
        try {
            queue.lockInterruptibly();
            try {
                return poll(pool, reserve, end);
            }
            finally {
                queue.unlock();
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new SQLException("Interrupted while waiting for a connection from " + pool.getPoolName(), ex);
        }
    }

    private static Connection poll(HikariDataSource pool, SingletonSupplier<HikariDataSource> reserve, long end)
            throws SQLException, InterruptedException {
        SQLException last = null;
        while (System.nanoTime() - end < 0) {
            HikariDataSource source = hasRoom(pool) ? pool : reserve.obtain();
            if (source != pool) {
                source.setCredentials(pool.getCredentials());
            }
            try {
                if (hasRoom(source)) {
                    return ((HikariPool) source.getHikariPoolMXBean()).getConnection(ATTEMPT_MILLIS);
                }
                Thread.sleep(POLL_INTERVAL);
            }
            catch (SQLTransientConnectionException ex) {
                last = ex;
            }
        }
        throw new SQLTransientConnectionException("No connection from " + pool.getPoolName() + " or its reserve within "
                + pool.getConnectionTimeout() + " ms", last);
    }

    private static boolean hasRoom(HikariDataSource pool) {
        return pool.getHikariPoolMXBean().getActiveConnections()
                + pool.getHikariPoolMXBean().getThreadsAwaitingConnection() < pool.getMaximumPoolSize();
    }

    @Override
    public void destroy() {
        this.reserves.forEach(HikariDataSource::close);
    }

    /** Marks a proxy whose connections are equivalent to those of its pool. */
    public interface Proxied {

    }

}
