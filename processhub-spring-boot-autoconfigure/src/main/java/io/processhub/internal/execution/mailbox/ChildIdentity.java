package io.processhub.internal.execution.mailbox;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ProcessHubException;
import io.processhub.ReceivedMessage;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.progress.WorkHandle;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredOrigin;
import io.processhub.internal.support.context.ThreadContext;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the child whose code a thread runs, and tracks the outgoing call that the
 * thread is waiting for. It belongs either to the main thread, which runs the lifecycle
 * callbacks and the {@code run} method, or to the thread of one incoming call.
 */
public final class ChildIdentity implements ThreadContext.Identity, ExecutionMonitor.Waiter {

    /**
     * The number of deadlock checks between two probes. At the start of a wait, probes
     * are sent more often.
     */
    private static final int PROBE_INTERVAL = 5;

    private final ExecutionMonitor monitor;

    private final ChildKey key;

    private final @Nullable MailboxWork call;

    private volatile @Nullable ChildMailbox mailbox;

    private volatile @Nullable CallDependency awaited;

    private volatile int checks;

    private volatile @Nullable WorkHandle work;

    /** Create the object that represents a child's main thread. */
    public ChildIdentity(ExecutionMonitor monitor, ChildKey key) {
        this(monitor, key, null);
    }

    private ChildIdentity(ExecutionMonitor monitor, ChildKey key, @Nullable MailboxWork call) {
        this.monitor = monitor;
        this.key = key;
        this.call = call;
    }

    ChildIdentity forCall(MailboxWork call, ChildMailbox mailbox) {
        ChildIdentity thread = new ChildIdentity(this.monitor, this.key, call);
        thread.mailbox = mailbox;
        return thread;
    }

    /**
     * Return the instance for the current thread, or {@code null} if the thread does not
     * run a child's code.
     */
    static @Nullable ChildIdentity current() {
        return (ChildIdentity) ThreadContext.current().identity();
    }

    public static boolean isInCall() {
        ChildIdentity current = current();
        return current != null && current.call != null;
    }

    /** Return whether the current thread executes a callback of a client library. */
    public static boolean runsCallback() {
        ChildIdentity current = current();
        return current != null && current.isInCallback();
    }

    /** Return the child whose code the current thread runs, if any. */
    public static @Nullable ChildKey currentKey() {
        ChildIdentity current = current();
        return (current != null) ? current.key : null;
    }

    /** Return the work that the current thread is executing, if any. */
    public static @Nullable WorkHandle currentWork() {
        ChildIdentity current = current();
        return (current != null) ? current.work : null;
    }

    /** Set the work that this thread executes, and return the previous one. */
    public @Nullable WorkHandle swapWork(@Nullable WorkHandle next) {
        WorkHandle previous = this.work;
        this.work = next;
        return previous;
    }

    /** Return the message that the current thread is executing, if any. */
    public static @Nullable ReceivedMessage currentMessage() {
        ChildIdentity current = current();
        return (current != null && current.call instanceof MessageAttempt attempt)
                ? new ReceivedMessage(attempt.message().id(), attempt.context().get(StoredOrigin.FAILURE)) : null;
    }

    /** Return the message that the current thread is executing for a hub, if any. */
    public static @Nullable StoredMessage currentMessageIn(ExecutionMonitor hub) {
        ChildIdentity current = current();
        return (current != null && current.monitor == hub && current.call instanceof MessageAttempt attempt)
                ? attempt.message() : null;
    }

    /** Return whether the current thread runs a child's code. */
    public static boolean isCurrent() {
        return current() != null;
    }

    @Override
    public ChildKey key() {
        return this.key;
    }

    boolean isInCallback() {
        return this.call instanceof Callback;
    }

    ExecutionMonitor monitor() {
        return this.monitor;
    }

    void serve(ChildMailbox mailbox) {
        this.mailbox = mailbox;
    }

    @Nullable CallDependency awaited() {
        return this.awaited;
    }

    void beginWaiting(CallDependency dependency) {
        this.checks = 0;
        this.awaited = dependency;
        this.monitor.waiting().add(this);
        if (dependency.target().equals(this.key)) {
            probe();
        }
    }

    void endWaiting() {
        this.awaited = null;
        this.monitor.waiting().remove(this);
    }

    /**
     * Send a deadlock probe if one is due. The first check of a wait sends no probe,
     * because most calls return before the second check.
     */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    @Override
    public void checkForDeadlock() {
        int check = ++this.checks;
        if (check > 1 && (check < PROBE_INTERVAL || check % PROBE_INTERVAL == 0)) {
            probe();
        }
    }

    private void probe() {
        CallDependency dependency = this.awaited;
        ChildMailbox own = this.mailbox;
        if (dependency != null && own != null && (this.call != null || own.waitsForMainThread())) {
            dependency.probe(DeadlockProbe.NONE);
        }
    }

    /**
     * Guard the result of an operation that completes only after some children have
     * ended. If the current thread belongs to one of those children, waiting for the
     * result fails immediately instead of deadlocking. The operation itself continues.
     * @param hub the monitor of the hub that executes the operation
     * @param ending selects the children that have to end
     * @param operation the name of the operation, for the error message
     */
    public static <T extends @Nullable Object> CompletableFuture<T> guard(CompletableFuture<T> result,
            ExecutionMonitor hub, Predicate<ChildKey> ending, String operation) {
        ChildIdentity caller = current();
        if (caller == null || caller.monitor != hub || !ending.test(caller.key)) {
            return result;
        }
        CompletableFuture<T> guarded = new ObservedFuture<>((thread, interruptible) -> {
            // Allow the main thread to wait interruptibly. Stopping the child interrupts
            // that thread, so it cannot deadlock.
            if (thread == caller && !(interruptible && thread.call == null)) {
                throw new CompletionException(new ProcessHubException("Deadlock: child '" + caller.key + "' waits for "
                        + operation + ", which waits for '" + caller.key
                        + "' to end. The operation continues; do not wait for its result in the child."));
            }
        });
        result.whenComplete((value, failure) -> {
            if (failure == null) {
                guarded.complete(value);
            }
            else {
                guarded.completeExceptionally(failure);
            }
        });
        return guarded;
    }

}
