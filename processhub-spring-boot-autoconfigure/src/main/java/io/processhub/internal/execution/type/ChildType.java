package io.processhub.internal.execution.type;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.RoleAware;
import io.processhub.internal.support.json.DeclaredTypes;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyConfig;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ApplicationListener;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * The bean definition of a class or bean method that is annotated with
 * {@link HubProcess}.
 */
public final class ChildType {

    private static final Logger log = EscapingLogger.of(ChildType.class);

    private static final List<Class<?>> CALLBACK_INTERFACES = List.of(ChildLifecycle.class, RoleAware.class,
            ApplicationListener.class, InitializingBean.class, DisposableBean.class, AutoCloseable.class);

    private static final Set<String> CALLBACK_ANNOTATIONS = Set.of("EventListener", "Scheduled", "Schedules",
            "PostConstruct", "PreDestroy");

    private final String name;

    private final String beanName;

    private final Class<?> type;

    private final ResolvableType declared;

    private final ResolvableType argsType;

    private final ConfigurableListableBeanFactory beans;

    private final HubProcess annotation;

    private final @Nullable Duration idleTimeout;

    private final @Nullable Type stateType;

    private final @Nullable Duration retention;

    private final boolean worksUncalled;

    private final @Nullable Duration startInterval;

    private final @Nullable Duration heartbeatTimeout;

    /**
     * Create an instance.
     * @param name the value of the annotation
     * @param beanName the name of the bean that is created each time a child starts
     * @param type the bean class, as far as it is known without creating an instance
     * @param declared the bean type with its generics, which a bean method may declare
     * @param argsType the type argument {@code A} of {@code ChildProcess<A>}
     * @param beans the bean factory that defines the bean
     * @param annotation the bean's annotation
     * @param idleTimeout the idle timeout of an entity type, otherwise null
     * @param stateType the value type of the bean's {@code State}, or null if it has none
     * @param retention the retention of an entity type, or null if it has none
     * @param worksUncalled see {@link ChildTypes#worksUncalled}
     * @param startInterval the time between two starts in the cluster, or null for no
     * limit
     * @param heartbeatTimeout the timeout, or null if its children send no heartbeats
     */
    public ChildType(String name, String beanName, Class<?> type, ResolvableType declared, ResolvableType argsType,
            ConfigurableListableBeanFactory beans, HubProcess annotation, @Nullable Duration idleTimeout,
            @Nullable Type stateType, @Nullable Duration retention, boolean worksUncalled,
            @Nullable Duration startInterval, @Nullable Duration heartbeatTimeout) {
        this.name = name;
        this.beanName = beanName;
        this.type = type;
        this.declared = declared;
        this.argsType = argsType;
        this.beans = beans;
        this.annotation = annotation;
        this.idleTimeout = idleTimeout;
        this.stateType = stateType;
        this.retention = retention;
        this.worksUncalled = worksUncalled;
        this.startInterval = startInterval;
        this.heartbeatTimeout = heartbeatTimeout;
    }

    String name() {
        return this.name;
    }

    String beanName() {
        return this.beanName;
    }

    Class<?> type() {
        return this.type;
    }

    ResolvableType declared() {
        return this.declared;
    }

    ResolvableType argsType() {
        return this.argsType;
    }

    ConfigurableListableBeanFactory beans() {
        return this.beans;
    }

    HubProcess annotation() {
        return this.annotation;
    }

    @Nullable Duration idleTimeout() {
        return this.idleTimeout;
    }

    @Nullable Type stateType() {
        return this.stateType;
    }

    @Nullable Duration retention() {
        return this.retention;
    }

    boolean worksUncalled() {
        return this.worksUncalled;
    }

    @Nullable Duration startInterval() {
        return this.startInterval;
    }

    @Nullable Duration heartbeatTimeout() {
        return this.heartbeatTimeout;
    }

