package io.processhub.internal.spring.autoconfigure;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.internal.hazelcast.TrainingRun;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.internal.spring.autoconfigure.properties.ClusterProperties;
import io.processhub.internal.spring.autoconfigure.properties.HubNames;
import io.processhub.internal.spring.autoconfigure.properties.HubScopedProperties;
import io.processhub.internal.spring.autoconfigure.properties.StrictValueBindHandler;

import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Adds the defaults that depend on the application as the last property source: those of
 * the database preset, of a {@link DisposableDatabase}, of a hub on one machine, and of
 * tests.
 */
public final class DerivedDefaults {

    /** The property with which the test support marks an application. */
    public static final String TEST = "io.processhub.test";

    static final String STORE = "durability.store";

    static final String STRATEGY = "partition-tolerance.strategy";

    static final String BIND_ADDRESS = "cluster.bind-address";

    static final String GENERATE_KEYS = "cluster.ssl.generate-keys";

    private static final String PREFIX = "processhub.";

    private DerivedDefaults() {
    }

    /** Add the preset, early enough for the application's conditions to see it. */
    static void applyPreset(ConfigurableEnvironment environment) {
        environment.getPropertySources().remove(StrictValueBindHandler.DEFAULTS);
        install(environment, preset(environment));
    }

    /** Replace the defaults, once all of the application's property sources are known. */
    static void applyAll(ConfigurableEnvironment environment) {
        environment.getPropertySources().remove(StrictValueBindHandler.DEFAULTS);
        Map<String, Object> defaults = preset(environment);
        switch (DisposableDatabase.of(environment)) {
            case EMBEDDED -> defaults.putAll(Map.of(STORE, "jdbc", "durability.cluster-settle", "0s"));
            case PROVIDED -> defaults.put("durability.initialize-schema", "always");
            case NONE -> {
            }
        }
        if (isTest(environment) || TrainingRun.isActive()) {
            // Neither keeps data or meets other machines, so neither has to choose.
            Map.of(STORE, "none", STRATEGY, "divergence", BIND_ADDRESS, "127.0.0.1", GENERATE_KEYS, "false")
                .forEach(defaults::putIfAbsent);
        }
        if (!defaults.containsKey(STRATEGY) && !isSet(environment, "cluster.silence-timeout")
                && hubs(environment).stream().allMatch((hub) -> valueFor(environment, hub, STRATEGY).isEmpty())) {
            // Without a strategy, members start only on loopback, which cannot be
            // partitioned. A silent member is paused there, and still has its children.
            defaults.put("cluster.heartbeat-timeout", HazelcastHeartbeat.NEVER.toDays() + "d");
        }
        install(environment, defaults);
    }

    private static Map<String, Object> preset(Environment environment) {
        String preset = value(environment, PREFIX + "preset");
        if (preset.isEmpty() ? !impliesPreset(environment) : !preset.equalsIgnoreCase("database")) {
            return new HashMap<>();
        }
        Map<String, Object> defaults = new HashMap<>(Map.of("preset", "database", STORE, "jdbc", STRATEGY, "database",
                "durability.cluster-settle", "0s", BIND_ADDRESS, JoinConfigurer.AUTO, GENERATE_KEYS, "true"));
        Binder binder = Binder.get(environment);
        ClusterProperties.Join join = binder.bindOrCreate("processhub.cluster.join", ClusterProperties.Join.class);
        if (join.members().isEmpty() && join.kubernetes().isEmpty() && join.serviceId() == null) {
            defaults.put("cluster.join.mode", "database");
        }
        if (HubNames.of(environment).isEmpty()) {
            // Call-only members belong to the hub, whatever their application's name.
            defaults.put("cluster.name", "hub-" + binder.bind("processhub.hub-id", String.class).orElse("default"));
        }
        return defaults;
    }

    private static boolean impliesPreset(Environment environment) {
        return (hasExternalUrl(environment) || DisposableDatabase.of(environment) == DisposableDatabase.PROVIDED)
                && ClassUtils.isPresent(HubRegistrar.JDBC, null) && lacksStore(environment);
    }

    private static boolean hasExternalUrl(Environment environment) {
        String url = value(environment, "spring.datasource.url");
        return !url.isEmpty() && !isEmbedded(url);
    }

    private static boolean lacksStore(Environment environment) {
        return hubs(environment).stream().anyMatch((hub) -> valueFor(environment, hub, STORE).isEmpty());
    }

    /** Return whether no property decides where a hub stores its children. */
    static boolean leavesStoreOpen(Environment environment) {
        return lacksStore(environment) && !isSet(environment, "preset") && !hasExternalUrl(environment);
    }

    /** Return whether no property shows that this member is meant to meet others. */
    static boolean isAlone(Environment environment) {
        BindResult<ClusterProperties.Join> join = Binder.get(environment)
            .bind("processhub.cluster.join", ClusterProperties.Join.class);
        return !value(environment, PREFIX + "cluster.call-only").equalsIgnoreCase("true")
                && (join.isBound() ? join.get().mode() == ClusterProperties.Join.Mode.SINGLE
                        : Stream.of(BIND_ADDRESS, "cluster.advertised-address", "cluster.name", STRATEGY)
                            .noneMatch((name) -> isSet(environment, name)));
    }

    private static void install(ConfigurableEnvironment environment, Map<String, Object> defaults) {
        Map<String, Object> unset = new HashMap<>();
        // Spring Boot later moves the application's default properties behind this
        // source.
        defaults.keySet()
            .stream()
            .filter((name) -> !isSet(environment, name))
            .forEach((name) -> unset.put(PREFIX + name, defaults.get(name)));
        environment.getPropertySources().addLast(new MapPropertySource(StrictValueBindHandler.DEFAULTS, unset));
    }

    static boolean isTest(Environment environment) {
        return environment.getProperty(TEST, Boolean.class, false);
    }

    /**
     * Return whether a JDBC URL, even that of a wrapping driver, names a database in
     * memory. Spring Boot's own check is in a module that an application may lack.
     */
    static boolean isEmbedded(String url) {
        return Stream.of(":h2:mem:", ":hsqldb:mem:", ":derby:memory:").anyMatch(url::contains);
    }

    /** Return the names of the hubs. That of a single unnamed hub is empty. */
    static List<String> hubs(Environment environment) {
        List<String> names = HubNames.of(environment);
        return names.isEmpty() ? List.of("") : names;
    }

    static String prefixOf(String hub) {
        return hub.isEmpty() ? PREFIX : PREFIX + "hubs." + hub + ".";
    }

    /** Return whether a property directly below {@code processhub} has a value. */
    static boolean isSet(Environment environment, String name) {
        return !value(environment, PREFIX + name).isEmpty();
    }

    /** Return a hub's own or inherited value, or an empty string. */
    static String valueFor(Environment environment, String hub, String name) {
        Binder binder = hub.isEmpty() ? Binder.get(environment) : HubScopedProperties.binder(hub, environment);
        return binder.bind(PREFIX + name, String.class).orElse("").strip();
    }

    static String value(Environment environment, String name) {
        return Binder.get(environment).bind(name, String.class).orElse("").strip();
    }

}
