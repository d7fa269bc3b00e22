package io.processhub.internal.execution.type;

import java.util.Objects;

import io.processhub.internal.support.context.CodeTimeout;
import io.processhub.internal.support.context.ThreadContext;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.reactor.MonoKt;
import kotlinx.coroutines.reactor.ReactorContext;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Supports advice that returns a {@code Mono} for a suspend function, and proceeds only
 * when that is subscribed to, as a reactive transaction does. Such advice may proceed on
 * any thread, and expects a {@code Mono} in turn. The function still runs to its end on
 * the call's thread, with the subscriber's context.
 * <p>
 * An instance belongs to one invocation. This class requires Kotlin and Reactor.
 */
final class DeferringAdvice {

    private static final String ATTRIBUTE = DeferringAdvice.class.getName();

    private static final String CONTEXT = ATTRIBUTE + ".context";

    private static final boolean HAS_TRANSACTIONS = ClassUtils
        .isPresent("org.springframework.transaction.TransactionExecution", DeferringAdvice.class.getClassLoader());

    private final Thread thread = Thread.currentThread();

    /** Whether the advice has returned, and the function is not running. */
    private volatile boolean deferred;

    private DeferringAdvice() {
    }

    /** Run all advice of an invocation, on the call's thread. */
    static @Nullable Object observe(MethodInvocation invocation) throws Throwable {
        DeferringAdvice advice = new DeferringAdvice();
        ((ProxyMethodInvocation) invocation).setUserAttribute(ATTRIBUTE, advice);
        Object result = invocation.proceed();
        advice.deferred = true;
        return (result instanceof Mono<?> mono) ? mono.onErrorMap(CheckedFailure.class, (ex) -> ex.failure) : result;
    }

    /** Return the {@link ReactorContext} of a deferred invocation. */
    static @Nullable Object contextOf(MethodInvocation invocation) {
        return ((ProxyMethodInvocation) invocation).getUserAttribute(CONTEXT);
    }

    /** Run an interceptor now, or return a {@code Mono} if the advice expects one. */
    static @Nullable Object proceed(MethodInvocation invocation, MethodInterceptor next) throws Throwable {
        if (!(invocation instanceof ProxyMethodInvocation shared
                && shared.getUserAttribute(ATTRIBUTE) instanceof DeferringAdvice advice && advice.deferred)) {
            return next.invoke(invocation);
        }
        if (Thread.currentThread().equals(advice.thread) && HAS_TRANSACTIONS
                && TransactionSynchronizationManager.isActualTransactionActive()) {
            // A JDBC transaction within the deferring advice ends when this method
            // returns.
            return Mono.justOrEmpty(advice.run(shared, next));
        }
        @Nullable Object[] args = invocation.getArguments();
        CoroutineContext eventLoop = ((Continuation<?>) Objects.requireNonNull(args[args.length - 1])).getContext();
        return MonoKt.<Object>mono(eventLoop.minusKey(Job.Key), (scope, _) -> {
            shared.setUserAttribute(CONTEXT, scope.getCoroutineContext().get(ReactorContext.Key));
            return advice.runInEventLoop(shared, next);
        });
    }

    private @Nullable Object runInEventLoop(ProxyMethodInvocation invocation, MethodInterceptor next) {
        try {
            return run(invocation, next);
        }
        catch (RuntimeException | Error ex) {
            throw ex;
        }
        catch (Throwable ex) {
            throw new CheckedFailure(ex);
        }
        finally {
            // An interrupt would end the event loop before the transaction has ended.
            Objects.requireNonNullElse(ThreadContext.current().timeout(), CodeTimeout.FIXED).extend();
            Thread.interrupted();
        }
    }

    private @Nullable Object run(ProxyMethodInvocation invocation, MethodInterceptor next) throws Throwable {
        this.deferred = false;
        try {
            return next.invoke(invocation.invocableClone());
        }
        finally {
            this.deferred = true;
        }
    }

    /**
     * Carries a checked exception through the advice. Spring would commit after one, even
     * after the {@link InterruptedException} of a timeout.
     */
    private static final class CheckedFailure extends RuntimeException {

        private final Throwable failure;

        CheckedFailure(Throwable failure) {
            super(failure);
            this.failure = failure;
        }

    }

}
