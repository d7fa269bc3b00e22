package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.internal.execution.monitor.BusyChildren;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.JvmExit;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.size.LazyCollections;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Queues and executes the calls to one incarnation of a child.
 * <p>
 * Calls wait until the incarnation has started. Each then runs on its own thread, one at
 * a time unless the child is {@link io.processhub.Concurrent}, and only while the
 * incarnation is active. When the incarnation has to stop, calls that have not started
 * are returned to their callers. In a planned stop, {@linkplain Callbacks callbacks}
 * continue until the child has closed its client.
 * <p>
 * This class is thread-safe, and holds no lock while it invokes a callback.
 */
public final class ChildMailbox implements ExecutionMonitor.Backlog, BusyChildren.Mailbox {

    private static final Logger log = EscapingLogger.of(ChildMailbox.class);

    /**
     * The interval, in nanoseconds, at which a closing mailbox checks whether a running
     * call is itself shutting down the application. Most calls finish before the first
     * check.
     */
    private static final long POLL_INTERVAL = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Size MAX_COMMITTING = Size.of("ChildMailbox.MAX_COMMITTING", 256);

    private final ChildIdentity main;

    private final MailboxOwner owner;

    private final CallQueue waiting;

    private Map<Thread, ChildIdentity> running = Collections.emptyMap();

    /** The running calls that have an {@linkplain MailboxWork#id() ID}. */
    private Map<String, ChildIdentity> runningById = Collections.emptyMap();

    /**
     * The running calls that only wait for their commit, and so do not hold up the next
     * call.
     */
    private Set<Thread> committing = Collections.emptySet();

    /** Only a child with a {@code run} method has one. */
    private volatile @Nullable CallStartLatch startLatch;

    /** The call target, or {@code null} until the bean has been created. */
    private @Nullable Callee callee;

    /** Whether only callbacks may run, because the bean is still being activated. */
    private boolean activating;

    /** Whether all work other than callbacks is rejected. */
    private boolean closed;

    private long closedAt;

    private volatile boolean rejectsCallbacks;

    /** Whether a call or a message has been queued. */
    private boolean called;

    private int startedCalls;

    /**
     * Whether this mailbox is registered with the {@link ExecutionMonitor}, which
     * periodically drops its expired calls.
     */
    private boolean monitored;

    /**
     * Create the mailbox of an incarnation whose bean has not been created yet.
     * @param main the thread that creates and runs the bean
     *
     */
    public ChildMailbox(ChildIdentity main, MailboxOwner owner) {
        this.main = main;
        this.owner = owner;
        this.waiting = new CallQueue(main.monitor());
        main.serve(this);
    }

    /**
     * Accept the given calls, failing any that exceed the queue limits.
     * @return {@code false} if the incarnation is stopping or has ended
     */
    public boolean offer(List<? extends MailboxWork> calls) {
        List<Runnable> rejections = new ArrayList<>(0);
        synchronized (this) {
            if (this.closed) {
                return false;
            }
            for (MailboxWork call : calls) {
                String rejection = accept(call);
                if (rejection != null) {
                    rejections.add(() -> call.fail(Reason.OVERLOADED, rejection));
                }
            }
        }
        rejections.forEach(Runnable::run);
        return true;
    }

    /**
     * Accept a callback. Only those that the child invokes itself can exceed the queue
     * limits, because any other client waits.
     * @return {@code false} if callbacks are rejected
     */
    boolean offer(Callback callback) {
        String rejection = null;
        synchronized (this) {
            if (this.rejectsCallbacks) {
                return false;
            }
            if (callback.isFromChild()) {
                rejection = accept(callback);
            }
            else {
                this.waiting.addLast(callback);
            }
            startQueuedCalls();
        }
        if (rejection != null) {
            callback.fail(Reason.OVERLOADED, rejection);
        }
        return true;
    }

    /**
     * Give a message the place of the running one, which will not be executed.
     * @return {@code false} if the incarnation is stopping or has ended
     */
    public synchronized boolean offerFirst(MessageAttempt attempt) {
        if (!this.closed) {
            this.waiting.addFirst(attempt);
            monitor();
            startQueuedCalls();
        }
        return !this.closed;
    }

