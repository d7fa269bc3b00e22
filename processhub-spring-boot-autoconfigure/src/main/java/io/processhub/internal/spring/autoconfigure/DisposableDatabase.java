package io.processhub.internal.spring.autoconfigure;

import java.util.List;
import java.util.Map;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/**
 * A database for development or a test, which the hub uses without any setting. The bean
 * definitions show which kind the hub's data source is, before {@link DerivedDefaults}
 * runs.
 */
public enum DisposableDatabase {

    /** The application's properties decide. */
    NONE,

    /**
     * Presumably H2 in this JVM's memory, which is verified once the {@code DataSource}
     * exists. The hub stores its data there, and no other instance can join it.
     */
    EMBEDDED,

    /**
     * A database that is provided for this run, as by Testcontainers or Docker Compose.
     * The hub uses the preset, and creates its tables.
     */
    PROVIDED;

    /** The property that holds the kind. The test support can set it in advance. */
    public static final String PROPERTY = "io.processhub.database";

    static DisposableDatabase of(Environment environment) {
        return environment.getProperty(PROPERTY, DisposableDatabase.class, NONE);
    }

    /** Record this kind, unless another one has been set. */
    public void addTo(ConfigurableEnvironment environment) {
        if (!environment.containsProperty(PROPERTY)) {
            environment.getPropertySources().addLast(new MapPropertySource(PROPERTY, Map.of(PROPERTY, name())));
        }
    }

    /** Finds the kind. Ahead-of-time processing does not retain its result. */
    static final class Detector implements ImportBeanDefinitionRegistrar {

        private final Environment environment;

        Detector(Environment environment) {
            this.environment = environment;
        }

        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            if (this.environment instanceof ConfigurableEnvironment configurable
                    && registry instanceof ConfigurableListableBeanFactory beans
                    && ClassUtils.isPresent(HubRegistrar.JDBC, null)) {
                DataSourceDefinitions definitions = new DataSourceDefinitions(beans, configurable);
                definitions.ofHub()
                    .map((name) -> definitions.isProvided(name) ? PROVIDED : mayBeEmbedded(beans) ? EMBEDDED : NONE)
                    .ifPresent((kind) -> kind.addTo(configurable));
            }
        }

        /** Members that are set up to meet must not each store their data apart. */
        private boolean mayBeEmbedded(ConfigurableListableBeanFactory beans) {
            return ClassUtils.isPresent("org.h2.Driver", null) && DerivedDefaults.leavesStoreOpen(this.environment)
                    && DerivedDefaults.isAlone(this.environment) && names(beans, Config.class).isEmpty()
                    && names(beans, HazelcastInstance.class).stream().allMatch(HazelcastConfiguration.OWN::equals);
        }

        private static List<String> names(ConfigurableListableBeanFactory beans, Class<?> type) {
            return List.of(beans.getBeanNamesForType(type, true, false));
        }

    }

}
