package io.processhub.internal.mailbox;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.Role;
import io.processhub.internal.runtime.EventLoops;
import io.processhub.internal.runtime.Scheduler;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.transaction.UnitOfWork;
import io.processhub.internal.type.ChildClient;
import io.processhub.internal.type.ChildMethods;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.util.Assert;

/**
 * Creates the proxies of {@link ChildContext#self}, and passes their invocations to the
 * mailbox of one instance. Thread-safe.
 */
public final class Callbacks {

    private final MailboxOwner owner;

    private final Object bean;

    private final ChildMethods methods;

    private final Duration grace;

    private final Consumer<Throwable> onFailure;

    private final Set<Callback> awaited = ConcurrentHashMap.newKeySet(1);

    private final AtomicBoolean checking = new AtomicBoolean();

    private volatile ChildMailbox mailbox;

    /** Why a callback has not taken effect. No later one may run. */
    private volatile @Nullable Throwable failure;

    /**
     * Create the callbacks of an instance.
     * @param grace how long the instance has to end
     * @param onFailure fails the instance, and closes its mailbox
     */
    public Callbacks(MailboxOwner owner, ChildMailbox mailbox, Object bean, ChildMethods methods, Duration grace,
            Consumer<Throwable> onFailure) {
        this.owner = owner;
        this.mailbox = mailbox;
        this.bean = bean;
        this.methods = methods;
        this.grace = grace;
        this.onFailure = onFailure;
    }

    ChildKey key() {
        return this.owner.gate().child().key();
    }

    public <T> T proxy(Class<T> api) {
        Assert.isTrue(api.isInterface() && api.isInstance(this.bean), () -> "self: " + api.getName()
                + " (expected: an interface that " + AopUtils.getTargetClass(this.bean).getName() + " implements)");
        for (Method method : api.getMethods()) {
            boolean escapes = KotlinDetector.isSuspendingFunction(method)
                    || ChildMethods.isAsync(method) && !returnsStage(method);
            Assert.isTrue(!escapes || !this.methods.isImplementedByChild(method), () -> "The callback " + method
                    + " would continue outside the child. Return a value, void or a CompletionStage.");
        }
        this.mailbox.openForCallbacks(this.bean, this.methods);
        return api.cast(Proxy.newProxyInstance(api.getClassLoader(), new Class<?>[] { api }, this::invoke));
    }

    static boolean returnsStage(Method method) {
        return method.getReturnType() == CompletionStage.class || method.getReturnType() == CompletableFuture.class;
    }

    private @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] given) throws Throwable {
        @Nullable Object[] args = (given != null) ? given : new Object[0];
        if (method.getDeclaringClass() == Object.class) {
            return ChildClient.invokeObjectMethod(proxy, method, args, "Callbacks", key());
        }
        if (!this.methods.isImplementedByChild(method)) {
            // On the bean, it would invoke the other methods without their advice.
            return ChildClient.runDefaultLocally(proxy, method, args);
        }
        Callback callback = new Callback(this, method, args, new CompletableFuture<>(), new CompletableFuture<>());
        UnitOfWork unit = returnsStage(method) ? null : UnitOfWork.current();
        if (this.failure != null || this.mailbox.isClosed()) {
            callback.reject("the instance is stopping");
        }
        else if (this.owner.context().role() != Role.ACTIVE) {
            callback.reject("this replica is a standby. Call awaitActiveRole before connecting");
        }
        else if (unit != null && unit.child() == this.owner.gate().child()) {
            return runWithin(unit, method, args);
        }
        else if (!this.mailbox.offer(List.of(callback))) {
            callback.reject("the instance is stopping");
        }
        // The client's continuation may call back, so it must not occupy the mailbox.
        return returnsStage(method) ? callback.result().whenCompleteAsync((_, _) -> {
        }, Threads.virtual("processhub-answer")::start) : await(callback);
    }

    /** The thread holds the mailbox or the state, so it cannot wait for its turn. */
    private @Nullable Object runWithin(UnitOfWork unit, Method method, @Nullable Object[] args) throws Throwable {
        unit.ended().thenAccept((committed) -> {
            if (!committed) {
                failed(new IllegalStateException("The work that included the callback " + method.getName()
                        + " was rolled back or not confirmed"));
            }
        });
        try {
            return unit.attempts().include(() -> AopUtils.invokeJoinpointUsingReflection(this.bean, method, args));
        }
        catch (Throwable ex) {
            failed(ex);
            throw ex;
        }
    }

    /** Wait even if interrupted, because the callback would still run. */
    private @Nullable Object await(Callback callback) throws Throwable {
        EventLoops.warnIfBlocked(callback.target().getDeclaringClass(), callback.method());
        this.awaited.add(callback);
        scheduleCheck(false);
        try {
            return callback.result().join();
        }
        catch (CompletionException ex) {
            throw ex.getCause();
        }
        finally {
            this.awaited.remove(callback);
        }
    }

    /**
     * A closing client may await its thread, which therefore waits for a running callback
     * only for a part of the grace period. A timer for each callback would be slow.
     */
    private void scheduleCheck(boolean stopping) {
        if (!this.awaited.isEmpty() && this.checking.compareAndSet(false, true)) {
            Scheduler.SHARED.after(this.grace.dividedBy(3), () -> {
                if (stopping && this.mailbox.isClosed()) {
                    this.awaited.forEach((running) -> running.fail(Reason.CHILD_STOPPED,
                            "the instance is stopping, and the callback may still commit"));
                }
                this.checking.set(false);
                scheduleCheck(this.mailbox.isClosed());
            });
        }
    }

    void failed(Throwable cause) {
        this.failure = (this.failure != null) ? this.failure : cause;
        if (!this.mailbox.isClosed()) {
            this.onFailure.accept(this.failure);
        }
    }

    /** Continue after a failed move, unless the client has lost a callback to it. */
    public void resume(ChildMailbox next) {
        this.mailbox = next;
        Throwable cause = this.failure;
        if (cause != null) {
            failed(cause);
        }
    }

}
