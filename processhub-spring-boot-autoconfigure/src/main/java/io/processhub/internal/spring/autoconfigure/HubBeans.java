package io.processhub.internal.spring.autoconfigure;

import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildKey;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.Hook;
import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateSerializer;
import io.processhub.hazelcast.ClusterSecret;
import io.processhub.hazelcast.MapQuorum;
import io.processhub.internal.Templates;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.execution.event.EventRelay;
import io.processhub.internal.execution.event.Hooks;
import io.processhub.internal.execution.event.HubListener;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.execution.transaction.ReactiveTransactions;
import io.processhub.internal.execution.transaction.TransactionWatcher;
import io.processhub.internal.execution.type.SpringChildTypes;
import io.processhub.internal.feature.source.ChildSources;
import io.processhub.internal.hazelcast.DatabaseDirectory;
import io.processhub.internal.hazelcast.MemberTls;
import io.processhub.internal.hazelcast.OtherClusterDetector;
import io.processhub.internal.hazelcast.SingleWriterCheck;
import io.processhub.internal.hazelcast.TrainingRun;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.member.hub.HubLifecycle;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.member.setup.ChildEnvironment;
import io.processhub.internal.member.setup.ClusterAccess;
import io.processhub.internal.member.setup.HubConfigSummary;
import io.processhub.internal.member.setup.MemberDescription;
import io.processhub.internal.spring.autoconfigure.properties.DurabilityProperties;
import io.processhub.internal.spring.autoconfigure.properties.HubNames;
import io.processhub.internal.spring.autoconfigure.properties.HubPropertyNameValidator;
import io.processhub.internal.spring.autoconfigure.properties.HubScopedProperties;
import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.spring.autoconfigure.properties.PropertyValidation;
import io.processhub.internal.spring.autoconfigure.properties.StaticChildren;
import io.processhub.internal.storage.connection.ConnectionReserve;
import io.processhub.internal.storage.jdbc.CustomStores;
import io.processhub.internal.storage.jdbc.JdbcMemberTable;
import io.processhub.internal.storage.jdbc.JdbcStates;
import io.processhub.internal.storage.jdbc.MonitoredStates;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.jdbc.session.WritableNodes;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.DurableStateStore;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.StateRows;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.internal.storage.store.WriteMonitor;
import io.processhub.internal.support.background.ConnectionPressure;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.EntityStore;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * The factory methods for the beans of a hub. {@link HubRegistrar} creates an instance of
 * this class for each bean and calls that bean's method. The method looks up the other
 * beans that it needs.
 */
public final class HubBeans {

    private final Application application;

    private final ConfigurableListableBeanFactory factory;

    private final @Nullable HubScopedProperties view;

    private final String beanName;

    private final ProcessHubProperties properties;

    /**
     * Prepare to create a bean.
     * @param view the configuration of a named hub, or {@code null} for a single hub
     */
    HubBeans(Application application, @Nullable HubScopedProperties view, String beanName) {
        this.application = application;
        this.factory = application.context().getBeanFactory();
        this.view = view;
        this.beanName = beanName;
        this.properties = (view != null) ? view.properties() : shared(ProcessHubProperties.class);
    }

    /** Return the name of a bean of a named hub, for example {@code pricesHooks}. */
    static String beanName(HubScopedProperties view, Class<?> type) {
        return (type == ProcessHubTemplate.class) ? view.name() : view.name() + type.getSimpleName();
    }

    /**
     * Return another bean of this hub. If the application has a single hub, the bean is
     * looked up by type, so that the application can provide its own.
     */
    private <T> T get(Class<T> type) {
        return (this.view != null) ? dependency(beanName(this.view, type), type) : shared(type);
    }

    private <T> T shared(Class<T> type) {
        return dependency(this.factory.resolveNamedBean(type).getBeanName(), type);
    }

    /**
     * Return a bean and register it as a dependency of the bean being created, so that
     * Spring shuts them down in the right order.
     */
    private <T> T dependency(String name, Class<T> type) {
        T bean = this.factory.getBean(name, type);
        this.factory.registerDependentBean(name, this.beanName);
        return bean;
    }

