package io.processhub.internal.spring.cloud;

import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.cloud.ChildRoutingAutoConfiguration;
import io.processhub.cloud.HubDiscoveryAutoConfiguration;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestCluster;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;

/**
 * Creates context runners for single-member applications with or without Spring Cloud.
 */
final class CloudContexts {

    static final String SERVICE = "feeds";

    /**
     * The auto-configurations of the property-based discovery client and the load
     * balancer.
     */
    private static final Class<?>[] CLOUD = { CommonsClientAutoConfiguration.class,
            CompositeDiscoveryClientAutoConfiguration.class, SimpleDiscoveryClientAutoConfiguration.class,
            UtilAutoConfiguration.class, LoadBalancerAutoConfiguration.class,
            BlockingLoadBalancerClientAutoConfiguration.class };

    private CloudContexts() {
    }

    static ApplicationContextRunner withoutCloud() {
        return new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(ProcessHubAutoConfiguration.class,
                    HubDiscoveryAutoConfiguration.class, ChildRoutingAutoConfiguration.class))
            .withUserConfiguration(SleepingChild.class)
            .withPropertyValues(new TestCluster().properties("spring.application.name=" + SERVICE,
                    "processhub.cluster.join.mode=single"));
    }

    static ApplicationContextRunner withCloud() {
        return withoutCloud().withConfiguration(AutoConfigurations.of(CLOUD));
    }

    /**
     * Return the properties that register an instance with the simple discovery client.
     */
    static String[] instance(String service, int index, String address, String hazelcastPort) {
        String prefix = "spring.cloud.discovery.client.simple.instances." + service + "[" + index + "].";
        return new String[] { prefix + "uri=http://" + address,
                prefix + "metadata." + MemberMetadata.PORT + "=" + hazelcastPort };
    }

}
