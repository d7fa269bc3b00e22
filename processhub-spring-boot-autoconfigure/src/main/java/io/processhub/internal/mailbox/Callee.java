package io.processhub.internal.mailbox;

import java.lang.annotation.Target;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.transaction.UnitOfWork;
import io.processhub.internal.type.ChildMethods;
import io.processhub.internal.type.DeclaredExceptions;
import io.processhub.internal.type.ReactiveReturnAdapter;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Invokes calls on an incarnation's bean and tracks its pending asynchronous replies.
 * This class is thread-safe, and holds no lock while it invokes the bean or a callback.
 */
public final class Callee {

    private final Object bean;

    private final ChildMethods methods;

    private final Operations operations;

    private final BooleanSupplier stopped;

    private final Runnable onPendingReply;

    /** Calls whose methods returned a future that has not completed yet. */
    private final Map<Object, IncomingCall> pendingReplies = new LinkedHashMap<>();

    /**
     * The pending replies whose futures have completed, so that a stop must not fail
     * them.
     */
    private final Set<Object> completing = new HashSet<>(0);

    /**
     * Create an instance for the given bean.
     * @param stopped whether the child has to stop, which distinguishes a stop from other
     * interrupts
     * @param onPendingReply called when a method has returned a future
     */
    Callee(Object bean, ChildMethods methods, Operations operations, BooleanSupplier stopped, Runnable onPendingReply) {
        this.onPendingReply = onPendingReply;
        this.bean = bean;
        this.methods = methods;
        this.operations = operations;
        this.stopped = stopped;
    }

    /**
     * The operations on the bean's state that calls need.
     *
     * @param gate delays each reply until the call's writes are confirmed
     * @param merge merges a serialized state into the bean's state
     * @param delete deletes the entity that the bean represents
     * @param deliver makes the child execute its stored messages
     * @param maintain executes and answers a request to repair or expire the entity
     */
    public record Operations(ReplyGate gate, Consumer<byte[]> merge, Runnable delete, Runnable deliver,
            Consumer<IncomingCall> maintain) {
    }

    /**
     * Converts the return value or exception of one call into a {@link CallResult}. It
     * holds no reference to the call's arguments, so that they can be garbage collected.
     */
    private record Outcome(ChildKey key, String method, ChildMethods.@Nullable Target target, ValueJson json,
            boolean expectsDeclared, CallTicket ticket) {

        CallResult returned(@Nullable Object value) {
            return finish(CallResult.of(value, (this.target != null) ? this.target.reply() : void.class, this.json));
        }

        CallResult threw(Throwable thrown) {
            // A business exception would make the caller believe that nothing has
            // changed.
            boolean committed = this.ticket.hasCommittedEarly();
            String declared = (this.target == null || committed) ? null
                    : DeclaredExceptions.write(thrown, DeclaredExceptions.of(this.target.method()), this.json);
            if (declared == null || !this.expectsDeclared) {
                CallFailures.log(this.key, this.method, thrown);
                this.ticket.recordError(this.method, thrown);
            }
            this.ticket.rollBack(declared != null);
            return finish(new CallResult.Failed(new CallMessage.Failure(Reason.CHILD_THREW,
                    (committed ? "the method lacks @Transactional, so its changes were already committed when it threw "
                            : "the call threw ") + FailureText.withCauses(thrown),
                    thrown.getClass().getName(), declared)));
        }

        /**
         * Wait until the store has confirmed the child's saved changes, and return the
         * result to send.
         */
        CallResult finish(CallResult result) {
            this.ticket.record(result, this.json);
            return this.ticket.release(result);
        }

    }

