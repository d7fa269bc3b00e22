package io.processhub.test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

import io.processhub.internal.spring.autoconfigure.DerivedDefaults;
import io.processhub.internal.spring.autoconfigure.DisposableDatabase;
import io.processhub.internal.spring.autoconfigure.TestRows;
import io.processhub.internal.spring.autoconfigure.properties.ClusterProperties;
import io.processhub.internal.spring.test.FreePorts;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Adds the properties that isolate a hub in a test. They override the application's
 * configuration files and environment variables, but not the test's own properties or
 * system properties.
 */
final class IsolatedHubSettings implements BeanDefinitionRegistryPostProcessor {

    private static final String NAME = "processhub-alone";

    /** The source of a test's {@code @DynamicPropertySource} methods. */
    private static final String DYNAMIC_PROPERTIES = "Dynamic Test Properties";

    /** Matches the quorum sizes, which must be 1 because no other member will join. */
    private static final Pattern SIZE = Pattern.compile("processhub\\.(hubs\\.[^.]+\\.)?partition-tolerance\\."
            + "(static-quorum\\.quorum-size|majority-quorum\\.initial-cluster-size)");

    private final ConfigurableEnvironment environment;

    IsolatedHubSettings(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    /** Add the properties before any condition or bean reads them. */
    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        MutablePropertySources sources = this.environment.getPropertySources();
        sources.addLast(new MapPropertySource(DerivedDefaults.TEST, Map.of(DerivedDefaults.TEST, true)));
        // Spring Boot also takes such a URL for that of a test's database.
        PropertySource<?> dynamic = sources.get(DYNAMIC_PROPERTIES);
        if (dynamic != null && dynamic.containsProperty("spring.datasource.url")) {
            DisposableDatabase.PROVIDED.addTo(this.environment);
        }
        if (isClusterConfigured(sources)) {
            return;
        }
        PropertySource<?> alone = new MapPropertySource(NAME, settings());
        if (sources.contains(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)) {
            sources.addAfter(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, alone);
        }
        else {
            sources.addLast(alone);
        }
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (this.environment.getPropertySources().contains(NAME)
                && this.environment.getProperty("processhub.enabled", Boolean.class, true)) {
            IsolatedHazelcast.addTo(beans, this.environment.getRequiredProperty("processhub.cluster.name"));
            TestRows.isolate(beans, UUID.randomUUID(), true, () -> true);
        }
    }

    /** Return whether the test specifies a cluster name or a way to discover members. */
    private boolean isClusterConfigured(MutablePropertySources sources) {
        List<PropertySource<?>> own = sources.stream().limit(ownCount(sources)).toList();
        Binder binder = new Binder(ConfigurationPropertySources.from(own),
                new PropertySourcesPlaceholdersResolver(this.environment));
        return binder.bind("processhub.cluster.name", String.class).isBound()
                || binder.bind("processhub.cluster.join", ClusterProperties.Join.class)
                    .map((join) -> join.mode() != ClusterProperties.Join.Mode.SINGLE)
                    .orElse(false);
    }

    private static long ownCount(MutablePropertySources sources) {
        return sources.stream()
            .takeWhile((source) -> !source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME))
            .count() + 1;
    }

    private Map<String, Object> settings() {
        Map<String, Object> settings = new HashMap<>();
        settings.put("processhub.cluster.name", "test-" + UUID.randomUUID());
        settings.put("processhub.cluster.bind-address", "127.0.0.1");
        settings.put("processhub.cluster.port", FreePorts.first(1));
        settings.put("processhub.cluster.join.mode", "single");
        settings.put("processhub.cluster.join.min-members", 1);
        ConfigurationPropertySources.get(this.environment).forEach((source) -> {
            if (source instanceof IterableConfigurationPropertySource listed) {
                listed.stream()
                    .map(ConfigurationPropertyName::toString)
                    .filter(SIZE.asMatchPredicate())
                    .forEach((name) -> settings.put(name, 1));
            }
        });
        return settings;
    }

}
