package io.processhub.internal.spring.autoconfigure;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import javax.sql.DataSource;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.hazelcast.ClusterSecret;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.cluster.discovery.HostAddress;
import io.processhub.internal.cluster.discovery.MemberDirectory;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.hazelcast.BackupZones;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.internal.hazelcast.LiveMembersBarrier;
import io.processhub.internal.hazelcast.MemberTls;
import io.processhub.internal.hazelcast.OtherClusterDetector;
import io.processhub.internal.hazelcast.TlsBarrier;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.internal.hazelcast.recovery.ClusterRecovery;
import io.processhub.internal.hazelcast.tls.ReloadableTlsContext;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.member.hub.MinMembersBarrier;
import io.processhub.internal.spring.autoconfigure.properties.ClusterProperties;
import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.spring.autoconfigure.properties.PropertyValidation;
import io.processhub.internal.spring.autoconfigure.properties.StaticChildren;
import io.processhub.internal.support.startup.HubStartException;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.hazelcast.autoconfigure.HazelcastConfigCustomizer;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Provides the Hazelcast member that all hubs share: the application's member if it has
 * one, otherwise a private member that is not injected into the application's beans.
 */
@Configuration(proxyBeanMethods = false)
@Import({ HazelcastVersionCheck.class, HazelcastInitializer.class, CallerExit.class })
public class HazelcastConfiguration {

    /** The bean name of the member that ProcessHub starts. */
    public static final String OWN = "processHubHazelcastInstance";

    private static final Set<String> MORE_THAN_WARNINGS = Set.of("info", "debug", "trace");

    @Bean
    ManagedMember processHubOwnMember(ObjectProvider<HubSettings> settings, ObjectProvider<StaticChildren> children,
            JoinConfigurer joining, ObjectProvider<Config> configs, ObjectProvider<HubMaps> maps,
            ObjectProvider<ProcessHubProperties> properties, ObjectProvider<HazelcastMember.Starter> starters,
            MemberTls tls, Environment environment, ListableBeanFactory beans) {
        return new ManagedMember(() -> {
            StartupChecks.requireChoiceForJob(environment, beans);
            // Validate the properties of all hubs before the member joins a cluster.
            List<HubSettings> hubs = settings.orderedStream().toList();
            children.orderedStream().forEach(StaticChildren::specs);
            HazelcastMember.Starter starter = starters.getIfAvailable(() -> HazelcastMember::start);
            // Start a member from the application's Config bean, if there is one. Without
            // Spring Boot's Hazelcast module, nothing else would.
            Config applications = configs.getIfUnique();
            if (applications != null) {
                if (tls.isEnabled()) {
                    throw HubNode.cannotUseTls("a Hazelcast Config bean");
                }
                LeaseCheck.requireAll(hubs,
                        (hub) -> LeaseCheck.ofApplications(hub, HazelcastHeartbeat.of(applications)));
                return starter.start(tls.addTo(applications));
            }
            ClusterProperties cluster = properties.getObject().cluster();
            StartupChecks.requireAddressOnPlatform(environment, beans);
            Config config = joining.config(hubs,
                    (address) -> StartupChecks.requireChoicesBeyondLoopback(environment, address));
            // Generated keys are trusted only by the members with the same database.
            if (!cluster.ssl().generatesKeys() && !TestRows.isIsolated(beans)
                    && ClassUtils.isPresent(HubRegistrar.JDBC, null)) {
                beans.getBeanProvider(DurableDatabase.class)
                    .stream()
                    .filter(DurableDatabase::isShared)
                    .findFirst()
                    .ifPresent((database) -> config
                        .setClusterName(config.getClusterName() + "/" + database.ownership().databaseId()));
            }
            complete(config, maps, properties);
            if (isVerboseLoggingEnabled(environment)) {
                HazelcastConfigs.tellAll(config);
            }
            LeaseCheck.requireAll(hubs, (hub) -> LeaseCheck.ofOwn(hub, HazelcastHeartbeat.of(config)));
            HazelcastInstance member = starter.start(tls.addTo(config));
            Optional.ofNullable(joining.databaseDirectory()).ifPresent((directory) -> directory.joined(member));
            return member;
        });
    }

    @Bean(DatabaseMembership.BEAN_NAME)
    DatabaseMembership processHubDatabaseMembership(ProcessHubProperties properties, Environment environment,
            ObjectProvider<DataSource> databases, ConfigurableListableBeanFactory beans) {
        return DatabaseMembership.of(properties, () -> ApplicationName.of(environment, beans), databases, beans);
    }

    @Bean
    ClusterReadiness processHubClusterReadiness(JoinConfigurer joining, ObjectProvider<HubParts> hubs,
            ConfigurableApplicationContext context) {
        return new ClusterReadiness(joining.databaseDirectory(), hubs, context);
    }

    @Bean
    MemberTls processHubMemberTls(ProcessHubProperties properties, ObjectProvider<SslBundles> bundles,
            DatabaseMembership membership) {
        ClusterProperties.Ssl ssl = properties.cluster().ssl();
        if (ssl.bundle() != null) {
            return new MemberTls(ReloadableTlsContext.of(bundles.getIfAvailable(DefaultSslBundleRegistry::new),
                    ssl.bundle(), ssl.allowedNames()));
        }
        return new MemberTls((membership.directory() != null) ? membership.directory().keys() : null);
    }

