package io.processhub.autoconfigure;

import java.util.List;

import io.processhub.ChildSource;
import io.processhub.Hook;
import io.processhub.Hub;
import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.Quorum;
import io.processhub.StateSerializer;
import io.processhub.coordination.HubSettings;
import io.processhub.hazelcast.ClusterSecret;
import io.processhub.internal.autoconfigure.DatabaseArbitration;
import io.processhub.internal.autoconfigure.DurabilityConfiguration;
import io.processhub.internal.autoconfigure.ExpectedFailover;
import io.processhub.internal.autoconfigure.HazelcastConfiguration;
import io.processhub.internal.autoconfigure.HubNode;
import io.processhub.internal.autoconfigure.OnHubs;
import io.processhub.internal.autoconfigure.OneHubConfiguration;
import io.processhub.internal.autoconfigure.OwnApplication;
import io.processhub.internal.autoconfigure.ShutdownOrder;
import io.processhub.internal.autoconfigure.Strategies;
import io.processhub.internal.autoconfigure.properties.HubKeys;
import io.processhub.internal.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.autoconfigure.properties.Setting;
import io.processhub.internal.autoconfigure.properties.StaticChildren;
import io.processhub.internal.autoconfigure.properties.StrictValueBindHandler;
import io.processhub.internal.child.ChildObserver;
import io.processhub.internal.event.EventRelay;
import io.processhub.internal.event.Hooks;
import io.processhub.internal.hub.ChildrenLifecycle;
import io.processhub.internal.hub.HubConfigSummary;
import io.processhub.internal.hub.HubLifecycle;
import io.processhub.internal.hub.HubParts;
import io.processhub.internal.hub.LocalHub;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.RegistryMap;
import io.processhub.internal.runtime.StateStore;
import io.processhub.internal.source.ChildSources;
import io.processhub.internal.state.StateKeeping;
import io.processhub.internal.type.ChildEventListeners;
import io.processhub.internal.type.ChildScheduling;
import io.processhub.internal.type.ChildTypes;
import io.processhub.internal.type.SpringChildTypes;
import io.processhub.runtime.QuorumGuard;
import io.processhub.runtime.RegistryStore;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/**
 * Beans of a hub, if the application does not name several: settings, child types, the
 * hub with its lifecycle, and the template that applications use.
 */
@AutoConfiguration(afterName = "org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration")
@ConditionalOnBooleanProperty(name = "processhub.enabled", matchIfMissing = true)
@Conditional(OnHubs.None.class)
@EnableConfigurationProperties(ProcessHubProperties.class)
@Import({ DurabilityConfiguration.class, HazelcastConfiguration.Completion.class, HazelcastConfiguration.class,
        OneHubConfiguration.class, ChildrenLifecycle.class, ShutdownOrder.class, ChildEventListeners.class,
        ChildScheduling.class })
public final class ProcessHubAutoConfiguration {

    /** Looks at the settings of the hub while Spring Boot binds them. */
    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor processHubMisreadValues() {
        return StrictValueBindHandler::ofHub;
    }

    @Bean
    HubSettings processHubSettings(ProcessHubProperties properties, ListableBeanFactory beans,
            Environment environment) {
        HubKeys.requireKnown(environment);
        Setting.under("processhub.cluster", properties.cluster()::exampleMember);
        Setting.check("processhub.cluster", properties.cluster()::checkWaiting);
        return new Strategies(properties, beans).settings();
    }

    @Bean
    SpringChildTypes processHubChildTypes(ConfigurableListableBeanFactory beans, ProcessHubProperties properties) {
        return properties.toChildTypes(beans, properties.hubId(), List.of(properties.hubId()));
    }

    @Bean
    StaticChildren processHubStaticChildren(ProcessHubProperties properties, Environment environment,
            SpringChildTypes types, HubSettings settings) {
        return new StaticChildren(properties.children(), Binder.get(environment), types, settings.restart());
    }

    @Bean
    EventRelay processHubEvents(ApplicationContext context) {
        return new EventRelay(context);
    }

