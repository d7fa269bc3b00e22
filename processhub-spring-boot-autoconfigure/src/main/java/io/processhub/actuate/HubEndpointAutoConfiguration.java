package io.processhub.actuate;

import io.processhub.internal.actuate.AuditTrail;
import io.processhub.internal.actuate.InvalidJsonExceptionResolver;
import io.processhub.internal.actuate.MoveJournal;
import io.processhub.internal.actuate.OperatedHub;
import io.processhub.internal.actuate.ProcessHubEndpointProperties;
import io.processhub.internal.actuate.UnknownParameterAdvisor;
import io.processhub.internal.hub.HubParts;
import io.processhub.internal.runtime.MonotonicClock;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.Sanitizer;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Auto-configuration for the {@code processhub} Actuator endpoint. Applies when Actuator
 * is on the class path and the endpoint is exposed.
 */
@AutoConfiguration(afterName = "io.processhub.autoconfigure.ProcessHubAutoConfiguration")
@ConditionalOnClass({ WebEndpoint.class, ConditionalOnAvailableEndpoint.class })
@ConditionalOnBean(HubParts.class)
@EnableConfigurationProperties(ProcessHubEndpointProperties.class)
public final class HubEndpointAutoConfiguration {

    /**
     * Record recent moves only if the endpoint is available. The journal's listeners make
     * the hub publish an event for every move, which is otherwise wasted work.
     */
    @Bean
    @ConditionalOnAvailableEndpoint(endpoint = ProcessHubEndpoint.class)
    MoveJournal processHubMoveJournal() {
        return new MoveJournal(new MonotonicClock());
    }

    @Bean
    @ConditionalOnAvailableEndpoint(endpoint = ProcessHubEndpoint.class)
    UnknownParameterAdvisor processHubKnownParameters() {
        return new UnknownParameterAdvisor();
    }

    /** Configures the beans that need Spring MVC, which is an optional dependency. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.web.servlet.HandlerExceptionResolver")
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnAvailableEndpoint(endpoint = ProcessHubEndpoint.class)
    static class OverHttp {

        @Bean
        InvalidJsonExceptionResolver processHubBrokenJson(PathMappedEndpoints endpoints) {
            return new InvalidJsonExceptionResolver(endpoints);
        }

    }

    @Bean
    @ConditionalOnAvailableEndpoint
    ProcessHubEndpoint processHubEndpoint(ObjectProvider<HubParts> hubs, ProcessHubEndpointProperties properties,
            ObjectProvider<SanitizingFunction> sanitizing, ApplicationEventPublisher publisher, MoveJournal moves) {
        return new ProcessHubEndpoint(hubs.orderedStream().map(OperatedHub::of).toList(), properties,
                new Sanitizer(sanitizing.orderedStream().toList()), new AuditTrail(publisher), moves);
    }

}
