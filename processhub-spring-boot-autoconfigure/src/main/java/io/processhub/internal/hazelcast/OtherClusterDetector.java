package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.List;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.cluster.discovery.MemberTable;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reports members that use a hub's tables but are not in this member's cluster. */
public final class OtherClusterDetector implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(OtherClusterDetector.class);

    private static final Duration INTERVAL = Duration.ofSeconds(3);

    /** Gives clusters that have formed at the same time a chance to merge. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final TableHeartbeat heartbeat;

    private final String hubId;

    private volatile @Nullable String problem;

    public OtherClusterDetector(MemberTable table, String hubId) {
        this.heartbeat = new TableHeartbeat(table, INTERVAL);
        this.hubId = hubId;
    }

    /**
     * Begin to check, given whether an arbiter lets only one of the clusters run
     * children.
     */
    public void start(HazelcastInstance hazelcast, String address, boolean arbitrated) {
        Runnable beat = () -> this.heartbeat.beat(address, hazelcast.getCluster().getLocalMember().getUuid().toString(),
                false, "");
        // Of two members that start together, at least one finds the other.
        beat.run();
        this.heartbeat.repeat(() -> {
            beat.run();
            List<String> others = this.heartbeat.outsiders(hazelcast, GRACE)
                .stream()
                .filter((other) -> !this.heartbeat.hasMet(other))
                .toList();
            report(others.isEmpty() ? null : "Another cluster uses the tables of hub '" + this.hubId
                    + "': the members at " + others + " are running, but are not connected to this member. "
                    + (arbitrated ? "Of the clusters that use the database strategy, only one runs children."
                            : "Both clusters may run the same children and reject each other's writes.")
                    + " If they are instances of one application, give them all processhub.preset=database and the same processhub.cluster settings, and let them reach each other's member port."
                    + " Otherwise, give each application its own processhub.hub-id or database.");
        });
    }

    TableHeartbeat heartbeat() {
        return this.heartbeat;
    }

    private void report(@Nullable String found) {
        if (found != null && !found.equals(this.problem)) {
            log.warn("{}", found);
        }
        else if (found == null && this.problem != null) {
            log.info("No other cluster uses the tables of hub '{}' any longer.", this.hubId);
        }
        this.problem = found;
    }

    /**
     * Describe the other cluster and the remedy, or return {@code null} if there is none.
     */
    public @Nullable String problem() {
        return this.problem;
    }

    @Override
    public void close() {
        this.heartbeat.close();
    }

}
