package io.processhub.internal.type;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

import io.processhub.ChildProcess;
import io.processhub.Concurrent;
import io.processhub.MessageReceiver;
import io.processhub.internal.json.DeclaredTypes;
import io.processhub.internal.json.PerType;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/**
 * What can be called of a child type: its {@link MessageReceiver#receive}, and the
 * methods of the interfaces of the application that it implements.
 */
public final class ChildMethods {

    /** Stands for {@link MessageReceiver#receive}. */
    public static final String RECEIVE = "";

    /** Stands for {@link io.processhub.Handover#merge}, of which the hub makes use. */
    public static final String MERGE = "#merge";

    private static final PerType<ChildMethods> KNOWN = new PerType<>(ChildMethods::new);

    private final ResolvableType type;

    private final Map<String, Target> targets = new TreeMap<>();

    private final boolean concurrent;

    /** Whether the newest child of the type has run without a question for too long. */
    private volatile boolean silent;

    private ChildMethods(ResolvableType type) {
        this.type = type;
        this.concurrent = AnnotatedElementUtils.hasAnnotation(type.toClass(), Concurrent.class);
        for (Class<?> api : DeclaredTypes.interfaces(type.toClass())) {
            if (api == MessageReceiver.class) {
                Arrays.stream(api.getMethods()).forEach((method) -> this.targets.put(RECEIVE, target(method)));
            }
            else if (isCallable(api)) {
                Arrays.stream(api.getMethods()).filter(this::isOfChild).forEach((method) -> add(api, method));
            }
        }
    }

    /** What can be called of a bean that is declared as a type. */
    public static ChildMethods of(ResolvableType type) {
        return KNOWN.get(type);
    }

    /** Whether members can be called by the methods of this interface. */
    static boolean isCallable(Class<?> api) {
        String name = api.getPackageName();
        return !name.startsWith("java.") && !name.startsWith("javax.") && !name.startsWith("org.springframework.")
                && !name.equals(ChildProcess.class.getPackageName());
    }

    /**
     * What an interface does by itself is done by whoever calls, see {@link ChildClient}.
     */
    private boolean isOfChild(Method method) {
        if (Modifier.isStatic(method.getModifiers()) || method.isBridge()) {
            return false;
        }
        return !method.isDefault()
                || ClassUtils.getMethod(this.type.toClass(), method.getName(), method.getParameterTypes())
                    .getDeclaringClass() != method.getDeclaringClass();
    }

    /** An interface may say more exactly than another one what a method replies. */
    private void add(Class<?> api, Method method) {
        this.targets.merge(id(api, method), target(method), (one,
                other) -> one.method().getReturnType().isAssignableFrom(other.method().getReturnType()) ? other : one);
    }

    private Target target(Method method) {
        ResolvableType owner = this.type.as(method.getDeclaringClass());
        method.setAccessible(true);
        return new Target(method, parameters(method, owner), reply(method, owner));
    }

    /** What the arguments of a method are, as a class or interface means it. */
    static Type[] parameters(Method method, ResolvableType owner) {
        return Arrays.stream(method.getGenericParameterTypes())
            .map((parameter) -> DeclaredTypes.of(parameter, owner))
            .toArray(Type[]::new);
    }

    /** What a method replies, if need be later. */
    static Type reply(Method method, ResolvableType owner) {
        ResolvableType type = ResolvableType.forType(method.getGenericReturnType(), owner);
        if (ReactiveReturnAdapter.isKnown(method.getReturnType())) {
            return DeclaredTypes.of(ReactiveReturnAdapter.content(type));
        }
        return DeclaredTypes.of(Future.class.isAssignableFrom(method.getReturnType())
                || CompletionStage.class.isAssignableFrom(method.getReturnType()) ? type.getGeneric(0) : type);
    }

    /** Name of a method on its way between members. */
    static String id(Class<?> api, Method method) {
        return api.getName() + '#' + method.getName()
                + Arrays.stream(method.getParameterTypes())
                    .map(Class::getName)
                    .collect(Collectors.joining(",", "(", ")"));
    }

    public boolean isConcurrent() {
        return this.concurrent;
    }

    /** Whether its children hardly ask whether they may go on, as far as is known. */
    public boolean isSilent() {
        return this.silent;
    }

    public void setSilent(boolean silent) {
        if (this.silent != silent) {
            this.silent = silent;
        }
    }

    /** Finds a method by its name on the way; null if there is none. */
    public @Nullable Target find(String id) {
        return this.targets.get(id);
    }

    /** Why a method is not there. */
    public String missing(String id) {
        if (id.equals(RECEIVE)) {
            return this.type.toClass().getName() + " implements no " + MessageReceiver.class.getSimpleName()
                    + ", so it cannot be told or asked anything";
        }
        return this.type.toClass().getName() + " has no method " + id + " in an interface that it implements";
    }

    /**
     * A method that can be called.
     *
     * @param types what its arguments are read as
     * @param reply what it replies, if need be later, as it is declared
     */
    public record Target(Method method, Type[] types, Type reply) {

        /**
         * Calls it.
         * @throws Throwable what it throws
         */
        public @Nullable Object call(Object bean, @Nullable Object[] args) throws Throwable {
            try {
                return this.method.invoke(bean, args);
            }
            catch (InvocationTargetException ex) {
                throw ex.getTargetException();
            }
        }

    }

}
