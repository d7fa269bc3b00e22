package io.processhub.internal.simulation;

import java.time.Instant;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.restart.HeartbeatTimer;
import org.jspecify.annotations.Nullable;

/** A simulated child instance whose state is a counter. */
final class SimChild {

    private final Effect.StartChild start;

    private Claim claim;

    /** The child's state, which is valid once the child is up. */
    private long count;

    private boolean up;

    private SimStates.@Nullable Writer writer;

    private boolean stopping;

    private boolean freezing;

    /** Whether its claim is being transferred, or has been, while it still runs. */
    private boolean retiring;

    private @Nullable SimEntity entity;

    private @Nullable HeartbeatTimer heartbeats;

    private boolean hanging;

    private boolean timedOut;

    private Instant connectedAt = Instant.MIN;

    SimChild(Effect.StartChild start) {
        this.start = start;
        this.claim = start.claim();
    }

    /** Let an entity take the place of the counter. */
    void activate(SimEntity entity) {
        this.entity = entity;
        entity.open();
    }

    @Nullable SimEntity entity() {
        return this.entity;
    }

    ChildKey key() {
        return this.start.spec().key();
    }

    Object args() {
        return String.valueOf(this.start.spec().args());
    }

    /** Return whether the child has run before, and should therefore find a state. */
    boolean isResumed() {
        return this.start.resumed() || epoch() != startEpoch();
    }

    long stoppedAt() {
        return this.start.stoppedAt();
    }

    long startId() {
        return this.start.startId();
    }

    Claim claim() {
        return this.claim;
    }

    void sendHeartbeats(@Nullable HeartbeatTimer timer) {
        this.heartbeats = timer;
    }

    @Nullable HeartbeatTimer heartbeats() {
        return this.heartbeats;
    }

    /** Make an active replica wait for its upstream until it is interrupted. */
    void hang() {
        this.hanging = isActive();
    }

    void connectsAt(Instant time) {
        this.connectedAt = time;
    }

    Instant connectedAt() {
        return this.connectedAt;
    }

    boolean isHanging() {
        return this.hanging;
    }

    void timeOut() {
        this.timedOut = true;
    }

    boolean hasTimedOut() {
        return this.timedOut;
    }

    void follow(Claim claim) {
        if (isActive() && claim.role() != Role.ACTIVE) {
            throw new AssertionError(key() + " has lost the active role without ending, and could be active twice");
        }
        if (this.heartbeats != null && !isActive()) {
            this.heartbeats.restart();
        }
        this.claim = claim;
        this.retiring = false;
    }

    boolean isActive() {
        return this.claim.role() == Role.ACTIVE;
    }

    /** Suspend work after a promotion until the latest state is loaded. */
    void awaitState() {
        this.up = false;
    }

    long epoch() {
        return this.claim.epoch();
    }

    /**
     * Return the epoch at startup, which identifies this instance together with the
     * incarnation number.
     */
    long startEpoch() {
        return this.start.claim().epoch();
    }

    int incarnation() {
        return this.start.claim().incarnation();
    }

    boolean is(long epoch, int incarnation) {
        return startEpoch() == epoch && incarnation() == incarnation;
    }

    void up(long count) {
        this.up = true;
        this.count = count;
    }

    void writeWith(SimStates.Writer writer) {
        this.writer = writer;
    }

    SimStates.@Nullable Writer writer() {
        return this.writer;
    }

    boolean isUp() {
        return this.up;
    }

    long count() {
        return this.count;
    }

    /** Increment the counter if this instance is active. */
    void work() {
        if (this.up && !this.stopping && !this.hanging && isActive()) {
            this.count++;
        }
    }

    void stop() {
        this.stopping = true;
        this.freezing = false;
    }

    void freeze() {
        this.stopping = true;
        this.freezing = true;
    }

    /** Resume work after a cancelled move. */
    void thaw() {
        this.stopping = false;
        this.freezing = false;
    }

    boolean isStopping() {
        return this.stopping;
    }

    boolean isFreezing() {
        return this.freezing;
    }

    void retire() {
        this.retiring = true;
    }

    boolean isRetiring() {
        return this.retiring;
    }

    @Override
    public String toString() {
        return this.claim + ", count " + this.count;
    }

}
