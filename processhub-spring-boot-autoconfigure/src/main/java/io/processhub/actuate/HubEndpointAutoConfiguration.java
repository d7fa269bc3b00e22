package io.processhub.actuate;

import java.util.Comparator;

import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.spring.actuate.AuditTrail;
import io.processhub.internal.spring.actuate.Dashboard;
import io.processhub.internal.spring.actuate.DashboardHints;
import io.processhub.internal.spring.actuate.DashboardLocationLogger;
import io.processhub.internal.spring.actuate.InvalidJsonExceptionResolver;
import io.processhub.internal.spring.actuate.MoveJournal;
import io.processhub.internal.spring.actuate.OperatedHub;
import io.processhub.internal.spring.actuate.ProcessHubEndpoint;
import io.processhub.internal.spring.actuate.ProcessHubEndpointProperties;
import io.processhub.internal.spring.actuate.ReactiveDashboardHeaders;
import io.processhub.internal.spring.actuate.ServletDashboardHeaders;
import io.processhub.internal.spring.actuate.UnknownParameterAdvisor;
import io.processhub.internal.support.health.TlsStatus;
import io.processhub.internal.support.time.MonotonicClock;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.PropertiesEndpointAccessResolver;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;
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
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * Auto-configuration for the {@code processhub} Actuator endpoint and its dashboard.
 * Applies when Actuator is on the class path and the endpoint is exposed.
 */
@AutoConfiguration(afterName = "io.processhub.autoconfigure.ProcessHubAutoConfiguration")
@ConditionalOnClass({ WebEndpoint.class, ConditionalOnAvailableEndpoint.class })
@ConditionalOnBean(HubParts.class)
@EnableConfigurationProperties(ProcessHubEndpointProperties.class)
@ImportRuntimeHints(DashboardHints.class)
public final class HubEndpointAutoConfiguration {

    private static final EndpointId ENDPOINT = EndpointId.of("processhub");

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
    UnknownParameterAdvisor processHubKnownParameters(ObjectProvider<Dashboard> dashboard) {
        return new UnknownParameterAdvisor(SingletonSupplier.of(dashboard::getObject)::obtain);
    }

    /** The erasures of the application are audited even without the endpoint. */
    @Bean
    AuditTrail processHubAuditTrail(ApplicationEventPublisher publisher) {
        return new AuditTrail(publisher);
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

    /** Configures the dashboard's headers on the servlet stack. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnAvailableEndpoint(endpoint = ProcessHubEndpoint.class)
    static class ServletDashboardConfiguration {

        @Bean
        ServletDashboardHeaders processHubDashboardHeaders() {
            return new ServletDashboardHeaders();
        }

    }

    /** Configures the dashboard's headers on WebFlux. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    @ConditionalOnAvailableEndpoint(endpoint = ProcessHubEndpoint.class)
    static class ReactiveDashboardConfiguration {

        @Bean
        ReactiveDashboardHeaders processHubDashboardFilter(Dashboard dashboard,
                ObjectProvider<PathMappedEndpoints> endpoints) {
            return new ReactiveDashboardHeaders(dashboard, () -> endpointPath(endpoints));
        }

    }

    @Bean
    @ConditionalOnAvailableEndpoint(endpoint = ProcessHubEndpoint.class)
    Dashboard processHubDashboard(ObjectProvider<HubParts> hubs, ObjectProvider<EndpointAccessResolver> access,
            ObjectProvider<Dashboard.Headers> headers, Environment environment) {
        Access permitted = access.getIfAvailable(() -> new PropertiesEndpointAccessResolver(environment))
            .accessFor(ENDPOINT, Access.READ_ONLY);
        // The page opens on the first hub.
        HubParts primary = hubs.getIfUnique();
        return new Dashboard(hubs.orderedStream()
            .sorted(Comparator.comparing((hub) -> !hub.equals(primary)))
            .map((hub) -> hub.configSummary().hubId())
            .toList(), permitted == Access.UNRESTRICTED, headers.getIfAvailable(() -> Dashboard.Headers.NONE));
    }

    @Bean
    @ConditionalOnAvailableEndpoint(endpoint = ProcessHubEndpoint.class)
    DashboardLocationLogger processHubDashboardLocationLogger(Dashboard dashboard,
            ObjectProvider<PathMappedEndpoints> endpoints) {
        return new DashboardLocationLogger(dashboard, () -> endpointPath(endpoints));
    }

    private static @Nullable String endpointPath(ObjectProvider<PathMappedEndpoints> endpoints) {
        PathMappedEndpoints mapped = endpoints.getIfAvailable();
        return (mapped != null) ? mapped.getPath(ENDPOINT) : null;
    }

    @Bean
    @ConditionalOnAvailableEndpoint
    ProcessHubEndpoint processHubEndpoint(ObjectProvider<HubParts> hubs, ProcessHubEndpointProperties properties,
            ObjectProvider<SanitizingFunction> sanitizing, AuditTrail audit, MoveJournal moves, Dashboard dashboard,
            ObjectProvider<TlsStatus> tls) {
        return new ProcessHubEndpoint(
                hubs.orderedStream().map((hub) -> OperatedHub.of(hub, tls.getIfAvailable())).toList(), properties,
                sanitizing.orderedStream().toList(), audit, moves, dashboard);
    }

}
