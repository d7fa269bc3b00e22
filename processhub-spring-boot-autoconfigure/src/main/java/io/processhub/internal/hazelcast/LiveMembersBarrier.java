package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.startup.StartupWait;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a new member from starting its hubs beside workers that the database shows to be
 * alive, but that it cannot reach. It would run their children a second time or, with an
 * arbiter, inherit their hub when they restart.
 */
public final class LiveMembersBarrier {

    /** Allows for several attempts to merge. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final HazelcastInstance hazelcast;

    private final List<HazelcastCluster> hubs;

    private final @Nullable DatabaseDirectory directory;

    private final List<OtherClusterDetector> detectors;

    private final Duration maxWait;

    /**
     * Create an instance.
     * @param directory the table of members, if members are discovered there
     * @param detectors the rows of the members that use each hub's tables
     * @param maxWait how long discovery may take
     */
    public LiveMembersBarrier(HazelcastInstance hazelcast, List<HazelcastCluster> hubs,
            @Nullable DatabaseDirectory directory, List<OtherClusterDetector> detectors, Duration maxWait) {
        this.hazelcast = hazelcast;
        this.hubs = hubs;
        this.directory = directory;
        this.detectors = detectors;
        this.maxWait = maxWait;
    }

    /**
     * Wait until this member has joined a running hub, or no worker runs elsewhere.
     * @param waiting called once if the member has to wait
     * @throws HubStartException if it has not reached the running workers in time
     */
    public void await(Runnable waiting) throws InterruptedException {
        List<TableHeartbeat> tables = Stream
            .concat(Stream.ofNullable(this.directory).map(DatabaseDirectory::heartbeat),
                    this.detectors.stream().map(OtherClusterDetector::heartbeat))
            .toList();
        Set<String> unreached = new TreeSet<>();
        if (mayStart(tables, unreached)) {
            return;
        }
        waiting.run();
        long deadline = Time.after(Collections.max(List.of(MIN_TIMEOUT, this.maxWait)));
        try (StartupWait _ = StartupWait.begin("to reach the members that the database lists")) {
            do {
                if (Time.hasPassed(deadline) && !unreached.isEmpty()) {
                    throw failure(unreached);
                }
                Thread.sleep(INTERVAL);
                tables.forEach(TableHeartbeat::tryRead);
            }
            while (!mayStart(tables, unreached));
        }
    }

    /**
     * A worker that was alive outside this cluster remains in the set even if it stops,
     * because its successor would be unreachable too.
     */
    private boolean mayStart(List<TableHeartbeat> tables, Set<String> unreached) {
        // Members on other machines can have the same loopback address as this one.
        this.hazelcast.getCluster()
            .getMembers()
            .stream()
            .filter((member) -> !member.localMember())
            .forEach((member) -> unreached.remove(MemberNode.format(member.getSocketAddress())));
        boolean settled = true;
        for (TableHeartbeat table : tables) {
            unreached.addAll(table.outsiders(this.hazelcast, INTERVAL));
            settled &= !table.hasUndecidedWorkers() && table.outsiders(this.hazelcast, Duration.ZERO).isEmpty();
        }
        return (settled && unreached.isEmpty())
                || this.hubs.stream().anyMatch(HazelcastCluster::isRunningOnAnotherNode);
    }

    private HubStartException failure(Set<String> unreached) {
        return new HubStartException("This member (" + this.hubs.getFirst()
            .address() + ") cannot join the running members at " + unreached + ", which use the same database.", """
                    Do one of these:
                        - If it should join them, open their port in both directions, and give all members the same \
                    processhub.cluster settings. Members on several machines need processhub.preset=database, or \
                    processhub.cluster.bind-address and processhub.cluster.join.
                        - If it changes those settings or the version of ProcessHub, stop all members first.
                        - If it belongs to another environment or application, give it its own database or \
                    processhub.hub-id.""");
    }

}
