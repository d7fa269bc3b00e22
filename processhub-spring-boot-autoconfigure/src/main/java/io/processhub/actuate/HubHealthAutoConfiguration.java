package io.processhub.actuate;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.spring.actuate.HubHealthIndicator;
import io.processhub.internal.spring.actuate.HubHealthProperties;
import io.processhub.internal.spring.schedule.HubSchedules;
import io.processhub.internal.support.health.TlsStatus;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.util.ClassUtils;

/**
 * Auto-configuration for the {@code processHub} health contributor, which has one entry
 * for each hub. Set {@code management.health.processhub.enabled} to {@code false} to
 * disable it.
 */
@AutoConfiguration(afterName = "io.processhub.autoconfigure.ProcessHubAutoConfiguration")
@ConditionalOnClass({ HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class })
@ConditionalOnBean(HubParts.class)
@EnableConfigurationProperties(HubHealthProperties.class)
public final class HubHealthAutoConfiguration {

    @Bean
    @ConditionalOnEnabledHealthIndicator("processhub")
    @ConditionalOnMissingBean(name = "processHubHealthContributor")
    CompositeHealthContributor processHubHealthContributor(ObjectProvider<HubParts> hubs,
            HubHealthProperties properties, ObjectProvider<TlsStatus> tls, ObjectProvider<HubSchedules> schedules,
            ApplicationContext context) {
        Map<String, HubHealthIndicator> entries = new LinkedHashMap<>();
        hubs.orderedStream()
            .forEach((parts) -> entries.put(entry(parts.configSummary().hubId()),
                    new HubHealthIndicator(parts.hub(), parts.lifecycle(), parts.hub().inspector()::carrierBlockers,
                            () -> details(parts, schedules), properties.failingShare(), tls.getIfAvailable(),
                            showsErrors(context))));
        return CompositeHealthContributor.fromMap(entries);
    }

    /** Health has no user to authorize, and no child whose values could be sanitized. */
    private static boolean showsErrors(ApplicationContext context) {
        return "always"
            .equalsIgnoreCase(context.getEnvironment().getProperty("management.endpoint.processhub.show-values"))
                && ClassUtils.isPresent("org.springframework.boot.actuate.endpoint.SanitizingFunction",
                        context.getClassLoader())
                && context.getBeanProvider(SanitizingFunction.class).stream().findAny().isEmpty();
    }

    /**
     * Require the proof before the hubs start, so that they receive no children first.
     */
    @Bean
    SmartInitializingSingleton processHubProbationInitializer(ObjectProvider<CompositeHealthContributor> contributors,
            ObjectProvider<HealthEndpointGroups> groups) {
        return () -> contributors.stream().flatMap(CompositeHealthContributor::stream).forEach((entry) -> {
            if (entry.contributor() instanceof HubHealthIndicator indicator
                    && isInReadinessGroup(groups, entry.name())) {
                indicator.requireProof();
            }
        });
    }

    private static boolean isInReadinessGroup(ObjectProvider<HealthEndpointGroups> groups, String entry) {
        return groups.stream()
            .flatMap((all) -> Stream.ofNullable(all.get("readiness")))
            .anyMatch((group) -> group.isMember("processHub/" + entry));
    }

    /**
     * Return the name of a hub's health entry. Slashes are replaced, because they
     * separate the components of a health path.
     */
    private static String entry(String hubId) {
        return hubId.replace('/', '_');
    }

    private static Map<String, Object> details(HubParts parts, ObjectProvider<HubSchedules> schedules) {
        Map<String, Object> details = new LinkedHashMap<>(parts.clusterProblems().get());
        details.putAll(HubHealthIndicator.detailsOf(parts.hub()));
        Optional.ofNullable(schedules.getIfAvailable())
            .map((all) -> all.problems(parts.configSummary().hubId()))
            .filter((problems) -> !problems.isEmpty())
            .ifPresent((problems) -> details.put("schedules", problems));
        return details;
    }

}
