package io.processhub.internal.hazelcast.recovery;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;

/**
 * Finds the nodes that are still in the cluster although their heartbeats are overdue.
 * The result only informs operators, and no decision depends on it. Thread-safe.
 */
public final class SilentNodes {

    private static final String KEY = "processhub.silent-nodes";

    /**
     * Longer than the pauses of a healthy member, so that the report does not flicker.
     */
    private static final Duration OVERDUE = Duration.ofSeconds(4);

    private final Contacts contacts;

    private final Duration threshold;

    private SilentNodes(HazelcastInstance hazelcast, Contacts contacts) {
        this.contacts = contacts;
        this.threshold = HazelcastHeartbeat.of(hazelcast.getConfig()).interval().plus(OVERDUE);
    }

    /** Use the contacts that {@link ClusterRecovery} keeps up to date. */
    static void register(HazelcastInstance hazelcast, Contacts contacts) {
        hazelcast.getUserContext().put(KEY, new SilentNodes(hazelcast, contacts));
    }

    /**
     * Return the instance for a member. If the application has started that member, this
     * begins to watch its connections until it shuts down.
     */
    public static SilentNodes of(HazelcastInstance hazelcast) {
        return (SilentNodes) hazelcast.getUserContext().computeIfAbsent(KEY, (_) -> watch(hazelcast));
    }

    private static SilentNodes watch(HazelcastInstance hazelcast) {
        MemberNode node = MemberNode.of(hazelcast);
        Contacts contacts = new Contacts(node);
        Job.onDemand(Job.TICK, "check the connections", () -> {
            if (node.isRunning() && node.isJoined()) {
                contacts.update();
            }
            return node.isRunning();
        }).start(new Scheduler("processhub-contacts"));
        return new SilentNodes(hazelcast, contacts);
    }

    /** Return the silent nodes by their IDs, and how long each has been silent. */
    public Map<String, Duration> find() {
        return this.contacts.members()
            .stream()
            .filter((member) -> this.contacts.isSilentFor(member, this.threshold))
            .collect(Collectors.toMap((member) -> member.getUuid().toString(), this.contacts::silenceOf));
    }

}
