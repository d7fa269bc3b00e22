package io.processhub.internal.execution.type;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import kotlin.Metadata;
import kotlin.reflect.KClass;
import kotlin.reflect.KFunction;
import kotlin.reflect.KParameter;
import kotlin.reflect.KType;
import kotlin.reflect.jvm.ReflectJvmMapping;
import org.jspecify.annotations.Nullable;

import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Handles the differences between a Kotlin function and its JVM method. The compiler
 * replaces a value class with its content and appends a hash to the name, and it puts
 * default values into a separate method.
 */
public final class KotlinMethods {

    private static final Pattern RESULT = Pattern.compile("(?<![\\w.])kotlin\\.Result\\b");

    private static final String RESULT_PROBLEM = " uses kotlin.Result, whose failure cannot be sent or stored, and would"
            + " not roll back the call. Throw the exception, or use a sealed class for the outcomes.";

    private KotlinMethods() {
    }

    /**
     * Return why a method cannot be called through the hub, if it is for Kotlin's sake.
     */
    public static @Nullable String findProblem(Method method) {
        if (!KotlinDetector.isKotlinType(method.getDeclaringClass())) {
            return null;
        }
        String name = method.getDeclaringClass().getName() + "." + declaredName(method.getName());
        if (RESULT.matcher(method.toGenericString()).find()) {
            return name + RESULT_PROBLEM;
        }
        String suspending = KotlinDetector.isSuspendingFunction(method) ? Coroutines.findProblem(method) : null;
        if (suspending != null) {
            return name + suspending;
        }
        String erased = method.getName().contains("-") ? erasedValueClass(method) : null;
        return (erased == null) ? null : erased.equals("kotlin.Result") ? name + RESULT_PROBLEM
                : name + " uses " + erased + ", whose content has no declared type on the JVM. Use a data class.";
    }

    /** Return why a type cannot be a state, if it is for Kotlin's sake. */
    static @Nullable String findProblem(Type state) {
        return RESULT.matcher(state.getTypeName()).find() ? "its state" + RESULT_PROBLEM : null;
    }

    /** Return the name of a value class that the JVM method declares as an Object. */
    private static @Nullable String erasedValueClass(Method method) {
        List<Type> types = new ArrayList<>(
                List.of(method.getGenericParameterTypes()).subList(0, parameterCount(method)));
        types.add(KotlinDetector.isSuspendingFunction(method) ? void.class : method.getGenericReturnType());
        if (!types.contains(Object.class)) {
            return null;
        }
        return KotlinDetector.isKotlinReflectPresent() ? Reflection.erasedValueClass(method, types)
                : resultIfMentioned(method);
    }

    /** Without reflection, only the types that the whole interface uses are known. */
    private static @Nullable String resultIfMentioned(Method method) {
        Metadata metadata = method.getDeclaringClass().getAnnotation(Metadata.class);
        return (metadata != null && List.of(metadata.d2()).contains("Lkotlin/Result;")) ? "kotlin.Result" : null;
    }

    /**
     * Return the result of a suspend function that is sent as null, if there is one: a
     * value class that is not nullable itself, and holds null.
     */
    static @Nullable Object nullResult(Method method, Class<?> type) {
        return (KotlinDetector.isInlineClass(type) && KotlinDetector.isKotlinReflectPresent()
                && !content(type).isPrimitive() && !Reflection.returnsNullable(method)) ? box(type, null) : null;
    }

    static Object box(Class<?> valueClass, @Nullable Object content) {
        Method box = ClassUtils.getMethod(valueClass, "box-impl", content(valueClass));
        ReflectionUtils.makeAccessible(box);
        return Objects.requireNonNull(ReflectionUtils.invokeMethod(box, null, content));
    }

    private static Class<?> content(Class<?> valueClass) {
        return ClassUtils.getMethod(valueClass, "unbox-impl").getReturnType();
    }

    /**
     * Return the number of parameters, without the continuation of a suspend function.
     */
    public static int parameterCount(Method method) {
        return method.getParameterCount() - (KotlinDetector.isSuspendingFunction(method) ? 1 : 0);
    }

    static String declaredName(String name) {
        return name.replaceFirst("-.*", "");
    }

