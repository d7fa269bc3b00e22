package io.processhub.internal.execution.child;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.Callbacks;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.mailbox.IncomingCall;
import io.processhub.internal.execution.mailbox.LocalTask;
import io.processhub.internal.execution.mailbox.MailboxOwner;
import io.processhub.internal.execution.mailbox.MailboxWork;
import io.processhub.internal.execution.mailbox.ReplyGate;
import io.processhub.internal.execution.mailbox.RunningWork;
import io.processhub.internal.execution.transaction.TransactionOwner;
import io.processhub.internal.execution.type.ChildInbox;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.store.Lineage;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Owns the ways in which work enters an incarnation: its mailbox, its callbacks, and the
 * gate of their replies. To these, it represents the incarnation as their
 * {@link MailboxOwner}. A child that resumes after a failed move gets a new mailbox.
 * Thread-safe.
 */
final class MailboxAdapter implements MailboxOwner {

    private static final Logger log = EscapingLogger.of(Incarnation.class);

    private final Incarnation child;

    private final ReplyGate gate;

    private volatile ChildMailbox mailbox;

    /** Created when the child first requests a proxy of itself. */
    private volatile @Nullable Callbacks callbacks;

    MailboxAdapter(Incarnation child) {
        ChildHost host = child.host();
        this.child = child;
        this.gate = new ReplyGate(child::state, host.checkpoints().entities().clock(),
                host.types().isPipelined(child.type()));
        this.mailbox = new ChildMailbox(child.identity(), this);
    }

    ChildMailbox mailbox() {
        return this.mailbox;
    }

    /**
     * Replace the closed mailbox of a child that resumes.
     * @param keepsCallbacks whether the child's proxies continue with the new mailbox.
     * Otherwise they stay closed.
     */
    void reopen(boolean keepsCallbacks) {
        this.mailbox = new ChildMailbox(this.child.identity(), this);
        Callbacks continued;
        synchronized (this) {
            this.callbacks = keepsCallbacks ? this.callbacks : null;
            continued = this.callbacks;
        }
        if (continued != null) {
            continued.resume(this.mailbox);
        }
    }

    /** Queue a task, as {@link ChildInbox#submit} describes. */
    CompletableFuture<Boolean> submit(Kind kind, String operation, boolean retried, Consumer<Object> action) {
        if (!this.child.hasActiveRole()) {
            return CompletableFuture.completedFuture(false);
        }
        ChildObserver.ObservedCall sending = observer().send(hubId(), this.child.key(), operation);
        LocalTask task = new LocalTask(kind, this.child.state().child(), operation,
                (sending != null) ? sending.context() : Map.of(), action, retried, new CompletableFuture<>());
        if (sending != null) {
            task.executed().thenRun(() -> sending.ending().end(null));
        }
        if (!this.mailbox.offer(List.of(task))) {
            task.drop();
        }
        return task.executed();
    }

    /** Return the callbacks of a bean, creating them if necessary. */
    synchronized Callbacks connectCallbacks(ChildTypes.Instance instance) {
        Callbacks current = this.callbacks;
        if (current == null) {
            current = new Callbacks(this, this.mailbox, instance.bean(), ChildMethods.of(instance.type()),
                    context().spec().shutdown(), this::callbackFailed);
            this.callbacks = current;
        }
        return current;
    }

    /** Return the callbacks, or {@code null} if the child has requested none. */
    @Nullable Callbacks callbacks() {
        return this.callbacks;
    }

    /** Return whether callbacks could run after the child was asked to end. */
    boolean hasFinishedCallbacks() {
        Callbacks connected = this.callbacks;
        return connected != null && connected.hasFinished();
    }

    private void callbackFailed(Throwable cause) {
        if (this.child.executionState().phase() != ExecutionState.Phase.RUNNING) {
            // A closing client often reports a disconnection, to which the child responds
            // by throwing.
            log.debug("A callback of child {} failed while the child was ending; no later one runs.", this.child.key(),
                    cause);
            this.mailbox.close();
            return;
        }
        this.child.exitReasons().recordFailure(cause);
        this.mailbox.close();
        restart();
    }

    @Override
    public Thread newThread(Runnable call) {
        return this.child.threads(this.child.name() + "/call").newThread(call);
    }

    @Override
    public boolean isActive() {
        return context().isActive();
    }

    @Override
    public boolean holdsClaim() {
        return this.child.executionState().holdsClaim();
    }

    @Override
    public boolean mayBeFenced() {
        return this.child.executionState().mayBeFenced();
    }

    @Override
    public void restart() {
        this.child.restart();
    }

    @Override
    public @Nullable TransactionOwner transactionOwner() {
        return this.child.claim().transactionOwner();
    }

    @Override
    public void returnCalls(List<IncomingCall> unstarted) {
        this.child.host().outputs().returnedCalls().accept(unstarted);
    }

    @Override
    public ChildObserver.@Nullable EndCallback observe(MailboxWork call) {
        return observer().handle(hubId(), context().spec(), call.method(), call.context());
    }

    @Override
    public ReplyGate gate() {
        return this.gate;
    }

    @Override
    public IncarnationContext context() {
        return this.child.context();
    }

    @Override
    public RunningWork work() {
        return this.child.work();
    }

    @Override
    public void merge(byte[] theirs, Lineage history) {
        context().handover().merge(theirs, history);
    }

    @Override
    public void deliver() {
        this.child.host().outputs().deliveries().accept(this.child.key());
    }

    @Override
    public void maintain(IncomingCall call) {
        this.child.retirement().maintain(call);
    }

    @Override
    public void reply(MailboxWork work, CallResult result) {
        EntityRetirement retiring = this.child.retirementIfBegun();
        if (retiring != null) {
            retiring.reply(work, result);
        }
        else {
            work.reply(result);
        }
    }

    private ChildObserver observer() {
        return this.child.host().member().observer();
    }

    private String hubId() {
        return this.child.host().member().hubId();
    }

}
