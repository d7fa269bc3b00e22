package io.processhub.internal.execution.type;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.context.event.EventListenerFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.transaction.event.TransactionalApplicationListenerMethodAdapter;

/**
 * Adapters for the event listener methods of a child. Spring still matches the event,
 * evaluates the condition and waits for the transaction on the publisher's thread. Only
 * the method invocation itself is queued for each running child.
 */
final class ChildListenerMethod {

    private static final String TRANSACTIONAL = "org.springframework.transaction.event.TransactionalEventListener";

    private static final ScopedValue<Object> TARGET = ScopedValue.newInstance();

    private ChildListenerMethod() {
    }

    /** The running children whose beans are of one class. */
    private static final class Receivers {

        private final ChildEventListeners.ChildBean child;

        private final Class<?> type;

        Receivers(ChildEventListeners.ChildBean child, Class<?> type) {
            this.child = child;
            this.type = type;
        }

        void deliver(Method method, @Nullable Object[] args, Supplier<@Nullable Object> invocation,
                Consumer<Object> results) {
            this.child.deliver(this.type, method.getName(), (bean, inbox) -> {
                // Rejects a private method of a proxy, as Spring does for other beans.
                AopUtils.selectInvocableMethod(method, bean.getClass());
                ScopedValue.where(TARGET, bean).run(() -> {
                    Object result = KotlinDetector.isSuspendingFunction(method) ? Coroutines.callUnchecked(method, bean,
                            Arrays.copyOf(args, KotlinMethods.parameterCount(method))) : invocation.get();
                    if (result != null) {
                        results.accept(ReactiveReturnAdapter.observe(result, inbox::continuesUntil));
                    }
                });
            });
        }

    }

    static final class Factory implements EventListenerFactory {

        private final ChildEventListeners.ChildBean child;

        Factory(ChildEventListeners.ChildBean child) {
            this.child = child;
        }

        @Override
        public boolean supportsMethod(Method method) {
            return true;
        }

        @Override
        public ApplicationListener<?> createApplicationListener(String beanName, Class<?> type, Method method) {
            return MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                .isPresent(TRANSACTIONAL) ? Transactional.of(this.child, beanName, type, method)
                        : new Plain(this.child, beanName, type, method);
        }

    }

    private static final class Plain extends ApplicationListenerMethodAdapter {

        private final Receivers receivers;

        Plain(ChildEventListeners.ChildBean child, String beanName, Class<?> type, Method method) {
            super(beanName, type, method);
            this.receivers = new Receivers(child, type);
        }

        @Override
        public boolean supportsAsyncExecution() {
            return false;
        }

        @Override
        protected Object getTargetBean() {
            return TARGET.get();
        }

        @Override
        protected @Nullable Object doInvoke(@Nullable Object... args) {
            this.receivers.deliver(getTargetMethod(), args, () -> super.doInvoke(args), this::handleResult);
            return null;
        }

    }

    /**
     * The adapter for {@code @TransactionalEventListener} methods. This class is loaded
     * only when it is needed, because spring-tx is optional.
     */
    private static final class Transactional extends TransactionalApplicationListenerMethodAdapter {

        private final Receivers receivers;

        Transactional(ChildEventListeners.ChildBean child, String beanName, Class<?> type, Method method) {
            super(beanName, type, method);
            this.receivers = new Receivers(child, type);
        }

        @Override
        public boolean supportsAsyncExecution() {
            return false;
        }

        @Override
        protected Object getTargetBean() {
            return TARGET.get();
        }

        @Override
        protected @Nullable Object doInvoke(@Nullable Object... args) {
            this.receivers.deliver(getTargetMethod(), args, () -> super.doInvoke(args), this::handleResult);
            return null;
        }

        static ApplicationListener<?> of(ChildEventListeners.ChildBean child, String beanName, Class<?> type,
                Method method) {
            return new Transactional(child, beanName, type, method);
        }

    }

}