    @Bean(name = OWN, defaultCandidate = false, destroyMethod = "")
    @ConditionalOnMissingBean(HazelcastInstance.class)
    HazelcastInstance processHubHazelcastInstance(ManagedMember own) {
        return own.get();
    }

    @Bean
    JoinConfigurer processHubJoining(ProcessHubProperties properties, Environment environment,
            ListableBeanFactory beans, ObjectProvider<MemberDirectory> directory, ObjectProvider<HostAddress> host,
            DatabaseMembership membership) {
        return new JoinConfigurer(properties.cluster(), () -> ApplicationName.of(environment, beans), directory, host,
                membership,
                DisposableDatabase.of(environment) == DisposableDatabase.EMBEDDED && !TestRows.isIsolated(beans));
    }

    @Bean
    MinMembersBarrier processHubGathering(ProcessHubProperties properties, JoinConfigurer joining,
            ObjectProvider<HubNode> nodes, MemberTls tls, ApplicationContext context) {
        HubNode any = nodes.stream().findFirst().orElseThrow();
        if (properties.cluster().secret() != null) {
            any.requireSecret();
        }
        if (properties.cluster().callOnly() && !any.cluster().isCallOnly()) {
            throw new HubStartException(
                    "processhub.cluster.call-only is set, but the application creates its own HazelcastInstance.",
                    "Define a Config bean instead, or declare the instance with @Bean(defaultCandidate = false).");
        }
        any.checkTls(tls);
        // This includes an advertised address, and the application's own Hazelcast.
        StartupChecks.requireChoicesBeyondLoopback(context.getEnvironment(),
                any.cluster().inetAddress().getHostAddress());
        BackupZones.install(any.hazelcast(), properties.cluster().zone());
        List<HazelcastCluster> hubs = nodes.stream().map(HubNode::cluster).toList();
        TlsBarrier matchingTls = new TlsBarrier(tls, any.hazelcast(), hubs);
        LiveMembersBarrier liveMembers = new LiveMembersBarrier(any.hazelcast(), hubs, joining.databaseDirectory(),
                context.getBeanProvider(OtherClusterDetector.class).stream().toList(), joining.maxWait());
        return new MinMembersBarrier(
                () -> any.hazelcast()
                    .getCluster()
                    .getMembers()
                    .stream()
                    .filter((member) -> member.localMember() || !ClusterRecovery.isCallOnly(member))
                    .toList()
                    .size(),
                properties.cluster().join().minMembers(), joining.maxWait(),
                () -> AvailabilityChangeEvent.publish(context, LivenessState.CORRECT), (waiting) -> {
                    if (!properties.cluster().callOnly()) {
                        liveMembers.await(waiting);
                    }
                    matchingTls.await(waiting);
                });
    }

    /** Return whether a Hazelcast logger is set to a level below {@code WARN}. */
    private static boolean isVerboseLoggingEnabled(Environment environment) {
        Map<String, String> levels = Binder.get(environment)
            .bind("logging.level", Bindable.mapOf(String.class, String.class))
            .orElse(Map.of());
        return levels.entrySet()
            .stream()
            .anyMatch((level) -> level.getKey().startsWith("com.hazelcast")
                    && MORE_THAN_WARNINGS.contains(level.getValue().toLowerCase(Locale.ROOT)));
    }

    private static Config complete(Config config, ObjectProvider<HubMaps> maps,
            ObjectProvider<ProcessHubProperties> properties) {
        maps.orderedStream().forEach((some) -> some.addTo(config));
        if (properties.getObject().cluster().callOnly()) {
            ClusterRecovery.makeCallOnly(config);
        }
        BackupZones.addTo(config, properties.getObject().cluster().zone());
        String secret = properties.getObject().cluster().secret();
        return (secret == null) ? config
                : PropertyValidation.under("processhub.cluster", () -> ClusterSecret.addTo(config, secret));
    }

    /** Adds the settings that hubs need to the application's Hazelcast configuration. */
    @Configuration(proxyBeanMethods = false)
    public static class Completion {

        /**
         * Create the post-processor that adds the settings to each {@link Config} bean.
         */
        @Bean
        static BeanPostProcessor processHubHazelcastConfigCompletion(ObjectProvider<HubMaps> maps,
                ObjectProvider<ProcessHubProperties> properties) {
            return new BeanPostProcessor() {

                @Override
                public Object postProcessBeforeInitialization(Object bean, String beanName) {
                    return (bean instanceof Config config)
                            ? complete(HazelcastConfigs.complete(config), maps, properties) : bean;
                }

            };
        }

        /** Adds the settings to a configuration that Spring Boot reads from a file. */
        @Configuration(proxyBeanMethods = false)
        @ConditionalOnClass(HazelcastConfigCustomizer.class)
        static class OfFile {

            @Bean
            HazelcastConfigCustomizer processHubHazelcastConfigCustomizer(ObjectProvider<HubMaps> maps,
                    ObjectProvider<ProcessHubProperties> properties) {
                return (config) -> complete(HazelcastConfigs.complete(config), maps, properties);
            }

        }

    }

}
