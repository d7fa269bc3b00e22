package io.processhub.internal.spring.cloud;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import io.processhub.cloud.ChildRoutingSupplier;
import io.processhub.support.SleepingChild;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientSpecification;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.util.LinkedMultiValueMap;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which service instance receives a request for a child. The first instance is this
 * member.
 */
@Tag("cloud")
class ChildRoutingClusterTest {

    private static final int MEMBER = 8080;

    private static final int OTHER = 8081;

    @ParameterizedTest
    @ValueSource(strings = { "127.0.0.1", "localhost" })
    void aRequestReachesTheMemberThatRunsItsChild(String host) {
        running(host, (context) -> assertThat(reached(context, "feeds", "EUR/USD")).containsOnlyKeys(MEMBER)
            .containsEntry(MEMBER, 100L));
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = { "unknown", " ", "stopped" })
    void requestWithoutRunningChildIsBalancedAcrossAllInstances(@Nullable String child) {
        running("127.0.0.1", (context) -> {
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            hub.start(sleeper("stopped")).join().orThrow();
            hub.stop("stopped").join().orThrow();
            assertThat(reached(context, "feeds", child)).containsOnlyKeys(MEMBER, OTHER);
        });
    }

    @Test
    void requestForChildOnUnregisteredMemberIsBalancedAcrossAllInstances() {
        CloudContexts.withCloud()
            .withPropertyValues(CloudContexts.instance("feeds", 0, "127.0.0.1:8080", "1"))
            .withPropertyValues(CloudContexts.instance("feeds", 1, "127.0.0.1:8081", "2"))
            .run((context) -> {
                context.getBean(ProcessHubTemplate.class).start(sleeper("EUR/USD")).join().orThrow();
                assertThat(reached(context, "feeds", "EUR/USD")).containsOnlyKeys(MEMBER, OTHER);
            });
    }

    @Test
    void requestDuringStartupDoesNotCreateTheHub() {
        CloudContexts.withCloud()
            .withUserConfiguration(EarlyCaller.class)
            .withPropertyValues(CloudContexts.instance("feeds", 0, "127.0.0.1:8080", "${processhub.cluster.port}"))
            .withPropertyValues(CloudContexts.instance("feeds", 1, "127.0.0.1:8081", "1"))
            .run((context) -> {
                assertThat(context.getBean(EarlyCaller.class).hubExisted).isFalse();
                context.getBean(ProcessHubTemplate.class).start(sleeper("EUR/USD")).join().orThrow();
                assertThat(reached(context, "feeds", "EUR/USD")).containsOnlyKeys(MEMBER);
            });
    }

    @Test
    void requestsToOtherServicesAreLeftAlone() {
        running("127.0.0.1", (context) -> {
            assertThat(supplier(context, "others")).isNotInstanceOf(ChildRoutingSupplier.class);
            assertThat(reached(context, "others", "EUR/USD")).containsOnlyKeys(MEMBER, OTHER);
        });
    }

    @Test
    void customSupplierIsWrapped() {
        CloudContexts.withCloud()
            .withUserConfiguration(OwnSupplier.class)
            .run((context) -> assertThat(supplier(context, "feeds")).isInstanceOfSatisfying(ChildRoutingSupplier.class,
                    (outer) -> assertThat(outer.getDelegate()).isInstanceOf(EmptySupplier.class)));
    }

    @Test
    void supplierThatAlreadyRoutesByChildIsNotWrapped() {
        CloudContexts.withCloud()
            .withUserConfiguration(OwnRouting.class)
            .run((context) -> assertThat(supplier(context, "feeds")).isInstanceOf(Outer.class));
    }

    @Test
    void routingCanBeDisabled() {
        CloudContexts.withCloud().withPropertyValues("processhub.routing.enabled=false").run((context) -> {
            assertThat(context).doesNotHaveBean("processHubChildRouting");
            assertThat(supplier(context, "feeds")).isNotInstanceOf(ChildRoutingSupplier.class);
        });
    }

    @Test
    void customRoutingBeanReplacesDefault() {
        CloudContexts.withCloud()
            .withBean("processHubChildRouting", LoadBalancerClientSpecification.class,
                    () -> new LoadBalancerClientSpecification("default.own", new Class<?>[0]))
            .run((context) -> assertThat(supplier(context, "feeds")).isNotInstanceOf(ChildRoutingSupplier.class));
    }

