package io.processhub.internal.execution.mailbox;

import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

import io.processhub.ChildCallException;
import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.ChildPausedException;
import io.processhub.IdempotencyConflictException;
import io.processhub.MemberId;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.execution.type.ArgsError;
import io.processhub.internal.execution.type.DeclaredExceptions;
import io.processhub.internal.support.json.SharedValues;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * A call in flight, together with the future that its caller holds. The caller's
 * completion callbacks run on a virtual thread.
 */
public final class OutgoingCall {

    private final ChildKey key;

    private final String method;

    private final IncomingArguments args;

    private final Type replyType;

    private List<Class<?>> exceptions = List.of();

    private volatile long deadline;

    private final Executor executor;

    private final AtomicReference<@Nullable Runnable> onEnd = new AtomicReference<>();

    /** Set before the future completes, which happens on another thread. */
    private final AtomicBoolean hasResult = new AtomicBoolean();

    private Map<String, String> context;

    private CompletableFuture<@Nullable Object> future = new ReplyFuture();

    /**
     * Create a call that has not been sent yet.
     * @param deadline the {@link Time#nanos()} at which the call times out
     * @param context the entries to propagate, see {@link ChildObserver.ObservedCall}
     */
    public OutgoingCall(ChildKey key, String method, IncomingArguments args, Type replyType, long deadline,
            Executor executor, Map<String, String> context) {
        this.context = context;
        this.key = key;
        this.method = method;
        this.args = args;
        this.replyType = replyType;
        this.deadline = deadline;
        this.executor = executor;
    }

    /**
     * Include this call in deadlock detection if a child is making it. Must be invoked
     * before the call or its future is visible to other threads.
     */
    public void trackIfMadeByChild(CallDependency.Transport transport) {
        if (ChildIdentity.current() != null) {
            CallDependency dependency = new CallDependency(this, transport);
            this.future = dependency.future();
            this.context = dependency.tag(this.context);
        }
    }

    /**
     * Fail this call unless it has a result, and let it expire so that it is neither sent
     * nor executed.
     */
    void withdraw(Reason reason, String text) {
        if (this.hasResult.compareAndSet(false, true)) {
            this.deadline = Time.nanos();
            deliver(CallResult.Failed.of(reason, text));
        }
    }

    /** Estimate how many bytes this call occupies while it waits. */
    public long size() {
        return this.args.size();
    }

    /**
     * Declare the exception types that the caller receives unwrapped if the child throws
     * them. Must be called before the call is sent.
     */
    public void expect(List<Class<?>> exceptions) {
        if (!exceptions.isEmpty()) {
            this.exceptions = exceptions;
            this.context = new HashMap<>(this.context);
            this.context.put(DeclaredExceptions.CONTEXT_ENTRY, "");
        }
    }

    public ChildKey key() {
        return this.key;
    }

    public CompletableFuture<@Nullable Object> future() {
        return this.future;
    }

    /** Return the length of the JSON arguments, or 0 if they have not been serialized. */
    public int length() {
        return (this.args instanceof IncomingArguments.Serialized written) ? written.text().length() : 0;
    }

    public String method() {
        return this.method;
    }

    public long deadline() {
        return this.deadline;
    }

    public long nanosLeft() {
        return this.deadline - Time.nanos();
    }

    public boolean isExpired(long now) {
        return now - this.deadline >= 0;
    }

    public CallMessage.Call toMessage(long number, long now) {
        return new CallMessage.Call(number, this.method, this.args.text(), (this.deadline - now) / 1_000_000,
                this.context);
    }

    public IncomingCall toLocal(MemberId caller, long number, long round, CallReplies replies) {
        return new IncomingCall(caller, this.key, number, round, this.method, this.args, this.deadline, replies,
                this.context);
    }

    /** Register an action to run once, before the caller receives the result. */
    public void onEnd(Runnable action) {
        this.onEnd.set(action);
    }

    private void runEndAction() {
        Runnable action = this.onEnd.getAndSet(null);
        if (action != null) {
            action.run();
        }
    }

