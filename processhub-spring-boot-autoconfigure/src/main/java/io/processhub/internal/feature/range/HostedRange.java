package io.processhub.internal.feature.range;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/**
 * Decides which entities run within one incarnation of a range. It translates the
 * coordinator's actions for the range into actions for the entities, and reports the end
 * of the range after the end of every entity. Only a range that has lost its right to run
 * stops waiting for an entity that hangs.
 * <p>
 * This class performs no I/O and reads no clock. It is not thread-safe, and its outputs
 * must not call it back.
 */
public final class HostedRange {

    /**
     * How long the first attempt to close the range delays calls. Each further one
     * doubles it.
     */
    private static final Duration FIRST_ATTEMPT = Duration.ofMillis(500);

    /** How many epochs are left when further ones are requested. */
    private static final int RESERVE = EntityRanges.EPOCHS / 4;

    private final Effect.StartChild start;

    private final Consumer<Effect> entities;

    private final Consumer<CoordinatorInput> coordinator;

    private final Map<ChildKey, Activation> active = new LinkedHashMap<>();

    private Phase phase = Phase.OPEN;

    /**
     * Exceeds the epoch of every entity that has ended. Different entities may share an
     * epoch.
     */
    private long nextEpoch;

    /** The epoch of the current claim, which rises when the claim is renewed. */
    private long claimEpoch;

    /** The highest epoch that a new claim has been requested to exceed. */
    private long requestedAbove;

    private boolean abandoned;

    /** The move for which the range closes, as long as an entity may reject it. */
    private Effect.@Nullable FreezeChild move;

    private boolean offersStates;

    /** The number of entities that have been asked to end. */
    private int ending;

    private Duration attempt = FIRST_ATTEMPT;

    private Instant attemptEnd = Instant.MAX;

    private enum Phase {

        OPEN,

        /** All entities have been asked to end. */
        CLOSING,

        /**
         * Some entities are slow to end, and the others may run meanwhile. A slow one may
         * even be waiting for them.
         */
        REOPENED,

        /** The range may no longer run. */
        ABORTED,

        ENDED

    }

    private enum Request {

        NONE, FREEZE, RESTART, STOP

    }

    private static final class Activation {

        private final long epoch;

        private final int incarnation;

        private Request request = Request.NONE;

        Activation(long epoch, int incarnation) {
            this.epoch = epoch;
            this.incarnation = incarnation;
        }

    }

    /**
     * Create a range without active entities.
     * @param previous the previous incarnation on this member, which has ended
     */
    public HostedRange(Effect.StartChild start, @Nullable HostedRange previous, Consumer<Effect> entities,
            Consumer<CoordinatorInput> coordinator) {
        this.start = start;
        this.entities = entities;
        this.coordinator = coordinator;
        this.claimEpoch = epoch();
        this.nextEpoch = Math.max(epoch() + 1, (previous != null) ? previous.unusedEpoch() : 0);
    }

    private long unusedEpoch() {
        return this.nextEpoch;
    }

    private ChildKey key() {
        return this.start.spec().key();
    }

    private long epoch() {
        return this.start.claim().epoch();
    }

    private int incarnation() {
        return this.start.claim().incarnation();
    }

    private boolean isReserved(long epoch) {
        return epoch <= this.claimEpoch + EntityRanges.EPOCHS;
    }

    /** Return the active entities, as a live view. */
    public Set<ChildKey> keys() {
        return this.active.keySet();
    }

    /** Return whether the range is not about to end. */
    public boolean isOpen() {
        return this.phase == Phase.OPEN;
    }

    /** Return whether entities can be activated. */
    boolean isServing() {
        return this.phase == Phase.OPEN || this.phase == Phase.REOPENED;
    }

    /** Return whether this range has ended although some entities had not. */
    public boolean hasAbandonedEntities() {
        return this.abandoned;
    }