    @ParameterizedTest
    @ValueSource(strings = { "org.springframework.cloud.loadbalancer", "org.springframework.cloud" })
    void routingIsNotConfiguredWithoutLoadBalancer(String missing) {
        CloudContexts.withoutCloud()
            .withClassLoader(new FilteredClassLoader(missing))
            .run((context) -> assertThat(context).hasNotFailed()
                .hasSingleBean(ProcessHubTemplate.class)
                .doesNotHaveBean("processHubChildRouting"));
    }

    /** Run the test with a child on this member and a second registered instance. */
    private static void running(String host, ContextConsumer<ApplicationContext> test) {
        ApplicationContextRunner two = CloudContexts.withCloud();
        for (String service : List.of("feeds", "others")) {
            two = two
                .withPropertyValues(
                        CloudContexts.instance(service, 0, host + ":" + MEMBER, "${processhub.cluster.port}"))
                .withPropertyValues(CloudContexts.instance(service, 1, host + ":" + OTHER, "1"));
        }
        two.run((context) -> {
            context.getBean(ProcessHubTemplate.class).start(sleeper("EUR/USD")).join().orThrow();
            test.accept(context);
        });
    }

    private static ChildSpec sleeper(String id) {
        return ChildSpec.of(id, SleepingChild.class);
    }

    /** Route 100 requests and return how many each instance received, by port. */
    private static Map<Integer, Long> reached(ApplicationContext context, String service, @Nullable String child) {
        LoadBalancerClient client = context.getBean(LoadBalancerClient.class);
        HttpHeaders headers = new HttpHeaders();
        if (child != null) {
            headers.set("X-ProcessHub-Child", child);
        }
        RequestData request = new RequestData(HttpMethod.GET, URI.create("http://" + service + "/"), headers,
                new LinkedMultiValueMap<>(), Map.of());
        return IntStream.range(0, 100)
            .mapToObj((i) -> client.choose(service, new DefaultRequest<>(new RequestDataContext(request))))
            .collect(Collectors.groupingBy((instance) -> Objects.requireNonNull(instance).getPort(),
                    Collectors.counting()));
    }

    private static ServiceInstanceListSupplier supplier(ApplicationContext context, String service) {
        return Objects.requireNonNull(context.getBean(LoadBalancerClientFactory.class)
            .getInstance(service, ServiceInstanceListSupplier.class));
    }

    /** Is created before the beans of the auto-configurations. */
    static class EarlyCaller {

        final boolean hubExisted;

        EarlyCaller(ConfigurableApplicationContext context) {
            assertThat(reached(context, "feeds", "EUR/USD")).containsOnlyKeys(MEMBER, OTHER);
            this.hubExisted = context.getBeanFactory().containsSingleton("processHub");
        }

    }

    /** Supplies no instances. */
    private static final class EmptySupplier implements ServiceInstanceListSupplier {

        @Override
        public String getServiceId() {
            return "feeds";
        }

        @Override
        public Flux<List<ServiceInstance>> get() {
            return Flux.just(List.of());
        }

    }

    /** An application's own wrapper around another supplier. */
    private static final class Outer extends DelegatingServiceInstanceListSupplier {

        Outer(ServiceInstanceListSupplier delegate) {
            super(delegate);
        }

        @Override
        public Flux<List<ServiceInstance>> get() {
            return this.delegate.get();
        }

    }

    @Configuration(proxyBeanMethods = false)
    static class OwnSupplier {

        @Bean
        LoadBalancerClientSpecification feeds() {
            return new LoadBalancerClientSpecification("feeds", new Class<?>[] { OfTheService.class });
        }

        /**
         * Instantiated by Spring Cloud in the service's child context, not by component
         * scanning.
         */
        static class OfTheService {

            @Bean
            ServiceInstanceListSupplier nobody() {
                return new EmptySupplier();
            }

        }

    }

    @Configuration(proxyBeanMethods = false)
    static class OwnRouting {

        @Bean
        LoadBalancerClientSpecification feeds() {
            return new LoadBalancerClientSpecification("feeds", new Class<?>[] { RoutingOfTheService.class });
        }

        static class RoutingOfTheService {

            @Bean
            ServiceInstanceListSupplier outer(ConfigurableApplicationContext context) {
                return new Outer(new ChildRoutingSupplier(new EmptySupplier(), context));
            }

        }

    }

}
