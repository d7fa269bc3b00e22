package io.processhub.internal.child;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

import io.processhub.ChildSpec;
import io.processhub.ChildStateException;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.LogText;
import io.processhub.internal.runtime.StateClaim;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.type.ChildTypes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The claim under which an incarnation acts, until when, and the state that belongs to
 * it. The state is that of the only active replica: one that stands by has none, and is
 * given the newest one before it becomes active. Where all replicas are active, none has
 * any. Safe for many threads.
 */
final class ActingClaim {

    private static final Logger log = EscapingLogger.of(ActingClaim.class);

    private final ChildSpec spec;

    private final long startId;

    /** Claim under which it was started, which names it. */
    private final Claim start;

    private final ChildHost host;

    private final ExecutionState activity;

    private final Consumer<Claim> followed;

    /** Guards what the bean is given; held while the store is waited for. */
    private final Object lock = new Object();

    private volatile ChildState state;

    /** The newest claim, perhaps not followed yet. */
    private Claim latest;

    /** The claim under which the incarnation acts. */
    private Claim acting;

    /** Epoch to which the last limit belongs. */
    private long limitedEpoch;

    private @Nullable Instant limitedUntil;

    private @Nullable Thread promoting;

    private boolean over;

    private ChildTypes.@Nullable Instance built;

    /** Whether the bean has been active before. */
    private boolean used;

    /**
     * Claim of an incarnation whose bean is not built.
     * @param followed told of another claim when the incarnation may act under it; must
     * not block
     */
    ActingClaim(Effect.StartChild start, ChildHost host, ExecutionState activity, Consumer<Claim> followed) {
        this.spec = start.spec();
        this.startId = start.startId();
        this.start = start.claim();
        this.host = host;
        this.activity = activity;
        this.followed = followed;
        this.latest = start.claim();
        this.acting = start.claim();
        this.state = stateUnder(start.claim());
    }

    private ChildState stateUnder(Claim claim) {
        return new ChildState(new StateClaim(this.spec.key(), this.startId, claim.epoch()), this.host.checkpoints(),
                this.activity, this::superseded);
    }

    private void superseded(long by) {
        this.host.signals()
            .accept(new CoordinatorInput.ClaimSuperseded(this.spec.key(), this.start.epoch(), this.start.incarnation(),
                    by));
    }

    /** State of the claim under which the incarnation acts. */
    ChildState state() {
        return this.state;
    }

    /** The claim under which the incarnation acts, or is to act as soon as it can. */
    private synchronized Claim latest() {
        return this.latest;
    }

    /**
     * The incarnation may act until then only, if it acts under a claim with this epoch,
     * or is about to.
     */
    synchronized void limit(long epoch, @Nullable Instant until) {
        this.limitedEpoch = epoch;
        this.limitedUntil = until;
        limit(this.latest);
    }

    /**
     * Whoever is active may have been granted a later epoch already than it has heard of.
     */
    private void limit(Claim claim) {
        boolean limited = this.limitedEpoch == claim.epoch()
                || this.limitedEpoch > claim.epoch() && claim.role() == Role.ACTIVE;
        this.activity.limit(limited ? this.limitedUntil : null);
    }

    /**
     * Asks for the state that the bean will be given, if it is to have any.
     * @return completed when {@link #begin} need not wait for it
     */
    CompletionStage<?> ask() {
        return (hasState(this.start) && this.host.types().surelyHasState(this.spec.type())) ? this.state.ask()
                : CompletableFuture.completedStage(null);
    }

    /**
     * The bean is built: gives it its state, if it is the active replica.
     * @throws InterruptedException if the child has to stop
     */
    void begin(ChildTypes.Instance built) throws InterruptedException {
        synchronized (this.lock) {
            this.built = built;
            Claim claim = latest();
            if (hasState(claim)) {
                if (claim.epoch() != this.start.epoch()) {
                    this.state = stateUnder(claim);
                }
                this.used = true;
                this.state.begin(built);
                standDownUnless(claim);
            }
            else {
                this.state.standBy(built.process());
            }
        }
    }

    /** It may have lost the active role while the store was waited for. */
    private synchronized void standDownUnless(Claim claim) {
        if (this.latest != claim) {
            this.state.standDown();
        }
    }

    private boolean hasState(Claim claim) {
        return claim.role() == Role.ACTIVE && this.host.redundancy().hasOneActive();
    }

    /**
     * Goes on under another claim, when it has the state that belongs to it. Does not
     * wait. Whatever an earlier claim was waiting for is given up.
     */
    synchronized void follow(Claim claim) {
        limit(claim);
        supersede();
        if (this.over) {
            return;
        }
        this.latest = claim;
        if (this.acting.role() == Role.PASSIVE && hasState(claim)) {
            this.promoting = Threads.virtual("processhub-promote-" + LogText.inLine(this.spec.key()))
                .start(() -> promote(claim));
        }
        else {
            if (claim.role() == Role.PASSIVE) {
                this.state.standDown();
            }
            act(claim);
        }
    }

    private void supersede() {
        if (this.promoting != null) {
            this.promoting.interrupt();
            this.promoting = null;
        }
    }

    private void act(Claim claim) {
        this.acting = claim;
        this.followed.accept(claim);
    }

    private void promote(Claim claim) {
        try {
            synchronized (this.lock) {
                if (isWanted(claim)) {
                    actWith(stateFor(claim), claim);
                }
            }
        }
        catch (InterruptedException ex) {
            log.debug("child {} is to be active no more, before it was", this.spec.key());
        }
        catch (RuntimeException | Error ex) {
            if (isWanted(claim)) {
                log.warn("child {} cannot become active with its state: it starts anew", this.spec.key(), ex);
                this.activity.fence();
                this.activity.stop();
                // whoever ignores that has to be seen to
                this.host.signals()
                    .accept(new CoordinatorInput.ChildFenced(this.spec.key(), this.start.epoch(),
                            this.start.incarnation()));
            }
        }
    }

    private synchronized boolean isWanted(Claim claim) {
        return !this.over && this.latest == claim;
    }

    /**
     * The newest state there is, given to the bean; whatever it remembers of an earlier
     * claim is out of date.
     * @throws InterruptedException if it need not be active any more
     * @throws ChildStateException if it cannot be given the state
     */
    private ChildState stateFor(Claim claim) throws InterruptedException {
        ChildTypes.Instance instance = this.built;
        if (instance == null || this.state.isKeptUnder(claim.epoch())) {
            return this.state;
        }
        ChildState next = stateUnder(claim);
        boolean given = next.begin(instance);
        if (!given && next.isKept() && this.used) {
            throw new ChildStateException(this.spec.key(), "none was kept, and the bean has one from an earlier claim",
                    null);
        }
        this.used = true;
        return next;
    }

    private synchronized void actWith(ChildState next, Claim claim) {
        if (isWanted(claim)) {
            this.state = next;
            act(claim);
        }
    }

    /** The child has to stop: it does not become active any more. */
    synchronized void interrupt() {
        this.over = true;
        supersede();
    }

    /**
     * The child has returned: waits until its newest state is written, or may be late.
     */
    void end() {
        interrupt();
        synchronized (this.lock) {
            this.state.end();
        }
    }

}
