package io.processhub.internal.spring.autoconfigure;

import java.util.function.Predicate;

import io.processhub.internal.spring.actuate.ProcessHubEndpoint;
import io.processhub.internal.spring.autoconfigure.properties.HubNames;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * The properties that decide which beans the auto-configurations define. Ahead-of-time
 * processing fixes these decisions at build time. The hub names, the primary hub, the
 * durability store and the problem details are not listed, because their registrars read
 * them again at each startup.
 */
enum BeanSwitch {

    ENABLED("processhub.enabled"),

    SEVERAL_HUBS("processhub.hubs"),

    HAZELCAST_FILE("spring.hazelcast.config"),

    ROUTING("processhub.routing.enabled"),

    DISCOVERY("spring.cloud.discovery.enabled or spring.cloud.discovery.blocking.enabled"),

    HEALTH("management.health.processhub.enabled or management.health.defaults.enabled"),

    INFO("management.info.processhub.enabled or management.info.defaults.enabled"),

    ENDPOINT("management.endpoints.web.exposure.include, or another exposure or access property of the processhub"
            + " endpoint,");

    private static final String ACTUATOR = "org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration";

    private final String properties;

    BeanSwitch(String properties) {
        this.properties = properties;
    }

    /** Return the property names, worded to begin an error message. */
    String properties() {
        return this.properties;
    }

    boolean isOn(Environment environment) {
        return switch (this) {
            case ENABLED, ROUTING -> isTrueOrMissing(environment, this.properties);
            case SEVERAL_HUBS -> !HubNames.of(environment).isEmpty();
            case HAZELCAST_FILE -> environment.containsProperty(this.properties);
            case DISCOVERY -> isTrueOrMissing(environment, "spring.cloud.discovery.enabled")
                    && isTrueOrMissing(environment, "spring.cloud.discovery.blocking.enabled");
            case HEALTH -> isContributorEnabled(environment, "management.health");
            case INFO -> isContributorEnabled(environment, "management.info");
            case ENDPOINT -> AvailableEndpoint.matches(environment);
        };
    }

    /**
     * Return whether ahead-of-time processing of these beans fixes this switch, so that a
     * different value at run time would be ignored.
     */
    boolean isFixedIn(ConfigurableListableBeanFactory beans, Environment environment) {
        boolean hasHub = beans.getBeanNamesForType(ManagedMember.class, true, false).length > 0;
        Predicate<String> present = (name) -> hasHub && ClassUtils.isPresent(name, beans.getBeanClassLoader());
        return switch (this) {
            // If the property is true but there is no hub, the application has excluded
            // the auto-configuration, so the property is irrelevant.
            case ENABLED -> hasHub || !isOn(environment);
            case SEVERAL_HUBS -> hasHub;
            case HAZELCAST_FILE -> beans.containsBeanDefinition(HazelcastConfiguration.OWN)
                    && present.test("org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration");
            case ROUTING -> present.test("org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier");
            case DISCOVERY -> present.test("org.springframework.cloud.client.discovery.DiscoveryClient");
            case HEALTH -> present.test("org.springframework.boot.health.contributor.HealthIndicator");
            case INFO -> present.test(ACTUATOR);
            // Only "off" is fixed, because Actuator can still hide an existing endpoint
            // at run time.
            case ENDPOINT -> present.test(ACTUATOR) && !isOn(environment);
        };
    }

    private static boolean isTrueOrMissing(Environment environment, String name) {
        return environment.getProperty(name, "true").equalsIgnoreCase("true");
    }

    private static boolean isContributorEnabled(Environment environment, String prefix) {
        return environment.getProperty(prefix + ".processhub.enabled", Boolean.class,
                environment.getProperty(prefix + ".defaults.enabled", Boolean.class, true));
    }

    /**
     * Tests whether the endpoint is available. Many properties affect that, so this class
     * reuses Actuator's own condition.
     */
    @ConditionalOnAvailableEndpoint(endpoint = ProcessHubEndpoint.class)
    private static final class AvailableEndpoint {

        static boolean matches(Environment environment) {
            DefaultListableBeanFactory scratch = new DefaultListableBeanFactory();
            new AnnotatedBeanDefinitionReader(scratch, environment).registerBean(AvailableEndpoint.class, "probe");
            return scratch.containsBeanDefinition("probe");
        }

    }

}
