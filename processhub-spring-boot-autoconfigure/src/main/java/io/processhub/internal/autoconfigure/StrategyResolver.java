package io.processhub.internal.autoconfigure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import io.processhub.DistributionStrategy;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.SynchronizationStrategy;
import io.processhub.coordination.HubSettings;
import io.processhub.internal.autoconfigure.properties.ComparedSettings;
import io.processhub.internal.autoconfigure.properties.DistributionProperties;
import io.processhub.internal.autoconfigure.properties.MigrationProperties;
import io.processhub.internal.autoconfigure.properties.PartitionToleranceProperties;
import io.processhub.internal.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.autoconfigure.properties.PropertyValidation;
import io.processhub.internal.autoconfigure.properties.RedundancyProperties;
import io.processhub.internal.protocol.OwnerStrategies;
import io.processhub.internal.protocol.SharedSettings;
import io.processhub.internal.runtime.Suggestion;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Builds a hub's settings, resolving each strategy to a built-in implementation or to a
 * bean of the application.
 */
final class StrategyResolver {

    private final ProcessHubProperties properties;

    private final ListableBeanFactory beans;

    StrategyResolver(ProcessHubProperties properties, ListableBeanFactory beans) {
        this.properties = properties;
        this.beans = beans;
    }

    HubSettings settings() {
        requireName(this.properties.hubId());
        requireTime("processhub.startup-timeout", this.properties.startupTimeout());
        requireTime("processhub.shutdown-timeout", this.properties.shutdownTimeout());
        HubSettings settings = new HubSettings(this.properties.hubId(), distribution(), redundancy(), migration(),
                synchronization(), partitionTolerance(),
                PropertyValidation.under("processhub", this.properties::toLease),
                PropertyValidation.under("processhub.restart", this.properties.restart()::toPolicy))
            .with(PropertyValidation.under("processhub.durability", this.properties.durability()::toRecovery))
            .with(new SharedSettings(ComparedSettings.of(this.properties), this::ofOther));
        return PropertyValidation.under("processhub.restart",
                () -> settings.withCrashWindow(this.properties.restart().crashWindow()));
    }

    /**
     * Resolve another member's strategies. A custom strategy must exist here as a bean
     * with the same name.
     */
    private OwnerStrategies ofOther(Map<String, String> settings) {
        StrategyResolver other = new StrategyResolver(ComparedSettings.read(settings), this.beans);
        return new OwnerStrategies(other.distribution(), other.redundancy());
    }

    private static void requireTime(String name, Duration time) {
        if (time.isNegative()) {
            throw PropertyValidation.invalid(name, time, time + " (expected: 0 or more)", null);
        }
    }

    /**
     * Reject a hub ID that cannot be part of a Hazelcast map name, in which {@code @} and
     * {@code *} have special meanings.
     */
    private static void requireName(String hubId) {
        if (hubId.isBlank()) {
            throw PropertyValidation.invalid("processhub.hub-id", hubId, "blank (expected: a name)", null);
        }
        if (hubId.contains("@") || hubId.contains("*")) {
            throw PropertyValidation.invalid("processhub.hub-id", hubId, hubId + " (expected: a name without @ and *)",
                    null);
        }
    }

    private DistributionStrategy distribution() {
        var chosen = this.properties.distribution();
        return find(new Choice("distribution", chosen.strategy(), DistributionProperties.BUILT_IN),
                DistributionStrategy.class, chosen::builtIn);
    }

    private RedundancyStrategy redundancy() {
        var chosen = this.properties.redundancy();
        return find(new Choice("redundancy", chosen.strategy(), RedundancyProperties.BUILT_IN),
                RedundancyStrategy.class, chosen::builtIn);
    }

    private MigrationStrategy migration() {
        var chosen = this.properties.migration();
        return find(new Choice("migration", chosen.strategy(), MigrationProperties.BUILT_IN), MigrationStrategy.class,
                chosen::builtIn);
    }

    private SynchronizationStrategy synchronization() {
        var chosen = this.properties.synchronization();
        return find(new Choice("synchronization", chosen.strategy(), ProcessHubProperties.Synchronization.BUILT_IN),
                SynchronizationStrategy.class, chosen::builtIn);
    }

    private PartitionToleranceStrategy partitionTolerance() {
        var chosen = this.properties.partitionTolerance();
        return find(new Choice("partition-tolerance", chosen.strategy(), PartitionToleranceProperties.BUILT_IN),
                PartitionToleranceStrategy.class, this.properties::builtInPartitionTolerance);
    }

    private <S> S find(Choice choice, Class<S> contract, Supplier<@Nullable S> builtIn) {
        S strategy = PropertyValidation.<@Nullable S>under(choice.options(), builtIn);
        if (strategy != null) {
            return strategy;
        }
        if (this.beans.containsBean(choice.id()) && this.beans.isTypeMatch(choice.id(), contract)) {
            return this.beans.getBean(choice.id(), contract);
        }
        throw choice.unknown(contract.getSimpleName(), List.of(this.beans.getBeanNamesForType(contract)));
    }

    /**
     * The configured strategy of one kind.
     *
     * @param kind the kind's element in the property name
     * @param id the configured strategy
     * @param builtIn the IDs of the built-in strategies
     */
    private record Choice(String kind, String id, List<String> builtIn) {

        String options() {
            return "processhub." + this.kind + "." + this.id;
        }

        RuntimeException unknown(String contract, List<String> beans) {
            List<String> known = new ArrayList<>(this.builtIn);
            known.addAll(beans);
            return PropertyValidation.invalid("processhub." + this.kind + ".strategy", this.id,
                    "There is no strategy '" + this.id + "' (expected: " + String.join(", ", this.builtIn)
                            + beanText(contract, beans) + ")" + Suggestion.didYouMean(this.id, known),
                    null);
        }

        private static String beanText(String contract, List<String> beans) {
            return ", or the name of a bean of type " + contract
                    + (beans.isEmpty() ? ", of which there is none" : ": " + String.join(", ", beans));
        }

    }

}
