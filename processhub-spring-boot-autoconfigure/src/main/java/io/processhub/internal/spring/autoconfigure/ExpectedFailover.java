package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;

/**
 * An estimate of how long the children of a failed member are down.
 *
 * @param killed the time if the member's process has exited
 * @param cutOff the time if the member's machine or network connection has failed
 * @param cutOffWithMaster the same, if the oldest member (Hazelcast's master) is also
 * unreachable
 */
record ExpectedFailover(Duration killed, Duration cutOff, Duration cutOffWithMaster) {

    /** The time from the exit of a process until Hazelcast removes its member. */
    private static final Duration CLOSED_CONNECTION = Duration.ofMillis(500);

    /**
     * The time from a member's removal until its children start elsewhere, with a margin.
     */
    private static final Duration TAKEOVER = Duration.ofSeconds(1);

    /** How long a member waits before it replaces an unresponsive Hazelcast master. */
    static final Duration NEW_MASTER = Duration.ofSeconds(5);

    static ExpectedFailover of(HubSettings settings, HazelcastHeartbeat heartbeat) {
        Duration cutOff = heartbeat.timeout().plus(TAKEOVER);
        if (!needsQuorum(settings.partitionTolerance())) {
            return new ExpectedFailover(CLOSED_CONNECTION, cutOff, cutOff);
        }
        if (settings.partitionTolerance().arbiterOutage().isPresent()) {
            // The voters evict a silent member themselves, even if it is the oldest.
            Duration evicted = settings.lease().removalTimeout().plus(settings.lease().duration()).plus(TAKEOVER);
            Duration voted = settings.lease().trustConnectionRefused() ? Duration.ZERO
                    : settings.lease().times().voted();
            return new ExpectedFailover(Collections.max(List.of(killed(settings.lease()), voted)), evicted, evicted);
        }
        return new ExpectedFailover(killed(settings.lease()), cutOff, cutOff.plus(NEW_MASTER));
    }

    /** Return whether the strategy stops children on one side of a partition. */
    static boolean needsQuorum(PartitionToleranceStrategy strategy) {
        return strategy.quorum(1) > 0;
    }

    private static Duration killed(LeaseSettings lease) {
        boolean waits = !lease.trustConnectionRefused() && lease.patience().compareTo(CLOSED_CONNECTION) > 0;
        return waits ? lease.patience() : CLOSED_CONNECTION;
    }

    /** Describe the estimate for the log and for Actuator. */
    String text() {
        String text = "failover takes about " + seconds(this.killed) + " if a member is killed, "
                + ((this.cutOff.compareTo(HazelcastHeartbeat.NEVER) >= 0) ? "and a silent member keeps its children"
                        : seconds(this.cutOff) + " if it is disconnected");
        return this.cutOffWithMaster.equals(this.cutOff) ? text
                : text + " (" + seconds(this.cutOffWithMaster) + " if the oldest member is disconnected too)";
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0).replace(".0 ", " ");
    }

}
