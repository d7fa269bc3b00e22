package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.partition.Divergence;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties that determine how many members must be connected for children to run.
 *
 * @param strategy Partition tolerance strategy, which determines where children run
 * during a network partition. Either a built-in strategy or the name of a
 * PartitionToleranceStrategy bean.
 * @param staticQuorum Options of the static-quorum strategy.
 * @param dynamicQuorum Options of the dynamic-quorum strategy.
 * @param majorityQuorum Options of the majority-quorum strategy.
 * @param database Options of the database strategy.
 */
public record PartitionToleranceProperties(@DefaultValue(PartitionToleranceProperties.DIVERGENCE) String strategy,
        @DefaultValue StaticQuorumOptions staticQuorum, @DefaultValue DynamicQuorumOptions dynamicQuorum,
        @DefaultValue MajorityQuorumOptions majorityQuorum, @DefaultValue DatabaseOptions database) {

    static final String DIVERGENCE = "divergence";

    static final String STATIC_QUORUM = "static-quorum";

    static final String DYNAMIC_QUORUM = "dynamic-quorum";

    static final String MAJORITY_QUORUM = "majority-quorum";

    static final String DATABASE = "database";

    public static final List<String> BUILT_IN = List.of(DIVERGENCE, STATIC_QUORUM, DYNAMIC_QUORUM, MAJORITY_QUORUM,
            DATABASE);

    /**
     * Options of the {@code static-quorum} strategy.
     *
     * @param quorumSize Number of members that must be connected. Must be more than half
     * of the largest size that the cluster will ever have.
     * @param startupConfirm Whether to reject starts until a quorum is first reached.
     * Otherwise, starts wait for the quorum.
     */
    public record StaticQuorumOptions(@Nullable Integer quorumSize, @DefaultValue("false") boolean startupConfirm) {
    }

    /**
     * Options of the {@code dynamic-quorum} strategy.
     *
     * @param quorumSize Percentage of members that must be connected, out of the current
     * members and those lost within threshold-time.
     * @param thresholdTime Time for which a member that was lost without a graceful
     * shutdown still counts toward the cluster size.
     */
    public record DynamicQuorumOptions(@Nullable Integer quorumSize, @DefaultValue("30s") Duration thresholdTime) {
    }

    /**
     * Options of the {@code majority-quorum} strategy.
     *
     * @param initialClusterSize Minimum cluster size from which the required majority is
     * calculated.
     * @param trackMaxSize Whether to raise the cluster size to the highest number of
     * members seen so far.
     */
    public record MajorityQuorumOptions(@DefaultValue("1") int initialClusterSize,
            @DefaultValue("true") boolean trackMaxSize) {
    }

    /**
     * Options of the {@code database} strategy, in which a database is the arbiter.
     *
     * @param outage Maximum time for which members keep running children while the
     * database is unreachable, provided that they can still reach each other. Applies to
     * the database strategy, in which the database decides which side of a network
     * partition continues. Must be at least four times processhub.lease-duration. If the
     * members have removed an unresponsive member and still expect it to return, the
     * limit is temporarily three times processhub.lease-duration instead.
     * @param loneOutage Maximum time for which the only member keeps running children
     * while the database is unreachable or cannot commit, and after which a new member
     * replaces it. At least three times processhub.lease-duration applies. If set, it is
     * also the limit while a removed member is expected to return. Defaults to the
     * outage, or to processhub.cluster.silence-timeout with the database preset.
     */
    public record DatabaseOptions(@DefaultValue("2m") Duration outage, @Nullable Duration loneOutage) {

        private PartitionToleranceStrategy toStrategy(@Nullable Duration defaultLoneOutage) {
            DatabaseArbiter arbiter = new DatabaseArbiter(this.outage);
            Duration lone = (this.loneOutage != null || defaultLoneOutage == null) ? this.loneOutage
                    : Collections.min(List.of(defaultLoneOutage, this.outage));
            return (lone != null) ? new LoneVoterArbiter(arbiter.outage(), lone) : arbiter;
        }

    }

    private static int required(@Nullable Integer quorumSize, String expected) {
        if (quorumSize == null) {
            throw new IllegalArgumentException(
                    "quorum-size: " + PropertyValidation.NOT_SET + " (expected: " + expected + ")");
        }
        return quorumSize;
    }

    @Nullable PartitionToleranceStrategy builtIn(@Nullable Duration defaultLoneOutage) {
        return switch (this.strategy) {
            case DIVERGENCE -> new Divergence();
            case STATIC_QUORUM ->
                new StaticQuorum(required(this.staticQuorum.quorumSize, "1 or more"), this.staticQuorum.startupConfirm);
            case DYNAMIC_QUORUM -> new DynamicQuorum(required(this.dynamicQuorum.quorumSize, "1 to 100 percent"),
                    this.dynamicQuorum.thresholdTime);
            case MAJORITY_QUORUM ->
                new MajorityQuorum(this.majorityQuorum.initialClusterSize, this.majorityQuorum.trackMaxSize);
            case DATABASE -> this.database.toStrategy(defaultLoneOutage);
            default -> null;
        };
    }

    /**
     * Return how many members must be connected for Hazelcast to accept writes to the
     * hub's maps, or 0 if the strategy never requires a quorum. This initial value
     * applies until the hub sets the actual quorum.
     */
    public int initialMapQuorum() {
        return switch (this.strategy) {
            case DIVERGENCE -> 0;
            case STATIC_QUORUM -> (this.staticQuorum.quorumSize != null) ? this.staticQuorum.quorumSize : 1;
            default -> 1;
        };
    }

}