    public void failAsPaused() {
        runEndAction();
        this.executor.execute(() -> this.future.completeExceptionally(new ChildPausedException(this.key)));
    }

    /** Pass a result to the caller, unless the call already has one. */
    public void complete(CallResult outcome) {
        if (this.hasResult.compareAndSet(false, true)) {
            deliver(outcome);
        }
        else {
            // A call can be withdrawn before its end action is registered.
            runEndAction();
        }
    }

    private void deliver(CallResult outcome) {
        runEndAction();
        Runnable completion = () -> {
            try {
                this.future.complete(value(outcome));
            }
            catch (Throwable ex) {
                this.future.completeExceptionally(ex);
            }
        };
        if (this.future instanceof ReplyFuture reply) {
            reply.deliver(completion, this.executor);
        }
        else {
            this.executor.execute(completion);
        }
    }

    /** End the observation of a call when its future completes. */
    public static void observe(CompletableFuture<@Nullable Object> future, ChildObserver.EndCallback ending) {
        if (future instanceof ReplyFuture reply) {
            reply.observe(ending::end);
        }
        else {
            future.whenComplete((_, failure) -> ending.end(failure));
        }
    }

    /**
     * Fail a call whose future its caller does not have yet, so that no other thread is
     * needed.
     */
    public void reject(String text) {
        this.future.completeExceptionally(exception(CallResult.Failed.of(Reason.OVERLOADED, text).failure()));
    }

    public void fail(Reason reason, String text) {
        complete(CallResult.Failed.of(reason, text));
    }

    /**
     * Fail the call without using the executor, which is unavailable after the hub has
     * stopped.
     */
    public void end(RuntimeException reason) {
        Threads.virtual("processhub-answer").start(() -> this.future.completeExceptionally(reason));
    }

    /** Fail a call that had already been sent when this member's hub stopped. */
    public void abandon() {
        end(new ChildCallException(this.key, Reason.MEMBER_GONE,
                "child '" + this.key
                        + "': the hub on the caller's member stopped; the call may or may not have been executed",
                null, false, isKeyed()));
    }

    private @Nullable Object value(CallResult outcome) throws Throwable {
        return switch (outcome) {
            case CallResult.Shared shared when SharedValues.isReadAs(this.replyType, shared.value()) -> shared.value();
            case CallResult.Shared shared -> value(CallResult.written(shared.value(), Object.class, this.args.json()));
            case CallResult.Serialized written -> read(written.json());
            case CallResult.Failed failed -> throw exception(failed.failure());
        };
    }

    private boolean isKeyed() {
        return IdempotencyKey.read(this.context) != null;
    }

    private Throwable exception(CallMessage.Failure failure) {
        if (failure.reason() == Reason.NOT_SUPPORTED
                && IdempotencyConflictException.class.getName().equals(failure.thrown())) {
            return new IdempotencyConflictException(this.key);
        }
        Throwable declared = (failure.thrown() != null && failure.exception() != null)
                ? DeclaredExceptions.read(failure.thrown(), failure.exception(), this.exceptions, this.args.json())
                : null;
        ChildCallException described = new ChildCallException(this.key, failure.reason(),
                "child '" + this.key + "': " + failure.text(), failure.thrown(), failure.notExecuted(), isKeyed());
        if (declared != null && failure.afterCommit()) {
            declared.addSuppressed(described);
        }
        return (declared != null) ? declared : described;
    }

    private @Nullable Object read(String json) {
        try {
            return this.args.json().readReply(json, this.replyType);
        }
        catch (JacksonException ex) {
            throw new ChildCallException(this.key, Reason.NOT_SERIALIZABLE,
                    "child '" + this.key + "': the call was executed, but the reply "
                            + ArgsError.shortened(json.strip()) + " cannot be read as " + this.replyType.getTypeName()
                            + ": " + ex.getOriginalMessage(),
                    null, false, isKeyed());
        }
    }

}
