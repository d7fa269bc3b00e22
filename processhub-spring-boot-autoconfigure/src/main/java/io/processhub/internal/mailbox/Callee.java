package io.processhub.internal.mailbox;

import java.lang.annotation.Target;
import java.lang.reflect.Type;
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
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.protocol.LazyCollections;
import io.processhub.internal.runtime.BackgroundScope;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.time.Time;
import io.processhub.internal.transaction.StateBinding;
import io.processhub.internal.transaction.UnitOfWork;
import io.processhub.internal.type.ChildMethods;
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

    /**
     * Execute work and report its result.
     * @return the exception that was thrown, or {@code null} if there was none
     */
    @Nullable Throwable execute(MailboxWork work) {
        return switch (work) {
            case LocalTask task -> run(task);
            case MessageAttempt message -> invoke(message, this.methods.findStored(message.method()));
            case IncomingCall call -> execute(call, call.command());
        };
    }

    private @Nullable Throwable execute(IncomingCall call, @Nullable HubCommand command) {
        return switch (command) {
            case null -> invoke(call, this.methods.find(call.method()));
            case DELETE, MERGE -> invoke(call, null, command);
            case MAINTAIN -> {
                this.owner.maintain(call);
                yield null;
            }
            case ACTIVATE, DELIVER -> {
                if (command == HubCommand.DELIVER) {
                    this.owner.gate().touch();
                    this.owner.deliver();
                }
                call.reply(new CallResult.Shared(null));
                yield null;
            }
        };
    }

    private @Nullable Throwable invoke(Invocation call, ChildMethods.@Nullable Target target) {
        if (target == null) {
            call.fail(Reason.NOT_SUPPORTED, this.methods.missing(call.method()));
            return null;
        }
        return invoke(call, target, null);
    }

    /** Run a method of the bean, or else a command, as one unit of work. */
    private @Nullable Throwable invoke(Invocation call, ChildMethods.@Nullable Target target,
            @Nullable HubCommand command) {
        CallOutcome outcome = this.owner.gate().admit(call, this.methods, target);
        if (outcome == null) {
            return null;
        }
        UnitOfWork unit = outcome.unit();
        Object reply = null;
        CompletionStage<?> stage;
        boolean invoked = false;
        try {
            if (target != null) {
                @Nullable Object[] args = call.args().values(target.types());
                if (ChildMethods.isAsync(target.method())) {
                    unit.mayContinueElsewhere();
                }
                invoked = true;
                try (BackgroundScope _ = (call instanceof MessageAttempt) ? ChildIdentity.beginBackground(unit) : null) {
                    reply = target.call(this.bean, args);
                }
            }
            else if (command == HubCommand.DELETE) {
                unit.transaction().delete();
            }
            else if (call.args().values(new Type[] { byte[].class })[0] instanceof byte[] theirs) {
                this.owner.merge(theirs);
            }
            stage = ReactiveReturnAdapter.future(reply, call.timeLeft());
            unit.flush();
            if (outcome.message() != null && unit.attempts().wasSkipped()) {
                // The work may be running elsewhere, so it must be neither repeated nor
                // forgotten.
                unit.suspend();
                throw new IllegalStateException(
                        "Advice skipped the method or moved it to another thread, so the hub cannot tell whether its work has completed.");
            }
        }
        catch (Throwable ex) {
            unit.resultCompleted();
            CallResult failure = failed(outcome, ex, invoked);
            if (call instanceof MessageAttempt attempt && this.mailbox.isClosed() && this.owner.work().isMoving()) {
                // The interrupt of a move can surface as any exception.
                attempt.end(MessageAttempt.Verdict.INTERRUPTED, "");
            }
            if ((ex instanceof InterruptedException || unit.isWriteFailure(ex)) && !unit.wasDeniedShare(ex)
                    && call instanceof MessageAttempt attempt) {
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
            unit.resultCompleted();
            this.owner.reply(call, outcome.returned(reply));
        }
        return null;
    }

    private synchronized DeferredTasks deferredTasks() {
        this.deferred = Objects.requireNonNullElseGet(this.deferred, () -> new DeferredTasks(this.mailbox));
        return this.deferred;
    }

    private @Nullable Throwable run(LocalTask task) {
        DeferredTasks earlier = this.deferred;
        if (earlier != null && !task.isRetried() && earlier.queueBehindOthers(task)) {
            return null;
        }
        StateBinding child = this.owner.gate().child();
        UnitOfWork unit = child.begin(task.method(), isConcurrent(), null);
        Throwable thrown = task.run(this.bean, unit);
        try {
            CompletionStage<?> stage = unit.continuation();
            if (thrown == null && unit.hasState() && stage != null) {
                awaitReply(task, stage, new CallOutcome(unit, this.owner.gate(), task.method(), null, ValueJson.PLAIN,
                        false, false, null));
            }
            else if (thrown == null) {
                if (stage != null) {
                    RunningWork.Piece piece = ChildIdentity.currentPiece();
                    piece.continueElsewhere(Time.nanos());
                    stage.whenComplete((_, _) -> piece.end());
                }
                unit.finish(null);
            }
            else {
                unit.resultCompleted();
                if (!unit.wasDeniedShare(thrown)) {
                    child.recordError(task.method(), thrown);
                }
                unit.fail(null, false, "");
            }
            return thrown;
        }
        catch (ChildStateException ex) {
            CallFailures.log(child.child(), task.method(), ex);
            return ex;
        }
        finally {
            boolean begun = thrown == null || !unit.wasDeferred(thrown);
            if (begun || task.isRetried()) {
                task.executed().complete(begun);
            }
            else {
                deferredTasks().defer(task);
            }
        }
    }

    private CallResult failed(CallOutcome outcome, Throwable thrown, boolean invoked) {
        if (!invoked && thrown instanceof JacksonException ex) {
            return outcome.failed(CallResult.Failed.notExecuted(Reason.NOT_SERIALIZABLE,
                    "the arguments do not match the method's parameters: " + ex.getOriginalMessage()));
        }
        if (outcome.unit().wasDeniedShare(thrown)) {
            return outcome.failed(CallResult.Failed.of(Reason.OVERLOADED, FailureText.withRoot(thrown)));
        }
        if (outcome.unit().wasDeniedConnection(thrown)) {
            CallFailures.log(outcome.unit().child().child(), outcome.method(), thrown);
            return outcome.failed(CallResult.Failed.of(Reason.OVERLOADED,
                    "the call was not executed: " + FailureText.withCauses(thrown)));
        }
        if (outcome.unit().isWriteFailure(thrown)) {
            CallFailures.log(outcome.unit().child().child(), outcome.method(), thrown);
            return outcome.failed(CallResult.Failed.of(Reason.CHILD_STOPPED,
                    "the transaction was rolled back: " + thrown.getMessage()));
        }
        if (thrown instanceof InterruptedException && this.mailbox.isClosed()) {
            return outcome.failed(CallResult.Failed.of(Reason.CHILD_STOPPED,
                    "the call was interrupted because the child was stopped"));
        }
        return outcome.threw(thrown);
    }

    private void awaitReply(MailboxWork call, CompletionStage<?> stage, CallOutcome outcome) {
        // The child may retain its future indefinitely. Capture a token instead of the
        // call, so that the future does not retain the arguments.
        RunningWork.Piece token = ChildIdentity.currentPiece();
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
            call.reply(unconfirmed);
            return;
        }
        token.continueElsewhere((call instanceof IncomingCall) ? call.deadline() : Time.nanos());
        long caller = Thread.currentThread().threadId();
        result.whenComplete((reply, failure) -> {
            outcome.unit().resultCompleted();
            UnitOfWork completing = (Thread.currentThread().threadId() != caller) ? UnitOfWork.current() : null;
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

    private void sendReply(Object token, CallOutcome outcome, @Nullable Object reply, @Nullable Throwable failure) {
        Throwable cause = (failure instanceof CompletionException && failure.getCause() != null) ? failure.getCause()
                : failure;
        if (beginCompletion(token) || outcome.mayWait() || UnitOfWork.current() != null) {
            try {
                if (cause == null) {
                    outcome.unit().flush();
                }
            }
            catch (ChildStateException ex) {
                cause = ex;
            }
            CallResult result = (cause == null) ? outcome.returned(reply) : outcome.threw(cause);
            MailboxWork open = removePendingReply(token);
            if (open != null) {
                open.reply(result);
            }
        }
    }

    private synchronized boolean beginCompletion(Object token) {
        boolean first = isPromised(token) && !this.completing.contains(token);
        if (first) {
            this.completing = LazyCollections.with(this.completing, token);
        }
        return first;
    }

    private synchronized boolean isPromised(Object token) {
        return this.pendingReplies.containsKey(token);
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
