package io.processhub.internal.execution.child;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.processhub.AlarmListener;
import io.processhub.ChildSpec;
import io.processhub.ChildStateException;
import io.processhub.Claim;
import io.processhub.Handover;
import io.processhub.Role;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.handover.AlarmBinding;
import io.processhub.internal.execution.handover.HandoverBinding;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.transaction.TransactionOwner;
import io.processhub.internal.execution.transaction.TransactionalState;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.execution.type.EarlyContext;
import io.processhub.internal.execution.type.InjectedState;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.state.StateLoader;
import io.processhub.internal.storage.state.TransactionFence;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogText;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks the claim under which an {@link Incarnation} runs. Also holds the child's state
 * under that claim, and applies the child's own lease deadline, if it has one.
 * <p>
 * State is stored only for a child with a single active replica. A standby has no state,
 * and receives the latest state just before it is promoted. If all replicas are active,
 * none of them has stored state. An active replica never becomes a standby. This class is
 * thread-safe.
 */
public final class ActingClaim {

    private static final Logger log = EscapingLogger.of(ActingClaim.class);

    private final ChildSpec spec;

    private final long startId;

    private final boolean resumed;

    private final long stoppedAt;

    /**
     * The claim with which the incarnation started. It identifies the incarnation even
     * after the claim has changed.
     */
    private final Claim start;

    private final ChildHost host;

    private final ExecutionState executionState;

    private final Consumer<Claim> onClaimApplied;

    private final Predicate<ChildStateException> failsAfterRejectedSave;

    /**
     * The lock for passing state to the bean. It is held while waiting for the state
     * store.
     */
    private final Object lock = new Object();

    private final StateBinding.Child child;

    private volatile StateLoader loader;

    private volatile StateBinding state;

    /**
     * The claim that was received last. During a promotion, it has not taken effect yet.
     */
    private Claim latest;

    /** The epoch to which {@link #limitedUntil} applies. */
    private long limitedEpoch;

    private @Nullable Instant limitedUntil;

    private @Nullable Thread promoting;

    private boolean closed;

    private @Nullable TransactionFence fence;

    private ChildTypes.@Nullable Instance built;

    /**
     * Create an instance for an incarnation whose bean has not been created yet.
     * @param onClaimApplied called with a new claim once it has taken effect; must not
     * block
     * @param deleted ends the instance of a deleted entity
     * @param failsAfterRejectedSave see {@link HandoverBinding}
     */
    ActingClaim(Effect.StartChild start, ChildHost host, ExecutionState executionState, Consumer<Claim> onClaimApplied,
            Runnable deleted, Predicate<ChildStateException> failsAfterRejectedSave) {
        this.spec = start.spec();
        this.resumed = start.resumed();
        this.stoppedAt = start.stoppedAt();
        this.startId = ChildTraits.of(this.spec.key()).stateStartId(start.startId());
        this.start = start.claim();
        this.host = host;
        this.executionState = executionState;
        this.onClaimApplied = onClaimApplied;
        this.failsAfterRejectedSave = failsAfterRejectedSave;
        this.latest = start.claim();

        this.child = new StateBinding.Child(host.member().hubId(), this.spec.key(), this.spec.type(),
                host.checkpoints(), host.monitor().failures(), deleted);
        this.state = new StateBinding(this.child);
        this.loader = loaderFor(start.claim());

    }

    private StateLoader loaderFor(Claim claim) {
        String type = this.spec.type();
        return new StateLoader(new StateClaim(this.spec.key(), this.startId, claim.epoch()),
                new StateLoader.Request(type, this.host.types().stateType(type) != null,
                        this.host.types().retention(type) != null, this.resumed || claim.epoch() != this.start.epoch(),
                        this.stoppedAt, this.host.supervisor().deletions().isCalled(this.spec.key())),
                this.host.checkpoints(), this.executionState, this::superseded);
    }

