package io.processhub.internal.execution.child;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildStateException;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.RoleAware;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.entity.TimedChild;
import io.processhub.internal.execution.mailbox.ChildIdentity;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.RunningWork;
import io.processhub.internal.execution.monitor.JvmExit;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.support.logging.LogText;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import io.processhub.restart.ExitReason;

/**
 * One execution of a child on this member, from the creation of its bean until the child
 * ends. Each restart or migration creates a new incarnation. The methods that control an
 * incarnation may be called from any thread and do not block.
 * <p>
 * This class starts and stops the child, and reports its start and end to the
 * coordinator. Its parts do the rest: {@link MainThread} runs the bean,
 * {@link MailboxAdapter} owns the mailbox and the callbacks, {@link HeartbeatWatch}
 * detects missing heartbeats, {@link ExitReasons} classifies failures,
 * {@link MigrationPause} handles a move, and {@link EntityRetirement} handles a deletion
 * or a failed activation.
 */
public final class Incarnation implements TimedChild {

    /**
     * The original start request. Its epoch and incarnation number identify this object
     * even after the claim has changed.
     */
    private final Effect.StartChild start;

    private final ChildHost host;

    private final PrewarmedBeans prewarmedBeans;

    private final Predicate<ChildKey> claimed;

    private final ChildIdentity main;

    private final RunningWork work;

    private boolean begun;

    private final ExecutionState executionState;

    private @Nullable MigrationPause freezing;

    private volatile RoleNotifier roles;

    private final ActingClaim acting;

    private final IncarnationContext context;

    private volatile boolean offersState;

    private final MailboxAdapter calls;

    private final LifecycleNotifier lifecycleNotifier;

    private volatile @Nullable Runnable unsubscribe;

    /** When the bean began to run, in milliseconds since 1970, or 0 until then. */
    private volatile long runningSince;

    private final @Nullable HeartbeatWatch heartbeats;

