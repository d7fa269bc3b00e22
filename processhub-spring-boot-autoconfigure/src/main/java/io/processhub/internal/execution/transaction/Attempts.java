package io.processhub.internal.execution.transaction;

import java.lang.ScopedValue.CallableOp;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.ChildStateException;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.Coroutines;
import io.processhub.internal.execution.type.ReactiveReturnAdapter;
import io.processhub.internal.support.context.BackgroundScope;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;

/**
 * The invocations of one call's method behind Spring's advice, which may repeat, skip or
 * detach them. Used by the call's thread.
 */
public final class Attempts {

    private static final MethodInterceptor OUTERMOST = (invocation) -> {
        UnitOfWork unit = enteringUnit();
        return (unit != null) ? unit.attempts().aroundAdvice(unit, invocation) : invocation.proceed();
    };

    private static final MethodInterceptor INNERMOST = (invocation) -> {
        UnitOfWork unit = enteringUnit();
        if (unit == null && invocation instanceof ProxyMethodInvocation shared
                && shared.getUserAttribute(Attempts.class.getName()) instanceof Attempts origin) {
            origin.moved = true;
        }
        UnitOfWork current = CurrentWork.unit();
        if (current != null && current.attempts().including) {
            // Spring would commit a callback's own transaction after a checked exception.
            return current.attempts().include(invocation::proceed);
        }
        return (unit != null) ? unit.attempts().attempt(unit, invocation) : invocation.proceed();
    };

    private static final Advisor FIRST = new DefaultPointcutAdvisor(OUTERMOST);

    private static final Advisor LAST = new DefaultPointcutAdvisor(Coroutines.onCallThread(INNERMOST));

    private Function<@Nullable Object, byte @Nullable []> replies = (_) -> null;

    private @Nullable BackgroundScope background;

    private boolean advised;

    private boolean running;

    /** Whether advice has run the method on another thread. */
    private volatile boolean moved;

    private @Nullable Method last;

    private @Nullable Throwable lastFailure;

    private boolean including;

    private @Nullable Throwable failedCallback;

    /** Observe the attempts of a bean's methods, if the bean is a proxy. */
    public static void observe(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        if (!(bean instanceof Advised proxy) || proxy.isFrozen()) {
            return;
        }
        proxy.addAdvisor(0, FIRST);
        if (target instanceof Advised inner && !inner.isFrozen()) {
            observe(inner);
        }
        else {
            proxy.addAdvisor(LAST);
        }
    }

    /**
     * Return the current call, unless its method is running and has invoked a proxy
     * itself.
     */
    private static @Nullable UnitOfWork enteringUnit() {
        UnitOfWork unit = CurrentWork.unit();
        return (unit != null && unit.isCall() && !unit.attempts().running && !unit.attempts().including) ? unit : null;
    }

    @Nullable Object include(CallableOp<@Nullable Object, Throwable> callback) throws Throwable {
        boolean before = this.including;
        this.including = true;
        try {
            return callback.call();
        }
        catch (Throwable ex) {
            this.failedCallback = ex;
            throw ex;
        }
        finally {
            this.including = before;
        }
    }

    @Nullable Throwable failedCallback() {
        return this.failedCallback;
    }

    /** Serialize the method's result within the method's own transaction. */
    public void encodeRepliesWith(Function<@Nullable Object, byte @Nullable []> encoder) {
        this.replies = encoder;
    }

    /** Return whether advice has kept the method from running on the call's thread. */
    public boolean wasSkipped() {
        return this.advised && this.last == null;
    }

    /** Set the scope that limits the connections of the method, if there is one. */
    public void runsIn(@Nullable BackgroundScope scope) {
        this.background = scope;
    }

    @Nullable BackgroundScope background() {
        return this.background;
    }

    /**
     * Throw the denial of a connection if it has kept the method from beginning, whatever
     * advice has made of it.
     */
    private void requireNotDeferred() throws Exception {
        Exception denial = (this.background != null) ? this.background.denial() : null;
        if (denial != null && wasSkipped()) {
            throw denial;
        }
    }

    private @Nullable Object aroundAdvice(UnitOfWork unit, MethodInvocation invocation) throws Throwable {
        CallTransaction call = unit.transaction();
        this.advised = true;
        if (call.trigger() != null && invocation instanceof ProxyMethodInvocation shared) {
            shared.setUserAttribute(Attempts.class.getName(), this);
        }
        call.setInAdvice(true);
        try {
            Object result = invocation.proceed();
            requireNotDeferred();
            requireCompleted(unit);
            return result;
        }
        catch (Throwable ex) {
            requireNotDeferred();
            if (this.moved && call.progress() == CallTransaction.Progress.NONE
                    && !(call.trigger() instanceof CallTransaction.Trigger.Alarm)) {
                // Each step on the other thread has committed at once.
                unit.suspend();
                call.committedElsewhere();
            }
            throw ex;
        }
        finally {
            call.setInAdvice(false);
        }
    }

    /**
     * A message or alarm has no caller that could act on a fallback result, so it fails
     * unless the fallback has changed the child.
     */
    private void requireCompleted(UnitOfWork unit) throws Throwable {
        CallTransaction call = unit.transaction();
        if ((this.lastFailure != null || call.isReturnUndone()) && call.trigger() != null
                && !(call.trigger() instanceof CallTransaction.Trigger.Key)) {
            unit.flush();
            if (!call.hasChanges()) {
                throw (this.lastFailure != null) ? this.lastFailure
                        : new IllegalStateException("The method has returned, but its transaction was rolled back.");
            }
        }
    }

    private @Nullable Object attempt(UnitOfWork unit, MethodInvocation invocation) throws Throwable {
        boolean transactional = unit.transaction().isInScope();
        if (invocation.getMethod().equals(this.last)) {
            requireRepeatable(unit);
        }
        this.last = invocation.getMethod();
        unit.savepoint(this);
        this.running = true;
        this.lastFailure = null;
        unit.transaction().setInAdvice(false);
        boolean failed = true;
        try {
            Object result = invocation.proceed();
            // The result of completedStage() supports no method of Future.
            Object readable = (result instanceof CompletableFuture<?> stage) ? stage.toCompletableFuture() : result;
            Future<?> done = (readable instanceof Future<?> future && future.isDone()) ? future : null;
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
        catch (Throwable ex) {
            this.lastFailure = ex;
            throw ex;
        }
        finally {
            this.running = false;
            unit.transaction().setInAdvice(true);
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
        return CurrentWork.within(child, (unit) -> {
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