    /**
     * Choose how a bean keeps its data, and load that. The store is not accessed for a
     * bean without data.
     */
    private StateBinding bind(ChildTypes.Instance instance, StateLoader source) throws InterruptedException {
        InjectedState injected = instance.state();
        if (injected != null) {
            TransactionalState bound = new TransactionalState(this.child, source.load(false), injected.type());
            bound.requireReadable();
            injected.bind(bound);
            return bound;
        }
        return switch (instance.bean()) {
            case Handover<?> _ -> new HandoverBinding(this.child, source.load(false), instance, this.executionState,
                    this.failsAfterRejectedSave);
            case AlarmListener _ -> new AlarmBinding(this.child, source.load(false));
            default -> new StateBinding(this.child, this.executionState::holdsClaim, this.executionState::mayBeFenced);
        };
    }

    /**
     * Record that the bean could not be initialized, so that its fields are never stored.
     */
    void discardBean() {
        ChildState loaded = this.loader.loaded();
        if (loaded != null) {
            this.state = new AlarmBinding(this.child, loaded);
        }
    }

    StateLoader loader() {
        return this.loader;
    }

    /**
     * Return the owner of the child's transactions, or {@code null} without a database.
     */
    @Nullable TransactionOwner transactionOwner() {
        TransactionalStore database = this.host.checkpoints().store().database();
        return (database != null) ? new TransactionOwner(database, this.executionState::holdsClaim, this::fence) : null;
    }

    /**
     * Only a durable child's single active replica is fenced, because only it is the sole
     * writer.
     */
    private synchronized @Nullable TransactionFence fence() {
        if (this.fence == null && hasState(this.latest)
                && this.host.checkpoints().store().isDurable(this.spec.type())) {
            // The state's row must keep the epoch under which it was loaded.
            long epoch = (this.loader.loaded() != null) ? this.loader.epoch() : this.latest.epoch();
            this.fence = new TransactionFence(new StateClaim(this.spec.key(), this.startId, epoch),
                    this.host.checkpoints(), this.executionState, this::superseded);
        }
        return this.fence;
    }

    /** The state is about to be loaded under an epoch that the fence may not have. */
    private synchronized void discardFence() {
        this.fence = null;
    }

    /**
     * The row of an ordinary child's state stays, because a stop deletes its keys and
     * timers with it.
     */
    synchronized void releaseFence() {
        if (this.fence != null && (this.state.row() == null || ChildTraits.of(this.spec.key()).stateOutlivesRecord())) {
            this.fence.release();
        }
    }

    private void superseded(long by) {
        this.host.signal(new CoordinatorInput.ClaimSuperseded(this.spec.key(), this.start.epoch(),
                this.start.incarnation(), by));
    }

    /** Return the state that belongs to the claim in effect. */
    StateBinding state() {
        return this.state;
    }

    private synchronized Claim latest() {
        return this.latest;
    }

    /**
     * Set this child's own lease deadline, or remove it if the time is {@code null}. The
     * deadline takes effect only for a claim with the given epoch, either the current
     * claim or one that arrives afterward.
     */
    public synchronized void limit(long epoch, @Nullable Instant until) {
        this.limitedEpoch = epoch;
        this.limitedUntil = until;
        limit(this.latest);
    }

    /**
     * Apply the recorded deadline if it was set for the claim's epoch, and otherwise
     * remove it. An active replica also accepts a deadline for a higher epoch, because
     * the voters may grant that epoch before the new claim arrives.
     */
    private void limit(Claim claim) {
        boolean limited = this.limitedEpoch == claim.epoch()
                || this.limitedEpoch > claim.epoch() && claim.role() == Role.ACTIVE;
        this.executionState.limit(limited ? this.limitedUntil : null);
    }

    /**
     * Start loading the bean's initial state, if the child is known to have state.
     * @return a stage that completes when {@link #begin} no longer has to wait
     */
    CompletionStage<?> prefetchState() {
        return (hasState(this.start) && this.host.types().surelyHasState(this.spec.type())) ? this.loader.prefetch()
                : CompletableFuture.completedStage(null);
    }

