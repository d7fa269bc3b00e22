package io.processhub.internal.execution.child;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ChildProgress;
import io.processhub.ChildRecord;
import io.processhub.ChildStateException;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.RoleAware;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.restart.HeartbeatTimer;
import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.entity.TimedChild;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.Callbacks;
import io.processhub.internal.execution.mailbox.ChildIdentity;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.mailbox.IncomingCall;
import io.processhub.internal.execution.mailbox.LocalTask;
import io.processhub.internal.execution.mailbox.MailboxOwner;
import io.processhub.internal.execution.mailbox.MailboxWork;
import io.processhub.internal.execution.mailbox.ReplyGate;
import io.processhub.internal.execution.mailbox.RunningWork;
import io.processhub.internal.execution.monitor.JvmExit;
import io.processhub.internal.execution.progress.WorkHandle;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.transaction.TransactionOwner;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.store.Lineage;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogText;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One execution of a child on this member, from the creation of its bean until the child
 * ends. Each restart or migration creates a new incarnation. The methods that control an
 * incarnation may be called from any thread and do not block.
 * <p>
 * This class owns the main thread and the mailbox. {@link BeanLifecycle} connects the
 * bean to the hub's features, {@link MigrationPause} handles a move, and
 * {@link EntityRetirement} handles a deletion or a failed activation.
 */
public final class Incarnation implements TimedChild, MailboxOwner {

    private static final Logger log = EscapingLogger.of(Incarnation.class);

    private static final String SILENT = "it has sent no heartbeat within its timeout (@HubProcess heartbeatTimeout)";

    /**
     * The original start request. Its epoch and incarnation number identify this object
     * even after the claim has changed.
     */
    private final Effect.StartChild start;

    private final ChildHost host;

    private final PrewarmedBeans prewarmedBeans;

    private final Predicate<ChildKey> claimed;

    private final ReplyGate gate;

    private final ChildIdentity main;

    private final RunningWork work;

    private boolean begun;

    private final ExecutionState executionState;

    private @Nullable MigrationPause freezing;

    private volatile RoleNotifier roles;

    private final ActingClaim acting;

    private final IncarnationContext context;

    private volatile boolean offersState;

    private volatile ChildMailbox mailbox;

    private final LifecycleNotifier lifecycleNotifier;

    private volatile @Nullable Runnable unsubscribe;

    /** When the bean began to run, in milliseconds since 1970, or 0 until then. */
    private volatile long runningSince;

    private final @Nullable HeartbeatTimer heartbeats;

    /** Whether the customizers have returned, which starts the heartbeat timer. */
    private volatile boolean customized;

    /** Why the child has to end, if it has missed a heartbeat or a callback. */
    private volatile ExitReason.@Nullable Failed failure;

    private volatile @Nullable Callbacks callbacks;

    /** Whether {@code onDeactivate} has run early, while callbacks could still commit. */
    private boolean deactivated;

    /** Created on first use, so that it costs a running child no memory. */
    private volatile @Nullable EntityRetirement retirement;

    /** The bean, once it has received its state. */
    private volatile ChildTypes.@Nullable Instance initialized;

    /**
     * Create an incarnation that has not started.
     * @param claimed tests whether the registry shows that this member has claimed a
     * child
     */
    public Incarnation(Effect.StartChild start, ChildHost host, PrewarmedBeans prewarmedBeans,
            Predicate<ChildKey> claimed) {
        this.claimed = claimed;
        this.start = start;
        this.host = host;
        this.prewarmedBeans = prewarmedBeans;
        this.lifecycleNotifier = new LifecycleNotifier(host.member().observer(), host.member().hubId(), start.spec());
        this.main = new ChildIdentity(host.monitor(), key());
        this.work = host.supervisor().work().apply(type());
        String name = name();
        this.executionState = new ExecutionState(host.lease(), threads(name).newThread(() -> runMainThread(null)),
                this::restart);
        this.acting = new ActingClaim(start, host, this.executionState, this::onClaimApplied,
                () -> retirement().retire(true));
        this.context = new IncarnationContext(start, this.executionState, this.acting, this.work,
                host.outputs().progress(), this::onContextUsed, this::onHeartbeat);
        this.heartbeats = Optional.ofNullable(host.types().heartbeatTimeout(type()))
            .map(HeartbeatTimer::new)
            .orElse(null);
        this.gate = new ReplyGate(() -> claim().state(), host.checkpoints().entities().clock(),
                host.types().isPipelined(type()));

        this.roles = new RoleNotifier(key(), name, host.member().redundancy()::signals);
        this.roles.add(start.claim().role());
        this.mailbox = newMailbox();
    }

