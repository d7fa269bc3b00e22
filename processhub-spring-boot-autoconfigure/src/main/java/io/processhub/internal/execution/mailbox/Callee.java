package io.processhub.internal.execution.mailbox;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildStateException;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.support.context.BackgroundScope;
import io.processhub.internal.support.size.LazyCollections;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * An incarnation's bean, with its pending asynchronous replies and its deferred tasks.
 * This class is thread-safe, and holds no lock while it invokes the bean or a callback.
 */
public final class Callee {

    private final Object bean;

    private final ChildMethods methods;

    private final MailboxOwner owner;

    private final ChildMailbox mailbox;

    /** Calls whose methods returned a future that has not completed yet. */
    private Map<Object, MailboxWork> pendingReplies = Collections.emptyMap();

    /**
     * The pending replies whose futures have completed, so that a stop must not fail
     * them.
     */
    private Set<Object> completing = Collections.emptySet();

    private volatile @Nullable DeferredTasks deferred;

    Callee(Object bean, ChildMethods methods, MailboxOwner owner, ChildMailbox mailbox) {
        this.bean = bean;
        this.methods = methods;
        this.owner = owner;
        this.mailbox = mailbox;
    }

    /** Begin what a queued call will need, without blocking. */
    void prepare(MailboxWork work) {
        if (work instanceof IncomingCall call) {
            this.owner.gate().prefetchKey(call, this.methods);
        }
    }

    /** Return whether the bean accepts concurrent calls. */
    boolean isConcurrent() {
        return this.methods.isConcurrent();
    }

    Object bean() {
        return this.bean;
    }

    ChildMethods methods() {
        return this.methods;
    }

    MailboxOwner owner() {
        return this.owner;
    }

    ChildMailbox mailbox() {
        return this.mailbox;
    }

    /** Run work through the chain on the current thread, and report its result. */
    void execute(MailboxWork work, ChildIdentity identity, RunningWork.Piece piece) {
        CodeOwner child = new CodeOwner(work.key(), this.owner.gate().child().child().type(), identity.monitor(),
                identity, this.owner.transactionOwner(), this.owner.context());
        identity.swapWork(piece.handle());
        MailboxExecution execution = switch (work) {
            case IncomingCall call -> new CallExecution(call, this, child, piece);
            case MessageAttempt attempt -> new MessageExecution(attempt, this, child, piece);
            case Callback callback -> new CallbackExecution(callback, this, child, piece);
            case LocalTask task -> new TaskExecution(task, this, child, piece);
        };
        // A schedule receives only operators' requests, and measures its runs itself.
        if (work.kind() == Kind.HUB_COMMAND || work.kind() == Kind.PASSIVATION
                || ScheduleKeys.isSchedule(work.key().value())) {
            execution.run();
        }
        else {
            identity.monitor().busy().measure(this.mailbox, execution::run);
        }
    }

    synchronized DeferredTasks deferredTasks() {
        this.deferred = Objects.requireNonNullElseGet(this.deferred, () -> new DeferredTasks(this.mailbox));
        return this.deferred;
    }

    boolean hasDeferredTasks() {
        DeferredTasks tasks = this.deferred;
        return tasks != null && !tasks.isEmpty();
    }

    /**
     * Queue a task behind those that wait for a connection, and return whether any do.
     */
    boolean queueBehindDeferred(LocalTask task) {
        DeferredTasks earlier = this.deferred;
        return earlier != null && !task.isRetried() && earlier.queueBehindOthers(task);
    }

    /** Restore the place of a deferred task in the queue for connections. */
    void restorePlace(LocalTask task, @Nullable BackgroundScope scope) {
        DeferredTasks earlier = this.deferred;
        if (earlier != null && scope != null) {
            earlier.restorePlace(task, scope);
        }
    }

