package io.processhub.internal.execution.mailbox;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.Role;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.execution.type.ChildClient;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.support.thread.EventLoops;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.util.Assert;

/**
 * Creates the proxies of {@link ChildContext#self}, and passes their invocations to the
 * mailbox of one instance. Thread-safe.
 */
public final class Callbacks {

    private static final String STOPPING = "the instance is stopping";

    private final MailboxOwner owner;

    private final Object bean;

    private final ChildMethods methods;

    private final Consumer<Throwable> onFailure;

    private final OpenCallbacks open = new OpenCallbacks();

    private final CallbackTimeouts timeouts;

    private volatile ChildMailbox mailbox;

    /** Why a callback has not taken effect. No later one may run. */
    private volatile @Nullable Throwable failure;

    /** The first failure of a callback that had been accepted. */
    private volatile @Nullable Throwable loss;

    private volatile boolean finished;

    /**
     * Create the callbacks of an instance.
     * @param grace how long the instance has to end
     * @param onFailure closes the mailbox, and fails the instance unless it is ending
     */
    public Callbacks(MailboxOwner owner, ChildMailbox mailbox, Object bean, ChildMethods methods, Duration grace,
            Consumer<Throwable> onFailure) {
        this.owner = owner;
        this.mailbox = mailbox;
        this.bean = bean;
        this.methods = methods;
        this.timeouts = new CallbackTimeouts(this, owner, grace);
        this.onFailure = onFailure;
    }

    ChildMailbox mailbox() {
        return this.mailbox;
    }

    OpenCallbacks open() {
        return this.open;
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
        UnitOfWork unit = CurrentWork.unit();
        boolean fromChild = unit != null && unit.child() == this.owner.gate().child();
        Callback callback = new Callback(this, method, args, fromChild);
        if (!this.mailbox.runsCallbacks()) {
            callback.reject(STOPPING);
        }
        else if (this.owner.context().role() != Role.ACTIVE) {
            callback.reject("this replica is a standby. Call awaitActiveRole before connecting");
        }
        else if (unit != null && fromChild && !returnsStage(method)) {
            return runWithin(unit, method, args);
        }
        else if (!accept(callback) || !this.mailbox.offer(callback)) {
            callback.reject(STOPPING);
        }
        // The client's continuation may call back, so it must not occupy the mailbox.
        return returnsStage(method) ? callback.result().whenCompleteAsync((_, _) -> {
        }, Threads.virtual("processhub-answer")::start) : await(callback);
    }

    private boolean accept(Callback callback) {
        if (this.failure != null) {
            return false;
        }
        this.open.add(callback);
        this.timeouts.schedule();
        if (this.open.tryAccept(callback)) {
            return true;
        }
        warnIfEventLoop(callback);
        return this.open.accept(callback);
    }

    private void warnIfEventLoop(Callback callback) {
        if (!this.open.isSealed()) {
            EventLoops.warnIfCallbackWaits(callback.target().getDeclaringClass(), callback.method());
        }
    }

    /** The thread holds the mailbox or the state, so it cannot wait for its turn. */
    private @Nullable Object runWithin(UnitOfWork unit, Method method, @Nullable Object[] args) throws Throwable {
        unit.ended().thenAccept((committed) -> {
            if (!committed) {
                failed(new IllegalStateException("The work that included the callback " + method.getName()
                        + " was rolled back or not confirmed"), true);
            }
        });
        try {
            return unit.include(() -> AopUtils.invokeJoinpointUsingReflection(this.bean, method, args));
        }
        catch (Throwable ex) {
            failed(ex, true);
            throw ex;
        }
    }

    /** Wait even if interrupted, because the callback would still run. */
    private @Nullable Object await(Callback callback) throws Throwable {
        warnIfEventLoop(callback);
        try {
            return callback.result().join();
        }
        catch (CompletionException ex) {
            throw ex.getCause();
        }
    }

    /**
     * Let no further callback run, because one has not taken effect.
     * @param accepted whether it had been accepted. If it only came too late, those that
     * were accepted before it still run.
     */
    void failed(Throwable cause, boolean accepted) {
        this.failure = (this.failure != null) ? this.failure : cause;
        this.loss = (this.loss != null || !accepted) ? this.loss : cause;
        boolean late = !accepted && this.open.isSealed() && this.mailbox.isClosed();
        this.open.setSealed(true);
        if (!late && this.mailbox.runsCallbacks()) {
            this.onFailure.accept(this.failure);
        }
    }

    /**
     * Accept no further callbacks, because the child has closed its client, and wait for
     * those that were accepted. The wait ends when the mailbox rejects callbacks, which
     * {@link CallbackTimeouts} ensures, and when the thread is interrupted.
     */
    public void finish() {
        this.finished = true;
        this.open.setSealed(true);
        try {
            this.open.awaitEmpty(this.mailbox::runsCallbacks);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    public boolean hasFinished() {
        return this.finished;
    }

    /**
     * Return why a callback that had been accepted has not taken effect, if one has not.
     */
    public @Nullable Throwable loss() {
        return this.loss;
    }

    /** Continue after a failed move, unless the client has lost a callback to it. */
    public void resume(ChildMailbox next) {
        this.mailbox = next;
        this.finished = false;
        this.open.setSealed(false);
        Throwable cause = this.failure;
        if (cause != null) {
            failed(cause, true);
        }
    }

}
