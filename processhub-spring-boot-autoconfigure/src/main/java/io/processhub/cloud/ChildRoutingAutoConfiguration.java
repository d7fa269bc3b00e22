package io.processhub.cloud;

import io.processhub.internal.Hub;
import io.processhub.internal.spring.cloud.ChildRoutingConfiguration;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientSpecification;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration that makes Spring Cloud LoadBalancer route a request to the member
 * that runs a given child. Set {@code processhub.routing.enabled} to {@code false} to
 * disable it.
 *
 * @see ChildRoutingSupplier
 */
@AutoConfiguration(afterName = "io.processhub.autoconfigure.ProcessHubAutoConfiguration")
@ConditionalOnClass({ DiscoveryClient.class, ServiceInstanceListSupplier.class, LoadBalancerClientSpecification.class })
@ConditionalOnBooleanProperty(name = "processhub.routing.enabled", matchIfMissing = true)
@ConditionalOnBean(Hub.class)
public final class ChildRoutingAutoConfiguration {

    /**
     * Register {@link ChildRoutingConfiguration} as a default for all services.
     * Registering it for one service by name would replace the application's own
     * configuration for that service. It takes effect only for this application's
     * service.
     */
    @Bean
    @ConditionalOnMissingBean(name = "processHubChildRouting")
    LoadBalancerClientSpecification processHubChildRouting() {
        return new LoadBalancerClientSpecification("default." + ChildRoutingConfiguration.class.getName(),
                new Class<?>[] { ChildRoutingConfiguration.class });
    }

}
