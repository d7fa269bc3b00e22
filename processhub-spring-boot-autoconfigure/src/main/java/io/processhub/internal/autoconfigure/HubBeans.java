package io.processhub.internal.autoconfigure;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildKey;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateSerializer;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.coordination.HubSettings;
import io.processhub.hazelcast.MapQuorum;
import io.processhub.internal.autoconfigure.properties.DurabilityProperties;
import io.processhub.internal.autoconfigure.properties.HubView;
import io.processhub.internal.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.autoconfigure.properties.Setting;
import io.processhub.internal.autoconfigure.properties.StaticChildren;
import io.processhub.internal.child.ChildObserver;
import io.processhub.internal.event.EventRelay;
import io.processhub.internal.event.Hooks;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.hub.HubConfigSummary;
import io.processhub.internal.hub.HubLifecycle;
import io.processhub.internal.hub.HubParts;
import io.processhub.internal.hub.LocalHub;
import io.processhub.internal.source.ChildSources;
import io.processhub.internal.state.StateKeeping;
import io.processhub.internal.type.SpringChildTypes;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanRegistry;

/**
 * The beans of one of several hubs. The template has the hub's name; the others have
 * names that begin with it, and the name as their qualifier.
 */
public final class HubBeans {

    private static final List<Class<?>> TYPES = List.of(MapQuorum.class, HubMaps.class, DurableStores.class,
            RegistryStore.class, DurableStates.class, SpringChildTypes.class, HubSettings.class, StaticChildren.class,
            EventRelay.class, Hooks.class, ChildSources.class, HubNode.class, LocalHub.class, HubConfigSummary.class,
            HubLifecycle.class, HubParts.class);

    private final HubView view;

    private final boolean primary;

    HubBeans(HubView view, boolean primary) {
        this.view = view;
        this.primary = primary;
    }

    /** Whether a bean is one of those of a hub whose names begin with the hub's. */
    public static boolean isOf(String hub, String beanName) {
        return TYPES.stream().anyMatch((type) -> HubBeanLocator.beanName(hub, type).equals(beanName));
    }

    /** What a hub needs on a member that does not run it: its part of the maps. */
    void registerMaps(BeanRegistry registry) {
        add(registry, MapQuorum.class, (beans) -> new MapQuorum(properties().partitionTolerance().nodesAtFirst()));
        add(registry, HubMaps.class, this::maps);
        if (isDurable()) {
            add(registry, DurableStores.class, this::stores);
            add(registry, RegistryStore.class, (beans) -> beans.of(DurableStores.class).registry());
            add(registry, DurableStates.class, (beans) -> beans.of(DurableStores.class).states());
        }
    }

    /** Everything. */
    void register(BeanRegistry registry) {
        registerMaps(registry);
        add(registry, SpringChildTypes.class, this::types);
        add(registry, HubSettings.class, this::settings);
        add(registry, StaticChildren.class, this::children);
        add(registry, EventRelay.class, (beans) -> new EventRelay(beans.context(), properties().hubId()));
        add(registry, Hooks.class, HubBeanLocator.Beans::hooks);
        add(registry, ChildSources.class, this::sources);
        add(registry, HubNode.class, this::node);
        add(registry, LocalHub.class, this::hub);
        add(registry, HubConfigSummary.class, this::profile);
        add(registry, HubLifecycle.class, this::lifecycle);
        add(registry, HubParts.class, this::parts);
        registry.registerBean(this.view.name(), ProcessHubTemplate.class, (spec) -> {
            spec.supplier((context) -> new ProcessHubTemplate(beans(context).of(LocalHub.class)));
            if (this.primary) {
                spec.primary();
            }
        });
    }

    private <T> void add(BeanRegistry registry, Class<T> type, Function<HubBeanLocator.Beans, T> maker) {
        registry.registerBean(HubBeanLocator.beanName(this.view.name(), type), type, (spec) -> {
            spec.supplier((context) -> maker.apply(beans(context)));
            if (this.primary) {
                spec.primary();
            }
        });
    }

    private HubBeanLocator.Beans beans(BeanRegistry.SupplierContext context) {
        return context.bean(HubBeanLocator.class).of(this.view.name());
    }

    private ProcessHubProperties properties() {
        return this.view.properties();
    }

    private boolean isDurable() {
        return properties().durability().store() == DurabilityProperties.Store.JDBC;
    }

