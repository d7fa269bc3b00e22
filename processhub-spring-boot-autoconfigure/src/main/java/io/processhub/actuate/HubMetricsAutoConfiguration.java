package io.processhub.actuate;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.spring.metrics.MeteredHubs;
import io.processhub.internal.spring.metrics.ObservedChildren;
import io.processhub.internal.spring.metrics.ScheduleMeters;
import io.processhub.internal.spring.metrics.TlsMeters;
import io.processhub.internal.spring.schedule.HubSchedules;
import io.processhub.internal.support.health.TlsStatus;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.function.SingletonSupplier;

/**
 * Auto-configuration for the meters and observations of the hubs. Applies when Micrometer
 * is on the class path and a corresponding registry bean exists.
 */
@AutoConfiguration(afterName = { "io.processhub.autoconfigure.ProcessHubAutoConfiguration",
        "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration",
        "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration" })
@ConditionalOnBean(HubParts.class)
public final class HubMetricsAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnBean(MeterRegistry.class)
    static class Meters {

        @Bean
        MeteredHubs processHubMeters(ObjectProvider<HubParts> hubs) {
            return new MeteredHubs(hubs.orderedStream().toList());
        }

        @Bean
        ScheduleMeters processHubScheduleMeters(ObjectProvider<HubSchedules> schedules,
                ObjectProvider<MeterRegistry> registry) {
            return new ScheduleMeters(schedules, registry);
        }

        @Bean
        TlsMeters processHubTlsMeters(ObjectProvider<TlsStatus> tls) {
            return new TlsMeters(tls.getIfAvailable());
        }

    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ObservationRegistry.class)
    @ConditionalOnBean(ObservationRegistry.class)
    static class Observations {

        @Bean
        @ConditionalOnMissingBean
        ChildObserver processHubChildObserver(ObjectProvider<ObservationRegistry> registry) {
            return new ObservedChildren(SingletonSupplier.of(registry::getObject));
        }

    }

}