    /**
     * Return whether a method accepts the arguments of an earlier signature. A parameter
     * may have become nullable or a value class, and those that were appended must have
     * default values. A name that has a hash must be unchanged, because only the hash
     * distinguishes value classes that have the same content.
     * @param parameters the simple names of the earlier parameter types
     */
    static boolean succeeds(Method method, String name, List<String> parameters) {
        int count = parameterCount(method);
        return KotlinDetector.isKotlinType(method.getDeclaringClass())
                && (method.getName().equals(name) || declaredName(method.getName()).equals(name))
                && parameters.size() <= count
                && IntStream.range(0, parameters.size())
                    .allMatch((i) -> accepts(method.getParameterTypes()[i], parameters.get(i)))
                && (parameters.size() == count || count <= Integer.SIZE && KotlinDetector.isKotlinReflectPresent()
                        && Reflection.areOptional(method, parameters.size()) && withDefaults(method) != null);
    }

    private static boolean accepts(Class<?> type, String earlier) {
        Class<?> primitive = ClassUtils.resolvePrimitiveClassName(earlier);
        return ChildMethods.unqualified(type.getName()).equals(earlier)
                || primitive != null && ClassUtils.resolvePrimitiveIfNecessary(primitive) == type
                || KotlinDetector.isInlineClass(type)
                        && accepts(ClassUtils.resolvePrimitiveIfNecessary(content(type)), earlier);
    }

    /** Return the static method that supplies the default values. */
    private static @Nullable Method withDefaults(Method method) {
        Class<?> api = method.getDeclaringClass();
        List<Class<?>> types = new ArrayList<>(List.of(api));
        types.addAll(List.of(method.getParameterTypes()));
        types.addAll(List.of(int.class, Object.class));
        return Stream.concat(Stream.of(api), Stream.of(api.getDeclaredClasses()))
            .flatMap((owner) -> Stream.of(owner.getDeclaredMethods()))
            .filter((one) -> one.getName().equals(method.getName() + "$default")
                    && List.of(one.getParameterTypes()).equals(types) && one.trySetAccessible())
            .findFirst()
            .orElse(null);
    }

    /**
     * Invoke a method, with default values for the parameters that have no argument.
     * @param hidden the arguments that the compiler appends to the declared ones
     */
    static @Nullable Object invoke(Method method, Object bean, @Nullable Object[] args, Object... hidden)
            throws ReflectiveOperationException {
        int count = method.getParameterCount() - hidden.length;
        if (args.length == count && hidden.length == 0) {
            return method.invoke(bean, args);
        }
        List<@Nullable Object> all = new ArrayList<>();
        for (Object arg : args) {
            all.add(arg);
        }
        for (int i = args.length; i < count; i++) {
            all.add(Array.get(Array.newInstance(method.getParameterTypes()[i], 1), 0));
        }
        all.addAll(List.of(hidden));
        Method defaults = (args.length < count) ? withDefaults(method) : null;
        if (defaults == null) {
            return method.invoke(bean, all.toArray());
        }
        all.addFirst(bean);
        // Each bit selects the default value of one parameter.
        all.add(-1 << args.length);
        all.add(null);
        return defaults.invoke(null, all.toArray());
    }

    /** Inner class that avoids a hard dependency on Kotlin. */
    private static final class Reflection {

        /** The types that JSON preserves without a declaration. */
        private static final Set<String> NATURAL = Set.of("kotlin.String", "kotlin.Int", "kotlin.Double",
                "kotlin.Boolean");

        static @Nullable String erasedValueClass(Method method, List<Type> types) {
            KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
            if (function == null) {
                // The method is a property's accessor.
                return resultIfMentioned(method);
            }
            List<KType> declared = new ArrayList<>(parameters(function).map(KParameter::getType).toList());
            declared.add(function.getReturnType());
            for (int i = 0; i < types.size(); i++) {
                if (types.get(i) == Object.class && declared.get(i).getClassifier() instanceof KClass<?> type
                        && type.isValue()
                        && ("kotlin.Result".equals(type.getQualifiedName()) || !hasNaturalArguments(declared.get(i)))) {
                    return type.getQualifiedName();
                }
            }
            return null;
        }

        private static boolean hasNaturalArguments(KType type) {
            return type.getArguments()
                .stream()
                .allMatch((argument) -> argument.getType() != null
                        && argument.getType().getClassifier() instanceof KClass<?> one
                        && NATURAL.contains(String.valueOf(one.getQualifiedName())));
        }

        static boolean returnsNullable(Method method) {
            KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
            return function == null || function.getReturnType().isMarkedNullable();
        }

        static boolean areOptional(Method method, int from) {
            KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
            return function != null && parameters(function).skip(from).allMatch(KParameter::isOptional);
        }

        private static Stream<KParameter> parameters(KFunction<?> function) {
            return function.getParameters().stream().filter((one) -> one.getKind() != KParameter.Kind.INSTANCE);
        }

    }

}
