package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.RestartPolicy;
import io.processhub.StateSerializer;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.execution.type.SpringChildTypes;
import io.processhub.internal.storage.state.EntitySettings;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.state.MessageSettings;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.support.json.DiscardedFields;
import io.processhub.synchronization.Gossip;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties of a hub. The nested records describe their own groups.
 *
 * @param enabled Whether to run a hub in this application.
 * @param preset Set of defaults for the other properties. With database, instances that
 * share a database store their children there, discover each other there, use it as
 * arbiter, and connect with mutual TLS. Defaults to database if spring.datasource.url
 * names a database that is not embedded, or a container provides it, unless
 * processhub.durability.store is set.
 * @param hubId ID of the hub. Members with the same hub ID share their children.
 * @param leaseDuration Time for which a member may keep running children after a quorum
 * last renewed its lease. Under the database strategy, the voters confirm 1.4 times as
 * long, and up to four times for a member that is repeatedly late, at most 4s. While it
 * differs between members, the shortest applies.
 * @param maxStateSize Maximum size of a child's serialized state in a handover or
 * checkpoint.
 * @param maxStateMemory Heap that active entities and states in memory may occupy on one
 * member. Defaults to half of the maximum heap size.
 * @param discardFields Fields of stored states to drop when a state is next written, if
 * this release's class lacks them. Each is a class and its field, such as
 * com.example.Address.floor.
 * @param saveTimeout Maximum time to wait for the confirmation of a saved state or alarm,
 * and for loading an entity. Defaults to 95% of processhub.cluster.silence-timeout. With
 * that default, a write may take longer while the database keeps responding.
 * @param maxActiveEntities Number of active entities on one member above which the least
 * recently used ones are passivated.
 * @param maxConcurrentAlarms Number of alarms that one member runs at once. Keep it below
 * the size of any connection pool that alarms share with calls.
 * @param maxMessageSize Maximum size of the JSON for a child's arguments, a call's
 * arguments, or a call's reply.
 * @param startupTimeout Maximum time that children wait for the application's runners to
 * complete.
 * @param shutdownTimeout Maximum time to wait for children to finish their running work
 * and move when the application shuts down.
 * @param children Children to start with the hub, unless they already exist.
 */
