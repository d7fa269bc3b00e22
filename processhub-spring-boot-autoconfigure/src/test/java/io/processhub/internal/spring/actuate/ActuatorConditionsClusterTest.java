package io.processhub.internal.spring.actuate;

import java.util.concurrent.atomic.AtomicInteger;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import io.processhub.actuate.HubEndpointAutoConfiguration;
import io.processhub.actuate.HubHealthAutoConfiguration;
import io.processhub.actuate.HubInfoAutoConfiguration;
import io.processhub.actuate.HubMetricsAutoConfiguration;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.cloud.ChildRoutingAutoConfiguration;
import io.processhub.cloud.HubDiscoveryAutoConfiguration;
import io.processhub.internal.Hub;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.spring.metrics.MeteredHubs;
import io.processhub.support.TestCluster;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the class path and property conditions of the Actuator auto-configurations. */
@Tag("actuator")
@Tag("configuration")
@Tag("variation")
class ActuatorConditionsClusterTest {

    private final WebApplicationContextRunner runner = new WebApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(ProcessHubAutoConfiguration.class, HubEndpointAutoConfiguration.class,
                HubInfoAutoConfiguration.class, HubHealthAutoConfiguration.class, HubMetricsAutoConfiguration.class,
                EndpointAutoConfiguration.class, WebEndpointAutoConfiguration.class))
        .withPropertyValues(new TestCluster().properties("processhub.cluster.join.mode=single"));

    @ParameterizedTest
    @CsvSource({ "management.endpoints.web.exposure.include=processhub, 1", "'', 0",
            "management.endpoints.web.exposure.include=* management.endpoint.processhub.access=NONE, 0" })
    void endpointIsCreatedOnlyIfItIsExposedAndAccessible(String properties, int endpoints) {
        this.runner.withPropertyValues(properties.split(" "))
            .run((context) -> assertThat(context).hasSingleBean(Hub.class)
                .getBeans(ProcessHubEndpoint.class)
                .hasSize(endpoints));
    }

    @ParameterizedTest
    @ValueSource(strings = { "org.springframework.boot.actuate", "org.springframework.boot.health", "io.micrometer",
            "org.springframework.cloud", "org.springframework.jdbc", "org.springframework.boot.hazelcast" })
    @Tag("extended")
    void hubStartsWithoutOptionalDependency(String missing) {
        new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(ProcessHubAutoConfiguration.class,
                    HubEndpointAutoConfiguration.class, HubInfoAutoConfiguration.class,
                    HubHealthAutoConfiguration.class, HubMetricsAutoConfiguration.class,
                    HubDiscoveryAutoConfiguration.class, ChildRoutingAutoConfiguration.class))
            .withPropertyValues(new TestCluster().properties("processhub.cluster.join.mode=single"))
            .withClassLoader(new FilteredClassLoader(missing))
            .run((context) -> assertThat(context).hasNotFailed()
                .hasSingleBean(Hub.class)
                .doesNotHaveBean("processHubEndpoint")
                .doesNotHaveBean("processHubMeters")
                .doesNotHaveBean("processHubChildObserver")
                .matches((started) -> !missing.endsWith(".health")
                        || !started.containsBean("processHubHealthContributor")));
    }

    @Test
    void noActuatorBeansWhenHubIsDisabled() {
        this.runner.withPropertyValues("processhub.enabled=false", "management.endpoints.web.exposure.include=*")
            .withBean(MeterRegistry.class, SimpleMeterRegistry::new)
            .withBean(ObservationRegistry.class, ObservationRegistry::create)
            .run((context) -> assertThat(context).hasNotFailed()
                .doesNotHaveBean(ProcessHubEndpoint.class)
                .doesNotHaveBean(MeteredHubs.class)
                .doesNotHaveBean(ChildObserver.class)
                .doesNotHaveBean(InfoContributor.class)
                .doesNotHaveBean(HealthContributor.class));
    }

    @Test
    void metersNeedARegistry() {
        this.runner.run((context) -> assertThat(context).doesNotHaveBean(MeteredHubs.class)
            .doesNotHaveBean(ChildObserver.class));
        this.runner.withBean(MeterRegistry.class, SimpleMeterRegistry::new)
            .run((context) -> assertThat(context).hasSingleBean(MeteredHubs.class));
    }

    @Test
    void customHealthAndInfoContributorsReplaceDefaults() {
        HealthIndicator health = () -> Health.up().build();
        InfoContributor info = (builder) -> {
        };
        this.runner.withBean("processHubHealthContributor", HealthIndicator.class, () -> health)
            .withBean("processHubInfoContributor", InfoContributor.class, () -> info)
            .run((context) -> {
                assertThat(context).getBean(HealthContributor.class).isSameAs(health);
                assertThat(context).getBean(InfoContributor.class).isSameAs(info);
            });
    }

    @Test
    void infoCanBeDisabled() {
        this.runner.run((context) -> assertThat(context).hasSingleBean(InfoContributor.class));
        this.runner.withPropertyValues("management.info.processhub.enabled=false")
            .run((context) -> assertThat(context).doesNotHaveBean(InfoContributor.class));
    }

    @Test
    void customObserverIsUsedAndMayThrow() {
        AtomicInteger asked = new AtomicInteger();
        this.runner.withUserConfiguration(WebMember.Idle.class)
            .withBean(ObservationRegistry.class, ObservationRegistry::create)
            .withBean(ChildObserver.class, () -> (hubId, step, spec) -> {
                asked.incrementAndGet();
                throw new IllegalStateException("observers may fail");
            })
            .run((context) -> {
                assertThat(context).hasSingleBean(ChildObserver.class);
                ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
                hub.start(ChildSpec.of("a", WebMember.Idle.class, new WebMember.Idle.Args("t", 1))).join().orThrow();
                await().until(() -> asked.get() == 1);
                hub.stop("a").join().orThrow();
                assertThat(asked).hasValue(2);
            });
    }

}