    /**
     * Start or queue a call.
     * @return the reason for rejecting the call, or {@code null} if it was accepted
     */
    private @Nullable String accept(MailboxWork call) {
        Callee opened = this.activating ? null : this.callee;
        if (opened != null && opened.isConcurrent()) {
            // Count a concurrent call against the queue limits although it is not queued,
            // because its arguments occupy memory while it runs.
            long size = call.size();
            String rejection = this.waiting.reserve(size);
            if (rejection != null || tryStart(call, opened, size)) {
                return rejection;
            }
            this.waiting.count(-size);
        }
        else if (opened != null && isFree() && this.waiting.isEmpty() && tryStart(call, opened, 0)) {
            return null;
        }
        if (opened != null) {
            opened.prepare(call);
        }
        this.called |= call instanceof Invocation;
        notifyAll();
        monitor();
        return this.waiting.offer(call);
    }

    synchronized void monitor() {
        if (!this.monitored) {
            this.monitored = true;
            this.main.monitor().backlogs().add(this);
        }
    }

    ExecutionMonitor executionMonitor() {
        return this.main.monitor();
    }

    synchronized List<Thread> runningThreads() {
        return List.copyOf(this.running.keySet());
    }

    @Override
    public ChildKey key() {
        return this.main.key();
    }

    @Override
    public synchronized int queued() {
        return this.waiting.size();
    }

    /** Drop the calls whose callers have timed out. */
    @Override
    public synchronized void dropExpired() {
        this.waiting.dropExpired();
        boolean promised = this.callee != null && this.callee.dropExpiredReplies();
        if (this.waiting.isEmpty() && !promised) {
            this.monitored = false;
            this.main.monitor().backlogs().remove(this);
        }
        startQueuedCalls();
    }

    /** Handle a {@link DeadlockProbe}, or the cancellation of a deadlocked call. */
    public void control(IncomingCall control) {
        if (control.method().equals(DeadlockProbe.CANCEL)) {
            String id = control.context().getOrDefault(DeadlockProbe.CALL_ID, "");
            String message = control.context().getOrDefault(DeadlockProbe.MESSAGE, "");
            remove((call) -> id.equals(call.id())).forEach((call) -> call.fail(Reason.OVERLOADED, message));
        }
        else {
            forward(DeadlockProbe.read(control.context()));
        }
        control.reply(new CallResult.Shared(null));
    }

    private synchronized List<MailboxWork> remove(Predicate<MailboxWork> condition) {
        return this.waiting.remove(condition);
    }

    /**
     * Find the threads that keep the probe's most recent call from completing, and
     * forward the probe along the calls that those threads wait for.
     */
    private void forward(DeadlockProbe probe) {
        String id = probe.hops().getLast().callId();
        DeadlockProbe.State state = DeadlockProbe.State.RUNNING;
        List<ChildIdentity> blockers = new ArrayList<>();
        synchronized (this) {
            Optional.ofNullable(this.runningById.get(id)).ifPresent(blockers::add);
            if (blockers.isEmpty() && (this.closed || this.waiting.contains(id))) {
                state = this.closed ? DeadlockProbe.State.HELD : DeadlockProbe.State.QUEUED;
                blockers.addAll(this.running.values());
                if (waitsForMainThread()) {
                    blockers.add(this.main);
                }
            }
        }
        for (ChildIdentity blocker : blockers) {
            CallDependency awaited = blocker.awaited();
            if (awaited != null) {
                awaited.probe(probe.arrived(state));
            }
        }
    }

    /**
     * Return whether calls have to wait for the child's main thread, because the child is
     * still initializing or is stopping.
     */
    synchronized boolean waitsForMainThread() {
        return this.callee == null || this.activating || this.closed;
    }

    /**
     * Return whether calls are executed concurrently. Always {@code false} before the
     * bean has been created.
     */
    public synchronized boolean isConcurrent() {
        return this.callee != null && this.callee.isConcurrent();
    }

    /** Start executing calls on the given bean. */
    public synchronized void open(Object bean, ChildMethods methods) {
        openForCallbacks(bean, methods);
        this.activating = false;
        startQueuedCalls();
    }

    /** Let callbacks overtake the calls, because the activation may wait for one. */
    synchronized void openForCallbacks(Object bean, ChildMethods methods) {
        if (this.callee == null) {
            this.callee = new Callee(bean, methods, this.owner, this);
            this.activating = true;
        }
    }

    /**
     * Open the mailbox for a bean whose {@code run} method is about to be invoked. Calls
     * start once the child is ready.
     * @see CallStartLatch
     */
    public void openWhenReady(Object bean, ChildMethods methods) {
        this.startLatch = new CallStartLatch(methods);
        open(bean, methods);
    }

