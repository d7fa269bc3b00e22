package io.processhub.internal.execution.transaction;

import java.util.function.BooleanSupplier;

import io.processhub.ProcessHubException;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Fuseable;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.util.ClassUtils;

/**
 * Rejects messages and state changes within a reactive transaction, which the hub's JDBC
 * writes cannot join. Such a transaction is held in the subscriber's context, which
 * {@code send} cannot see. Reactor hooks therefore mark a thread while it runs an
 * operator or a task of a transaction.
 */
public final class ReactiveTransactions {

    /** Whether the transaction whose operator this thread runs is still open. */
    private static final ScopedValue<BooleanSupplier> OPEN = ScopedValue.newInstance();

    private ReactiveTransactions() {
    }

    /**
     * Install the hooks if the application can have reactive transactions. Idempotent.
     */
    public static void observe(ListableBeanFactory beans) {
        ClassLoader loader = ReactiveTransactions.class.getClassLoader();
        if (ClassUtils.isPresent("org.springframework.r2dbc.connection.R2dbcTransactionManager", loader)
                || BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, ReactiveTransactionManager.class, true,
                        false).length > 0) {
            MarkingSubscriber.install();
        }
    }

    public static void requireNone() {
        if (OPEN.isBound() && OPEN.get().getAsBoolean()) {
            throw new ProcessHubException(
                    "The message or change cannot be part of the current reactive transaction, so a rollback would not undo it. Make it after that transaction, or use a JDBC or JPA transaction on the hub's database instead.");
        }
    }

    /** A separate class, so that the outer class loads without Reactor. */
    private static final class MarkingSubscriber implements CoreSubscriber<Object>, Fuseable.QueueSubscription<Object> {

        private final CoreSubscriber<Object> actual;

        private final ScopedValue.Carrier mark;

        private volatile Subscription subscription = Operators.emptySubscription();

        MarkingSubscriber(CoreSubscriber<Object> actual) {
            this.actual = actual;
            this.mark = ScopedValue.where(OPEN,
                    actual.currentContext().get(TransactionContext.class)::isActualTransactionActive);
        }

        static void install() {
            String key = ReactiveTransactions.class.getName();
            Hooks.onEachOperator(key,
                    Operators.<Object, Object>liftPublisher(
                            (_, actual) -> actual.currentContext().hasKey(TransactionContext.class)
                                    ? new MarkingSubscriber(actual) : actual));
            Schedulers.onScheduleHook(key, (task) -> {
                if (!OPEN.isBound()) {
                    return task;
                }
                ScopedValue.Carrier inherited = ScopedValue.where(OPEN, OPEN.get());
                return () -> inherited.run(task);
            });
        }

        @Override
        public Context currentContext() {
            return this.actual.currentContext();
        }

        @Override
        public void onSubscribe(Subscription upstream) {
            this.subscription = upstream;
            this.mark.run(() -> this.actual.onSubscribe(this));
        }

        @Override
        public void onNext(Object value) {
            this.mark.run(() -> this.actual.onNext(value));
        }

        @Override
        public void onError(Throwable failure) {
            this.mark.run(() -> this.actual.onError(failure));
        }

        @Override
        public void onComplete() {
            this.mark.run(this.actual::onComplete);
        }

        @Override
        public void request(long count) {
            this.mark.run(() -> this.subscription.request(count));
        }

        @Override
        public void cancel() {
            this.subscription.cancel();
        }

        /**
         * Declines fusion, which would run operators outside these methods. The queue is
         * therefore always empty.
         */
        @Override
        public int requestFusion(int mode) {
            return Fuseable.NONE;
        }

        @Override
        public @Nullable Object poll() {
            return null;
        }

        @Override
        public int size() {
            return 0;
        }

        @Override
        public boolean isEmpty() {
            return true;
        }

        @Override
        public void clear() {
        }

    }

}
