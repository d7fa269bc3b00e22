package io.processhub.internal.hub;

import java.util.Optional;

import io.processhub.HubNotRunningException;
import io.processhub.MemberId;
import io.processhub.NoQuorumException;
import io.processhub.internal.child.ChildThread;
import io.processhub.internal.coordination.HubCoordinator;
import org.jspecify.annotations.Nullable;

/**
 * Whether a hub takes requests: from its start to its stop or its end, and only while
 * there is a quorum. May be used from any thread.
 */
final class Gate {

    private final String hubId;

    private final MemberId self;

    private final HubCoordinator coordinator;

    private volatile boolean open;

    private volatile boolean callable;

    private volatile boolean forwarding;

    private volatile @Nullable String endedBecause;

    /** Gate that is closed. */
    Gate(String hubId, MemberId self, HubCoordinator coordinator) {
        this.self = self;
        this.hubId = hubId;
        this.coordinator = coordinator;
    }

    void open() {
        this.open = true;
        this.callable = true;
    }

    /** Takes no requests any more, but calls to children, which are elsewhere by then. */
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

    /** Takes nothing any more. */
    void shut() {
        this.open = false;
        this.callable = false;
    }

    /** Closes for good, although nobody has stopped the hub. */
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

    /** Throws if the hub does not run. */
    void requireOpen() {
        if (!this.open) {
            throw closed();
        }
    }

    /** Throws if the hub does not run, or has no quorum. */
    void requireRequests() {
        requireOpen();
        requireQuorum();
    }

    /**
     * Throw unless children can be started, stopped and updated from here. A member that
     * leaves forwards these requests while its application closes, and always for its own
     * children, because it waits for them anyway.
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
        if (this.coordinator.isRefusing()) {
            throw new NoQuorumException(this.hubId, this.coordinator.quorum());
        }
    }

    /** Throws if no child can be called from here. */
    void requireCalls() {
        // The children of the last member run nowhere once it has closed.
        if (this.open || !this.callable || !hasRemainingMembers()) {
            requireRequests();
        }
    }

    HubNotRunningException closed() {
        return new HubNotRunningException(this.hubId);
    }

}
