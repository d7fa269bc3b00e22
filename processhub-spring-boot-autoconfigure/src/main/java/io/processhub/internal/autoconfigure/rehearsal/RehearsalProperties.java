package io.processhub.internal.autoconfigure.rehearsal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import io.processhub.internal.autoconfigure.properties.DistributionProperties;
import io.processhub.internal.autoconfigure.properties.HubNames;
import io.processhub.internal.autoconfigure.properties.HubScopedProperties;
import io.processhub.internal.autoconfigure.properties.MigrationProperties;
import io.processhub.internal.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.autoconfigure.properties.RedundancyProperties;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Derives the properties of the temporary members from the application's first enabled
 * hub. Only built-in strategies are copied, because the others are application beans.
 */
final class RehearsalProperties {

    private static final Map<String, List<String>> COPIED = Map.of("distribution", DistributionProperties.BUILT_IN,
            "redundancy", RedundancyProperties.BUILT_IN, "migration", MigrationProperties.BUILT_IN, "synchronization",
            ProcessHubProperties.Synchronization.BUILT_IN);

    private RehearsalProperties() {
    }

    static Map<String, Object> of(Environment environment) {
        ProcessHubProperties hub = HubNames.of(environment)
            .stream()
            .map((name) -> new HubScopedProperties(name, environment).properties())
            .filter(ProcessHubProperties::enabled)
            .findFirst()
            .orElseGet(() -> Binder.get(environment).bindOrCreate("processhub", ProcessHubProperties.class));
        Map<String, Object> properties = new HashMap<>();
        properties.put(Rehearsal.SECONDS, "0");
        properties.put("processhub.hub-id", "rehearsal");
        properties.put("processhub.cluster.name", "rehearsal-" + UUID.randomUUID());
        properties.put("processhub.cluster.join.mode", "single");
        hub.strategiesByKind().forEach((kind, strategy) -> {
            if (COPIED.getOrDefault(kind, List.of()).contains(strategy)) {
                properties.put("processhub." + kind + ".strategy", strategy);
            }
        });
        properties.put("processhub.migration.cold-swap.handover", hub.migration().coldSwap().handover());
        properties.put("processhub.migration.hot-swap.handover", hub.migration().hotSwap().handover());
        // Guided children would not move to a joining member.
        properties.remove("processhub.distribution.strategy", DistributionProperties.GUIDED);
        // The children's state needs a single writer.
        properties.put("processhub.redundancy.replication.model", "active-passive");
        if (hub.partitionTolerance().initialMapQuorum() > 0) {
            // A majority uses leases and grants too, and needs no database or fixed size.
            properties.put("processhub.partition-tolerance.strategy", "majority-quorum");
            // All members share one cold JVM.
            properties.put("processhub.lease-duration", "2s");
        }
        return properties;
    }

}