    private HubMaps maps(HubBeanLocator.Beans beans) {
        return new HubMaps(properties().hubId(), properties().partitionTolerance().nodesAtFirst() > 0,
                beans.of(MapQuorum.class), () -> durable(beans));
    }

    private @Nullable DurableStores durable(HubBeanLocator.Beans beans) {
        return isDurable() ? beans.of(DurableStores.class) : null;
    }

    private DurableStores stores(HubBeanLocator.Beans beans) {
        Set<ChildKey> named = properties().children()
            .stream()
            .map(ProcessHubProperties.Child::id)
            .filter((id) -> id != null && !id.isBlank())
            .map(ChildKey::of)
            .collect(Collectors.toSet());
        return this.view.make(() -> DurabilityConfiguration.stores(properties(), named, beans.factory()));
    }

    private SpringChildTypes types(HubBeanLocator.Beans beans) {
        return this.view.make(() -> properties().toChildTypes(beans.factory(), this.view.name(), beans.hubs()));
    }

    private HubSettings settings(HubBeanLocator.Beans beans) {
        return this.view.make(() -> {
            Setting.under("processhub.cluster", properties().cluster()::exampleMember);
            Setting.check("processhub.cluster", properties().cluster()::checkWaiting);
            return new Strategies(properties(), beans.factory()).settings();
        });
    }

    private StaticChildren children(HubBeanLocator.Beans beans) {
        return this.view.make(() -> new StaticChildren(properties().children(), this.view.binder(),
                beans.of(SpringChildTypes.class), beans.of(HubSettings.class).restart()));
    }

    private ChildSources sources(HubBeanLocator.Beans beans) {
        return new ChildSources(beans.of(StaticChildren.class).specs(), beans::sources,
                beans.of(SpringChildTypes.class), this.view.make(properties().sources()::toSettings),
                beans.of(EventRelay.class).and(beans.of(Hooks.class)));
    }

    private HubNode node(HubBeanLocator.Beans beans) {
        HazelcastInstance own = beans.own();
        try {
            return HubNode.of(beans.of(HubSettings.class), own, beans::applications, beans.of(HubMaps.class));
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while hub '" + this.view.name() + "' was made", ex);
        }
    }

    private LocalHub hub(HubBeanLocator.Beans beans) {
        HubNode node = beans.of(HubNode.class);
        String hubId = properties().hubId();
        StateKeeping states = this.view.make(() -> properties().toKeeping(
                new HazelcastStateStore(node.hazelcast(), hubId),
                beans.all(StateSerializer.class).getIfAvailable(beans.of(SpringChildTypes.class)::stateSerializer)));
        return new LocalHub(beans.of(HubSettings.class), properties().cluster().weight(),
                properties().cluster().labels(),
                OwnApplication.of(beans.context().getEnvironment(), beans.of(SpringChildTypes.class),
                        beans.sourceNames(), beans.of(StaticChildren.class)),
                node.cluster(), new HazelcastRegistryMap(node.hazelcast(), hubId), states,
                beans.of(SpringChildTypes.class), beans.of(MapQuorum.class),
                this.view
                    .make(() -> DatabaseArbitration.of(properties(), beans.of(HubSettings.class), beans.factory())),
                beans.of(EventRelay.class).and(beans.of(Hooks.class)).and(beans.of(ChildSources.class)),
                beans.all(ChildObserver.class).getIfAvailable(() -> ChildObserver.NONE),
                this.view.make(properties()::toExecution));
    }

    private HubConfigSummary profile(HubBeanLocator.Beans beans) {
        return new HubConfigSummary(properties().hubId(), properties().strategiesByKind(),
                ExpectedFailover.of(beans.of(HubSettings.class), beans.of(HubNode.class).heartbeat()).text());
    }

    private HubLifecycle lifecycle(HubBeanLocator.Beans beans) {
        LocalHub hub = beans.of(LocalHub.class);
        DurableStores stores = durable(beans);
        return new HubLifecycle(hub, beans.template(), (stores != null) ? stores.registry() : null,
                beans.of(ChildSources.class), properties().startupTimeout(), properties().shutdownTimeout(),
                () -> ProcessHubAutoConfiguration.summary(properties(), beans.of(HubSettings.class),
                        beans.of(HubNode.class), hub));
    }

    private HubParts parts(HubBeanLocator.Beans beans) {
        return new HubParts(beans.of(HubConfigSummary.class), beans.of(LocalHub.class), beans.template(),
                beans.of(HubLifecycle.class), beans.of(SpringChildTypes.class));
    }

}