    private Environment environment() {
        return this.application.context().getEnvironment();
    }

    private boolean isDurable() {
        return this.properties.durability().store() != DurabilityProperties.Store.NONE;
    }

    private String hubName() {
        return (this.view != null) ? this.view.name() : "";
    }

    private boolean isStoreChosen() {
        return !DerivedDefaults.valueFor(environment(), hubName(), DerivedDefaults.STORE).isEmpty();
    }

    private boolean hasCustomStore() {
        return this.properties.durability().store() == DurabilityProperties.Store.CUSTOM;
    }

    /**
     * Return the names of the application's beans that apply to this hub. A bean applies
     * if its qualifier is this hub's name, or if it has no qualifier that names a hub.
     */
    private List<String> namesOf(Class<?> type) {
        List<String> hubs = HubNames.of(environment());
        return Stream.of(this.factory.getBeanNamesForType(type))
            .filter((bean) -> this.view == null || isQualified(bean, this.view.name())
                    || hubs.stream().noneMatch((hub) -> isQualified(bean, hub)))
            .toList();
    }

    private boolean isQualified(String bean, String hub) {
        return BeanFactoryAnnotationUtils.isQualifierMatch(hub::equals, bean, this.factory);
    }

    MapQuorum mapQuorum() {
        return new MapQuorum(this.properties.partitionTolerance().initialMapQuorum());
    }

    HubMaps maps() {
        return new HubMaps(this.properties.hubId(), this.properties.partitionTolerance().initialMapQuorum() > 0,
                get(MapQuorum.class), () -> isDurable() ? get(DurableStores.class) : null);
    }

    DurableDatabase database() {
        if (DisposableDatabase.of(environment()) == DisposableDatabase.EMBEDDED) {
            requireChoiceForDatabase();
        }
        // This bean waits for a database that is still starting.
        shared(DatabaseMembership.class);
        DurableDatabase database = DurableDatabase.prepare(this.properties.durability(), this.properties.hubId(),
                this.application.databases(), this.factory);
        if (this.properties.enabled() && !this.properties.cluster().callOnly() && !DerivedDefaults.isTest(environment())
                && database.isShared()) {
            requireOwnership(database);
        }
        return database;
    }

    private void requireChoiceForDatabase() {
        if (!TrainingRun.isActive()) {
            StartupChecks.requireChoiceForDatabase(this.factory);
        }
    }

    private void requireOwnership(DurableDatabase database) {
        String name = ApplicationName.of(environment(), this.factory);
        String owner = database.ownership().claim(database.hubId(), name);
        String property = DerivedDefaults.prefixOf(hubName()) + "hub-id";
        if (!owner.equals(name) && DerivedDefaults.value(environment(), property).isEmpty()) {
            database.destroy();
            throw new HubStartException(
                    "Hub '%s' in this database belongs to the application '%s', but this application is '%s'."
                        .formatted(database.hubId(), owner, name),
                    """
                            Add one of these lines to the configuration:
                                %1$s=%2$s    (for another application, which gets its own children and states)
                                %1$s=%3$s    (for the same application under a new name)
                                processhub.cluster.call-only=true    (to call the children of '%4$s')"""
                        .formatted(property, name.replaceAll("[@*]", "-"), database.hubId(), owner));
        }
    }

    private Set<ChildKey> configuredKeys() {
        // Read only the IDs if the hub is disabled. Creating the full specs requires
        // child types, which a disabled hub does not have.
        Stream<ChildKey> configured = this.properties.enabled()
                ? get(StaticChildren.class).specs().stream().map(ChildSpec::key)
                : this.properties.children()
                    .stream()
                    .map(ProcessHubProperties.Child::id)
                    .filter((id) -> id != null && !id.isBlank())
                    .map(ChildKey::of);
        return configured.collect(Collectors.toSet());
    }

    RegistryStore registryStore() {
        return get(DurableDatabase.class).childTable(configuredKeys(), new WriteMonitor(Time::nanos));
    }

    DurableStates durableStates() {
        DurableDatabase database = get(DurableDatabase.class);
        return new JdbcStates(database.connections(), database.tables(), database.hubId(), database.timeout());
    }