    /**
     * Validate a bean definition and create its child type.
     * @param type the bean class
     * @throws HubStartException if the bean cannot be a child type
     */
    static ChildType of(HubProcess annotation, String beanName, Class<?> type, ConfigurableListableBeanFactory beans) {
        String name = annotation.value();
        if (name.isBlank()) {
            throw new HubStartException("The child type of " + type.getName() + " has a blank name.",
                    "Give its @HubProcess annotation a name, such as @HubProcess(\"price-feed\").");
        }
        if (!ChildProcess.class.isAssignableFrom(type) && !isCallable(type)) {
            throw new HubStartException(
                    "Child type '" + name + "': " + type.getName()
                            + " is annotated with @HubProcess but does not implement "
                            + ChildProcess.class.getSimpleName() + ".",
                    "Implement " + ChildProcess.class.getName()
                            + "<A>, where A is a record with its arguments, or Void if it takes none."
                            + " If the child only handles calls, implement an interface that declares them.");
        }
        if (!beans.isPrototype(beanName)) {
            throw new HubStartException(
                    "Child type '" + name + "': bean '" + beanName + "' of " + type.getName() + " has the scope '"
                            + beans.getMergedBeanDefinition(beanName).getScope()
                            + "', so all of its children would share one instance.",
                    "Each running child needs its own instance: remove the other @Scope annotation,"
                            + " or add @Scope(\"prototype\") to the @Bean method.");
        }
        if (isBuiltByConstructor(beans.getMergedBeanDefinition(beanName)) && hasAmbiguousConstructors(type)) {
            throw new HubStartException(
                    "Child type '" + name + "': " + type.getName()
                            + " has several constructors, and Spring cannot determine which one to call.",
                    "Annotate one of them with @Autowired.");
        }
        requireSupportedKotlinTypes(name, type, stateType(beanName, type, beans));
        ResolvableType declared = declared(beanName, type, beans);
        return new ChildType(name, beanName, type, declared, argsTypeOf(declared), beans, annotation,
                idleTimeout(annotation, type, beans), stateType(beanName, type, beans),
                retention(annotation, type, beans),
                !annotation.idleTimeout().isEmpty() && hasCallbacks(type, beans.getMergedBeanDefinition(beanName)),
                startInterval(annotation, type, beans), heartbeatTimeout(annotation, type, beans));
    }

    private static void requireSupportedKotlinTypes(String name, Class<?> type, @Nullable Type state) {
        Stream<@Nullable String> problems = DeclaredTypes.interfaces(type)
            .stream()
            .filter((api) -> ChildMethods.isCallable(api, type))
            .flatMap((api) -> Stream.of(api.getMethods()))
            .filter((method) -> Modifier.isAbstract(method.getModifiers()))
            .map((method) -> findFatalProblem(name, method));
        String problem = problems.filter(Objects::nonNull)
            .findFirst()
            .orElse((state != null) ? KotlinMethods.findProblem(state) : null);
        if (problem != null) {
            throw new HubStartException("Child type '" + name + "': " + problem,
                    "Change the declaration in Kotlin as described.");
        }
    }

    /** Only warn of a suspend function, which may never be called through the hub. */
    private static @Nullable String findFatalProblem(String name, Method method) {
        String problem = KotlinMethods.findProblem(method);
        if (problem != null && KotlinDetector.isSuspendingFunction(method)) {
            log.warn("Child type '{}' has a function that cannot be called through the hub: {}", name, problem);
            return null;
        }
        return problem;
    }

    private static @Nullable Duration startInterval(HubProcess annotation, Class<?> type,
            ConfigurableListableBeanFactory beans) {
        String subject = "Child type '" + annotation.value() + "': " + type.getName();
        if (!annotation.maxStartsPerSecond().isEmpty() && !annotation.idleTimeout().isEmpty()) {
            throw new HubStartException(
                    subject + " is an entity type and cannot have maxStartsPerSecond, because calls activate entities.",
                    "Remove maxStartsPerSecond. To limit the rate of an entity's work, send it messages and set"
                            + " max-per-second under processhub.messages.receivers.");
        }
        try {
            String text = Objects.toString(beans.resolveEmbeddedValue(annotation.maxStartsPerSecond()), "").strip();
            if (text.isEmpty()) {
                return null;
            }
            double rate = Double.parseDouble(text);
            if (!(rate >= 0.1 && rate <= 10_000)) {
                throw new IllegalArgumentException("'" + text + "' is out of range");
            }
            return Duration.ofNanos(Math.round(1e9 / rate));
        }
        catch (IllegalArgumentException ex) {
            throw new HubStartException(subject + " has an invalid maxStartsPerSecond: " + ex.getMessage() + ".",
                    "Specify a number from 0.1 to 10000, or an empty string for no limit.", ex);
        }
    }

