package io.processhub.internal.spring.autoconfigure;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.durability.ProcessHubDataSource;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.container.ContainerImageMetadata;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** What the definitions of data sources show before any of them has been created. */
final class DataSourceDefinitions {

    /** The beans from which a data source gets its URL. */
    private static final Set<String> SETTINGS = Set.of(
            "org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceProperties");

    private static final String TEST_COMPONENT = "org.springframework.boot.test.context.TestComponent";

    private static final String DYNAMIC_PROPERTIES = "Dynamic Test Properties";

    private final ConfigurableListableBeanFactory beans;

    private final ConfigurableEnvironment environment;

    DataSourceDefinitions(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /** Return the name of the bean that {@link HubDataSources#select} will return. */
    Optional<String> ofHub() {
        List<String> names = names(DataSource.class);
        return unique(names, (name) -> this.beans.findAnnotationOnBean(name, ProcessHubDataSource.class, false) != null)
            .or(() -> preferred(names))
            .or(() -> unique(names, this::isDefaultCandidate));
    }

    /** Return whether a container or a test provides the database of a data source. */
    boolean isProvided(String name) {
        return isProvided(name, Set.of()) || hasProvidedUrl("spring.datasource");
    }

    /**
     * Any target of a routing data source may be its writer, so each has to be provided.
     * @param dependents the beans that have led here, which ends the recursion in a cycle
     */
    private boolean isProvided(String name, Set<String> dependents) {
        if (!this.beans.containsBeanDefinition(name) || dependents.contains(name)) {
            return false;
        }
        Method factory = (definition(name) instanceof RootBeanDefinition root) ? root.getResolvedFactoryMethod() : null;
        ConfigurationProperties bound = binding(name, factory);
        if (ContainerImageMetadata.isPresent(this.beans.getBeanDefinition(name))
                || (bound != null && hasProvidedUrl(bound.prefix()))) {
            return true;
        }
        if (factory == null) {
            return false;
        }
        Set<String> path = new HashSet<>(dependents);
        path.add(name);
        List<String> targets = arguments(name, factory, DataSource.class::isAssignableFrom);
        return MergedAnnotations.from(factory.getDeclaringClass()).isPresent(TEST_COMPONENT)
                || (!targets.isEmpty() && targets.stream().allMatch((target) -> isProvided(target, path)))
                || arguments(name, factory, (type) -> SETTINGS.contains(type.getName())).stream()
                    .anyMatch((settings) -> isProvided(settings, path));
    }

    /**
     * The prefix of a factory method replaces that of a class such as
     * {@code DataSourceProperties}.
     */
    private @Nullable ConfigurationProperties binding(String name, @Nullable Method factory) {
        ConfigurationProperties own = (factory != null)
                ? AnnotatedElementUtils.findMergedAnnotation(factory, ConfigurationProperties.class) : null;
        return (own != null) ? own : this.beans.findAnnotationOnBean(name, ConfigurationProperties.class, false);
    }

    /** The value of a dynamic property is not read, because its container may be down. */
    private boolean hasProvidedUrl(String prefix) {
        PropertySource<?> dynamic = this.environment.getPropertySources().get(DYNAMIC_PROPERTIES);
        return (dynamic != null
                && Stream.of(".url", ".jdbc-url", ".jdbcUrl").anyMatch((url) -> dynamic.containsProperty(prefix + url)))
                || (!prefix.isEmpty() && Stream.of(".url", ".jdbc-url")
                    .anyMatch((url) -> DerivedDefaults.value(this.environment, prefix + url).startsWith("jdbc:tc:")));
    }

    /** Return the beans that a factory method may receive for some of its parameters. */
    private List<String> arguments(String bean, Method factory, Predicate<Class<?>> types) {
        List<String> arguments = new ArrayList<>();
        for (int i = 0; i < factory.getParameterCount(); i++) {
            if (types.test(factory.getParameterTypes()[i])) {
                DependencyDescriptor parameter = new DependencyDescriptor(new MethodParameter(factory, i), true);
                parameter.initParameterNameDiscovery(new DefaultParameterNameDiscoverer());
                List<String> candidates = names(parameter.getDependencyType()).stream()
                    .filter((name) -> !name.equals(bean) && this.beans.isAutowireCandidate(name, parameter))
                    .toList();
                arguments.addAll(preferred(candidates)
                    .or(() -> unique(candidates, (name) -> name.equals(parameter.getDependencyName())))
                    .map(List::of)
                    .orElse(candidates));
            }
        }
        return arguments;
    }

    private Optional<String> preferred(List<String> names) {
        return unique(names, (_) -> true).or(() -> unique(names, this::isPrimary));
    }

    private boolean isPrimary(String name) {
        BeanDefinition definition = definition(name);
        return definition != null && definition.isPrimary();
    }

    private boolean isDefaultCandidate(String name) {
        return !(definition(name) instanceof AbstractBeanDefinition own)
                || (own.isAutowireCandidate() && own.isDefaultCandidate() && !own.isFallback());
    }

    private static Optional<String> unique(List<String> names, Predicate<String> condition) {
        List<String> matching = names.stream().filter(condition).toList();
        return (matching.size() == 1) ? Optional.of(matching.getFirst()) : Optional.empty();
    }

    private @Nullable BeanDefinition definition(String name) {
        return this.beans.containsBeanDefinition(name) ? this.beans.getMergedBeanDefinition(name) : null;
    }

    private List<String> names(Class<?> type) {
        return Stream.of(this.beans.getBeanNamesForType(type, true, false))
            .filter((name) -> !ScopedProxyUtils.isScopedTarget(name))
            .toList();
    }

}
