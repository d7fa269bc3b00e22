package io.processhub.internal.autoconfigure;

import java.util.HashMap;
import java.util.Map;

import io.processhub.internal.autoconfigure.properties.ClusterProperties;
import io.processhub.internal.autoconfigure.properties.HubNames;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Adds the defaults of {@code processhub.preset=database} as the last property source,
 * early enough for the application's conditions to see them.
 */
final class DatabasePreset {

    private static final String NAME = "processhub.preset";

    private DatabasePreset() {
    }

    /**
     * Add or replace the defaults. This is repeated once all of the application's
     * property sources are known.
     */
    static void applyTo(ConfigurableEnvironment environment) {
        environment.getPropertySources().remove(NAME);
        Binder binder = Binder.get(environment);
        if (!binder.bind(NAME, String.class).orElse("").strip().equalsIgnoreCase("database")) {
            return;
        }
        Map<String, Object> defaults = new HashMap<>();
        defaults.put("processhub.durability.store", "jdbc");
        defaults.put("processhub.durability.cluster-settle", "0s");
        defaults.put("processhub.partition-tolerance.strategy", "database");

        defaults.put("processhub.cluster.bind-address", JoinConfigurer.AUTO);
        defaults.put("processhub.cluster.ssl.generate-keys", "true");
        ClusterProperties.Join join = binder.bindOrCreate("processhub.cluster.join", ClusterProperties.Join.class);
        if (join.members().isEmpty() && join.kubernetes().isEmpty() && join.serviceId() == null) {
            defaults.put("processhub.cluster.join.mode", "database");
        }
        if (HubNames.of(environment).isEmpty()) {
            // Applications that share a hub's tables belong together, whatever their
            // names.
            defaults.put("processhub.cluster.name",
                    "hub-" + binder.bind("processhub.hub-id", String.class).orElse("default"));
        }
        // Spring Boot later moves the application's default properties behind this
        // source.
        defaults.keySet().removeIf((name) -> binder.bind(name, String.class).isBound());
        environment.getPropertySources().addLast(new MapPropertySource(NAME, defaults));
    }

}