    /**
     * The class of a bean that is declared with an abstract type is unknown, and may have
     * callbacks.
     */
    private static boolean hasCallbacks(Class<?> type, BeanDefinition definition) {
        String destroy = definition.getDestroyMethodName();
        return Modifier.isAbstract(type.getModifiers()) || definition.getInitMethodName() != null
                || StringUtils.hasLength(destroy) && !AbstractBeanDefinition.INFER_METHOD.equals(destroy)
                || CALLBACK_INTERFACES.stream().anyMatch((callback) -> callback.isAssignableFrom(type))
                || isAnnotated(type, CALLBACK_ANNOTATIONS);
    }

    private static @Nullable Duration heartbeatTimeout(HubProcess annotation, Class<?> type,
            ConfigurableListableBeanFactory beans) {
        String subject = "Child type '" + annotation.value() + "': " + type.getName();
        if (!annotation.heartbeatTimeout().isEmpty() && !annotation.idleTimeout().isEmpty()) {
            throw new HubStartException(subject + " is an entity type and cannot have a heartbeatTimeout.",
                    "Remove the heartbeatTimeout. The hub reports an entity's calls that hang.");
        }
        String text = Objects.toString(beans.resolveEmbeddedValue(annotation.heartbeatTimeout()), "");
        return text.isBlank() ? null : duration(text, 365, subject + " has an invalid heartbeatTimeout: ", beans);
    }

    private static @Nullable Duration retention(HubProcess annotation, Class<?> type,
            ConfigurableListableBeanFactory beans) {
        String subject = "Child type '" + annotation.value() + "': " + type.getName();
        if (!annotation.retention().isEmpty() && annotation.idleTimeout().isEmpty()) {
            throw new HubStartException(subject + " has a retention but is not an entity type.",
                    "Add an idleTimeout, or remove the retention.");
        }
        return annotation.retention().isEmpty() ? null
                : duration(annotation.retention(), 36_500, subject + " has an invalid retention: ", beans);
    }

    static @Nullable Type stateType(String beanName, Class<?> type, ConfigurableListableBeanFactory beans) {
        return InjectedState.declaredBy(declared(beanName, type, beans),
                (beans.getMergedBeanDefinition(beanName) instanceof RootBeanDefinition root)
                        ? root.getResolvedFactoryMethod() : null);
    }

    private static boolean isCallable(Class<?> type) {
        return MessageReceiver.class.isAssignableFrom(type) || AlarmListener.class.isAssignableFrom(type)
                || DeclaredTypes.interfaces(type).stream().anyMatch((api) -> ChildMethods.isCallable(api, type));
    }

    private static @Nullable Duration idleTimeout(HubProcess annotation, Class<?> type,
            ConfigurableListableBeanFactory beans) {
        if (annotation.idleTimeout().isEmpty()) {
            return null;
        }
        String subject = "Entity type '" + annotation.value() + "': " + type.getName();
        if (ChildProcess.class.isAssignableFrom(type)) {
            throw new HubStartException(subject + " has an idleTimeout and a run method, so it would never be idle.",
                    "Use @HubProcess without an idleTimeout, or do not implement ChildProcess.");
        }
        if (annotation.value().contains("/")) {
            throw new HubStartException(subject + " has a slash in its name.", "Choose a name without a slash.");
        }
        return duration(annotation.idleTimeout(), 365, subject + " has an invalid idleTimeout: ", beans);
    }

    private static Duration duration(String value, int maxDays, String problem, ConfigurableListableBeanFactory beans) {
        try {
            String text = String.valueOf(beans.resolveEmbeddedValue(value)).strip();
            Duration timeout = DurationStyle.detectAndParse(text);
            if (text.matches("[-+]?\\d+") || !timeout.isPositive() || timeout.toDays() > maxDays) {
                throw new IllegalArgumentException("'" + text + "' has no unit or is out of range");
            }
            return timeout;
        }
        catch (IllegalArgumentException ex) {
            throw new HubStartException(problem + ex.getMessage() + ".",
                    "Specify a positive duration of at most " + maxDays + " days with a unit, such as 10m.", ex);
        }
    }

    private static boolean isBuiltByConstructor(BeanDefinition definition) {
        return definition.getFactoryMethodName() == null && !definition.hasConstructorArgumentValues()
                && !(definition instanceof AbstractBeanDefinition bean && bean.getInstanceSupplier() != null);
    }