    /** Start an entity, unless it is active, the range is closed or no epoch is left. */
    public void activate(ChildKey key) {
        if (isServing() && !this.active.containsKey(key)) {
            if (!isReserved(this.nextEpoch + RESERVE)) {
                requestEpochs(this.claimEpoch);
            }
            if (isReserved(this.nextEpoch)) {
                start(key, new Activation(this.nextEpoch, 1));
            }
        }
    }

    private void start(ChildKey key, Activation entity) {
        this.active.put(key, entity);
        this.entities.accept(new Effect.StartChild(EntityKeys.spec(key), new Claim(this.start.claim().member(),
                entity.epoch, Role.ACTIVE, Claim.State.RUNNING, entity.incarnation, null), this.start.startId()));
    }

    /** End an entity after its current call. A restart keeps its epoch. */
    public void stop(ChildKey key, boolean restart) {
        Activation entity = this.active.get(key);
        if (entity != null) {
            stop(key, entity, (restart && entity.request != Request.STOP) ? Request.RESTART : Request.STOP, true);
        }
    }

    private void stop(ChildKey key, Activation entity, Request request, boolean orderly) {
        // A second interrupt could abort the cleanup.
        boolean stopping = entity.request == Request.STOP || entity.request == Request.RESTART;
        mark(entity, request);
        if (!stopping) {
            this.entities.accept(new Effect.StopChild(key, entity.epoch, entity.incarnation, orderly));
        }
    }

    private void mark(Activation entity, Request request) {
        this.ending += Boolean.compare(request != Request.NONE, entity.request != Request.NONE);
        entity.request = request;
    }

    /** Execute an action of the coordinator for this incarnation. */
    public void on(Effect effect, Instant now) {
        if (this.phase == Phase.ENDED || this.phase == Phase.ABORTED) {
            return;
        }
        switch (effect) {
            case Effect.FreezeChild freeze -> {
                this.move = freeze;
                close(now);
            }
            case Effect.StopChild stop when stop.orderly() -> {
                this.move = null;
                close(now);
            }
            case Effect.StopChild _ -> abort(now);
            case Effect.OfferState _ -> this.offersStates = true;
            case Effect.ChangeClaim change -> {
                this.claimEpoch = change.claim().epoch();
                skip(this.claimEpoch);
            }
            default -> throw new IllegalArgumentException("A range cannot execute " + effect);
        }
    }

    /** Handle the report of an entity. */
    public void on(CoordinatorInput input, Instant now) {
        switch (input) {
            case CoordinatorInput.ChildExited exited when has(exited.key(), exited.epoch(), exited.incarnation()) ->
                exited(exited.key(), now);
            case CoordinatorInput.ChildFenced fenced when has(fenced.key(), fenced.epoch(), fenced.incarnation()) ->
                stop(fenced.key(), get(fenced.key()), Request.STOP, false);
            case CoordinatorInput.ClaimSuperseded lost when has(lost.key(), lost.epoch(), lost.incarnation()) -> {
                stop(lost.key(), get(lost.key()), Request.STOP, false);
                if (isReserved(lost.by() + 1)) {
                    skip(lost.by());
                }
                else {
                    requestEpochs(lost.by());
                }
            }
            case CoordinatorInput.MoveRejected rejected when has(rejected.key(), rejected.epoch(),
                    rejected.incarnation()) ->
                rejected(rejected);
            case CoordinatorInput.ChildStuck stuck when has(stuck.key(), stuck.epoch(), stuck.incarnation()) ->
                this.coordinator.accept(new CoordinatorInput.ChildStuck(key(), epoch(), incarnation(), stuck.stack()));
            default -> {
                // The report is outdated, or does not affect the range.
            }
        }
    }

    private boolean has(ChildKey key, long epoch, int incarnation) {
        Activation entity = this.active.get(key);
        return entity != null && entity.epoch == epoch && entity.incarnation == incarnation;
    }

    private Activation get(ChildKey key) {
        return Objects.requireNonNull(this.active.get(key));
    }

    private void skip(long epoch) {
        this.nextEpoch = Math.max(this.nextEpoch, epoch + 1);
    }