@ConfigurationProperties("processhub")
public record ProcessHubProperties(@DefaultValue("true") boolean enabled, @DefaultValue("none") Preset preset,
        @DefaultValue("default") String hubId,
        @DefaultValue @NestedConfigurationProperty DistributionProperties distribution,
        @DefaultValue @NestedConfigurationProperty RedundancyProperties redundancy,
        @DefaultValue @NestedConfigurationProperty MigrationProperties migration,
        @DefaultValue Synchronization synchronization,
        @DefaultValue @NestedConfigurationProperty PartitionToleranceProperties partitionTolerance,
        @DefaultValue("1s") Duration leaseDuration, @DefaultValue Takeover takeover,
        @DefaultValue @NestedConfigurationProperty RestartProperties restart,
        @DefaultValue @NestedConfigurationProperty DurabilityProperties durability,
        @DefaultValue("1MB") DataSize maxStateSize, @Nullable DataSize maxStateMemory,
        @DefaultValue List<String> discardFields, @Nullable Duration saveTimeout,
        @DefaultValue("10000") int maxActiveEntities, @DefaultValue("8") int maxConcurrentAlarms,
        @DefaultValue("10MB") DataSize maxMessageSize, @DefaultValue @NestedConfigurationProperty CallProperties calls,
        @DefaultValue @NestedConfigurationProperty MessageProperties messages,
        @DefaultValue VirtualThreads virtualThreads, @DefaultValue("1m") Duration startupTimeout,
        @DefaultValue("60s") Duration shutdownTimeout,
        @DefaultValue @NestedConfigurationProperty ClusterProperties cluster,
        @DefaultValue @NestedConfigurationProperty SourceProperties sources, @DefaultValue List<Child> children) {

    public ProcessHubProperties {
        discardFields = List.copyOf(discardFields);
        children = List.copyOf(children);
        durability = durability.withDefaultTimeLimit(cluster.timeouts().databaseTimeout());
    }

    /**
     * Return the lease settings.
     * @throws IllegalArgumentException if a property is invalid
     */
    public LeaseSettings toLease() {
        return new LeaseSettings(this.leaseDuration, this.takeover.trustConnectionRefused);
    }

    /** Return the selected partition tolerance strategy if it is a built-in one. */
    public @Nullable PartitionToleranceStrategy builtInPartitionTolerance() {
        return this.partitionTolerance
            .builtIn((this.preset == Preset.DATABASE) ? this.cluster.timeouts().silence() : null);
    }

    /**
     * Find the child types of a hub.
     * @param hubs the names of all hubs in the application
     * @throws InvalidConfigurationPropertyValueException if a property is invalid
     */
    public SpringChildTypes toChildTypes(ConfigurableListableBeanFactory beans, String hub, List<String> hubs) {
        return PropertyValidation.under("processhub",
                () -> new SpringChildTypes(beans, hub, hubs, bytes(this.maxMessageSize)));
    }

    /**
     * Return the settings for executing the code of children.
     * @throws InvalidConfigurationPropertyValueException if a property is invalid
     */
    public ExecutionSettings toExecution(Runnable threadInitializer) {
        return PropertyValidation.under("processhub.calls",
                () -> this.calls.toSettings(this.virtualThreads.addCarriers, threadInitializer));
    }

    /**
     * Return the unknown fields that states drop.
     * @throws InvalidConfigurationPropertyValueException if the property is invalid
     */
    public DiscardedFields toDiscardedFields() {
        return PropertyValidation.under("processhub", () -> new DiscardedFields(Set.copyOf(this.discardFields)));
    }

    private static int bytes(DataSize size) {
        return Math.clamp(size.toBytes(), -1, Integer.MAX_VALUE);
    }

    /**
     * Return the configuration for saving the state of children.
     * @throws InvalidConfigurationPropertyValueException if a property is invalid
     */
    public StateSettings toKeeping(HubStores store, StateSerializer serializer, InstantSource clock,
            List<String> types) {
        HandoverSettings handover = PropertyValidation.under("processhub.migration.hot-swap", this.migration::handover);
        MessageSettings limits = PropertyValidation.under("processhub.messages",
                () -> this.messages.toSettings().forTypes(types));
        return PropertyValidation.under("processhub",
                () -> new StateSettings(store, serializer, bytes(this.maxStateSize), handover,
                        new EntitySettings(clock, this.maxActiveEntities,
                                Objects.requireNonNullElse(this.saveTimeout, this.cluster.timeouts().saveTimeout()),
                                this.maxConcurrentAlarms,
                                (this.maxStateMemory != null) ? this.maxStateMemory.toBytes()
                                        : EntitySettings.DEFAULT.maxMemory(),
                                (this.saveTimeout != null) ? Duration.ZERO : this.cluster.timeouts().takeoverGrace()),
                        limits));
    }

    /** Return the names of the selected strategies, keyed by kind. */
    public Map<String, String> strategiesByKind() {
        Map<String, String> strategies = new LinkedHashMap<>();
        strategies.put("distribution", this.distribution.strategy());
        strategies.put("redundancy", this.redundancy.strategy());
        strategies.put("migration", this.migration.strategy());
        strategies.put("synchronization", this.synchronization.strategy);
        strategies.put("partition-tolerance", this.partitionTolerance.strategy());
        return strategies;
    }

    /**
     * Properties that determine how registry changes reach the other members.
     *
     * @param strategy Synchronization strategy, which determines how registry changes
     * reach the other members. Either a built-in strategy or the name of a
     * SynchronizationStrategy bean.
     * @param pubsub Options of the pubsub strategy.
     * @param gossip Options of the gossip strategy.
     */
    public record Synchronization(@DefaultValue(Synchronization.PUBSUB) String strategy,
            @DefaultValue PubSubOptions pubsub, @DefaultValue GossipOptions gossip) {

        static final String PUBSUB = "pubsub";

        static final String GOSSIP = "gossip";

        public static final List<String> BUILT_IN = List.of(PUBSUB, GOSSIP);

        /**
         * Options of the {@code pubsub} strategy.
         *
         * @param syncInterval Interval at which members compare their views of the
         * registry to repair missed updates.
         */
        public record PubSubOptions(@DefaultValue("15s") Duration syncInterval) {
        }

        /**
         * Options of the {@code gossip} strategy.
         *
         * @param recipients Number of members to which a member forwards updates in each
         * round.
         * @param restrictedInit Whether to skip sending a full copy of the registry to a
         * joining member. The member then receives only the differences found by a later
         * comparison.
         * @param interval Interval between gossip rounds.
         * @param syncInterval Interval at which members compare their views of the
         * registry to repair missed updates.
         */
        public record GossipOptions(@DefaultValue("3") int recipients, @DefaultValue("false") boolean restrictedInit,
                @DefaultValue("100ms") Duration interval, @DefaultValue("15s") Duration syncInterval) {
        }

        public @Nullable SynchronizationStrategy builtIn() {
            return switch (this.strategy) {
                case PUBSUB -> new PubSub(this.pubsub.syncInterval);
                case GOSSIP -> new Gossip(this.gossip.recipients, this.gossip.restrictedInit, this.gossip.interval,
                        this.gossip.syncInterval);
                default -> null;
            };
        }

    }

    /**
     * Properties for tuning the JVM's virtual thread scheduler.
     *
     * @param addCarriers Whether to raise the scheduler's parallelism temporarily while
     * all of its carrier threads are occupied. Affects the whole JVM.
     */
    public record VirtualThreads(@DefaultValue("true") boolean addCarriers) {

    }

    /**
     * Properties that determine when the children of a lost member are taken over.
     *
     * @param trustConnectionRefused Whether to consider a member dead as soon as its
     * connections close, without waiting for its lease to expire. Safe only if all
     * members run on the same host.
     */
    public record Takeover(@DefaultValue("false") boolean trustConnectionRefused) {
    }

    /**
     * A child that is started with the hub. The properties under {@code
     * processhub.children[n].args} are bound to the argument type of its child type.
     *
     * @param id ID of the child. Must be unique within the hub.
     * @param type Child type, as named by a HubProcess annotation.
     * @param labels Labels that a member must have to run the child.
     * @param members Names of the members that the child is bound to under the guided
     * strategy.
     * @param tags Tags by which the child can be looked up.
     * @param metadata Application-defined metadata of the child.
     * @param restart Restart mode of the child. Defaults to processhub.restart.mode.
     * @param shutdown Time that the child has to end after it is interrupted, before it
     * is reported as stuck.
     * @param replicas Number of replicas of the child. Defaults to the number that the
     * redundancy strategy specifies.
     */
    public record Child(@Nullable String id, @Nullable String type, @DefaultValue Map<String, String> labels,
            @DefaultValue List<String> members, @DefaultValue List<String> tags,
            @DefaultValue Map<String, String> metadata, RestartPolicy.@Nullable Mode restart,
            @DefaultValue("5s") Duration shutdown, @Nullable Integer replicas) {
    }

    /** Sets of defaults. */
    public enum Preset {

        /** Run on one machine, without a database. */
        NONE,

        /** Form a cluster with all instances that share the database. */
        DATABASE

    }

}
