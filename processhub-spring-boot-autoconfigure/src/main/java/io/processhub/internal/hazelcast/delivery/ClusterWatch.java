package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.MembershipListener;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleListener;
import io.processhub.internal.cluster.transport.Cluster.Listener;
import io.processhub.internal.hazelcast.bridge.LifecycleListeners;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.hazelcast.recovery.ClusterRecovery;
import io.processhub.internal.hazelcast.wire.ProtocolNumber;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import org.slf4j.Logger;

/**
 * Notifies a listener when the membership changes or the Hazelcast instance shuts down.
 * Each event triggers a read of the whole member list under a lock. The most recent
 * notification is therefore correct even if events are delayed or missing, as they are
 * during a cluster merge.
 */
final class ClusterWatch implements MembershipListener, LifecycleListener {

    private static final Logger log = EscapingLogger.of(ClusterWatch.class);

    private final HazelcastInstance hazelcast;

    private final Listener listener;

    private final PartitionWatch partitions;

    private final Consumer<Collection<String>> present;

    private UUID membershipId = new UUID(0, 0);

    private UUID lifecycleId = new UUID(0, 0);

    private volatile boolean closed;

    private volatile boolean merging;

    private volatile boolean evicted;

    private final Job endWatch = Job.onDemand(Job.TICK, "check that Hazelcast is running", this::checkRunning);

    /** Notifies the listener, which takes too long for the watchdog. */
    private final Scheduler notifier = new Scheduler("processhub-end-watch");

    private String lastSelf = "";

    private List<String> lastNodes = List.of();

    private Set<String> lastVersions = Set.of();

    ClusterWatch(HazelcastInstance hazelcast, Listener listener, Consumer<Collection<String>> present) {
        this.hazelcast = hazelcast;
        this.listener = listener;
        this.partitions = new PartitionWatch(hazelcast, listener);
        this.present = present;
    }

    void open() {
        this.membershipId = this.hazelcast.getCluster().addMembershipListener(this);
        this.lifecycleId = this.hazelcast.getLifecycleService().addLifecycleListener(this);
        LifecycleListeners.guard(this.hazelcast.getLifecycleService());
        publishNodes();
        if (!this.hazelcast.getLifecycleService().isRunning()) {
            publishShutdown("Hazelcast has shut down");
        }
        this.endWatch.start(Scheduler.WATCHDOG);
    }

    /**
     * Poll until the Hazelcast instance has shut down. Polling is needed because
     * Hazelcast does not notify its listeners if it shuts down after running out of
     * memory.
     */
    private boolean checkRunning() {
        if (!this.hazelcast.getLifecycleService().isRunning() || this.merging && this.evicted) {
            this.notifier.after(Duration.ZERO, this::publishSilentChange);
        }
        return !this.closed;
    }

    private void publishSilentChange() {
        if (!this.hazelcast.getLifecycleService().isRunning()) {
            publishShutdown("Hazelcast has shut down unexpectedly, possibly because it ran out of memory");
        }
        else if (this.merging && this.evicted && hasRejoined()) {
            publishNodesAfterMerge();
        }
    }

    private synchronized boolean hasRejoined() {
        MemberNode node = MemberNode.of(this.hazelcast);
        return node.isJoined() && node.clusterSize() > 1
                && node.members()
                    .stream()
                    .anyMatch((member) -> member.localMember() && !id(member).equals(this.lastSelf));
    }

    /**
     * Record whether the other members have evicted this one. They have then taken over
     * its children already, so it need not wait until its maps have been merged. A member
     * that also lost its database may detect the eviction only during the merge.
     */
    void setEvicted(boolean evicted) {
        this.evicted = evicted;
    }

    /**
     * Return whether this node is rejoining a cluster and has not merged its maps yet.
     */
    boolean isMerging() {
        return this.merging;
    }

    /** Stop all notifications. Safe to call after the instance has shut down. */
    void close() {
        synchronized (this) {
            this.closed = true;
        }
        try {
            // The member's shutdown usually follows.
            LifecycleListeners.guard(this.hazelcast.getLifecycleService());
            this.hazelcast.getLifecycleService().removeLifecycleListener(this.lifecycleId);
            this.hazelcast.getCluster().removeMembershipListener(this.membershipId);
        }
        catch (HazelcastInstanceNotActiveException ex) {
            // The instance has already dropped its listeners.
        }
    }

    @Override
    public void memberAdded(MembershipEvent event) {
        publishNodes();
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        publishNodes();
    }

    @Override
    public void stateChanged(LifecycleEvent event) {
        switch (event.getState()) {
            case MERGING -> this.merging = true;
            case MERGED -> publishNodesAfterMerge();
            case MERGE_FAILED ->
                publishShutdown("Hazelcast could not merge with the rest of the cluster after a network partition");
            case SHUTTING_DOWN, SHUTDOWN -> publishShutdown("Hazelcast has shut down");
            default -> {
            }
        }
    }

    private synchronized void publishNodes() {
        if (this.closed || this.merging) {
            return;
        }
        Cluster cluster = this.hazelcast.getCluster();
        Member local = cluster.getLocalMember();
        String self = id(local);
        // An instance that the application has created admits members of any protocol.
        // They fail to start, and leave again.
        List<Member> members = cluster.getMembers()
            .stream()
            .filter((member) -> !ProtocolNumber.differs(member, local))
            .toList();
        List<String> all = members.stream().map(ClusterWatch::id).toList();
        if (all.contains(self)) {
            this.present.accept(all);
            this.listener.anyNodeChanged(self, all);
        }
        List<String> nodes = members.stream()
            .filter((member) -> member.localMember() || !ClusterRecovery.isCallOnly(member))
            .map(ClusterWatch::id)
            .toList();
        boolean changed = !self.equals(this.lastSelf) || !nodes.equals(this.lastNodes);
        if (changed && nodes.contains(self)) {
            if (!this.lastNodes.containsAll(nodes) && !ClusterRecovery.isCallOnly(local)) {
                this.partitions.nodesJoined();
            }
            this.lastSelf = self;
            this.lastNodes = nodes;

            compareVersions(cluster.getMembers());
            this.listener.nodesChanged(self, nodes);
        }
    }

    /**
     * Warn about mixed versions. Hazelcast admits members with a different patch version,
     * but ProcessHub uses non-public classes that a patch may change.
     */
    private void compareVersions(Collection<Member> members) {
        SortedSet<String> versions = members.stream()
            .map((member) -> member.getVersion().toString())
            .collect(Collectors.toCollection(TreeSet::new));
        if (versions.size() > 1 && !versions.equals(this.lastVersions)) {
            log.warn("Members run different versions of Hazelcast: {}. This is supported only during an upgrade, so"
                    + " move all members to the same version.", versions);
        }
        this.lastVersions = versions;
    }

    /**
     * Notify the listener that a cluster merge has completed. The member list may not
     * have changed, but the maps now contain the data of both sides.
     */
    private synchronized void publishNodesAfterMerge() {
        Cluster cluster = this.hazelcast.getCluster();
        String conflict = ProtocolNumber.conflictWith(cluster.getMembers(), cluster.getLocalMember());
        if (conflict != null) {
            publishShutdown(conflict);
            return;
        }
        if (this.merging) {
            // This node has a new ID, so its queues and their receipts no longer apply.
            this.present.accept(List.of());
        }
        this.merging = false;
        this.lastNodes = List.of();
        publishNodes();
    }

    private synchronized void publishShutdown(String reason) {
        if (!this.closed) {
            this.closed = true;
            this.listener.ended(reason);
        }
    }

    private static String id(Member member) {
        return member.getUuid().toString();
    }

}
