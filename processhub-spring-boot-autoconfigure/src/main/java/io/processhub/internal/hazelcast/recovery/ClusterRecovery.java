package io.processhub.internal.hazelcast.recovery;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.core.loop.MergePreference;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Polling;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * Watches the other members on behalf of one Hazelcast member, and runs the classes of
 * this package until that member ends. Thread-safe.
 */
public final class ClusterRecovery {

    /** The member attribute and user context key that announce this class. */
    private static final String KEY = "processhub.recovery";

    private static final String CALL_ONLY = "processhub.call-only";

    private static final String SILENT_NODES = "processhub.silent-nodes";

    private static final Logger log = EscapingLogger.of(ClusterRecovery.class);

    private final Duration heartbeatInterval;

    private final Duration heartbeatTimeout;

    private final MergeSearch merges;

    private final LogThrottle failures = new LogThrottle(log);

    /**
     * Prepare the configuration of a member that is about to start.
     * @param discovered supplies the addresses that discovery has found last
     */
    public ClusterRecovery(Config config, Duration heartbeatInterval, Duration heartbeatTimeout,
            Supplier<List<Address>> discovered) {
        this.heartbeatInterval = heartbeatInterval;
        this.heartbeatTimeout = heartbeatTimeout;
        this.merges = new MergeSearch(discovered);
        config.getMemberAttributeConfig().setAttribute(KEY, "true");
        config.getUserContext().put(KEY, this);
        // Shorten Hazelcast's wait for the connections to all members. start() waits
        // instead, when this member can already report a dead one to a call-only master.
        config.getProperties().putIfAbsent("hazelcast.connect.all.wait.seconds", "3");
        if (config.getMemberAttributeConfig().getAttribute(CALL_ONLY) != null) {
            CallOnlyDeference.configure(config);
        }
    }

    /** Make a Hazelcast member store no data and take no decisions. */
    public static void makeCallOnly(Config config) {
        config.setLiteMember(true).getMemberAttributeConfig().setAttribute(CALL_ONLY, "true");
    }

    public static boolean isCallOnly(Member member) {
        return member.getAttribute(CALL_ONLY) != null;
    }

    /** Return whether a member runs this class, because ProcessHub has started it. */
    public static boolean runsOn(Member member) {
        return member.getAttribute(KEY) != null;
    }

    /** Remove a member from the cluster, whichever member is the master. */
    public static void expel(MemberNode node, Member failed, String reason) {
        for (Member other : node.members()) {
            if (!other.localMember() && !other.equals(failed) && runsOn(other)) {
                var _ = node.report(failed, other);
            }
        }
        node.suspect(failed, reason);
    }

    /** Record a hub's preference. Has no effect if the application started the member. */
    public static void prefer(HazelcastInstance hazelcast, String hubId, MergePreference preference) {
        if (hazelcast.getUserContext().get(KEY) instanceof ClusterRecovery recovery) {
            recovery.merges.prefer(hubId, preference);
        }
    }

    /**
     * Return what finds the silent nodes for a member. If the application has started
     * that member, this begins to watch its connections until it shuts down.
     */
    public static SilentNodes silentNodes(HazelcastInstance hazelcast, Duration heartbeatInterval) {
        return (SilentNodes) hazelcast.getUserContext()
            .computeIfAbsent(SILENT_NODES, (_) -> new SilentNodes(watch(MemberNode.of(hazelcast)), heartbeatInterval));
    }

    private static Contacts watch(MemberNode node) {
        Contacts contacts = new Contacts(node);
        Job.onDemand(Job.TICK, "check the connections", () -> {
            if (node.isRunning() && node.isJoined()) {
                contacts.update();
            }
            return node.isRunning();
        }).start(new Scheduler("processhub-contacts"));
        return contacts;
    }

    /** Return whether to merge into the cluster at an address, as Hazelcast intends. */
    public boolean mayMergeInto(Address target) {
        return this.merges.mayMergeInto(target, Time.nanos());
    }

    /**
     * Begin to watch, once the member has started. A worker then waits until it is
     * connected to all members, or the silent ones have been removed.
     */
    public void start(HazelcastInstance hazelcast) {
        MemberNode node = MemberNode.of(hazelcast);
        Contacts contacts = new Contacts(node);
        hazelcast.getUserContext().put(SILENT_NODES, new SilentNodes(contacts, this.heartbeatInterval));
        LinkRepair links = new LinkRepair(node, contacts, this.heartbeatInterval);
        Runnable removals = isCallOnly(hazelcast.getCluster().getLocalMember())
                ? new CallOnlyDeference(node, contacts, this.heartbeatInterval)
                : new RemovalRelay(node, contacts, this.heartbeatInterval);
        // Hazelcast's locks can block these jobs, and the hubs may share its member.
        Scheduler scheduler = new Scheduler("processhub-contacts");
        Job search = Job.onDemand(MergeSearch.INTERVAL, "search for the cluster", () -> {
            attempt(node, () -> this.merges.search(node));
            return false;
        }).blocking().start(scheduler);
        Job.onDemand(Job.TICK, "check the connections", () -> attempt(node, () -> {
            contacts.update();
            this.merges.observe(node.members());
            if (this.merges.isSearching(node)) {
                search.wake();
            }
            links.run();
            removals.run();
            node.suspected().forEach(node::excludeFromMasterElection);
        })).start(scheduler);
        if (!isCallOnly(hazelcast.getCluster().getLocalMember())) {
            awaitConnections(node);
        }
    }

    /**
     * Hazelcast discards an operation for a member without a connection, and its sender
     * notices that only after 30 s.
     */
    private void awaitConnections(MemberNode node) {
        BooleanSupplier connected = () -> node.members()
            .stream()
            .allMatch((member) -> member.localMember() || node.connect(member));
        Threads.runUntilInterrupted(() -> Polling.await(connected, this.heartbeatTimeout.plus(this.heartbeatInterval)));
    }

    /** Run a check if the member has joined, and return whether the member still runs. */
    private boolean attempt(MemberNode node, Threads.BlockingTask check) throws InterruptedException {
        try {
            if (node.isRunning() && node.isJoined()) {
                check.run();
            }
        }
        catch (RuntimeException ex) {
            if (node.isRunning() && node.isJoined()) {
                this.failures.warn(ex.getClass(), "Failed to check the connections to the other members; will retry.",
                        ex);
            }
        }
        return node.isRunning();
    }

}