    /**
     * Notify the coordinator that the child may no longer run, so that it is stopped. The
     * child's thread may be blocked and never notice. The child would then stay alive but
     * accept no calls, because the next call closes its mailbox.
     */
    @Override
    public void restart() {
        this.host.signal(new CoordinatorInput.ChildFenced(key(), startEpoch(), number()));
    }

    /**
     * Mark the child as ready for calls when its main thread uses the {@code
     * ChildContext}. Other threads are ignored, because their use does not show that
     * {@code run} has initialized the child.
     */
    private void onContextUsed() {
        if (Thread.currentThread() == thread()) {
            this.mailbox.signalReady();
        }
    }

    @Override
    public ChildKey key() {
        return this.start.spec().key();
    }

    /** Return the sequence number of this incarnation under its claim. */
    int number() {
        return this.start.claim().incarnation();
    }

    ChildHost host() {
        return this.host;
    }

    ChildRecord toRecord(Claim.State state) {
        return this.start.toRecord(state);
    }

    private String name() {
        return this.host.member().hubId() + "/" + LogText.inLine(key()) + "#" + number();
    }

    Thread thread() {
        return this.executionState.thread();
    }

    private long startEpoch() {
        return this.start.claim().epoch();
    }

    /**
     * Return the thread factory. A CPU-bound child gets platform threads, because as a
     * virtual thread it would monopolize one of the few carrier threads.
     */
    private Threads threads(String name) {
        return this.host.types().isCpuBound(this.start.spec().type()) ? Threads.platform(name) : Threads.virtual(name);
    }

    private ChildMailbox newMailbox() {
        return new ChildMailbox(this.main, this);
    }

    @Override
    public Thread newThread(Runnable call) {
        return threads(name() + "/call").newThread(call);
    }

    @Override
    public @Nullable TransactionOwner transactionOwner() {
        return this.acting.transactionOwner();
    }

    /** Enter the chain for code that does not pass through the mailbox. */
    Execution enter(Kind kind, String operation) {
        return new Execution(kind,
                new CodeOwner(key(), type(), this.host.monitor(), this.main, transactionOwner(), this.context),
                operation)
            .begin();
    }

    @Override
    public boolean isActive() {
        return this.context.isActive();
    }

    @Override
    public boolean holdsClaim() {
        return this.executionState.holdsClaim();
    }

    @Override
    public boolean mayBeFenced() {
        return this.executionState.mayBeFenced();
    }

    @Override
    public ChildObserver.@Nullable EndCallback observe(MailboxWork call) {
        return this.host.member()
            .observer()
            .handle(this.host.member().hubId(), this.context.spec(), call.method(), call.context());
    }

    @Override
    public ReplyGate gate() {
        return this.gate;
    }

    @Override
    public RunningWork work() {
        return this.work;
    }

    @Override
    public void merge(byte[] theirs, Lineage history) {
        this.context.handover().merge(theirs, history);
    }

    @Override
    public void deliver() {
        this.host.outputs().deliveries().accept(key());
    }

    @Override
    public void maintain(IncomingCall call) {
        retirement().maintain(call);
    }

    /** Return the idle timeout if this is an entity, otherwise null. */
    @Nullable Duration idleTimeout() {
        return ChildTraits.of(key()).startsOnDemand() ? this.host.types().idleTimeout(this.start.spec().type()) : null;
    }

    synchronized EntityRetirement retirement() {
        if (this.retirement == null) {
            this.retirement = new EntityRetirement(this);
        }
        return this.retirement;
    }

    @Override
    public void reply(MailboxWork work, CallResult result) {
        EntityRetirement retiring = this.retirement;
        if (retiring != null) {
            retiring.reply(work, result);
        }
        else {
            work.reply(result);
        }
    }

    boolean hasFailedToActivate() {
        EntityRetirement retiring = this.retirement;
        return retiring != null && retiring.hasFailedToActivate();
    }

    /**
     * End a child that has no {@code run} method, without a restart. For an entity, this
     * completes the passivation.
     */
    @Override
    public void complete() {
        this.executionState.complete();
    }

    @Override
    public void returnCalls(List<IncomingCall> unstarted) {
        this.host.outputs().returnedCalls().accept(unstarted);
    }

