package io.processhub.internal.spring.autoconfigure.properties;

import java.util.List;

import io.processhub.RedundancyStrategy;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.redundancy.Replication;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties that determine how many replicas a child has.
 *
 * @param strategy Redundancy strategy, which determines how many replicas a child has.
 * Either a built-in strategy or the name of a RedundancyStrategy bean.
 * @param replication Options of the replication strategy.
 */
public record RedundancyProperties(@DefaultValue(RedundancyProperties.SINGULARITY) String strategy,
        @DefaultValue ReplicationOptions replication) {

    static final String SINGULARITY = "singularity";

    static final String REPLICATION = "replication";

    public static final List<String> BUILT_IN = List.of(SINGULARITY, REPLICATION);

    /**
     * Options of the {@code replication} strategy.
     *
     * @param factor Number of replicas of each child, or cluster-size for one replica on
     * each member that runs the hub.
     * @param model Replication model, which determines how many replicas are active.
     * @param signal When to call the onRole method of a child that implements RoleAware.
     * Each replica of a child has a role, either active or passive (standby). If this
     * property selects that role, onRole is called when the replica starts in the role or
     * changes to it. Also applies under the singularity strategy.
     */
    public record ReplicationOptions(@DefaultValue("2") String factor,
            @DefaultValue("active-active") Replication.Model model, @DefaultValue("all") Replication.Signal signal) {
    }

    public @Nullable RedundancyStrategy builtIn() {
        return switch (this.strategy) {
            case SINGULARITY ->
                (this.replication.signal == Replication.Signal.ALL) ? new Singularity() : new Replication(
                        new Replication.Factor(1), Replication.Model.ACTIVE_PASSIVE, this.replication.signal);
            case REPLICATION -> new Replication(Replication.Factor.of(this.replication.factor), this.replication.model,
                    this.replication.signal);
            default -> null;
        };
    }

}
