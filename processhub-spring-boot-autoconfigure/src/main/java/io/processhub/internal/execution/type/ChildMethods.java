package io.processhub.internal.execution.type;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

import io.processhub.ChildProcess;
import io.processhub.Concurrent;
import io.processhub.MessageReceiver;
import io.processhub.internal.support.json.DeclaredTypes;
import io.processhub.internal.support.json.PerTypeCache;
import org.jspecify.annotations.Nullable;

import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * The callable methods of a child type: {@link MessageReceiver#receive}, and the methods
 * of the application interfaces that the type implements.
 */
public final class ChildMethods {

    /** The method ID of {@link MessageReceiver#receive}. */
    public static final String RECEIVE = "";

    private static final PerTypeCache<ChildMethods> KNOWN = new PerTypeCache<>(ChildMethods::new);

    private final ResolvableType type;

    private final Map<String, Target> targets = new TreeMap<>();

    private final boolean concurrent;

    /**
     * Whether a child of this type has failed to signal in time that it was ready for
     * calls, and whether any has signaled it. Calls wait less long for a type that never
     * signals. A child gives the signal by using its context, for example by checking
     * whether it is active.
     */
    private volatile boolean missedSignal;

    private volatile boolean signaled;

    private ChildMethods(ResolvableType type) {
        this.type = type;
        this.concurrent = AnnotatedElementUtils.hasAnnotation(type.toClass(), Concurrent.class);
        for (Class<?> api : DeclaredTypes.interfaces(type.toClass())) {
            if (api == MessageReceiver.class) {
                Arrays.stream(api.getMethods()).forEach((method) -> this.targets.put(RECEIVE, target(method)));
            }
            else if (isCallable(api, type.toClass())) {
                Arrays.stream(api.getMethods())
                    .filter(this::isImplementedByChild)
                    .forEach((method) -> add(api, method));
            }
        }
    }

    /** Return the callable methods of a bean with the given declared type. */
    public static ChildMethods of(ResolvableType type) {
        return KNOWN.get(type);
    }

    /** Return whether the methods of an interface can be called through the hub. */
    static boolean isCallable(Class<?> api, Class<?> child) {
        String name = api.getPackageName();
        return !name.startsWith("java.") && !name.startsWith("javax.") && !isFramework(name, child)
                && !name.equals(ChildProcess.class.getPackageName());
    }

    /**
     * An application can itself be a Spring project, such as
     * {@code org.springframework.samples}.
     */
    private static boolean isFramework(String packageName, Class<?> child) {
        String root = "org.springframework.";
        String name = packageName + ".";
        return name.startsWith(root)
                && !child.getName().startsWith(name.substring(0, name.indexOf('.', root.length()) + 1));
    }

    /**
     * Return whether the child implements the method itself. Default methods that it does
     * not override run in the caller; see {@link ChildClient}.
     */
    public boolean isImplementedByChild(Method method) {
        if (Modifier.isStatic(method.getModifiers()) || method.isBridge()) {
            return false;
        }
        return !method.isDefault()
                || ClassUtils.getMethod(this.type.toClass(), method.getName(), method.getParameterTypes())
                    .getDeclaringClass() != method.getDeclaringClass();
    }

    /**
     * Add a callable method. If an interface redeclares the method with a narrower return
     * type, that declaration is used.
     */
    private void add(Class<?> api, Method method) {
        this.targets.merge(id(api, method), target(method), (one,
                other) -> one.method().getReturnType().isAssignableFrom(other.method().getReturnType()) ? other : one);
    }

    private Target target(Method method) {
        ResolvableType owner = this.type.as(method.getDeclaringClass());
        method.setAccessible(true);
        return new Target(method, parameters(method, owner), reply(method, owner));
    }

    /**
     * Return a method's parameter types, with type variables replaced by the type
     * arguments of {@code owner}.
     */
    public static Type[] parameters(Method method, ResolvableType owner) {
        return Arrays.stream(method.getGenericParameterTypes())
            .limit(KotlinMethods.parameterCount(method))
            .map((parameter) -> DeclaredTypes.of(parameter, owner))
            .toArray(Type[]::new);
    }

    /** Return the type of a method's reply, unwrapping futures and reactive types. */
    static Type reply(Method method, ResolvableType owner) {
        if (KotlinDetector.isSuspendingFunction(method)) {
            return DeclaredTypes.of(Coroutines.resultType(method), owner);
        }
        ResolvableType type = ResolvableType.forType(method.getGenericReturnType(), owner);
        if (ReactiveReturnAdapter.isKnown(method.getReturnType())) {
            return DeclaredTypes.of(ReactiveReturnAdapter.content(type));
        }
        return DeclaredTypes.of(Future.class.isAssignableFrom(method.getReturnType())
                || CompletionStage.class.isAssignableFrom(method.getReturnType()) ? type.getGeneric(0) : type);
    }

    /**
     * Return the ID that identifies a method in messages between members. It does not
     * depend on whether a Kotlin function suspends.
     */
    public static String id(Class<?> api, Method method) {
        return api.getName() + '#' + method.getName()
                + Arrays.stream(method.getParameterTypes())
                    .limit(KotlinMethods.parameterCount(method))
                    .map(Class::getName)
                    .collect(Collectors.joining(",", "(", ")"));
    }

    public boolean isConcurrent() {
        return this.concurrent;
    }

    /**
     * Return whether a child of this type has failed to signal readiness, and none has
     * signaled it.
     */
    public boolean isSilent() {
        return this.missedSignal && !this.signaled;
    }

    public void signaledReadiness() {
        this.signaled = true;
    }

    public void missedReadiness() {
        this.missedSignal = true;
    }

    /** Return the method with the given ID, or {@code null} if there is none. */
    public @Nullable Target find(String id) {
        return this.targets.get(id);
    }

    /**
     * Return a name for a method that does not change when its interface or its parameter
     * classes are renamed or moved. Only overloads need the simple names of their
     * parameter types.
     */
    public String stableName(String id) {
        Target target = find(id);
        if (target == null) {
            return id;
        }
        Method method = target.method();
        boolean overloaded = this.targets.values()
            .stream()
            .map(Target::method)
            .anyMatch((other) -> other.getName().equals(method.getName())
                    && !Arrays.equals(other.getParameterTypes(), method.getParameterTypes()));
        return overloaded
                ? method.getName() + Arrays.stream(method.getParameterTypes()).map(Class::getSimpleName).toList()
                : method.getName();
    }

    /**
     * Return the method that a stored message names, even if its interface has since been
     * renamed or moved, or its Kotlin signature has changed harmlessly.
     */
    public @Nullable Target findStored(String id) {
        Target exact = find(id);
        return (exact != null) ? exact
                : this.targets.entrySet()
                    .stream()
                    .filter((target) -> unqualified(target.getKey()).equals(unqualified(id)))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElseGet(() -> findSuccessor(unqualified(id)));
    }

    /** Return the only Kotlin function that accepts the arguments of a signature. */
    private @Nullable Target findSuccessor(String signature) {
        List<String> parts = List.of(StringUtils.tokenizeToStringArray(signature, "(,)"));
        List<Target> found = parts.isEmpty() ? List.of()
                : this.targets.values()
                    .stream()
                    .filter((target) -> KotlinMethods.succeeds(target.method(), parts.getFirst(),
                            parts.subList(1, parts.size())))
                    .toList();
        if (found.stream().map(Target::method).distinct().count() != 1) {
            return null;
        }
        Target target = found.getFirst();
        return new Target(target.method(), Arrays.copyOf(target.types(), parts.size() - 1), target.reply());
    }

    static String unqualified(String id) {
        return id.substring(id.indexOf('#') + 1).replaceAll("[^(,]*[.$]", "");
    }

    /** Return whether a method returns a future or a reactive type. */
    public static boolean isAsync(Method method) {
        return isAsync(method.getReturnType());
    }

    public static boolean isAsync(Class<?> type) {
        return Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type)
                || ReactiveReturnAdapter.isKnown(type);
    }

    /** Describe why no method has the given ID. */
    public String missing(String id) {
        if (id.equals(RECEIVE)) {
            return this.type.toClass().getName() + " does not implement " + MessageReceiver.class.getSimpleName()
                    + ", so it cannot receive messages from tell or ask";
        }
        return this.type.toClass().getName() + " has no method " + id + " in an interface that it implements";
    }

    /**
     * A callable method.
     *
     * @param method the method to invoke
     * @param types the types to which the arguments are deserialized
     * @param reply the declared type of the reply, with futures and reactive types
     * unwrapped
     */
    public record Target(Method method, Type[] types, Type reply) {

        /**
         * Invoke the method.
         * @throws Throwable any exception that the method throws
         */
        public @Nullable Object call(Object bean, @Nullable Object[] args) throws Throwable {
            if (KotlinDetector.isSuspendingFunction(this.method)) {
                return Coroutines.call(this.method, bean, args);
            }
            try {
                return KotlinMethods.invoke(this.method, bean, args);
            }
            catch (InvocationTargetException ex) {
                throw ex.getTargetException();
            }
        }

    }

}