    /** Two hooks of one id are refused: one of them would never be called. */
    @Bean
    Hooks processHubHooks(ObjectProvider<Hook<?>> beans) {
        Hooks hooks = new Hooks(Hooks.DEFAULT_LIMIT);
        beans.orderedStream().forEach(hooks::register);
        return hooks;
    }

    @Bean
    ChildSources processHubSources(StaticChildren children, ListableBeanFactory beans, ProcessHubProperties properties,
            ChildTypes types, EventRelay events, Hooks hooks) {
        return new ChildSources(children.specs(), () -> beans.getBeansOfType(ChildSource.class), types,
                properties.sources().toSettings(), events.and(hooks));
    }

    @Bean
    Member.Application processHubApplication(Environment environment, ChildTypes types, ListableBeanFactory beans,
            StaticChildren children) {
        return OwnApplication.of(environment, types, List.of(beans.getBeanNamesForType(ChildSource.class)), children);
    }

    @Bean
    StateKeeping processHubStateKeeping(ProcessHubProperties properties, StateStore store, SpringChildTypes types,
            ObjectProvider<StateSerializer> serializer) {
        return properties.toKeeping(store, serializer.getIfAvailable(types::stateSerializer));
    }

    @Bean
    LocalHub processHub(HubSettings settings, ProcessHubProperties properties, Member.Application application,
            Cluster cluster, RegistryMap map, StateKeeping states, ChildTypes types, QuorumGuard guard,
            EventRelay events, Hooks hooks, ChildSources sources, ObjectProvider<ChildObserver> observer,
            ListableBeanFactory beans) {
        return new LocalHub(settings, properties.cluster().weight(), properties.cluster().labels(), application,
                cluster, map, states, types, guard, DatabaseArbitration.of(properties, settings, beans),
                events.and(hooks).and(sources), observer.getIfAvailable(() -> ChildObserver.NONE),
                properties.toExecution());
    }

    @Bean
    HubConfigSummary processHubProfile(HubSettings settings, ProcessHubProperties properties, HubNode node) {
        return new HubConfigSummary(settings.hubId(), properties.strategiesByKind(),
                ExpectedFailover.of(settings, node.heartbeat()).text());
    }

    @Bean
    @ConditionalOnMissingBean
    ProcessHubTemplate processHubTemplate(Hub hub) {
        return new ProcessHubTemplate(hub);
    }

    @Bean
    HubLifecycle processHubLifecycle(HubSettings settings, LocalHub hub, ProcessHubTemplate template,
            ChildSources sources, ProcessHubProperties properties, HubNode node, ObjectProvider<RegistryStore> store) {
        return new HubLifecycle(hub, template, store.getIfAvailable(), sources, properties.startupTimeout(),
                properties.shutdownTimeout(), () -> summary(properties, settings, node, hub));
    }

    @Bean
    HubParts processHubParts(HubConfigSummary profile, LocalHub hub, ProcessHubTemplate template,
            HubLifecycle lifecycle, SpringChildTypes types) {
        return new HubParts(profile, hub, template, lifecycle, types);
    }

    /** What to log of a hub that has started. */
    public static String summary(ProcessHubProperties properties, HubSettings settings, HubNode node, Hub hub) {
        return "hub '%s' runs on %s in cluster '%s'%s, members %s, strategies %s; %s; %s".formatted(properties.hubId(),
                node.cluster().address(), ClusterSecret.plainName(node.hazelcast().getConfig()),
                ClusterSecret.isIn(node.hazelcast().getConfig()) ? " with a secret" : "",
                hub.members().stream().map(Member::name).toList(), properties.strategies(), quorum(hub.quorum()),
                ExpectedFailover.of(settings, node.heartbeat()).text());
    }

    private static String quorum(Quorum quorum) {
        return (quorum.required() == 0) ? "no quorum is needed"
                : "quorum needs %d voting members, %d are visible".formatted(quorum.required(), quorum.visible());
    }

}
