package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.partition.DatabaseArbiter;

import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/**
 * Checks that a disconnected member's lease expires before Hazelcast removes the member,
 * and that the related timeouts are consistent. Applies only to quorum strategies.
 */
final class LeaseCheck {

    private static final String ACTION = "Change the properties as described above, on all members. Properties that"
            + " begin with hazelcast belong to the application's own Hazelcast configuration. These limits do not apply"
            + " without a quorum (processhub.partition-tolerance.strategy: divergence).";

    private static final String LEASE_NAME = "processhub.lease-duration";

    private static final String THRESHOLD_NAME = "processhub.partition-tolerance.dynamic-quorum.threshold-time";

    private static final String OUTAGE_NAME = "processhub.partition-tolerance.database.outage";

    /**
     * The minimum value of the {@code outage} property, in lease durations. Members stop
     * their children two lease durations before that limit, and the next response from
     * the database may take a third.
     */
    private static final int LEASES_IN_OUTAGE = 4;

    private final HubSettings settings;

    private final HazelcastHeartbeat heartbeat;

    private final String intervalName;

    private final String timeoutName;

    /**
     * Create an instance.
     * @param intervalName the property that sets the heartbeat interval
     * @param timeoutName the property that sets the heartbeat timeout
     */
    LeaseCheck(HubSettings settings, HazelcastHeartbeat heartbeat, String intervalName, String timeoutName) {
        this.settings = settings;
        this.heartbeat = heartbeat;
        this.intervalName = intervalName;
        this.timeoutName = timeoutName;
    }

    HubSettings settings() {
        return this.settings;
    }

    /** Create a check for a member that ProcessHub configures. */
    static LeaseCheck ofOwn(HubSettings settings, HazelcastHeartbeat heartbeat) {
        return new LeaseCheck(settings, heartbeat, "processhub.cluster.heartbeat-interval",
                "processhub.cluster.heartbeat-timeout");
    }

    /** Create a check for a member that the application configures. */
    static LeaseCheck ofApplications(HubSettings settings, HazelcastHeartbeat heartbeat) {
        return new LeaseCheck(settings, heartbeat, HazelcastHeartbeat.INTERVAL, HazelcastHeartbeat.TIMEOUT);
    }

    /**
     * Check all hubs.
     * @throws HubStartException with all conflicts, if there are any
     */
    static void requireAll(List<HubSettings> hubs, Function<HubSettings, LeaseCheck> checks) {
        List<String> conflicts = hubs.stream()
            .flatMap((hub) -> checks.apply(hub)
                .conflicts()
                .stream()
                .map((conflict) -> ((hubs.size() > 1) ? "Hub '" + hub.hubId() + "': " : "") + conflict))
            .toList();
        if (!conflicts.isEmpty()) {
            throw HubStartException.listing("The lease and failure detection settings conflict", conflicts, ACTION);
        }
    }

    /** Return a description of each conflict and its remedy. */
    List<String> conflicts() {
        List<String> conflicts = new ArrayList<>();
        if (ExpectedFailover.needsQuorum(this.settings.partitionTolerance())) {
            addLease(conflicts);
            addInterval(conflicts);
            addThreshold(conflicts);
            addOutage(conflicts);
        }
        return conflicts;
    }

    private void addLease(List<String> conflicts) {
        Duration lease = this.settings.lease().duration();
        if (timeout().compareTo(lease.multipliedBy(2)) < 0) {
            conflicts.add(timeoutText() + ", less than twice " + LEASE_NAME + ", " + text(lease)
                    + ": a member could be removed while it still runs its children. Set " + this.timeoutName + " to "
                    + text(wholeSeconds(lease.multipliedBy(2))) + " or more, or " + LEASE_NAME + " to "
                    + text(timeout().dividedBy(2)) + " or less.");
        }
    }

    private void addInterval(List<String> conflicts) {
        Duration interval = this.heartbeat.interval();
        if (timeout().compareTo(interval.multipliedBy(2)) <= 0) {
            conflicts.add(timeoutText() + ", not more than twice " + this.intervalName + ", " + text(interval)
                    + ": a single late heartbeat would remove a member. Set " + this.timeoutName + " to more than "
                    + text(interval.multipliedBy(2)) + ", or " + this.intervalName + " to less than "
                    + text(timeout().dividedBy(2)) + ".");
        }
    }

    private void addThreshold(List<String> conflicts) {
        Duration least = timeout().plus(ExpectedFailover.NEW_MASTER);
        if (this.settings.partitionTolerance() instanceof DynamicQuorum strategy
                && strategy.threshold().compareTo(least) <= 0) {
            conflicts.add(THRESHOLD_NAME + " is " + text(strategy.threshold()) + ", and " + timeoutText()
                    + ": members lost in a partition may be detected up to 5s after the timeout, and would stop counting toward"
                    + " the quorum too early. Set " + THRESHOLD_NAME + " to more than " + text(least) + ".");
        }
    }

    private void addOutage(List<String> conflicts) {
        Duration least = this.settings.lease().duration().multipliedBy(LEASES_IN_OUTAGE);
        Duration outage = switch (this.settings.partitionTolerance()) {
            case DatabaseArbiter strategy -> strategy.outage();
            case LoneVoterArbiter strategy -> strategy.outage();
            default -> least;
        };
        if (outage.compareTo(least) < 0) {
            conflicts.add(OUTAGE_NAME + " is " + text(outage) + ", less than " + LEASES_IN_OUTAGE + " times "
                    + LEASE_NAME + ", " + text(this.settings.lease().duration())
                    + ": members would stop their children before they could query the database again. Set "
                    + OUTAGE_NAME + " to " + text(wholeSeconds(least)) + " or more.");
        }
    }

    private Duration timeout() {
        return this.heartbeat.timeout();
    }

    private String timeoutText() {
        return this.timeoutName + " is " + text(timeout());
    }

    private static Duration wholeSeconds(Duration duration) {
        return Duration.ofSeconds(duration.plusMillis(999).toSeconds());
    }

    private static String text(Duration duration) {
        return DurationFormatterUtils.print(duration, DurationFormat.Style.COMPOSITE);
    }

}