    private void exited(ChildKey key, Instant now) {
        Activation entity = Objects.requireNonNull(this.active.remove(key));
        skip(entity.epoch);
        if (entity.request == Request.RESTART && isOpen()) {
            start(key, new Activation(entity.epoch, entity.incarnation + 1));
        }
        mark(entity, Request.NONE);
        if (this.phase == Phase.REOPENED && this.ending == 0) {
            close(now);
        }
        else {
            endIfClosed();
        }
    }

    /** One entity that cannot move keeps the whole range on this member. */
    private void rejected(CoordinatorInput.MoveRejected rejected) {
        if (get(rejected.key()).request != Request.FREEZE) {
            return;
        }
        mark(get(rejected.key()), Request.NONE);
        if (this.move != null) {
            this.move = null;
            this.phase = Phase.OPEN;
            this.attempt = FIRST_ATTEMPT;
            this.coordinator.accept(new CoordinatorInput.MoveRejected(key(), epoch(), incarnation(),
                    rejected.deferred(), rejected.reason()));

        }
    }

    /** Request a claim with further epochs, unless a pending request covers them. */
    private void requestEpochs(long above) {
        long last = Math.max(above, this.claimEpoch + EntityRanges.EPOCHS);
        if (last > this.requestedAbove) {
            this.requestedAbove = last;
            this.coordinator.accept(new CoordinatorInput.EpochsRequested(key(), epoch(), incarnation(), above));
        }
    }

    private void close(Instant now) {
        this.phase = Phase.CLOSING;
        this.attemptEnd = now.plus(this.attempt);
        Effect.FreezeChild freeze = this.move;
        this.active.forEach((key, entity) -> {
            if (freeze == null) {
                stop(key, entity, Request.STOP, true);
            }
            else if (entity.request == Request.NONE) {
                mark(entity, Request.FREEZE);
                this.entities.accept(new Effect.FreezeChild(key, entity.epoch, entity.incarnation, freeze.forced()));
            }
        });
        endIfClosed();
    }

    private void abort(Instant now) {
        this.phase = Phase.ABORTED;
        this.attemptEnd = now.plus(FIRST_ATTEMPT);
        this.move = null;
        this.active.forEach((key, entity) -> {
            if (this.offersStates) {
                this.entities.accept(new Effect.OfferState(key, entity.epoch, entity.incarnation));
            }
            stop(key, entity, Request.STOP, false);
        });
        endIfClosed();
    }

    /**
     * Reopen a range that is slow to close, or end one that may no longer run.
     * @param entitled whether this member has the claim and its lease. The coordinator
     * does not report their loss to a child that it has already stopped.
     * @param lost whether it has lost one of them permanently
     */
    public void tick(Instant now, boolean entitled, boolean lost) {
        boolean overdue = !now.isBefore(this.attemptEnd);
        if (this.phase == Phase.CLOSING && entitled && overdue) {
            this.phase = Phase.REOPENED;
            this.attempt = this.attempt.multipliedBy(2);
        }
        else if (this.phase == Phase.REOPENED && !entitled && !lost) {
            close(now);
        }
        else if (lost && (this.phase == Phase.REOPENED || this.phase == Phase.CLOSING && overdue)) {
            abort(now);
        }
        else if (this.phase == Phase.ABORTED && overdue) {
            // The hung entities are inactive, and must not block the other IDs.
            this.abandoned = true;
            this.active.values().forEach((entity) -> skip(entity.epoch));
            end(new ExitReason.Stopped());
        }
    }

    /** Give up the range if it has no entities. The next call starts it on its owner. */
    public void completeIfEmpty() {
        if (isOpen() && isEmpty()) {
            end(new ExitReason.Completed());
        }
    }

    private boolean isEmpty() {
        return this.active.isEmpty();
    }

    private void endIfClosed() {
        if ((this.phase == Phase.CLOSING || this.phase == Phase.ABORTED) && isEmpty()) {
            end(new ExitReason.Stopped());
        }
    }

    private void end(ExitReason reason) {
        this.phase = Phase.ENDED;
        this.coordinator.accept(new CoordinatorInput.ChildExited(key(), epoch(), incarnation(), reason));
    }

}
