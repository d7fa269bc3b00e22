package io.processhub.internal.member.view;

import java.util.Optional;

import io.processhub.HubNotRunningException;
import io.processhub.MemberId;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubException;
import io.processhub.internal.execution.mailbox.ChildIdentity;
import io.processhub.internal.support.startup.StartupWait;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the hub accepts requests: only while it is running and has a quorum.
 * Thread-safe.
 */
public final class RequestGate {

    private final String hubId;

    private final MemberId self;

    private final HubView view;

    private final boolean callOnly;

    private volatile boolean open;

    private volatile boolean callable;

    private volatile boolean forwarding;

    private volatile @Nullable String endedBecause;

    private volatile @Nullable Thread startupThread;

    /** Create a gate that is closed. */
    public RequestGate(String hubId, MemberId self, HubView view, boolean callOnly) {
        this.callOnly = callOnly;
        this.self = self;
        this.hubId = hubId;
        this.view = view;
    }

    public void open() {

        this.open = true;
        this.callable = true;
    }

    /**
     * Reject requests such as starts and stops, but keep accepting method calls to
     * children on other members.
     */
    public void close() {
        this.open = false;
    }

    /** Keep accepting starts, stops and updates after {@link #close()}. */
    public void forward() {
        this.forwarding = true;
    }

    /**
     * Return whether this member still serves starts, stops and updates after its drain.
     */
    public boolean isForwarding() {
        return this.forwarding && !this.view.hasEnded();
    }

    /** Reject everything, including method calls to children. */
    public void shut() {
        this.open = false;
        this.callable = false;
    }

    /** Reject everything permanently, because the cluster was lost. */
    public void end(String reason) {
        this.endedBecause = reason;
        shut();
    }

    public boolean isOpen() {
        return this.open;
    }

    /** Return whether the hub has started and not stopped. It may have been drained. */
    public boolean isListening() {
        return this.callable;
    }

    public Optional<String> endedBecause() {
        return Optional.ofNullable(this.endedBecause);
    }

    /** Throw if this member only calls. */
    public void requireWorker() {
        if (this.callOnly) {
            throw new ProcessHubException(
                    "This member only calls, sends and watches (processhub.cluster.call-only), so it cannot manage the children or members of hub '"
                            + this.hubId
                            + "'. Do that on a worker, for example in a called child or through a ChildSource.");
        }
    }

    /** Throw if the hub is not running. */
    public void requireOpen() {
        requireWorker();
        if (!this.open) {
            throw closed();
        }
    }

    /** Throw if the hub is not running or has no quorum. */
    public void requireRequests() {
        requireOpen();
        requireQuorum();
    }

    /**
     * Throw unless children can be started, stopped and updated from this member. A
     * leaving member still forwards these requests to other members while its application
     * closes. It always forwards requests from its own children, because it has to wait
     * for those children to stop anyway.
     */
    public void requireChanges() {
        requireWorker();
        if (!this.open && !(this.callable && (this.forwarding || ChildIdentity.isCurrent()) && !this.view.hasEnded()
                && hasRemainingMembers())) {
            throw closed();
        }
        requireQuorum();
    }

    private boolean hasRemainingMembers() {
        return this.view.members().stream().anyMatch((member) -> !member.isLeaving() && !member.id().equals(this.self));
    }

    /**
     * Make a thread wait for the first quorum, because a rejection would fail the
     * application's startup. Pass {@code null} once the application has started.
     */
    public void setStartupThread(@Nullable Thread thread) {
        this.startupThread = thread;
    }

    private void awaitFirstQuorum() {
        try (StartupWait _ = StartupWait.begin("until hub '" + this.hubId + "' has replaced its previous members")) {
            while (this.open && !this.view.quorum().held()) {
                Thread.sleep(50);
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    private void requireQuorum() {
        if (Thread.currentThread() == this.startupThread && this.view.restrictions().awaitsAbsentVoters()) {
            awaitFirstQuorum();
        }
        if (this.view.restrictions().rejectsRequests()) {
            throw new NoQuorumException(this.hubId, this.view.quorum());
        }
    }

    /** Throw if no child can be called from this member. */
    public void requireCalls() {
        if (this.callOnly) {
            if (!this.open) {
                throw closed();
            }
            if (this.view.restrictions().rejectsCalls()) {
                throw new NoQuorumException(this.hubId, this.view.quorum());
            }
            return;
        }
        // A leaving member can still call children, but only while another member remains
        // to run them.
        if (this.open || !this.callable || !hasRemainingMembers()) {
            requireOpen();
            if (this.view.restrictions().rejectsCalls()) {
                requireQuorum();
            }
        }
    }

    public HubNotRunningException closed() {
        return new HubNotRunningException(this.hubId);
    }

}
