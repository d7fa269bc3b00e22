package io.processhub.sample.api;

import java.net.http.HttpClient;

import io.processhub.ChildKey;
import io.processhub.cloud.ChildRoutingSupplier;
import io.processhub.sample.SampleProperties;

import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/**
 * Calls this service through Spring Cloud LoadBalancer, which routes a request that names
 * a monitor to the member that runs the monitor.
 */
final class OwnerClient {

    private final RestClient client;

    private final String service;

    OwnerClient(RestClient client, String service) {
        this.client = client;
        this.service = service;
    }

    /**
     * Return the identity of the member that runs the monitor. Fails with status 503 if
     * the service cannot be discovered.
     */
    InternalController.Self findOwner(ChildKey monitor) {
        try {
            InternalController.Self answer = this.client.get()
                .uri("http://" + this.service + InternalController.SELF)
                .header(ChildRoutingSupplier.HEADER, monitor.value())
                .retrieve()
                .body(InternalController.Self.class);
            if (answer != null) {
                return answer;
            }
        }
        catch (IllegalStateException | RestClientException ex) {
            throw Problems.unavailable("Service '" + this.service + "' is not reachable through the load balancer: "
                    + ex.getMessage() + " (start the members with the 'discovery' profile)");
        }
        throw Problems.unavailable("Service '" + this.service + "' returned an empty response");
    }

    /** Configures a load-balanced client, which treats a URL's host as a service name. */
    @Configuration(proxyBeanMethods = false)
    static class Wiring {

        /**
         * Create the load-balanced client builder. It is not a default candidate for
         * injection, because a service registry's own HTTP client must not be
         * load-balanced.
         */
        @Bean(defaultCandidate = false)
        @LoadBalanced
        RestClient.Builder balancedClient(HttpClient client, SampleProperties properties) {
            JdkClientHttpRequestFactory requests = new JdkClientHttpRequestFactory(client);
            requests.setReadTimeout(properties.memberTimeout());
            return RestClient.builder().requestFactory(requests);
        }

        @Bean
        OwnerClient ownerClient(@LoadBalanced RestClient.Builder builder, Environment environment) {
            return new OwnerClient(builder.build(), environment.getRequiredProperty("spring.application.name"));
        }

    }

}