    /**
     * Return whether Spring cannot select a constructor. For a Kotlin class, Spring uses
     * the primary constructor.
     */
    private static boolean hasAmbiguousConstructors(Class<?> type) {
        Constructor<?>[] constructors = type.getDeclaredConstructors();
        return constructors.length > 1 && !KotlinDetector.isKotlinType(type)
                && Arrays.stream(constructors)
                    .allMatch((one) -> one.getParameterCount() > 0 && Arrays.stream(one.getAnnotations())
                        .map((annotation) -> annotation.annotationType().getSimpleName())
                        .noneMatch(Set.of("Autowired", "Inject")::contains));
    }

    /**
     * Return the bean's type with its generics. The bean definition is preferred, because
     * a {@code @Bean} method may declare type arguments that the class does not.
     */
    private static ResolvableType declared(String beanName, Class<?> type, ConfigurableListableBeanFactory beans) {
        ResolvableType declared = beans.getMergedBeanDefinition(beanName).getResolvableType();
        return (declared.resolve() == type) ? declared : ResolvableType.forClass(type);
    }

    /**
     * Return the type of a child's arguments. This is the type argument of
     * {@link ChildProcess} or, if the child has no {@code run} method, of the
     * {@link ChildContext} parameter of its constructor.
     */
    static ResolvableType argsTypeOf(ResolvableType declared) {
        if (ChildProcess.class.isAssignableFrom(declared.toClass())) {
            return ResolvableType.forType(DeclaredTypes.of(declared.as(ChildProcess.class).getGeneric(0)));
        }
        return Arrays.stream(declared.toClass().getDeclaredConstructors())
            .flatMap((constructor) -> Arrays.stream(constructor.getGenericParameterTypes()))
            .map((parameter) -> ResolvableType.forType(parameter, declared))
            .filter((parameter) -> parameter.toClass() == ChildContext.class
                    && parameter.getGeneric(0).resolve() != null)
            .map((context) -> ResolvableType.forType(DeclaredTypes.of(context.getGeneric(0))))
            .findFirst()
            .orElse(ResolvableType.forClass(Void.class));
    }

    /**
     * Return whether children of this type might have state. If only an interface of the
     * bean is known, its class might still implement {@link Handover}.
     */
    boolean mayHaveState() {
        return this.type.isInterface() || hasState();
    }

    boolean hasState() {
        return Handover.class.isAssignableFrom(this.type) || hasAlarms() || this.stateType != null;
    }

    /** A bean method may return a subclass that has listeners. */
    boolean mayListen() {
        return this.idleTimeout == null || this.worksUncalled
                || !isBuiltByConstructor(this.beans.getMergedBeanDefinition(this.beanName));
    }

    boolean isTransactional() {
        return isAnnotated(this.type, Set.of("Transactional"));
    }

    private static boolean isAnnotated(Class<?> type, Set<String> names) {
        return Stream
            .<AnnotatedElement>concat(Stream.of(type), Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type)))
            .flatMap((element) -> MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                .stream())
            .anyMatch((found) -> names.contains(found.getType().getSimpleName()));
    }

    /**
     * Let Spring create the proxy class of a final class now, instead of at the first
     * call.
     */
    void requireProxyable() {
        if (!Modifier.isFinal(this.type.getModifiers()) || !(this.beans instanceof AbstractBeanFactory factory)) {
            return;
        }
        try {
            Class<?> exposed = this.type;
            for (BeanPostProcessor processor : factory.getBeanPostProcessors()) {
                if (processor instanceof SmartInstantiationAwareBeanPostProcessor proxies
                        && processor instanceof ProxyConfig) {
                    exposed = proxies.determineBeanType(exposed, this.beanName);
                }
            }
        }
        catch (AopConfigException ex) {
            throw new HubStartException("Child type '" + this.name + "': " + this.type.getName()
                    + " is a record or a final class, so Spring cannot apply @Transactional or other advice to it.",
                    "Make it a class that is not final (in Kotlin, apply plugin.spring), or remove the annotation and use a TransactionTemplate.",
                    ex);
        }
    }

    boolean hasAlarms() {
        return AlarmListener.class.isAssignableFrom(this.type);
    }

    /** Describe the class and the bean for use in messages. */
    String description() {
        return this.type.getName() + " (bean '" + this.beanName + "')";
    }

}
