package io.processhub.internal.spring.cloud;

import io.processhub.cloud.ChildRoutingSupplier;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Configuration for the application context that Spring Cloud LoadBalancer creates for
 * each service. If the service is this application itself, its
 * {@link ServiceInstanceListSupplier} is wrapped in a {@link ChildRoutingSupplier}. This
 * also applies to a custom supplier.
 */
@Configuration(proxyBeanMethods = false)
public class ChildRoutingConfiguration {

    @Bean
    static BeanPostProcessor processHubChildRouting(ConfigurableApplicationContext context, Environment environment) {
        String own = ServiceIds.own(environment);
        return new BeanPostProcessor() {

            @Override
            public Object postProcessAfterInitialization(Object bean, String beanName) {
                return (bean instanceof ServiceInstanceListSupplier supplier
                        && own.equalsIgnoreCase(supplier.getServiceId()) && !routes(supplier))
                                ? new ChildRoutingSupplier(supplier, context) : bean;
            }

        };
    }

    private static boolean routes(ServiceInstanceListSupplier supplier) {
        return supplier instanceof ChildRoutingSupplier
                || supplier instanceof DelegatingServiceInstanceListSupplier outer && routes(outer.getDelegate());
    }

}
