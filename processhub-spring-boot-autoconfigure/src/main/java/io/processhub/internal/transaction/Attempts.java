package io.processhub.internal.transaction;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.ChildStateException;
import io.processhub.internal.type.ChildMethods;
import io.processhub.internal.type.ReactiveReturnAdapter;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/**
 * The invocations of one call's method behind Spring's advice, which may repeat, skip or
 * detach them. Used by the call's thread.
 */
public final class Attempts {

    private static final MethodInterceptor OUTERMOST = (invocation) -> {
        UnitOfWork unit = enteringUnit();
        if (unit != null) {
            unit.attempts().advised = true;
        }
        return invocation.proceed();
    };

    private static final MethodInterceptor INNERMOST = (invocation) -> {
        UnitOfWork unit = enteringUnit();
        return (unit != null) ? unit.attempts().attempt(unit, invocation) : invocation.proceed();
    };

    private Function<@Nullable Object, byte @Nullable []> replies = (_) -> null;

    private boolean advised;

    private boolean running;

    private @Nullable Method last;

    /** Observe the attempts of a bean's methods, if the bean is a proxy. */
    public static void observe(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        if (!(bean instanceof Advised proxy) || proxy.isFrozen()) {
            return;
        }
        for (Advisor advisor : proxy.getAdvisors()) {
            if (advisor instanceof AsyncAnnotationAdvisor async
                    && async.getAdvice() instanceof MethodInterceptor detach) {
                // A call already has a thread of its own, and must not commit before its
                // work is done.
                proxy.replaceAdvisor(async, new DefaultPointcutAdvisor(async.getPointcut(),
                        (MethodInterceptor) (call) -> (enteringUnit() instanceof UnitOfWork unit && unit.isFenced())
                                ? call.proceed() : detach.invoke(call)));
            }
        }
        proxy.addAdvice(0, OUTERMOST);
        if (target instanceof Advised inner && !inner.isFrozen()) {
            observe(inner);
        }
        else {
            proxy.addAdvice(INNERMOST);
        }
    }

    /**
     * Return the current call, unless its method is running and has invoked a proxy
     * itself.
     */
    private static @Nullable UnitOfWork enteringUnit() {
        UnitOfWork unit = UnitOfWork.current();
        return (unit != null && unit.isCall() && !unit.attempts().running) ? unit : null;
    }

    /** Store the method's result in the method's own transaction. */
    public void encodeRepliesWith(Function<@Nullable Object, byte @Nullable []> encoder) {
        this.replies = encoder;
    }

    /** Return whether advice has kept the method from running on the call's thread. */
    public boolean wasSkipped() {
        return this.advised && this.last == null;
    }

    private @Nullable Object attempt(UnitOfWork unit, MethodInvocation invocation) throws Throwable {
        boolean transactional = unit.transaction().isInScope();
        if (invocation.getMethod().equals(this.last)) {
            requireRepeatable(unit);
        }
        this.last = invocation.getMethod();
        unit.savepoint(this);
        this.running = true;
        boolean failed = true;
        try {
            Object result = invocation.proceed();
            Future<?> done = (result instanceof Future<?> future && future.isDone()) ? future : null;
            if (done != null && done.state() != Future.State.SUCCESS) {
                return result;
            }
            if (transactional) {
                boolean complete = done != null || result == null || !ChildMethods.isAsync(result.getClass());
                unit.transaction()
                    .returned(complete ? this.replies.apply((done != null) ? done.resultNow() : result) : null,
                            complete);
            }
            failed = false;
            return unit.isFenced()
                    ? ReactiveReturnAdapter.aroundSubscription(result, (work) -> subscribe(unit.child(), work))
                    : result;
        }
        finally {
            this.running = false;
            if (failed) {
                unit.rollBackTo(this);
            }
            if (failed && transactional) {
                TransactionParticipant.innermost().rollBackOnly();
            }
        }
    }

    private static void requireRepeatable(UnitOfWork unit) {
        if (unit.isFenced() && unit.transaction().progress() == CallTransaction.Progress.COMPLETE) {
            throw new ChildStateException(unit.child().key(),
                    "the method is not retried, because an earlier attempt has been committed.", null);
        }
        if (unit.transaction().isInScope() && TransactionParticipant.innermost().isRollbackOnly()) {
            throw new ChildStateException(unit.child().key(),
                    "the method cannot be retried within the transaction of a failed attempt. Order the retry advice before the transaction advice.",
                    null);
        }
    }

    /**
     * Retry advice subscribes to a publisher again, so each subscription is an attempt.
     */
    private static CompletableFuture<?> subscribe(StateBinding child, Supplier<CompletableFuture<?>> work) {
        return UnitOfWork.within(child, (unit) -> {
            unit.savepoint(work);
            CompletableFuture<?> result = work.get();
            if (result.isCompletedExceptionally()) {
                unit.rollBackTo(work);
            }
            unit.flush();
            return result;
        });
    }

}
