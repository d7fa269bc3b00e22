package io.processhub.internal.execution.transaction;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The entity manager of a transaction. It is accessed reflectively, because the library
 * depends on neither JPA nor Hibernate.
 */
final class JpaSession {

    private static final @Nullable Class<?> HOLDER = optional("org.springframework.orm.jpa.EntityManagerHolder");

    private static final @Nullable Class<?> HIBERNATE = optional("org.hibernate.engine.spi.SessionImplementor");

    private static final @Nullable Class<?> LISTENER = optional("org.hibernate.SessionEventListener");

    private final Object session;

    private JpaSession(Object holder) {
        this.session = get(get(holder, "getEntityManager"), "getDelegate");
    }

    private static @Nullable Class<?> optional(String name) {
        ClassLoader loader = JpaSession.class.getClassLoader();
        return ClassUtils.isPresent(name, loader) ? ClassUtils.resolveClassName(name, loader) : null;
    }

    /** Return the session among a transaction's resources, if there is one. */
    static @Nullable JpaSession among(List<Object> resources) {
        return (HOLDER != null)
                ? resources.stream().filter(HOLDER::isInstance).findFirst().map(JpaSession::new).orElse(null) : null;
    }

    boolean isHibernate() {
        return HIBERNATE != null && HIBERNATE.isInstance(this.session);
    }

    boolean flushesOnCommit() {
        return !isHibernate() || !get(this.session, "getHibernateFlushMode").toString().equals("MANUAL");
    }

    /** Return whether Hibernate has yet to obtain its connection. */
    boolean isUnconnected() {
        return isHibernate() && !(Boolean) get(get(get(this.session, "getJdbcCoordinator"), "getLogicalConnection"),
                "isPhysicallyConnected");
    }

    /**
     * Register callbacks that Hibernate runs before each statement, and before it returns
     * its connection to the pool.
     */
    void listen(Runnable beforeStatement, Runnable beforeRelease) {
        listen(Map.of("jdbcExecuteStatementStart", beforeStatement, "jdbcExecuteBatchStart", beforeStatement,
                "jdbcConnectionReleaseStart", beforeRelease));
    }

    /** Register a callback that precedes each step in which Hibernate may do I/O. */
    void beforeUse(Runnable callback) {
        listen(Map.of("jdbcConnectionAcquisitionStart", callback, "jdbcPrepareStatementStart", callback,
                "jdbcExecuteStatementStart", callback, "jdbcExecuteBatchStart", callback));
    }

    private void listen(Map<String, Runnable> callbacks) {
        if (LISTENER == null || !isHibernate()) {
            return;
        }
        Object listeners = Array.newInstance(LISTENER, 1);
        Array.set(listeners, 0, Proxy.newProxyInstance(LISTENER.getClassLoader(), new Class<?>[] { LISTENER },
                (_, method, arguments) -> {
                    Optional.ofNullable(callbacks.get(method.getName())).ifPresent(Runnable::run);
                    return ReflectionUtils.isObjectMethod(method) ? method.invoke(this, arguments) : null;
                }));
        ReflectionUtils.invokeMethod(
                ClassUtils.getMethod(this.session.getClass(), "addEventListeners", listeners.getClass()), this.session,
                new Object[] { listeners });
    }

    private static Object get(Object owner, String getter) {
        Method method = ClassUtils.getMethod(owner.getClass(), getter);
        ReflectionUtils.makeAccessible(method);
        return Objects.requireNonNull(ReflectionUtils.invokeMethod(method, owner));
    }

}