    /**
     * Commit what the work has done so far, and the rest when its result is complete.
     * @param token represents the call, because the child may retain its future
     * indefinitely and that must not retain the arguments
     */
    void awaitReply(MailboxWork call, RunningWork.Piece token, CompletionStage<?> stage, CallOutcome outcome) {
        synchronized (this) {
            this.pendingReplies = LazyCollections.with(this.pendingReplies, token, call);
        }
        CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
        stage.whenComplete((reply, failure) -> {
            outcome.unit().completingOnThisThread();
            if (failure != null) {
                result.completeExceptionally(failure);
            }
            else {
                result.complete(reply);
            }
        });
        CallResult running = new CallResult.Shared(null);
        if (!result.isDone()
                && outcome.gate().release(running, outcome.unit()::suspend) instanceof CallResult.Failed unconfirmed) {
            removePendingReply(token);
            token.handle().fail();
            call.reply(unconfirmed);
            return;
        }
        token.continueElsewhere((call instanceof IncomingCall) ? call.deadline() : Time.nanos());
        long caller = Thread.currentThread().threadId();
        result.whenComplete((reply, failure) -> {
            outcome.unit().resultCompleted();
            UnitOfWork completing = (Thread.currentThread().threadId() != caller) ? CurrentWork.unit() : null;
            if (completing != null && completing.hasState()) {
                // The reply may show a change that the completing call has not committed
                // yet.
                completing.ended()
                    .thenAccept(
                            (committed) -> Threads.virtual("processhub-confirm")
                                .start(() -> fulfil(token, outcome, reply, (failure != null || committed) ? failure
                                        : new ChildStateException(completing.child().key(),
                                                "the call that completed this reply was rolled back or not confirmed",
                                                null))));
            }
            else if ((failure != null || outcome.mayWait()) && Thread.currentThread().threadId() != caller) {
                // Wait for the store on a new thread, because the thread that completed
                // the future might not be allowed to block.
                Threads.virtual("processhub-confirm").start(() -> fulfil(token, outcome, reply, failure));
            }
            else {
                fulfil(token, outcome, reply, failure);
            }
        });

        this.mailbox.monitor();
    }

    private void fulfil(RunningWork.Piece token, CallOutcome outcome, @Nullable Object reply,
            @Nullable Throwable failure) {
        try {
            sendReply(token, outcome, reply, failure);
        }
        finally {
            token.end();
        }
    }

    private void sendReply(RunningWork.Piece token, CallOutcome outcome, @Nullable Object reply,
            @Nullable Throwable failure) {
        Throwable cause = (failure instanceof CompletionException && failure.getCause() != null) ? failure.getCause()
                : failure;
        if (cause != null) {
            token.handle().fail();
        }
        if (beginCompletion(token) || outcome.mayWait() || CurrentWork.unit() != null) {
            try {
                if (cause == null) {
                    outcome.unit().flush();
                }
            }
            catch (ChildStateException ex) {
                cause = ex;
            }
            CallResult result = (cause == null) ? outcome.returned(reply) : outcome.threw(cause, "");
            if (result instanceof CallResult.Failed) {
                token.handle().fail();
            }
            MailboxWork open = removePendingReply(token);
            if (open != null) {
                open.reply(result);
            }
        }
    }

    private synchronized boolean beginCompletion(Object token) {
        boolean first = this.pendingReplies.containsKey(token) && !this.completing.contains(token);
        if (first) {
            this.completing = LazyCollections.with(this.completing, token);
        }
        return first;
    }

    synchronized boolean hasPromises() {
        return !this.pendingReplies.isEmpty();
    }

    private synchronized @Nullable MailboxWork removePendingReply(Object token) {
        this.completing = LazyCollections.without(this.completing, token);
        return this.pendingReplies.remove(token);
    }

    /**
     * Drop pending replies whose callers have timed out, and return whether any remain.
     */
    synchronized boolean dropExpiredReplies() {
        this.pendingReplies.values().removeIf(MailboxWork::isExpired);
        return !this.pendingReplies.isEmpty();
    }

    /** Fail all calls with a pending reply, because the child has stopped. */
    void failPendingReplies() {
        List<MailboxWork> broken;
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
