package io.processhub.internal.execution.type;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

import io.processhub.ChildContext;
import io.processhub.ChildSpec;
import io.processhub.ChildSpecCustomizer;
import io.processhub.HubProcess;
import io.processhub.Json;
import io.processhub.State;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.text.Suggestion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import tools.jackson.databind.JacksonModule;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;

/**
 * Finds the child types of a hub in the application's bean definitions. A bean is
 * included if its class or bean method is annotated with {@link HubProcess} and the
 * annotation does not name another hub.
 */
public final class SpringChildTypes
        implements ChildTypes, SmartInitializingSingleton, ApplicationListener<ContextRefreshedEvent> {

    private static final Logger log = EscapingLogger.of(SpringChildTypes.class);

    /** Qualifier of the Jackson modules that customize the hub's serialization. */
    private static final String JSON = "processhub";

    /**
     * The {@link ChildContext} to inject into the bean that the current thread is
     * creating.
     */
    private static final ScopedValue<EarlyContext> BUILDING = ScopedValue.newInstance();

    private final ConfigurableListableBeanFactory beans;

    private final ObjectProvider<ChildSpecCustomizer> customizers;

    private final ArgsJson args;

    private final @Nullable ChildEventListeners listeners;

    private final @Nullable ChildScheduling scheduling;

    private final SortedMap<String, ChildType> types = new ConcurrentSkipListMap<>();

    private final String hubName;

    private final List<String> hubNames;

    /**
     * Find the child types of a hub, including those in parent contexts, without creating
     * their beans.
     * @param hub the name of the hub
     * @param hubs the names of all hubs in the application
     * @param maxMessageSize the maximum size of arguments and replies, from 1 byte to 1
     * GB
     * @throws IllegalArgumentException if the size is out of range
     * @throws HubStartException if a child type is invalid, names an unknown hub, or has
     * the same name as another one
     */
    public SpringChildTypes(ConfigurableListableBeanFactory beans, String hub, List<String> hubs, int maxMessageSize) {
        this.beans = beans;
        this.hubName = hub;
        this.hubNames = List.copyOf(hubs);
        this.listeners = localBean(beans, ChildEventListeners.class);
        this.scheduling = localBean(beans, ChildScheduling.class);
        this.customizers = beans.getBeanProvider(ChildSpecCustomizer.class);
        beans.registerResolvableDependency(ChildContext.class,
                (ObjectFactory<ChildContext<?>>) SpringChildTypes::building);
        beans.registerResolvableDependency(State.class, (ObjectFactory<State<?>>) SpringChildTypes::buildingState);
        this.args = new ArgsJson(
                ValueJson.of(BeanFactoryAnnotationUtils.qualifiedBeansOfType(beans, JacksonModule.class, JSON).values())
                    .withMaxSize(maxMessageSize));
        annotated(beans, (name, annotation, type) -> {
            if (belongsTo(hub, hubs, annotation, type)) {
                add(ChildType.of(annotation, name, type, beans));
            }
        });
        if (beans.getParentBeanFactory() instanceof ConfigurableListableBeanFactory parent && !hasHub(parent)) {
            SpringChildTypes above = new SpringChildTypes(parent, hub, hubs, maxMessageSize);
            above.types.forEach(this.types::putIfAbsent);
        }
        rejectSharedRanges();
    }

    /** The keys of an entity type's ranges contain only the hash code of its name. */
    private void rejectSharedRanges() {
        Map<Integer, String> names = new HashMap<>();
        for (ChildType type : this.types.values()) {
            String other = (type.idleTimeout() != null) ? names.put(type.name().hashCode(), type.name()) : null;
            if (other != null) {
                throw new HubStartException(
                        "The names of the entity types '" + other + "' and '" + type.name()
                                + "' have the same hash code, so they would share their ranges.",
                        "Rename one of them.");
            }
        }
    }

    private static <T> @Nullable T localBean(ConfigurableListableBeanFactory beans, Class<T> type) {
        return beans.getBeansOfType(type, false, false).values().stream().findFirst().orElse(null);
    }

    private static boolean hasHub(ConfigurableListableBeanFactory beans) {
        return beans.getBeanNamesForType(SpringChildTypes.class, true, false).length > 0;
    }

    static void annotated(ConfigurableListableBeanFactory beans, AnnotatedBeanCallback found) {
        for (String beanName : beans.getBeanDefinitionNames()) {
            HubProcess annotation = beans.findAnnotationOnBean(beanName, HubProcess.class, false);
            Class<?> type = beans.getType(beanName, false);
            if (annotation != null && type != null && !beans.getBeanDefinition(beanName).isAbstract()) {
                // Once a child has been created, Spring reports the class of its proxy.
                found.accept(beanName, annotation, ClassUtils.getUserClass(type));
            }
        }
    }

    /** Callback for each bean that is annotated with {@link HubProcess}. */
    @FunctionalInterface
    interface AnnotatedBeanCallback {

        void accept(String beanName, HubProcess annotation, Class<?> type);

    }

    /**
     * Warn about child types that are defined in a descendant of the hub's application
     * context. The hub cannot use them, because such a context can be created and closed
     * while the hub runs.
     */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext() instanceof ConfigurableApplicationContext context
                && context.getBeanFactory() != this.beans && !hasHub(context.getBeanFactory())) {
            annotated(context.getBeanFactory(), (name, annotation, type) -> {
                if (!this.types.containsKey(annotation.value())) {
                    log.warn("Children of type '{}' cannot start: {} (bean '{}') is defined in a child context of the"
                            + " hub's application context. Define the bean in the hub's context, or run the hub in "
                            + "the child context", annotation.value(), type.getName(), name);
                }
            });
        }
    }

    /**
     * Return whether any child type of an application has a {@link State}, without
     * creating a bean.
     */
    public static boolean usesState(ConfigurableListableBeanFactory beans) {
        List<@Nullable Type> states = new ArrayList<>();
        annotated(beans, (name, _, type) -> states.add(ChildType.stateType(name, type, beans)));
        return states.stream().anyMatch(Objects::nonNull);
    }

    private static State<?> buildingState() {
        State<?> state = BUILDING.isBound() ? BUILDING.get().state() : null;
        if (state == null) {
            throw new NoSuchBeanDefinitionException(State.class,
                    "it must be a parameter of the constructor or bean method of a @HubProcess bean");
        }
        return state;
    }

    private static ChildContext<?> building() {
        if (!BUILDING.isBound()) {
            throw new NoSuchBeanDefinitionException(ChildContext.class,
                    "it can be injected only while a child's bean is being created");
        }
        return BUILDING.get();
    }

    /**
     * Verify the dependencies of all child types at application startup. Otherwise, a
     * missing dependency would be noticed only when a child starts.
     * @throws org.springframework.beans.factory.UnsatisfiedDependencyException if a
     * dependency is missing
     */
    @Override
    public void afterSingletonsInstantiated() {
        this.types.values().forEach(ChildType::requireProxyable);
        this.types.values().forEach((type) -> checkTransactions(type, type.type()));
        this.types.values()
            .forEach((type) -> ScopedValue
                .where(BUILDING, new EarlyContext(ChildSpec.of("none", "none", null), null, type.stateType()))
                .run(() -> new ChildDependencies(type.beans()).require(type.beanName())));
    }

    private static void checkTransactions(ChildType type, Class<?> beanClass) {
        if (ClassUtils.isPresent("org.springframework.transaction.TransactionDefinition",
                ChildType.class.getClassLoader())) {
            TransactionAttributeCheck.check(type, beanClass);
        }
    }

    /**
     * Warn about the types whose transactions cannot include their {@link State}. They
     * can still read it.
     */
    public void warnAboutTransactions(boolean hasDatabase) {
        for (ChildType type : this.types.values()) {
            if (type.stateType() != null && !(hasDatabase && type.annotation().durable()) && type.isTransactional()) {
                log.warn(
                        "Child type '{}' uses @Transactional, but its State is not stored in the application's database, so changing it in a transaction will fail. {}, or change the State outside the transaction.",
                        type.name(), hasDatabase ? "Remove durable = false from @HubProcess"
                                : "Give the hub a database with spring.datasource.url");
            }
        }
    }

    private static boolean belongsTo(String hub, List<String> hubs, HubProcess annotation, Class<?> type) {
        String wanted = annotation.hub();
        if (!wanted.isEmpty() && !hubs.contains(wanted)) {
            throw new HubStartException(
                    "Child type '" + annotation.value() + "', " + type.getName() + ", belongs to hub '" + wanted
                            + "', which does not exist (expected: one of " + hubs + ")"
                            + Suggestion.didYouMean(wanted, hubs) + ".",
                    "Name one of these hubs in its @HubProcess annotation, or omit the hub to use it in all hubs. Alternatively, add"
                            + " processhub.hubs." + wanted
                            + ", with enabled: false if that hub should not run in this application.");
        }
        return wanted.isEmpty() || wanted.equals(hub);
    }

    private void add(ChildType type) {
        ChildType other = this.types.putIfAbsent(type.name(), type);
        if (other != null) {
            throw new HubStartException(
                    "Two child types have the name '" + type.name() + "': " + other.description() + " and "
                            + type.description() + ".",
                    "Give one of them another name in its @HubProcess annotation"
                            + " or, if both are the same class, register it as a bean only once.");
        }
    }

    /**
     * Add a child type for a bean of the library that has no {@link HubProcess}
     * annotation. Must be called before the hub starts.
     */
    public void addInternal(String name, String beanName) {
        add(ChildType.of(AnnotationUtils.synthesizeAnnotation(Map.of("value", name), HubProcess.class, null), beanName,
                Objects.requireNonNull(this.beans.getType(beanName, false)), this.beans));
    }

    /** Return the name by which annotations refer to this hub. */
    public String hubName() {
        return this.hubName;
    }

    /** Return the names of all hubs of the application, including disabled ones. */
    public List<String> hubNames() {
        return this.hubNames;
    }

    @Override
    public List<String> names() {
        return List.copyOf(this.types.keySet());
    }

    /**
     * Return the argument type of a child type.
     * @return the argument type, or {@link Void} if it takes no arguments
     * @throws UnknownTypeException if the type does not exist
     */
    public ResolvableType argsType(String type) {
        return find(type).argsType();
    }

    private ChildType find(String name) {
        ChildType type = this.types.get(name);
        if (type == null) {
            throw new UnknownTypeException("child type: " + name + " (expected: one of " + names()
                    + Suggestion.didYouMean(name, names()) + ")");
        }
        return type;
    }

    @Override
    public ValueJson json() {
        return this.args.json();
    }

    @Override
    public Json encode(ChildSpec spec) {
        ChildType type = find(spec.type());
        if (type.idleTimeout() != null) {
            throw new InvalidArgsException("'" + type.name()
                    + "' is an entity type, so its children are not started; call them through hub.entity(...)");
        }
        if (EntityKeys.isEntity(spec.key()) || EntityRanges.isRange(spec.key())) {
            throw new InvalidArgsException("IDs that begin with " + EntityKeys.PREFIX + " are reserved for entities");
        }
        if (ScheduleKeys.isSchedule(spec.key().value()) || ScheduleKeys.isSchedule(spec.type())) {
            throw new InvalidArgsException(
                    "IDs and types that begin with " + ScheduleKeys.PREFIX + " are reserved for schedules");
        }
        return this.args.encode(spec.args(), type.argsType());
    }

    /**
     * Return whether the serialized arguments are equivalent to the spec's. If the JSON
     * differs, the deserialized values are compared, because another JVM may write a set
     * or map in a different order.
     */
    @Override
    public boolean isSame(ChildSpec spec, Json written) {
        ResolvableType type = find(spec.type()).argsType();
        try {
            return written.equals(spec.args()) || spec.args() instanceof Json args
                    && Objects.equals(this.args.decode(args, type), this.args.decode(written, type));
        }
        catch (InvalidArgsException ex) {
            return false;
        }
    }

    /**
     * Apply the application's customizers in order.
     * @throws IllegalStateException if they change the key or the type
     */
    @Override
    public ChildSpec customize(ChildSpec spec) {
        // Most applications have no customizers, so avoid creating and sorting a stream
        // for each child.
        if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.beans, ChildSpecCustomizer.class).length == 0) {
            return spec;
        }
        ChildSpec altered = spec;
        // Call the typed ones last, because the others expect the arguments as Json.
        for (ChildSpecCustomizer customizer : this.customizers.orderedStream()
            .sorted(Comparator.comparing((bean) -> bean.argsType() != null))
            .toList()) {
            Class<?> wanted = customizer.argsType();
            if (wanted == null) {
                altered = customizer.customize(altered);
            }
            else {
                Object typed = readCustomizedArgs(spec, altered);
                altered = wanted.isInstance(typed) ? customizer.customize(altered.args(typed)) : altered;
            }
        }
        if (!altered.key().equals(spec.key()) || !altered.type().equals(spec.type())) {
            throw new IllegalStateException("A ChildSpecCustomizer changed child '" + spec.key() + "' of type '"
                    + spec.type() + "' to '" + altered.key() + "' of type '" + altered.type()
                    + "'. Return a spec with the same key and type.");
        }
        if (!Objects.equals(altered.args(), spec.args())) {
            readCustomizedArgs(spec, altered);
        }
        return altered;
    }

    /**
     * A child's error is stored in the registry, so it must not quote an added secret.
     */
    private @Nullable Object readCustomizedArgs(ChildSpec stored, ChildSpec customized) {
        try {
            return readArgs(customized);
        }
        catch (InvalidArgsException ex) {
            throw Objects.equals(stored.args(), customized.args()) ? ex
                    : new InvalidArgsException("A ChildSpecCustomizer returned arguments that cannot be read as "
                            + argsType(stored.type()) + ". They are not shown, because they may contain secrets.");
        }
    }

    private @Nullable Object readArgs(ChildSpec spec) {
        ChildType type = find(spec.type());
        ResolvableType declared = type.argsType();
        if (spec.args() instanceof Json json) {
            return (type.idleTimeout() != null) ? null : this.args.decode(json, declared);
        }
        // Serializing a customizer's result would drop a password that has @JsonIgnore.
        boolean typed = declared.toClass() != Object.class && !declared.hasGenerics()
                && declared.toClass().isInstance(spec.args());
        return typed ? spec.args() : this.args.decode(encode(spec), declared);
    }

    @Override
    public @Nullable ChildType definition(String type) {
        return this.types.get(type);
    }

    @Override
    public List<String> entityTypes(Class<?> api) {
        return this.types.values()
            .stream()
            .filter((type) -> type.idleTimeout() != null && api.isAssignableFrom(type.type()))
            .map(ChildType::name)
            .toList();
    }

    @Override
    public Instance create(ChildSpec spec) {
        ChildType type = find(spec.type());
        EarlyContext context = new EarlyContext(spec, readArgs(spec), type.stateType());
        Object bean = ScopedValue.where(BUILDING, context).call(() -> type.beans().getBean(type.beanName()));
        if (AopUtils.isAopProxy(bean) && AopUtils.getTargetClass(bean) != type.type()) {
            // The bean method has declared only a supertype.
            checkTransactions(type, AopUtils.getTargetClass(bean));
        }
        return new BeanInstance(type, bean, context);
    }

    @Override
    public Runnable subscribe(String type, ChildInbox inbox) {
        ChildType known = this.types.get(type);
        ChildEventListeners.ChildBean child = (known != null && known.mayListen()) ? subscriptions(known) : null;
        return (child != null) ? child.subscribe(inbox) : ChildTypes.super.subscribe(type, inbox);
    }

    private ChildEventListeners.@Nullable ChildBean subscriptions(ChildType type) {
        return (type.beans() == this.beans && this.listeners != null) ? this.listeners.find(type.beanName()) : null;
    }

    private final class BeanInstance implements Instance {

        private volatile @Nullable ChildSchedule schedule;

        private final ChildType childType;

        private final Object bean;

        private final EarlyContext context;

        BeanInstance(ChildType childType, Object bean, EarlyContext context) {
            this.childType = childType;
            this.bean = bean;
            this.context = context;
        }

        @Override
        public Object bean() {
            return this.bean;
        }

        @Override
        public @Nullable Object args() {
            return this.context.args();
        }

        @Override
        public @Nullable InjectedState state() {
            return this.context.state();
        }

        @Override
        public void begin(ChildContext<@Nullable Object> child) {
            this.context.begin(child);
        }

        @Override
        public ResolvableType type() {

            ResolvableType actual = Instance.super.type();
            return (this.childType.type() == actual.resolve()) ? this.childType.declared() : actual;
        }

        @Override
        public void attach(ChildInbox inbox) {
            ChildEventListeners.ChildBean child = subscriptions(this.childType);
            ChildScheduling scheduler = SpringChildTypes.this.scheduling;
            if (child != null && scheduler != null) {
                child.inspect(ClassUtils.getUserClass(AopUtils.getTargetClass(this.bean)));
                this.schedule = scheduler.schedule(this.bean, this.childType.beanName(), inbox);
            }
        }

        @Override
        public void activate() {
            ChildSchedule ticks = this.schedule;
            if (ticks != null) {
                ticks.activate();
            }
        }

        /**
         * Stop the scheduled methods and destroy the bean. If the bean is a proxy, its
         * target is destroyed, because the proxy may not expose the destroy callbacks.
         */
        @Override
        public void destroy() {
            ChildSchedule ticks = this.schedule;
            if (ticks != null) {
                ticks.close();
            }
            Object target = AopUtils.isAopProxy(this.bean) ? AopProxyUtils.getSingletonTarget(this.bean) : null;
            this.childType.beans().destroyBean(this.childType.beanName(), (target != null) ? target : this.bean);
        }

    }

}