    /** Signal that the child is ready for calls. */
    public void signalReady() {
        Optional.ofNullable(this.startLatch).ifPresent(CallStartLatch::signalReady);
    }

    private boolean isFree() {
        return this.running.size() == this.committing.size() && this.committing.size() < MAX_COMMITTING.get();
    }

    /** Let the next call begin while the current thread waits for its commit. */
    synchronized void beginCommitting() {
        this.committing = LazyCollections.with(this.committing, Thread.currentThread());
        startQueuedCalls();
    }

    /**
     * Start as many queued calls as may run now. Callbacks overtake the calls that wait
     * for the activation or for a move, because running work may depend on them.
     */
    synchronized void startQueuedCalls() {
        Callee opened = this.callee;
        while (opened != null && runsCallbacks() && (opened.isConcurrent() || isFree())) {
            MailboxWork call = this.activating ? null : this.waiting.peek();
            if (call != null && tryStart(call, opened, 0)) {
                this.waiting.removeFirst();
                continue;
            }
            MailboxWork callback = this.waiting.firstCallback();
            if (callback == null || !tryStart(callback, opened, 0)) {
                return;
            }
            this.waiting.remove(callback);
        }
    }

    /**
     * Start a call on a new thread, so that it cannot see another call's thread-local
     * values.
     * @param reserved the number of bytes to release when the call ends
     * @return {@code false} if the call has to wait for a move
     */
    private boolean tryStart(MailboxWork call, Callee opened, long reserved) {
        RunningWork.Piece piece = this.owner.work().tryBegin(call, this);
        if (piece == null && !call.isRetried()) {
            return false;
        }
        ChildIdentity identity = this.main.forCall(call, this);
        String id = call.id();
        Thread thread = this.owner.newThread(() -> {
            try {
                if (piece != null) {
                    opened.execute(call, identity, piece);
                }
                else {
                    giveBack(List.of(call));
                }
            }
            finally {
                Optional.ofNullable(piece).ifPresent(RunningWork.Piece::end);
                ended(Thread.currentThread(), id, reserved);
            }
        });
        try {
            thread.start();
        }
        catch (RuntimeException | Error ex) {
            Optional.ofNullable(piece).ifPresent(RunningWork.Piece::end);
            this.waiting.count(-reserved);
            throw ex;
        }
        this.running = LazyCollections.with(this.running, thread, identity);
        this.startedCalls++;
        this.runningById = (id != null) ? LazyCollections.with(this.runningById, id, identity) : this.runningById;

        return true;
    }

    /** Wait until the child is ready, and return whether a call may then be executed. */
    boolean awaitReadiness(MailboxWork call) {
        try {
            CallStartLatch latch = this.startLatch;
            if (latch != null) {
                latch.await();
            }
        }
        catch (InterruptedException ex) {
            log.debug("The child was stopped before the call started.", ex);
        }
        boolean callback = call instanceof Callback;
        if (callback ? !runsCallbacks() || !this.owner.holdsClaim() : isClosed() || !this.owner.isActive()) {
            // Return the queued calls to their callers too, so that they do not overtake
            // this one.
            giveBack(drain(call, callback));
            return false;
        }
        return !call.isExpired();
    }

    private synchronized void ended(Thread thread, @Nullable String id, long reserved) {
        this.runningById = (id != null) ? LazyCollections.without(this.runningById, id) : this.runningById;
        this.running = LazyCollections.without(this.running, thread);
        this.committing = LazyCollections.without(this.committing, thread);
        if (reserved > 0) {
            this.waiting.count(-reserved);
        }
        notifyAll();
        startQueuedCalls();
    }

    private void markClosed() {
        this.closedAt = this.closed ? this.closedAt : Time.nanos();
        this.closed = true;
    }

    private synchronized List<MailboxWork> drain(@Nullable MailboxWork first, boolean withCallbacks) {
        markClosed();
        if (withCallbacks) {
            this.rejectsCallbacks = true;
        }
        notifyAll();
        Optional.ofNullable(this.startLatch).ifPresent(CallStartLatch::close);
        List<MailboxWork> all = new ArrayList<>();
        if (first != null) {
            all.add(first);
        }
        all.addAll(this.waiting.remove((work) -> withCallbacks || !(work instanceof Callback)));
        return all;
    }

    /** Return whether work is waiting or executing, or continues outside the mailbox. */
    public synchronized boolean isBusy() {
        return !this.running.isEmpty() || hasOpenCalls();
    }

    /** Return a number that changes whenever a call starts. */
    public synchronized int startedCalls() {
        return this.startedCalls;
    }

