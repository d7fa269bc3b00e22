package io.processhub.internal.autoconfigure;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.container.ContainerImageMetadata;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/**
 * A database for development or a test, which the hub uses without any setting. The bean
 * definitions show which kind the application has, before {@link DerivedDefaults} runs.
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

    private static final String CONNECTION = "org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails";

    private static final String TEST_COMPONENT = "org.springframework.boot.test.context.TestComponent";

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
    record Detector(Environment environment) implements ImportBeanDefinitionRegistrar {

        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            if (this.environment instanceof ConfigurableEnvironment configurable
                    && registry instanceof ConfigurableListableBeanFactory beans
                    && ClassUtils.isPresent(HubRegistrar.JDBC, null) && names(beans, DataSource.class).size() == 1) {
                boolean provided = isProvided(beans, names(beans, DataSource.class).getFirst())
                        || DerivedDefaults.value(this.environment, "spring.datasource.url").startsWith("jdbc:tc:");
                (provided ? PROVIDED : mayBeEmbedded(beans) ? EMBEDDED : NONE).addTo(configurable);
            }
        }

        /** Members that are set up to meet must not each store their data apart. */
        private boolean mayBeEmbedded(ConfigurableListableBeanFactory beans) {
            return ClassUtils.isPresent("org.h2.Driver", null) && DerivedDefaults.leavesStoreOpen(this.environment)
                    && DerivedDefaults.isAlone(this.environment) && names(beans, Config.class).isEmpty()
                    && names(beans, HazelcastInstance.class).stream().allMatch(HazelcastConfiguration.OWN::equals);
        }

        /**
         * Return whether a container or a test declares a bean, or the connection details
         * from which it is created.
         */
        private static boolean isProvided(ConfigurableListableBeanFactory beans, String name) {
            if (!beans.containsBeanDefinition(name)
                    || !(beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)) {
                return false;
            }
            Method factory = definition.getResolvedFactoryMethod();
            return ContainerImageMetadata.isPresent(beans.getBeanDefinition(name)) || (factory != null
                    && (MergedAnnotations.from(factory.getDeclaringClass()).isPresent(TEST_COMPONENT)
                            || Stream.of(factory.getParameterTypes())
                                .filter((type) -> type.getName().equals(CONNECTION))
                                .flatMap((type) -> names(beans, type).stream())
                                .anyMatch((details) -> !details.equals(name) && isProvided(beans, details))));
        }

        private static List<String> names(ConfigurableListableBeanFactory beans, Class<?> type) {
            return List.of(beans.getBeanNamesForType(type, true, false));
        }

    }

}