    private final ExitReasons exitReasons = new ExitReasons(this);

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
        this.executionState = new ExecutionState(host.lease(), threads(name).newThread(new MainThread(this)),
                this::restart);
        this.acting = new ActingClaim(start, host, this.executionState, this::onClaimApplied,
                () -> retirement().retire(true), this::failsAfterRejectedSave);
        Duration heartbeatTimeout = host.types().heartbeatTimeout(type());
        this.heartbeats = (heartbeatTimeout != null) ? new HeartbeatWatch(this, heartbeatTimeout) : null;
        this.context = new IncarnationContext(start, this.executionState, this.acting, this.work,
                host.outputs().progress(), this::onContextUsed, this.heartbeats);
        this.roles = new RoleNotifier(key(), name, host.member().redundancy()::signals);
        this.roles.add(start.claim().role());
        this.calls = new MailboxAdapter(this);
    }

    /**
     * Notify the coordinator that the child may no longer run, so that it is stopped. The
     * child's thread may be blocked and never notice. The child would then stay alive but
     * accept no calls, because the next call closes its mailbox.
     */
    void restart() {
        this.host.signal(new CoordinatorInput.ChildFenced(key(), startEpoch(), number()));
    }

    /**
     * Mark the child as ready for calls when its main thread uses the {@code
     * ChildContext}. Other threads are ignored, because their use does not show that
     * {@code run} has initialized the child.
     */
    private void onContextUsed() {
        if (Thread.currentThread() == thread()) {
            mailbox().signalReady();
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

    String name() {
        return this.host.member().hubId() + "/" + LogText.inLine(key()) + "#" + number();
    }

    Thread thread() {
        return this.executionState.thread();
    }

    long startEpoch() {
        return this.start.claim().epoch();
    }

    /**
     * Return the thread factory. A CPU-bound child gets platform threads, because as a
     * virtual thread it would monopolize one of the few carrier threads.
     */
    Threads threads(String name) {
        return this.host.types().isCpuBound(this.start.spec().type()) ? Threads.platform(name) : Threads.virtual(name);
    }

    /** Enter the chain for code that does not pass through the mailbox. */
    Execution enter(Kind kind, String operation) {
        return new Execution(kind, new CodeOwner(key(), type(), this.host.monitor(), this.main,
                this.acting.transactionOwner(), this.context), operation)
            .begin();
    }

    RunningWork work() {
        return this.work;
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

    @Nullable EntityRetirement retirementIfBegun() {
        return this.retirement;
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
    public CompletableFuture<Boolean> submit(Kind kind, String operation, boolean retried, Consumer<Object> action) {
        return this.calls.submit(kind, operation, retried, action);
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

    /** Return the watch of the heartbeats, or {@code null} if the child needs none. */
    @Nullable HeartbeatWatch heartbeats() {
        return this.heartbeats;
    }

    /** Let the child fail because it has sent no heartbeat in time. */
    public void timeOut() {
        this.exitReasons.recordSilence();
        restart();
    }

    /**
     * Let the child fail, because its next instance would probably repeat the save at
     * once. A call, message or alarm fails by itself, and must not delay the next one.
     * @return whether the child has failed
     */
    private boolean failsAfterRejectedSave(ChildStateException cause) {
        if (idleTimeout() == null && (!ChildIdentity.isInCall() || ChildIdentity.runsCallback())) {
            this.exitReasons.recordRejectedSave(cause);
            restart();
        }
        return hasFailed();
    }

    /** Return whether the child has failed outside its main thread. */
    public boolean hasFailed() {
        return this.exitReasons.hasFailed();
    }

    ExitReasons exitReasons() {
        return this.exitReasons;
    }

    /** Activate the bean if it is initialized and has the active role. */
    void activate() {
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
                mailbox().close();
                ended(this.exitReasons.after(ex));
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
            mailbox().closeForCalls();
        }
        else {
            this.executionState.stop();
            mailbox().close();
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
        return this.calls.mailbox();
    }

    MailboxAdapter calls() {
        return this.calls;
    }

    ExecutionState executionState() {
        return this.executionState;
    }

    RoleNotifier roles() {
        return this.roles;
    }

    ChildIdentity identity() {
        return this.main;
    }

    boolean isAlive() {
        return thread().isAlive();
    }

    public String stack() {
        return Threads.stack(thread());
    }

    /** Create the bean, or take the one that was prepared for a move. */
    ChildTypes.Instance createBean() throws Exception {
        this.lifecycleNotifier.starting();
        try {
            PrewarmedBeans.PreparedBean bean = this.prewarmedBeans.takeOrBuild(this.start.spec(),
                    () -> Optional.ofNullable(this.heartbeats).ifPresent(HeartbeatWatch::start));
            ChildTypes.Instance instance = bean.instance();
            this.context.built(bean.spec(), instance, () -> this.calls.connectCallbacks(instance));
            this.lifecycleNotifier.started(null);
            return instance;
        }
        catch (Throwable ex) {
            this.lifecycleNotifier.started(ex);
            throw ex;
        }
    }

    /** Report that the bean has received its state and is about to run. */
    void initialized(ChildTypes.Instance instance) {
        this.runningSince = Time.now().toEpochMilli();
        this.initialized = instance;
        // Introspect the class now, because that is slow the first time. Reporting the
        // start may stop the child on its previous member, so this one must be ready by
        // then.
        ChildMethods.of(instance.type());
        this.host.signal(new CoordinatorInput.ChildUp(key(), startEpoch(), number(),
                this.host.types().heartbeatTimeout(type())));
    }

    boolean isInitialized() {
        return this.initialized != null;
    }

    /** Record that the child continues on this member, because its move has failed. */
    void resumed() {
        this.lifecycleNotifier.resumed();
        if (this.heartbeats != null) {
            this.heartbeats.restart();
        }
    }

    /** Release the incarnation, and report its end to the coordinator. */
    void ended(ExitReason reason) {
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
                    mailbox().end(this.context.spec().shutdown());
                    this.acting.end();
                }
                finally {
                    ended(new ExitReason.Stopped());
                }
            });
        }
        return exiting;
    }

    void openRoles(Object bean) {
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

}