    @Override
    public CompletableFuture<Boolean> submit(Kind kind, String operation, boolean retried, Consumer<Object> action) {
        if (!hasActiveRole()) {
            return CompletableFuture.completedFuture(false);
        }
        ChildObserver.ObservedCall sending = this.host.member()
            .observer()
            .send(this.host.member().hubId(), key(), operation);
        LocalTask task = new LocalTask(kind, state().child(), operation,
                (sending != null) ? sending.context() : Map.of(), action, retried, new CompletableFuture<>());
        if (sending != null) {
            task.executed().thenRun(() -> sending.ending().end(null));
        }
        if (!this.mailbox.offer(List.of(task))) {
            task.drop();
        }
        return task.executed();
    }

    @Override
    public void continuesUntil(CompletionStage<?> result) {
        Objects.requireNonNull(CurrentWork.unit()).continuesUntil(result);
    }

    boolean hasActiveRole() {
        return this.context.claim().role() == Role.ACTIVE;
    }

    long runningSince() {
        return this.runningSince;
    }

    long lastHeartbeat() {
        return (this.heartbeats != null) ? this.heartbeats.lastHeartbeat() : 0;
    }

    private void onHeartbeat() {
        if (this.heartbeats != null && hasActiveRole() && this.heartbeats.beat(Time.now().toEpochMilli())) {
            reportHeartbeats(false);
        }
    }

    private void reportHeartbeats(boolean quiet) {
        this.host.signal(new CoordinatorInput.Heartbeats(key(), startEpoch(), number(), quiet));
    }

    /** Count the time since the last check, unless the child could not work in it. */
    void checkHeartbeat(long nanos) {
        if (this.heartbeats != null && !hasFailed() && hasActiveRole() && this.customized
                && !StoreWait.isWaiting(thread()) && this.executionState.phase() == ExecutionState.Phase.RUNNING
                && !this.executionState.mayBeFenced() && !this.work.holdsSections() && !this.acting.loader().isLoading()
                && this.heartbeats.advance(nanos, () -> reportHeartbeats(true))) {
            timeOut();
        }
    }

    /** Let the child fail because it has sent no heartbeat in time. */
    public void timeOut() {
        this.failure = new ExitReason.Failed(SILENT);
        String stack = stack();
        if (this.host.monitor().failures().isFirst(key(), type(), "sent no heartbeat in time", stack, SILENT)) {
            log.warn("Child {} is interrupted and counts as failed: {}\n" + stack, key(), SILENT);
        }
        restart();
    }

    /** Return whether the child has failed outside its main thread. */
    public boolean hasFailed() {
        return this.failure != null;
    }

    private synchronized Callbacks callbacks(ChildTypes.Instance instance) {
        Callbacks current = this.callbacks;
        if (current == null) {
            current = new Callbacks(this, this.mailbox, instance.bean(), ChildMethods.of(instance.type()),
                    this.context.spec().shutdown(), this::callbackFailed);
            this.callbacks = current;
        }
        return current;
    }

    /** Return whether callbacks could run after the child was asked to end. */
    boolean hasFinishedCallbacks() {
        Callbacks connected = this.callbacks;
        return connected != null && connected.hasFinished();
    }

    private void callbackFailed(Throwable cause) {
        if (this.executionState.phase() != ExecutionState.Phase.RUNNING) {
            // A closing client often reports a disconnection, to which the child responds
            // by throwing.
            log.debug("A callback of child {} failed while the child was ending; no later one runs.", key(), cause);
            this.mailbox.close();
            return;
        }
        if (!hasFailed() && !this.executionState.hasToEnd() && !this.host.member().shutdownFlag().isShuttingDown()) {
            this.failure = failed(cause);
        }
        this.mailbox.close();
        restart();
    }

    /**
     * A {@code run} or {@code onActivate} method connects again, so its earlier proxies
     * stay closed.
     */
    private void resumeCallbacks() {
        Callbacks continued;
        synchronized (this) {
            this.callbacks = (this.initialized != null && !this.initialized.hasRun() && !this.deactivated)
                    ? this.callbacks : null;
            continued = this.callbacks;
        }
        Optional.ofNullable(continued).ifPresent((kept) -> kept.resume(this.mailbox));
    }

    private void activate() {
        ChildTypes.Instance instance = this.initialized;
        if (instance != null && hasActiveRole()) {
            instance.activate();
        }
    }

    /** Return whether this incarnation was started with the given epoch and number. */
    boolean is(long epoch, int number) {
        return startEpoch() == epoch && number() == number;
    }