    DurableStores stores() {
        Duration delay = PropertyValidation.under(DurableDatabase.PREFIX,
                this.properties.durability()::checkedCheckpointDelay);
        WriteMonitor monitor = new WriteMonitor(Time::nanos);
        if (!hasCustomStore()) {
            DurableDatabase database = get(DurableDatabase.class);
            // A member that is rejected must not have joined the cluster.
            get(SingleWriterCheck.class);
            DurableStates states = new MonitoredStates(get(DurableStates.class), monitor);
            return new DurableStores(database.childTable(configuredKeys(), monitor), states, delay, List.of(), monitor);
        }
        String registry = customStore(RegistryStore.class, "");
        String states = customStore(DurableStates.class, "");
        return new DurableStores(
                CustomStores.adapt(dependency(registry, RegistryStore.class), configuredKeys(), monitor),
                CustomStores.adapt(dependency(states, DurableStates.class), monitor), delay, List.of(registry, states),
                monitor);
    }

    /**
     * Return the name of a store that the application supplies. That of a named hub needs
     * a qualifier, because hubs that shared a store would overwrite each other's data.
     * @param reason a clause that explains why the hub needs the store, or an empty
     * string
     */
    private String customStore(Class<?> type, String reason) {
        HubScopedProperties view = this.view;
        List<String> names = Stream.of(this.factory.getBeanNamesForType(type))
            .filter((bean) -> view == null || isQualified(bean, view.name()))
            .toList();
        List<String> primary = names.stream()
            .filter((bean) -> this.factory.containsBeanDefinition(bean)
                    && this.factory.getMergedBeanDefinition(bean).isPrimary())
            .toList();
        if (names.size() == 1 || primary.size() == 1) {
            return ((names.size() == 1) ? names : primary).getFirst();
        }
        String property = DurableDatabase.PREFIX + ".store";
        String subject = ((view != null) ? view.realName(property) : property) + " is custom" + reason + ", but there ";
        String wanted = type.getName() + ((view != null) ? " with @Qualifier(\"" + view.name() + "\")" : "");
        throw names.isEmpty()
                ? new HubStartException(subject + "is no bean of type " + wanted + ".",
                        "Define such a bean, or select another store.")
                : new HubStartException(subject + "are several beans of type " + wanted + ": " + names + ".",
                        "Remove all but one of them, or mark one with @Primary.");
    }

    /**
     * Return the rows of the states that are written directly, or {@code null} if the hub
     * needs none.
     */
    private @Nullable StateRows stateRows(List<String> entityTypes) {
        WriteMonitor monitor = get(DurableStores.class).monitor();
        if (hasCustomStore()) {
            entityTypes.stream()
                .filter((type) -> get(SpringChildTypes.class).retention(type) != null)
                .findFirst()
                .ifPresent((type) -> {
                    throw new HubStartException(
                            "Entity type '" + type
                                    + "' has a retention, but a custom EntityStore cannot list its entities.",
                            "Remove the retention. Alternatively, remove processhub.durability.store, and set spring.datasource.url.");
                });
            return entityTypes.isEmpty() ? null
                    : new StateRows(dependency(
                            customStore(EntityStore.class, " and the entity types " + entityTypes + " are durable"),
                            EntityStore.class), null, monitor, clock());
        }
        return get(DurableDatabase.class).stateRows(this.properties.durability(), clock(), this.factory, monitor);
    }

    private Clock clock() {
        return this.application.clock().getIfUnique(() -> Time.WALL);
    }

    HubSettings settings() {
        if (this.view == null) {
            HubPropertyNameValidator.requireKnown(environment());
        }
        PropertyValidation.under("processhub.cluster", this.properties.cluster()::validated);
        return new StrategyResolver(this.properties, this.factory).settings();
    }

    SpringChildTypes types() {
        SpringChildTypes types = (this.view != null)
                ? this.properties.toChildTypes(this.factory, this.view.name(), HubNames.of(environment()))
                : this.properties.toChildTypes(this.factory, this.properties.hubId(), List.of(this.properties.hubId()));
        if (!isStoreChosen() && !DerivedDefaults.isSet(environment(), "preset")) {
            requireChoiceForDatabase();
        }
        if (!isStoreChosen() && !this.properties.cluster().callOnly()) {
            StartupChecks.requireNoState(types, environment(), this.factory);
        }
        return types;
    }