    /** Begin what a queued call will need, without blocking. */
    void prepare(IncomingCall call) {
        this.operations.gate().prefetchKey(call, this.methods);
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
            return run(task, call.key());
        }
        if (call.method().equals(ChildMethods.MAINTAIN)) {
            this.operations.maintain().accept(call);
            return null;
        }
        if (call.method().equals(ChildMethods.DELIVER)) {
            this.operations.gate().touch();
            this.operations.deliver().run();
            call.reply(new CallResult.Shared(null));
            return null;
        }
        ChildMethods.Target target = (call.replies() instanceof MessageAttempt) ? this.methods.findStored(call.method())
                : this.methods.find(call.method());
        if (target == null && !call.method().equals(ChildMethods.MERGE) && !call.method().equals(ChildMethods.DELETE)) {
            call.fail(Reason.NOT_SUPPORTED, this.methods.missing(call.method()));
            return null;
        }
        CallTicket ticket = this.operations.gate().admit(call, this.methods);
        if (ticket == null) {
            return null;
        }
        Outcome outcome = new Outcome(call.key(), call.method(), target, call.args().json(),
                call.context().containsKey(DeclaredExceptions.CONTEXT_ENTRY), ticket);
        Object reply;
        CompletionStage<?> stage;
        boolean invoked = false;
        try {
            if (target != null) {
                @Nullable Object[] args = call.args().values(target.types());
                ticket.begin(call, target, isConcurrent());
                invoked = true;
                reply = target.call(this.bean, args);
            }
            else {
                ticket.beginExclusively(call.method());
                reply = operate(call);
            }
            stage = ReactiveReturnAdapter.future(reply, call.timeLeft());
            ticket.returned();
        }
        catch (Throwable ex) {
            CallResult failure = failed(outcome, ex, invoked);
            if ((ex instanceof InterruptedException || ticket.isWriteFailure(ex))
                    && call.replies() instanceof MessageAttempt attempt) {
                // Count the attempt, because a message that always hangs must not stay
                // first in its inbox.
                attempt.end(MessageAttempt.Verdict.FAILED, FailureText.of(ex));
            }
            call.reply(failure);
            return ex;
        }
        finally {
            Thread.interrupted();
        }
        if (stage != null) {
            awaitReply(call, stage, outcome);
        }
        else {
            call.reply(outcome.returned(reply));
        }
        return null;
    }

    private @Nullable Throwable run(LocalTask task, ChildKey key) {
        CallTicket ticket = this.operations.gate().ticket();
        ticket.begin(task.operation(), isConcurrent());
        Throwable thrown = task.run(key, this.bean, ticket);
        if (thrown != null) {
            ticket.recordError(task.operation(), thrown);
        }
        try {
            ticket.confirm();
            return thrown;
        }
        catch (ChildStateException ex) {
            CallFailures.log(key, task.operation(), ex);
            return ex;
        }
        finally {
            task.executed().complete(true);
        }
    }

    private @Nullable Object operate(IncomingCall call) {
        if (call.method().equals(ChildMethods.DELETE)) {
            this.operations.delete().run();
        }
        else if (call.args().values(new Type[] { byte[].class })[0] instanceof byte[] theirs) {
            this.operations.merge().accept(theirs);
        }
        return null;
    }

    private CallResult failed(Outcome outcome, Throwable thrown, boolean invoked) {
        if (!invoked && thrown instanceof JacksonException ex) {
            return outcome.finish(CallResult.Failed.notExecuted(Reason.NOT_SERIALIZABLE,
                    "the arguments do not match the method's parameters: " + ex.getOriginalMessage()));
        }
        if (outcome.ticket().wasDeniedConnection(this.bean, thrown)) {
            CallFailures.log(outcome.key(), outcome.method(), thrown);
            outcome.ticket().rollBack(false);
            return outcome.finish(CallResult.Failed.of(Reason.OVERLOADED,
                    "the call was not executed: " + FailureText.withCauses(thrown)));
        }
        if (outcome.ticket().isWriteFailure(thrown)) {
            CallFailures.log(outcome.key(), outcome.method(), thrown);
            outcome.ticket().rollBack(false);
            return outcome.finish(CallResult.Failed.of(Reason.CHILD_STOPPED,
                    "the transaction was rolled back: " + thrown.getMessage()));
        }
        if (thrown instanceof InterruptedException && this.stopped.getAsBoolean()) {
            outcome.ticket().rollBack(false);
            return outcome.finish(CallResult.Failed.of(Reason.CHILD_STOPPED,
                    "the call was interrupted because the child was stopped"));
        }
        return outcome.threw(thrown);
    }

    private void awaitReply(IncomingCall call, CompletionStage<?> stage, Outcome outcome) {
        // The child may retain its future indefinitely. Capture a token instead of the
        // call, so that the future does not retain the arguments.
        Object token = new Object();
        synchronized (this) {
            this.pendingReplies.put(token, call);
        }
        CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
        stage.whenComplete((reply, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            }
            else {
                result.complete(reply);
            }
        });
        if (!result.isDone()) {
            outcome.ticket().suspend();
        }
        long caller = Thread.currentThread().threadId();
        result.whenComplete((reply, failure) -> {
            UnitOfWork completing = (Thread.currentThread().threadId() != caller) ? UnitOfWork.current() : null;
            if (completing != null && completing.hasState()) {
                // The reply may show a change that the completing call has not committed
                // yet.
                completing.afterEnd((problem) -> Threads.virtual("processhub-confirm")
                    .start(() -> fulfil(token, outcome, reply, (failure != null) ? failure : problem)));
            }
            else if ((failure != null || outcome.ticket().mayWait()) && Thread.currentThread().threadId() != caller) {
                // Wait for the store on a new thread, because the thread that completed
                // the future might not be allowed to block.
                Threads.virtual("processhub-confirm").start(() -> fulfil(token, outcome, reply, failure));
            }
            else {
                fulfil(token, outcome, reply, failure);
            }
        });

        this.onPendingReply.run();
    }

    private void fulfil(Object token, Outcome outcome, @Nullable Object reply, @Nullable Throwable failure) {
        Throwable cause = (failure instanceof CompletionException && failure.getCause() != null) ? failure.getCause()
                : failure;
        if (beginCompletion(token) || outcome.ticket().mayWait() || UnitOfWork.current() != null) {
            CallResult result = (cause == null) ? outcome.returned(reply) : outcome.threw(cause);
            IncomingCall open = removePendingReply(token);
            if (open != null) {
                open.reply(result);
            }
        }
    }

    private synchronized boolean beginCompletion(Object token) {
        return isPromised(token) && this.completing.add(token);
    }

    private synchronized boolean isPromised(Object token) {
        return this.pendingReplies.containsKey(token);
    }

    synchronized boolean hasPromises() {
        return !this.pendingReplies.isEmpty();
    }

    private synchronized @Nullable IncomingCall removePendingReply(Object token) {
        this.completing.remove(token);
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
            broken = this.pendingReplies.entrySet()
                .stream()
                .filter((reply) -> !this.completing.contains(reply.getKey()))
                .map(Map.Entry::getValue)
                .toList();
            this.pendingReplies.keySet().retainAll(this.completing);
        }
        broken
            .forEach((call) -> call.fail(Reason.CHILD_STOPPED, "the child was stopped before its reply was complete"));
    }

}
