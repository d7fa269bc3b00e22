package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.processhub.DistributionStrategy;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.placement.OwnerStrategies;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.SharedSettings;
import io.processhub.internal.spring.autoconfigure.properties.ComparedSettings;
import io.processhub.internal.spring.autoconfigure.properties.DistributionProperties;
import io.processhub.internal.spring.autoconfigure.properties.MigrationProperties;
import io.processhub.internal.spring.autoconfigure.properties.PartitionToleranceProperties;
import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.spring.autoconfigure.properties.PropertyValidation;
import io.processhub.internal.spring.autoconfigure.properties.RedundancyProperties;
import io.processhub.internal.support.text.Suggestion;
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
            throw PropertyValidation.invalid(name, time, time + " (expected: 0 or more)");
        }
    }

    /**
     * Reject a hub ID that cannot be part of a Hazelcast map name, in which {@code @} and
     * {@code *} have special meanings.
     */
    private static void requireName(String hubId) {
        if (hubId.isBlank()) {
            throw PropertyValidation.invalid("processhub.hub-id", hubId, "blank (expected: a name)");
        }
        if (hubId.contains("@") || hubId.contains("*")) {
            throw PropertyValidation.invalid("processhub.hub-id", hubId, hubId + " (expected: a name without @ and *)");
        }
    }

    private DistributionStrategy distribution() {
        var chosen = this.properties.distribution();
        return find("distribution", chosen.strategy(), DistributionProperties.BUILT_IN, DistributionStrategy.class,
                chosen::builtIn);
    }

    private RedundancyStrategy redundancy() {
        var chosen = this.properties.redundancy();
        return find("redundancy", chosen.strategy(), RedundancyProperties.BUILT_IN, RedundancyStrategy.class,
                chosen::builtIn);
    }

    private MigrationStrategy migration() {
        var chosen = this.properties.migration();
        return find("migration", chosen.strategy(), MigrationProperties.BUILT_IN, MigrationStrategy.class,
                chosen::builtIn);
    }

    private SynchronizationStrategy synchronization() {
        var chosen = this.properties.synchronization();
        return find("synchronization", chosen.strategy(), ProcessHubProperties.Synchronization.BUILT_IN,
                SynchronizationStrategy.class, chosen::builtIn);
    }

    private PartitionToleranceStrategy partitionTolerance() {
        var chosen = this.properties.partitionTolerance();
        return find("partition-tolerance", chosen.strategy(), PartitionToleranceProperties.BUILT_IN,
                PartitionToleranceStrategy.class, this.properties::builtInPartitionTolerance);
    }

    /**
     * Return the configured strategy of one kind.
     * @param kind the kind's element in the property name
     * @param builtInIds the IDs of the built-in strategies
     */
    private <S> S find(String kind, String id, List<String> builtInIds, Class<S> contract,
            Supplier<@Nullable S> builtIn) {
        S strategy = PropertyValidation.<@Nullable S>under("processhub." + kind + "." + id, builtIn);
        if (strategy != null) {
            return strategy;
        }
        if (this.beans.containsBean(id) && this.beans.isTypeMatch(id, contract)) {
            return this.beans.getBean(id, contract);
        }
        List<String> beanNames = List.of(this.beans.getBeanNamesForType(contract));
        String expected = String.join(", ", builtInIds) + ", or the name of a bean of type " + contract.getSimpleName()
                + (beanNames.isEmpty() ? ", of which there is none" : ": " + String.join(", ", beanNames));
        List<String> known = Stream.concat(builtInIds.stream(), beanNames.stream()).toList();
        throw PropertyValidation.invalid("processhub." + kind + ".strategy", id,
                "There is no strategy '" + id + "' (expected: " + expected + ")" + Suggestion.didYouMean(id, known));
    }

}