    StaticChildren children() {
        // A training run starts no child, and may lack the variables in their arguments.
        return new StaticChildren(TrainingRun.isActive() ? List.of() : this.properties.children(),
                (this.view != null) ? this.view.binder() : Binder.get(environment()), get(SpringChildTypes.class),
                get(HubSettings.class).restart());
    }

    EventRelay events() {
        return new EventRelay(this.application.context(), (this.view != null) ? this.properties.hubId() : null);
    }

    /**
     * Collect the hooks of this hub. The hook beans of other hubs are not instantiated,
     * because they may depend on this hub.
     */
    Hooks hooks() {
        Hooks hooks = new Hooks(Hooks.DEFAULT_TIMEOUT);
        if (this.view == null) {
            this.application.hooks().orderedStream().forEach(hooks::register);
        }
        else {
            namesOf(Hook.class).forEach((name) -> hooks.register(this.factory.getBean(name, Hook.class)));
        }
        return hooks;
    }

    ChildSources sources() {
        return new ChildSources(get(StaticChildren.class).specs(), this::sourceBeans, get(SpringChildTypes.class),
                this.properties.sources().toSettings(clock()), get(EventRelay.class).and(get(Hooks.class)));
    }

    private Map<String, ChildSource> sourceBeans() {
        Map<String, ChildSource> sources = new LinkedHashMap<>();
        for (String name : namesOf(ChildSource.class)) {
            // A bean method may return null.
            if (this.factory.getBean(name) instanceof ChildSource source) {
                sources.put(name, source);
            }
        }
        return sources;
    }

    HubNode node() {
        HubSettings settings = get(HubSettings.class);
        HubMaps maps = get(HubMaps.class);
        ObjectProvider<HazelcastInstance> instances = this.application.instances();
        HazelcastInstance own = shared(ManagedMember.class).unlessProvidedBy(instances);
        try {
            return HubNode.of(settings, own, () -> HubNode.memberOf(instances), maps);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while creating hub '" + settings.hubId() + "'", ex);
        }
    }

    StateSettings states() {
        SpringChildTypes types = get(SpringChildTypes.class);
        List<String> entityTypes = types.entityTypes(Object.class);
        HubNode node = get(HubNode.class);
        HazelcastStateStore map = new HazelcastStateStore(node.hazelcast(), this.properties.hubId(), mapTimeout(),
                node.cluster()::roundTrip);
        HubStores store = new HubStores(map, null, (_) -> false);
        if (isDurable()) {
            List<String> durable = entityTypes.stream().filter(types::isDurable).toList();

            StateStore nonDurable = new HazelcastStateStore(node.hazelcast(),
                    HazelcastStateStore.nonDurableId(this.properties.hubId()), HazelcastRegistryMap.DEFAULT_TIMEOUT,
                    node.cluster()::roundTrip);
            store = new HubStores(nonDurable,
                    new DurableStateStore(map, get(DurableStores.class).states(), stateRows(durable),
                            (get(DurableStores.class).registry() instanceof ChildTable table) ? table : null,
                            get(DurableStores.class).monitor()),
                    types::isDurable);
        }
        if (store.database() != null) {
            ReactiveTransactions.observe(this.factory);
        }
        types.warnAboutTransactions(store.database() != null);
        StateSerializer serializer = this.application.serializer()
            .getIfAvailable(() -> new JsonStateSerializer(types.json(), this.properties.toDiscardedFields()));
        return this.properties.toKeeping(store, serializer, clock(), types.names());
    }

    /** An operation on a durable map includes a statement, and so has to outlast it. */
    private Duration mapTimeout() {
        return PropertyValidation.under(DurableDatabase.PREFIX, this.properties.durability()::registryTimeout);
    }