    private void onClaimApplied(Claim claim) {
        if (this.heartbeats != null && !hasActiveRole()) {
            this.heartbeats.restart();
        }
        if (this.context.changeClaim(claim)) {
            this.roles.add(claim.role());
            activate();
        }
    }

    /**
     * Start the child's thread once the state has been loaded. The thread does not wait
     * for the state itself, because waiting would grow its stack, and the thread would
     * keep that memory for as long as it runs.
     */
    public void start() {
        CompletionStage<?> loaded = this.acting.prefetchState();
        this.unsubscribe = this.host.types().subscribe(type(), this);
        loaded.whenComplete((state, failure) -> begin());
    }

    private synchronized boolean markBegun() {
        boolean first = !this.begun;
        this.begun = true;
        return first;
    }

    private void begin() {
        if (markBegun()) {
            try {
                thread().start();
            }
            catch (RuntimeException | Error ex) {
                // Report the child as failed. The operating system may be unable to
                // create another thread.
                this.mailbox.close();
                ended(reason(ex));
            }
        }
    }

    /** Stop and interrupt the child immediately, without waiting for it to end. */
    void interrupt() {
        stop(false);
    }

    DeferredInterrupt deferredInterrupt() {
        // Treat the claim as lost only if this member still holds it now. A hot swap
        // without handover transfers the claim before the stop, and that stop must remain
        // orderly.
        boolean held = this.claimed.test(key());
        return new DeferredInterrupt(this.executionState, thread(), this.work,
                this.work.grace(this.context.spec().shutdown()), () -> held && !this.claimed.test(key()));
    }

    /**
     * Stop the child without waiting for it to end.
     * @param orderly whether the child may finish its current I/O before it is
     * interrupted
     */
    public void stop(boolean orderly) {
        this.lifecycleNotifier.stopping();
        if (orderly) {
            this.executionState.stop(deferredInterrupt());
            this.mailbox.closeForCalls();
        }
        else {
            this.executionState.stop();
            this.mailbox.close();
        }
        this.roles.close();
        this.acting.interrupt();
        begin();
    }

    /**
     * Export the state when this incarnation ends, so that the child's copy on another
     * member can merge it.
     */
    void offerState() {
        this.offersState = true;
    }

    boolean offersState() {
        return this.offersState;
    }

    public synchronized MigrationPause freezing() {
        if (this.freezing == null) {
            this.freezing = new MigrationPause(this, this.executionState);
        }
        return this.freezing;
    }

    /** Stop accepting calls, because the child has been signaled to pause. */
    void frozen(ChildMailbox of) {
        this.lifecycleNotifier.stopping();
        of.closeForCalls();
        begin();
    }

    public ActingClaim claim() {
        return this.acting;
    }

    @Override
    public IncarnationContext context() {
        return this.context;
    }

    @Override
    public String type() {
        return this.start.spec().type();
    }

    @Override
    public StateBinding state() {
        return this.acting.state();
    }

    @Override
    public ChildMailbox mailbox() {
        return this.mailbox;
    }

    boolean isAlive() {
        return thread().isAlive();
    }

    public String stack() {
        return Threads.stack(thread());
    }

    /**
     * Run the child on its main thread. The exit is always reported to the coordinator,
     * which otherwise would never restart the child.
     */
    private void runMainThread(ChildTypes.@Nullable Instance detached) {
        // These steps end with the thread, so there is nothing to close.
        enter(Kind.RUN, "run");
        ExitReason reason = new ExitReason.Failed("the child ended for an unknown reason");
        try {
            reason = execute(detached);
        }
        finally {
            if (reason != null) {
                ended(reason);
            }
        }
    }

    private void ended(ExitReason reason) {
        Runnable subscription = this.unsubscribe;
        if (subscription != null) {
            subscription.run();
        }
        this.host.timers().remove(this);
        this.context.end();
        this.lifecycleNotifier.ended();
        this.host.signal(new CoordinatorInput.ChildExited(key(), startEpoch(), number(), reason));
    }

    /**
     * Clean up on another thread if the child's own thread is exiting the JVM or closing
     * the application.
     * @return whether the child's thread is doing so
     */
    boolean endsIfExiting() {
        boolean exiting = JvmExit.isCalledBy(thread());
        if (exiting) {
            this.executionState.cancelInterrupt();
            Threads.virtual(name() + "/end").start(() -> {
                try {
                    this.mailbox.end(this.context.spec().shutdown());
                    this.acting.end();
                }
                finally {
                    ended(new ExitReason.Stopped());
                }
            });
        }
        return exiting;
    }