    public synchronized boolean isExecuting() {
        return !this.running.isEmpty();
    }

    /**
     * Return whether work waits for other work or for a connection. Work that only a move
     * holds back does not count.
     */
    public synchronized boolean hasBlockedWork() {
        return (!this.waiting.isEmpty() && !this.running.isEmpty())
                || (this.callee != null && this.callee.hasDeferredTasks());
    }

    private boolean hasOpenCalls() {
        return !this.waiting.isEmpty() || this.callee == null || this.activating || this.callee.hasPromises()
                || this.owner.work().continues(this.main.key());
    }

    /**
     * Close the mailbox for calls if the given condition holds and the calling task is
     * the only work that is running, queued or awaiting a reply.
     * @return whether the mailbox was closed
     */
    public synchronized boolean closeIfAlone(BooleanSupplier condition) {
        boolean alone = this.running.size() == 1 && !hasOpenCalls() && condition.getAsBoolean();
        if (alone) {
            markClosed();
        }
        return alone;
    }

    /**
     * Wait briefly until a call is queued, then close the mailbox and remove the queued
     * calls.
     */
    public synchronized List<MailboxWork> closeAfterFirstCall(Duration timeout) {
        long end = Time.after(timeout);
        Threads.runUntilInterrupted(() -> {
            while (!this.called && !this.closed && end - Time.nanos() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, end - Time.nanos());
            }
        });
        return drain(null, true);
    }

    public synchronized boolean isClosed() {
        return this.closed;
    }

    synchronized boolean isClosedFor(Duration time) {
        return this.closed && Time.hasPassed(this.closedAt + time.toNanos());
    }

    public boolean runsCallbacks() {
        return !this.rejectsCallbacks;
    }

    /** Reject further work, and return what has not started to where it came from. */
    public void close() {
        giveBack(drain(null, true));
    }

    /** Close the mailbox for a planned stop, in which callbacks continue. */
    public void closeForCalls() {
        giveBack(drain(null, false));
    }

    /**
     * Wait until only callbacks are running.
     * @return {@code false} if the time has elapsed or the thread was interrupted
     */
    public boolean awaitCalls(Duration grace) {
        return awaitQuiet(grace, () -> this.running.values().stream().allMatch(ChildIdentity::isInCallback));
    }

    /** Return work that has not started to where it came from. */
    public void giveBack(List<MailboxWork> unstarted) {
        List<IncomingCall> calls = new ArrayList<>();
        for (MailboxWork work : unstarted) {
            switch (work) {
                case IncomingCall call -> calls.add(call);
                case MessageAttempt attempt -> attempt.end(MessageAttempt.Verdict.INTERRUPTED, "the child is ending");
                case Callback callback -> callback.reject("the instance is stopping");
                case LocalTask task -> task.drop();
            }
        }
        if (!calls.isEmpty()) {
            this.owner.returnCalls(calls);
        }
    }

    /**
     * Close the mailbox and wait indefinitely for running calls to end. The calls are
     * interrupted when the grace period expires or the current thread is interrupted.
     */
    public void end(Duration grace) {
        close();
        if (!awaitQuiet(grace, () -> this.running.isEmpty())) {
            interruptAll();
            awaitQuiet();
        }
        Callee opened = opened();
        if (opened != null) {
            opened.failPendingReplies();
        }
        this.owner.work().abandon(this.main.key());
        this.main.monitor().busy().remove(this);
    }

    private synchronized @Nullable Callee opened() {
        return this.callee;
    }

    private synchronized boolean awaitQuiet(Duration grace, BooleanSupplier quiet) {
        long end = Time.after(grace);
        try {
            while (!quiet.getAsBoolean()) {
                long left = end - Time.nanos();
                if (left <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, Math.min(left, POLL_INTERVAL));
                this.running.keySet().removeIf(JvmExit::isCalledBy);
            }
            return true;
        }
        catch (InterruptedException ex) {
            return quiet.getAsBoolean();
        }
    }

    private synchronized void interruptAll() {
        this.running.keySet().forEach(Thread::interrupt);
    }

    /**
     * Wait until all running calls have ended. There is no timeout, because the child's
     * claim must not be released while a call runs.
     */
    private synchronized void awaitQuiet() {
        while (!this.running.isEmpty()) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, POLL_INTERVAL);
                this.running.keySet().removeIf(JvmExit::isCalledBy);
            }
            catch (InterruptedException ex) {
                interruptAll();
            }
        }
    }

}