    LocalHub hub() {
        HubSettings settings = effectiveSettings();
        SpringChildTypes types = get(SpringChildTypes.class);
        HubNode node = get(HubNode.class);
        Optional.ofNullable(get(StateSettings.class).store().database())
            .map(TransactionWatcher::new)
            .ifPresent((watcher) -> {
                get(Hooks.class).watchTransactions(watcher);
                get(ChildSources.class).watchTransactions(watcher);
            });
        MemberDescription member = new MemberDescription(this.properties.cluster().weight(),
                this.properties.cluster().labels(), describeApplication(types));
        ClusterAccess access = new ClusterAccess(node.cluster(),
                new HazelcastRegistryMap(node.hazelcast(), settings.hubId(), mapTimeout(), node.cluster()::roundTrip),
                get(MapQuorum.class), DatabaseArbitration.of(this.properties, settings, this.factory));
        HubListener listener = get(EventRelay.class).and(get(Hooks.class)).and(get(ChildSources.class));
        ChildEnvironment children = new ChildEnvironment(types, get(StateSettings.class),
                this.application.observer().getIfAvailable(() -> ChildObserver.NONE),
                this.properties.toExecution(threadInitializer())
                    .observing(this.factory.getBeanProvider(ConnectionPressure.class).stream().toList()));
        return new LocalHub(settings, member, access, children, listener);
    }

    /**
     * Describe this application for the other members. Unless {@code
     * spring.application.version} is set, Spring Boot reads the version from the jar's
     * manifest.
     */
    private Member.Application describeApplication(SpringChildTypes types) {
        // Other members read an empty set as "the child types are unknown". A member
        // without child types therefore sends a set that contains only "", which is not a
        // valid type name.
        Set<String> known = types.names().isEmpty() ? Set.of("") : Set.copyOf(types.names());
        return new Member.Application(environment().getProperty("spring.application.name", ""),
                environment().getProperty("spring.application.version", ""), known,
                Set.copyOf(namesOf(ChildSource.class)), get(StaticChildren.class).fingerprint(), 0);
    }

    /** Return the settings with the timeout that suits the Hazelcast member. */
    private HubSettings effectiveSettings() {
        HubSettings own = get(HubSettings.class);
        LeaseSettings lease = new LeaseSettings(own.lease().duration(), own.lease().trustConnectionRefused(),
                this.properties.cluster().timeouts().removalTimeout(get(HubNode.class).heartbeat().timeout()));
        return new HubSettings(own.hubId(), own.distribution(), own.redundancy(), own.migration(),
                own.synchronization(), own.partitionTolerance(), lease, own.restart(), own.helloInterval(),
                own.retryDelay(), own.tombstoneRetention(), own.recovery(), own.shared(), own.crashWindow());
    }

    private Runnable threadInitializer() {
        ConnectionReserve reserve = this.factory.getBeanProvider(ConnectionReserve.class).getIfUnique();
        if (reserve == null) {
            return ExecutionSettings.DEFAULT.threadInitializer();
        }
        if (SpringChildTypes.usesState(this.factory)) {
            reserve.enable(shared(ProcessHubProperties.class).durability().connections());
        }
        return () -> reserve.attach(null);
    }

    ProcessHubTemplate template() {
        return Templates.of(get(LocalHub.class));
    }

    HubConfigSummary summary() {
        return new HubConfigSummary(this.properties.hubId(), this.properties.strategiesByKind(),
                ExpectedFailover.of(effectiveSettings(), get(HubNode.class).heartbeat()).text());
    }

    HubLifecycle lifecycle() {
        LocalHub hub = get(LocalHub.class);
        HubSettings settings = get(HubSettings.class);
        HubNode node = get(HubNode.class);
        // A single hub may also use a store that the application has configured itself.
        RegistryStore store = isDurable() ? get(DurableStores.class).registry()
                : (this.view == null) ? this.factory.getBeanProvider(RegistryStore.class).getIfAvailable() : null;
        return new HubLifecycle(hub, get(ProcessHubTemplate.class), store, get(ChildSources.class),
                this.properties.startupTimeout(), this.properties.shutdownTimeout(),
                () -> startupMessage(hub, settings, node));
    }