    /**
     * Start the child, or continue a child whose previous main thread has exited because
     * it has no {@code run} method.
     * @return why the child has ended, or {@code null} if it keeps serving calls without
     * a main thread
     */
    private @Nullable ExitReason execute(ChildTypes.@Nullable Instance detached) {
        ChildTypes.Instance instance = detached;
        ExitReason reason = new ExitReason.Stopped();
        try {
            if (instance == null) {
                try (Execution _ = enter(Kind.LIFECYCLE, "its initialization")) {
                    instance = create();
                    prepare(instance);
                }
                openRoles(instance.bean());
            }
            reason = instance.hasRun() ? run(instance) : serve(instance, detached != null);
        }
        catch (Throwable ex) {
            reason = reason(ex);
        }
        finally {
            if (reason != null) {
                end(instance, reason);
            }
        }
        return reason;
    }

    /**
     * Serve a child that has no {@code run} method: open its mailbox, or handle a request
     * to pause or end.
     */
    private @Nullable ExitReason serve(ChildTypes.Instance instance, boolean resumed) throws Exception {
        ExitReason reason = resumed ? returned(instance, null) : null;
        while (reason == null) {
            if (this.executionState.phase() == ExecutionState.Phase.RUNNING) {
                this.mailbox.open(instance.bean(), ChildMethods.of(instance.type()));
                activate();
                if (this.executionState.detach(() -> reattach(instance))) {
                    return null;
                }
            }
            reason = returned(instance, null);
        }
        return reason;
    }

    private Thread reattach(ChildTypes.Instance instance) {
        // Use a virtual thread even for a CPU-bound child, because starting one cannot
        // fail for lack of native threads.
        return Threads.virtual(name()).newThread(() -> runMainThread(instance));
    }

    private void prepare(ChildTypes.Instance instance) throws Exception {
        if (!new BeanLifecycle(this, this.host).initialize(instance)) {
            return;
        }
        this.runningSince = Time.now().toEpochMilli();
        this.initialized = instance;
        // Introspect the class now, because that is slow the first time. Reporting the
        // start may stop the child on its previous member, so this one must be ready by
        // then.
        ChildMethods.of(instance.type());
        this.host.signal(new CoordinatorInput.ChildUp(key(), startEpoch(), number(),
                this.host.types().heartbeatTimeout(type())));
    }

    private void openRoles(Object bean) {
        if (bean instanceof RoleAware aware) {
            this.roles.open((role) -> {
                try (Execution _ = enter(Kind.ROLE_CHANGE, "onRole")) {
                    aware.onRole(role);
                }
            });
        }
        else {
            this.roles = RoleNotifier.NONE;
        }
    }

    private void end(ChildTypes.@Nullable Instance instance, ExitReason reason) {
        CurrentWork.setMainThreadOf(null);
        this.roles.end();
        // A promotion may have taken effect after the run method returned.
        endWork();
        this.mailbox.end(this.context.spec().shutdown());
        BeanLifecycle lifecycle = new BeanLifecycle(this, this.host);
        lifecycle.closeState(reason, this.initialized != null, this.executionState);
        if (instance != null) {
            lifecycle.destroy(instance, this.initialized != null && !this.deactivated);
        }
        this.acting.releaseFence();
    }

    /**
     * Invoke the child's {@code run} method, and invoke it again after a failed move.
     * Keep this method small: every stack frame between the thread's entry point and the
     * child occupies memory for as long as the child runs.
     */
    private ExitReason run(ChildTypes.Instance instance) throws Exception {
        while (true) {
            Throwable thrown = null;
            try {
                if (this.executionState.phase() == ExecutionState.Phase.RUNNING) {
                    this.mailbox.openWhenReady(instance.bean(), ChildMethods.of(instance.type()));
                    activate();
                    this.main.swapWork(new WorkHandle(key(), "run"));
                    instance.process().run(this.context);
                    state().requireNoChangeInPlace();
                }
            }
            catch (Throwable ex) {
                thrown = ex;
            }
            ExitReason reason = returned(instance, thrown);
            if (reason != null) {
                return reason;
            }
        }
    }