    /**
     * Restore the state of the newly created bean, if it is the active replica.
     * @throws InterruptedException if the child has to stop
     */
    void begin(ChildTypes.Instance built) throws InterruptedException {
        synchronized (this.lock) {
            this.built = built;
            Claim claim = latest();
            if (hasState(claim)) {
                if (claim.epoch() != this.start.epoch()) {
                    this.loader = loaderFor(claim);
                    discardFence();
                }
                this.state = bind(built, this.loader);
                if (this.state instanceof HandoverBinding handover) {
                    handover.restore();
                }
            }
        }
    }

    private boolean hasState(Claim claim) {
        return claim.role() == Role.ACTIVE
                && (ChildTraits.of(this.spec.key()).neverOverlaps() || this.host.member().redundancy().hasOneActive());
    }

    /**
     * Switch to another claim without blocking. If it promotes a standby, it takes effect
     * once the state has been loaded, and no further claim follows.
     */
    public synchronized void changeClaim(Claim claim) {
        limit(claim);
        if (this.closed) {
            return;
        }
        boolean promotes = this.latest.role() == Role.PASSIVE && hasState(claim);
        this.latest = claim;
        if (promotes) {
            this.promoting = Threads.virtual("processhub-promote-" + LogText.inLine(this.spec.key()))
                .start(() -> promote(claim));
        }
        else {
            this.onClaimApplied.accept(claim);
        }
    }

    private void promote(Claim claim) {
        CodeOwner owner = new CodeOwner(this.spec.key(), this.spec.type(), this.host.monitor(), null,
                transactionOwner(), new EarlyContext(this.spec, null, null));
        try (Execution _ = new Execution(Kind.ROLE_CHANGE, owner, "its promotion to the active replica").begin()) {
            synchronized (this.lock) {
                if (isOpen()) {
                    loadAndPromote(claim);
                }
            }
        }
        catch (InterruptedException ex) {
            log.debug("Promotion of child {} was canceled before it completed.", this.spec.key());
        }
        catch (RuntimeException | Error ex) {
            if (isOpen()) {
                log.warn(
                        "Failed to restore the state of child {} while promoting it to the active replica. Restarting the child.",
                        this.spec.key(), ex);
                this.executionState.fence();
                this.executionState.stop();
                // Ask the coordinator to restart the child, because the child may ignore
                // the interrupt.
                this.host.signal(new CoordinatorInput.ChildFenced(this.spec.key(), this.start.epoch(),
                        this.start.incarnation()));
            }
        }
    }

    private synchronized boolean isOpen() {
        return !this.closed;
    }

    /**
     * Load the latest state into the bean.
     * @throws InterruptedException if the promotion is canceled
     * @throws ChildStateException if the state cannot be restored
     */
    private void loadAndPromote(Claim claim) throws InterruptedException {
        ChildTypes.Instance instance = this.built;
        if (instance == null || this.state.state() != null) {
            completePromotion(this.loader, this.state, claim);
            return;
        }
        StateLoader source = loaderFor(claim);
        StateBinding next = bind(instance, source);
        if (next instanceof HandoverBinding handover) {
            handover.restore();
        }
        completePromotion(source, next, claim);
    }

    private synchronized void completePromotion(StateLoader source, StateBinding next, Claim claim) {
        if (isOpen()) {
            this.loader = source;
            this.state = next;
            this.onClaimApplied.accept(claim);
        }
    }

    /**
     * Cancel any promotion in progress and prevent further ones, because the child has to
     * stop.
     */
    synchronized void interrupt() {
        this.closed = true;
        Optional.ofNullable(this.promoting).ifPresent(Thread::interrupt);
    }

    /**
     * Wait until the last checkpoint is written or the wait times out. Called after the
     * child's code has finished.
     */
    void end() {
        interrupt();
        synchronized (this.lock) {
            ChildState loaded = this.loader.loaded();
            if (loaded != null) {
                loaded.end(this.state::isLocked);
            }
        }
    }

}