    /**
     * Return the message to log when the hub starts. It omits the number of voters, which
     * the hub logs as soon as it is known.
     */
    private String startupMessage(LocalHub hub, HubSettings settings, HubNode node) {
        Config config = node.hazelcast().getConfig();
        if (hub.isCallOnly()) {
            return "Hub '%s' only calls from %s in cluster '%s', workers %s.".formatted(settings.hubId(),
                    node.cluster().address(), ClusterSecret.plainName(config),
                    hub.members().stream().map(Member::name).toList());
        }
        return "Hub '%s' runs on %s in cluster '%s'%s, members %s, strategies %s. %s; %s.".formatted(settings.hubId(),
                node.cluster().address(), ClusterSecret.plainName(config),
                (ClusterSecret.isIn(config) ? " with a secret" : "")
                        + (this.factory.getBean(MemberTls.class).isEnabled() ? " (mutual TLS)" : ""),
                hub.members().stream().map(Member::name).toList(), this.properties.strategiesByKind().values(),
                ExpectedFailover.needsQuorum(settings.partitionTolerance())
                        ? "Children run only while this member has quorum" : "No quorum is needed",
                ExpectedFailover.of(effectiveSettings(), node.heartbeat()).text());
    }

    SingleWriterCheck singleWriter() {
        DurableDatabase database = get(DurableDatabase.class);
        SqlExecutor executor = new SqlExecutor(database.connections(), database.timeout());
        WritableNodes nodes = new WritableNodes(database.connections(), executor);
        SingleWriterCheck check = new SingleWriterCheck(new JdbcMemberTable(executor,
                database.tables().prefix() + "MEMBER", "@writers/" + database.hubId(), true), nodes::current);
        if (!TrainingRun.isActive()) {
            check.start(nodes::alternating);
        }
        return check;
    }

    OtherClusterDetector otherClusters() {
        DurableDatabase database = get(DurableDatabase.class);
        HubNode node = get(HubNode.class);
        OtherClusterDetector detector = new OtherClusterDetector(
                new JdbcMemberTable(new SqlExecutor(database.connections(), database.timeout()),
                        database.tables().prefix() + "MEMBER", "@cluster/" + database.hubId(), true),
                this.properties.hubId());
        if (!this.properties.cluster().callOnly() && !TrainingRun.isActive()) {
            detector.start(node.hazelcast(), node.cluster().address(),
                    get(HubSettings.class).partitionTolerance().arbiterOutage().isPresent());
        }
        return detector;
    }

    HubParts parts() {
        Optional<DatabaseDirectory> directory = Optional.ofNullable(shared(DatabaseMembership.class).directory());
        Optional<OtherClusterDetector> detector = (isDurable() && !hasCustomStore())
                ? Optional.of(get(OtherClusterDetector.class)) : Optional.empty();
        Optional<PrimaryServer> primary = detector.map((_) -> PrimaryServer.of(get(DurableDatabase.class).source()));
        return new HubParts(get(HubConfigSummary.class), get(LocalHub.class), get(ProcessHubTemplate.class),
                get(HubLifecycle.class), get(SpringChildTypes.class), () -> {
                    Map<String, Object> problems = new LinkedHashMap<>();
                    directory.map(DatabaseDirectory::problem)
                        .ifPresent((problem) -> problems.put("unreachableMembers", problem));
                    detector.map(OtherClusterDetector::problem)
                        .ifPresent((problem) -> problems.put("otherCluster", problem));
                    primary.map(PrimaryServer::problem).ifPresent((problem) -> problems.put(HubParts.PRIMARY, problem));
                    return problems;
                });
    }

    /**
     * The application's context and the optional beans that hubs use. The providers are
     * injected, because injected providers skip beans that are not default candidates.
     * Providers obtained from the bean factory would include those beans.
     */
    public record Application(ConfigurableApplicationContext context, ObjectProvider<HazelcastInstance> instances,
            ObjectProvider<DataSource> databases, ObjectProvider<Hook<?>> hooks,
            ObjectProvider<StateSerializer> serializer, ObjectProvider<ChildObserver> observer,
            ObjectProvider<Clock> clock) {
    }

}
