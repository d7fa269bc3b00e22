package io.processhub.cloud;

import com.netflix.appinfo.ApplicationInfoManager;
import io.processhub.internal.cluster.discovery.HostAddress;
import io.processhub.internal.cluster.discovery.MemberDirectory;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.spring.cloud.DiscoveredMembers;
import io.processhub.internal.spring.cloud.EurekaMetadataPublisher;
import io.processhub.internal.spring.cloud.RegistrationMetadataPublisher;
import io.processhub.internal.spring.cloud.ServiceIds;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration that lets members discover each other through Spring Cloud's
 * {@link DiscoveryClient}, and publishes this member's address in the service registry.
 * An instance of the service is a member if its metadata contains {@code
 * processhub.hazelcast.port}. See {@code docs/guides/spring-cloud.md}.
 */
@AutoConfiguration(afterName = { "io.processhub.autoconfigure.ProcessHubAutoConfiguration",
        "org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration",
        "org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration",
        "org.springframework.cloud.commons.util.UtilAutoConfiguration" })
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnBean(HubParts.class)
public final class HubDiscoveryAutoConfiguration {

    @Bean
    @ConditionalOnBean(InetUtils.class)
    @ConditionalOnMissingBean
    HostAddress processHubHostAddress(InetUtils utils) {
        return () -> utils.findFirstNonLoopbackHostInfo().getIpAddress();
    }

    @Bean
    RegistrationMetadataPublisher processHubAnnouncement(ObjectProvider<HubParts> hubs,
            ObjectProvider<Registration> registrations, ObjectProvider<ServiceRegistry<?>> registry,
            ObjectProvider<MemberDirectory> directory) {
        return new RegistrationMetadataPublisher(() -> address(hubs), registrations, registry,
                () -> directory.getIfUnique() instanceof DiscoveredMembers members && members.isUsed());
    }

    /**
     * Return this member's address. Any hub can supply it, because all hubs of an
     * application share one Hazelcast member.
     */
    private static String address(ObjectProvider<HubParts> hubs) {
        return hubs.stream().findFirst().orElseThrow().hub().localMember().name();
    }

    /**
     * Configures member lookup in the service registry if blocking discovery is enabled.
     */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnDiscoveryEnabled
    @ConditionalOnBlockingDiscoveryEnabled
    public static class Directory {

        @Bean
        @ConditionalOnBean(DiscoveryClient.class)
        @ConditionalOnMissingBean
        MemberDirectory processHubMemberDirectory(DiscoveryClient client, Environment environment,
                ListableBeanFactory beans) {
            return new DiscoveredMembers(client, ServiceIds.own(environment),
                    () -> beans.getBeanNamesForType(Registration.class, true, false).length > 0);
        }

    }

    /** Publishes the member's address through the native Eureka client. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ApplicationInfoManager.class)
    static class Eureka {

        @Bean
        EurekaMetadataPublisher processHubEurekaAnnouncement(ObjectProvider<HubParts> hubs,
                ObjectProvider<ApplicationInfoManager> instances) {
            return new EurekaMetadataPublisher(() -> address(hubs), instances);
        }

    }

}
