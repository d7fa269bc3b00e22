package io.processhub.internal.child;

import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.processhub.ChildCallException.Reason;
import io.processhub.internal.type.ChildMethods;
import io.processhub.internal.type.ReactiveReturnAdapter;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Invokes calls on an incarnation's bean and tracks its pending asynchronous replies.
 * This class is thread-safe, and holds no lock while it invokes the bean or a callback.
 */
final class Callee {

    private final Object bean;

    private final ChildMethods methods;

    private final Consumer<byte[]> merging;

    private final BooleanSupplier stopped;

    private final Runnable onPendingReply;

    /** Calls whose methods returned a future that has not completed yet. */
    private final Map<Object, IncomingCall> pendingReplies = new LinkedHashMap<>();

    /**
     * Create an instance for the given bean.
     * @param merging merges a serialized state into the bean's state
     * @param stopped whether an interrupt means that the child has to stop
     * @param onPendingReply called when a method has returned a future
     */
    Callee(Object bean, ChildMethods methods, Consumer<byte[]> merging, BooleanSupplier stopped,
            Runnable onPendingReply) {
        this.onPendingReply = onPendingReply;
        this.bean = bean;
        this.methods = methods;
        this.merging = merging;
        this.stopped = stopped;
    }

    /** Return whether the bean accepts concurrent calls. */
    boolean isConcurrent() {
        return this.methods.isConcurrent();
    }

    /**
     * Execute a call and report its result to the caller.
     * @return the exception that was thrown, or {@code null} if there was none
     */
    @Nullable Throwable execute(IncomingCall call) {
        if (call.replies() instanceof LocalTask task) {
            return task.run(call.key(), this.bean);
        }
        ChildMethods.Target target = this.methods.find(call.method());
        boolean merges = call.method().equals(ChildMethods.MERGE);
        if (target == null && !merges) {
            call.fail(Reason.NOT_SUPPORTED, this.methods.missing(call.method()));
            return null;
        }
        try {
            Object reply = (target != null) ? target.call(this.bean, call.args().values(target.types())) : merge(call);
            Type declared = (target != null) ? target.reply() : void.class;
            CompletionStage<?> stage = ReactiveReturnAdapter.future(reply, call.timeLeft());
            if (stage != null) {
                awaitReply(call, stage, declared);
            }
            else {
                call.succeed(reply, declared);
            }
            return null;
        }
        catch (JacksonException ex) {
            call.fail(Reason.NOT_SERIALIZABLE,
                    "the arguments do not match the method's parameters: " + ex.getOriginalMessage());
            return ex;
        }
        catch (Throwable ex) {
            failed(call, ex);
            return ex;
        }
        finally {
            Thread.interrupted();
        }
    }

    private @Nullable Object merge(IncomingCall call) {
        if (call.args().values(new Type[] { byte[].class })[0] instanceof byte[] theirs) {
            this.merging.accept(theirs);
        }
        return null;
    }

    private void failed(IncomingCall call, Throwable thrown) {
        if (thrown instanceof InterruptedException && this.stopped.getAsBoolean()) {
            call.fail(Reason.CHILD_STOPPED, "the call was interrupted because the child was stopped");
        }
        else {
            call.threw(thrown);
        }
    }

    private void awaitReply(IncomingCall call, CompletionStage<?> stage, Type declared) {
        // The child may retain its future indefinitely. Capture a token instead of the
        // call, so that the future does not retain the arguments.
        Object token = new Object();
        synchronized (this) {
            this.pendingReplies.put(token, call);
        }
        stage.whenComplete((reply, failure) -> {
            IncomingCall open = removePendingReply(token);
            if (open == null) {
                return;
            }
            if (failure == null) {
                open.succeed(reply, declared);
            }
            else {
                Throwable cause = failure.getCause();
                open.threw((failure instanceof CompletionException && cause != null) ? cause : failure);
            }
        });
        this.onPendingReply.run();
    }

    private synchronized @Nullable IncomingCall removePendingReply(Object token) {
        return this.pendingReplies.remove(token);
    }

    /**
     * Drop pending replies whose callers have timed out, and return whether any remain.
     */
    synchronized boolean dropExpiredReplies() {
        this.pendingReplies.values().removeIf(IncomingCall::isExpired);
        return !this.pendingReplies.isEmpty();
    }

    /** Fail all calls with a pending reply, because the child has stopped. */
    void failPendingReplies() {
        List<IncomingCall> broken;
        synchronized (this) {
            broken = List.copyOf(this.pendingReplies.values());
            this.pendingReplies.clear();
        }
        broken
            .forEach((call) -> call.fail(Reason.CHILD_STOPPED, "the child was stopped before its reply was complete"));
    }

}
