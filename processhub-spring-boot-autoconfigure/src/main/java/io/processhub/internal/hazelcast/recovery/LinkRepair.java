package io.processhub.internal.hazelcast.recovery;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import com.hazelcast.cluster.Member;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;

/**
 * Replaces a connection that stays silent after the network has recovered. TCP doubles
 * the time between retransmissions, so an outage of 7 s would silence a connection for 13
 * s. The connection to a paused member is left alone, because its machine accepts
 * connections throughout.
 */
final class LinkRepair implements Runnable {

    /** TCP itself retransmits shortly before this time. */
    private static final Duration MIN_SILENCE = Duration.ofMillis(7500);

    /** Probes of a paused member must not fill its queue of new connections. */
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    private final MemberNode node;

    private final Contacts contacts;

    private final Duration overdue;

    private final Map<Member, Probe> probes = new HashMap<>();

    private static final class Probe {

        private CompletableFuture<Boolean> reachable;

        private boolean failed;

        Probe(Member member) {
            this.reachable = probe(member, Duration.ZERO);
        }

    }

    LinkRepair(MemberNode node, Contacts contacts, Duration heartbeatInterval) {
        this.node = node;
        this.contacts = contacts;
        this.overdue = heartbeatInterval.plusSeconds(2);
    }

    private static CompletableFuture<Boolean> probe(Member member, Duration delay) {
        return CompletableFuture.supplyAsync(() -> Contacts.isReachable(member.getAddress()),
                Scheduler.SHARED.delaying(delay, Threads.virtual("processhub-probe")));
    }

    @Override
    public void run() {
        this.probes.keySet().removeIf((member) -> !this.contacts.isSilentFor(member, this.overdue));
        for (Member member : this.contacts.members()) {
            if (this.contacts.isSilentFor(member, this.overdue)) {
                check(member, this.probes.computeIfAbsent(member, Probe::new));
            }
        }
    }

    private void check(Member member, Probe probe) {
        if (!probe.reachable.isDone()) {
            return;
        }
        if (!probe.reachable.join()) {
            probe.failed = true;
        }
        else if (probe.failed && this.contacts.isSilentFor(member, MIN_SILENCE)) {
            probe.failed = false;
            this.node.reconnect(member, "The network has recovered, but this connection has not");
        }
        // The network may fail again, so only a recent result counts.
        probe.reachable = probe(member, probe.failed ? Duration.ofMillis(100) : PROBE_INTERVAL);
    }

}