    /**
     * Handle the return of the {@code run} method.
     * @return the exit reason, or {@code null} if the child resumes
     */
    private @Nullable ExitReason returned(ChildTypes.Instance instance, @Nullable Throwable thrown) throws Exception {
        long deadline = Time.after(this.executionState.timeLeft(this.context.spec().shutdown()));
        this.executionState.returned();
        ExitReason reason = reason(thrown);
        Callbacks connected = this.callbacks;
        boolean notified = false;
        if (connected != null) {
            notified = !(reason instanceof ExitReason.Failed) && closeClient(instance, connected, deadline);
            this.mailbox.end(Time.since(deadline).negated());
            Throwable loss = connected.loss();
            // A child has not done its work if an event that it has accepted is missing.
            reason = (loss != null && reason instanceof ExitReason.Completed && instance.hasRun()) ? reason(loss)
                    : reason;
        }
        endRun(reason);
        this.mailbox.end(Time.since(deadline).negated());
        notified |= endWork();
        if (this.executionState.phase() != ExecutionState.Phase.FROZEN || !freezing().handOverOrResume()) {
            return reason;
        }
        this.lifecycleNotifier.resumed();
        Optional.ofNullable(this.heartbeats).ifPresent(HeartbeatTimer::restart);
        this.mailbox = newMailbox();
        resumeCallbacks();
        if (this.deactivated) {
            new BeanLifecycle(this, this.host).reactivate(instance);
            this.deactivated = false;
        }
        if (notified) {
            this.roles.resumeWork();
        }
        return null;
    }

    /**
     * In a planned stop, invoke the remaining methods in which the child may close its
     * client, and then finish its callbacks. Otherwise, those methods run after the state
     * is closed.
     * @return whether the child was notified of the end of its active role
     */
    private boolean closeClient(ChildTypes.Instance instance, Callbacks connected, long deadline) {
        this.mailbox.closeForCalls();
        if (!this.mailbox.runsCallbacks() || this.executionState.isRevoked()) {
            return false;
        }
        if (!this.mailbox.awaitCalls(Time.since(deadline).negated())) {
            this.mailbox.end(Duration.ZERO);
            return false;
        }
        boolean notified = endWork();
        this.deactivated = this.initialized != null && new BeanLifecycle(this, this.host).deactivate(instance);
        connected.finish();
        return notified;
    }

    private boolean endWork() {
        return hasActiveRole() && this.host.member().redundancy().hasOneActive() && this.roles.endWork();
    }

    private void endRun(ExitReason reason) {
        WorkHandle run = this.main.swapWork(null);
        if (run != null) {
            run.end(switch (reason) {
                case ExitReason.Completed _ -> ChildProgress.Status.COMPLETED;
                case ExitReason.Failed _ -> ChildProgress.Status.FAILED;
                case ExitReason.Stopped _ -> ChildProgress.Status.LOST;
            });
        }
    }

    private ExitReason reason(@Nullable Throwable thrown) {
        if (this.failure != null) {
            return this.failure;
        }
        if (this.executionState.hasToEnd()) {
            return new ExitReason.Stopped();
        }
        if (thrown != null && this.host.member().shutdownFlag().isShuttingDown()) {
            log.debug("Child {} threw an exception during shutdown; it will restart on another member.", key(), thrown);
            return new ExitReason.Stopped();
        }
        if (thrown != null && idleTimeout() != null) {
            return retirement().activationFailed(thrown);
        }
        return (thrown != null) ? failed(thrown) : new ExitReason.Completed();
    }

    private ChildTypes.Instance create() throws Exception {
        this.lifecycleNotifier.starting();
        try {
            PrewarmedBeans.PreparedBean bean = this.prewarmedBeans.takeOrBuild(this.start.spec(),
                    () -> this.customized = true);
            ChildTypes.Instance instance = bean.instance();
            this.context.built(bean.spec(), instance, () -> callbacks(instance));
            this.lifecycleNotifier.started(null);
            return instance;
        }
        catch (Throwable ex) {
            this.lifecycleNotifier.started(ex);
            throw ex;
        }
    }

    boolean isFirstFailure(String event, Throwable failure) {
        return this.host.monitor().failures().isFirst(key(), type(), event, failure);
    }

    private ExitReason.Failed failed(Throwable ex) {
        String text = FailureText.withRoot(ex);
        try {
            if (isFirstFailure("failed", ex)) {
                log.warn("Child {} failed.", key(), ex);
            }
        }
        catch (RuntimeException | Error unprintable) {
            log.warn("Child {} failed: {}", key(), text);
        }
        return new ExitReason.Failed(text,
                this.initialized == null && FailureText.causes(ex)
                    .anyMatch((cause) -> cause instanceof ChildTypes.InvalidArgsException
                            || cause instanceof ChildStateException));
    }

}
