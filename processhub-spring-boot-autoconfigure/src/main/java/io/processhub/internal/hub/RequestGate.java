package io.processhub.internal.hub;

import java.util.Optional;

import io.processhub.HubNotRunningException;
import io.processhub.MemberId;
import io.processhub.NoQuorumException;
import io.processhub.internal.child.ChildThread;
import io.processhub.internal.coordination.HubCoordinator;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the hub accepts requests: only while it is running and has a quorum.
 * Thread-safe.
 */
final class RequestGate {

    private final String hubId;

    private final MemberId self;

    private final HubCoordinator coordinator;

    private volatile boolean open;

    private volatile boolean callable;

    private volatile boolean forwarding;

    private volatile @Nullable String endedBecause;

    /** Create a gate that is closed. */
    RequestGate(String hubId, MemberId self, HubCoordinator coordinator) {
        this.self = self;
        this.hubId = hubId;
        this.coordinator = coordinator;
    }

    void open() {

        this.open = true;
        this.callable = true;
    }

    /** Reject requests, but keep accepting calls to children on other members. */
    void close() {
        this.open = false;
    }

    /** Keep accepting starts, stops and updates after {@link #close()}. */
    void forward() {
        this.forwarding = true;
    }

    /** Return whether the coordinator still serves requests after it was drained. */
    boolean isForwarding() {
        return this.forwarding && !this.coordinator.hasEnded();
    }

    /** Reject both requests and calls. */
    void shut() {
        this.open = false;
        this.callable = false;
    }

    /** Shut permanently because the cluster was lost. */
    void end(String reason) {
        this.endedBecause = reason;
        shut();
    }

    boolean isOpen() {
        return this.open;
    }

    Optional<String> endedBecause() {
        return Optional.ofNullable(this.endedBecause);
    }

    /** Throw if the hub is not running. */
    void requireOpen() {
        if (!this.open) {
            throw closed();
        }
    }

    /** Throw if the hub is not running or has no quorum. */
    void requireRequests() {
        requireOpen();
        requireQuorum();
    }

    /**
     * Throw unless children can be started, stopped and updated from here. A leaving
     * member forwards these requests while its application closes. It always forwards
     * those made by its own children, because it waits for them to stop anyway.
     */
    void requireChanges() {
        if (!this.open && !(this.callable && (this.forwarding || ChildThread.isCurrent())
                && !this.coordinator.hasEnded() && hasRemainingMembers())) {
            throw closed();
        }
        requireQuorum();
    }

    private boolean hasRemainingMembers() {
        return this.coordinator.members()
            .stream()
            .anyMatch((member) -> !member.isLeaving() && !member.id().equals(this.self));
    }

    private void requireQuorum() {
        if (this.coordinator.isRejectingRequests()) {
            throw new NoQuorumException(this.hubId, this.coordinator.quorum());
        }
    }

    /** Throw if no child can be called from this member. */
    void requireCalls() {
        // Once the last member has closed, there are no children left to call.
        if (this.open || !this.callable || !hasRemainingMembers()) {
            requireRequests();
        }
    }

    HubNotRunningException closed() {
        return new HubNotRunningException(this.hubId);
    }

}
