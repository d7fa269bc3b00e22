package io.processhub.cloud;

import com.netflix.appinfo.ApplicationInfoManager;
import io.processhub.internal.cloud.DiscoveredMembers;
import io.processhub.internal.cloud.EurekaMetadataPublisher;
import io.processhub.internal.cloud.RegistrationMetadataPublisher;
import io.processhub.internal.cloud.ServiceIds;
import io.processhub.internal.hub.HubParts;
import io.processhub.internal.runtime.HostAddress;
import io.processhub.internal.runtime.MemberDirectory;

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
 * <p>
 * An instance of the service is a member if its metadata contains
 * {@code processhub.hazelcast.port}. The key {@code processhub.hazelcast.host} defaults
 * to the instance's host. Prefer an IP address, because the load balancer would have to
 * resolve a name. Consul does not allow dots in keys, so the hub writes
 * {@code processhub-hazelcast-port} and {@code processhub-hazelcast-host} there. It
 * recognizes these keys in any registry.
 * <p>
 * The hub adds both keys to the {@code Registration} before it is sent, and to the copy
 * that Eureka's client has made. A registration that has no metadata until it is sent, as
 * with ZooKeeper, is sent again. The hub does not overwrite keys that the application has
 * set. If it cannot add the port, startup fails, unless members are discovered in another
 * way.
 * <p>
 * The discovery client is queried whenever Hazelcast searches for members, which is every
 * few seconds. If the registry does not respond, the hub logs this once and uses the last
 * known addresses. The {@code auto} join mode selects the discovery client if it lists
 * instances with member metadata, or if the application registers itself.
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
