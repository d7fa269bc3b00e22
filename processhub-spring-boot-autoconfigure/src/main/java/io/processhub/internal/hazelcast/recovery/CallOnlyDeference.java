package io.processhub.internal.hazelcast.recovery;

import java.time.Duration;
import java.util.List;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import io.processhub.internal.hazelcast.bridge.MemberNode;

/**
 * Keeps a member that only calls from deciding who is a member. If it is the oldest,
 * Hazelcast makes it the master, which would remove any worker that it cannot reach. It
 * therefore leaves that to the workers' {@link RemovalRelay} for as long as it reaches
 * one.
 */
final class CallOnlyDeference implements Runnable {

    /** A live member accepts a new connection sooner. */
    private static final Duration RECONNECT_TIME = Duration.ofMillis(400);

    private final MemberNode node;

    private final Contacts contacts;

    private final Duration heartbeatInterval;

    CallOnlyDeference(MemberNode node, Contacts contacts, Duration heartbeatInterval) {
        this.node = node;
        this.contacts = contacts;
        this.heartbeatInterval = heartbeatInterval;
    }

    /** Turn off Hazelcast's own reaction to failed connections. */
    static void configure(Config config) {
        config.setProperty("hazelcast.connection.monitor.max.faults", String.valueOf(Integer.MAX_VALUE))
            .setProperty("hazelcast.connection.monitor.interval", "100");
    }

    @Override
    public void run() {
        List<Member> suspected = this.node.suspected();
        List<Member> workers = this.contacts.members()
            .stream()
            .filter((member) -> !ClusterRecovery.isCallOnly(member) && !suspected.contains(member))
            .toList();
        Duration overdue = this.heartbeatInterval.multipliedBy(3);
        boolean defers = workers.stream().allMatch(ClusterRecovery::runsOn) && workers.stream()
            .anyMatch((worker) -> !this.contacts.isSilentFor(worker, overdue) && !isDisconnected(worker));
        for (Member member : this.contacts.members()) {
            if (defers && workers.contains(member)) {
                this.node.vouchFor(member);
            }
            else if (isDisconnected(member) && !suspected.contains(member)) {
                this.node.suspect(member, "No connection");
            }
        }
    }

    private boolean isDisconnected(Member member) {
        return this.contacts.isDisconnectedFor(member, RECONNECT_TIME);
    }

}
