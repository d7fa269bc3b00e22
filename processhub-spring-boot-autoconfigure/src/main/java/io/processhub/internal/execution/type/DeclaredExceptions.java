package io.processhub.internal.execution.type;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.util.ClassUtils;

/**
 * Copies a business exception from a child to its caller. The copy consists of the
 * message and the fields, as JSON. The cause and the stack trace are not copied.
 * <p>
 * The caller instantiates only subtypes of the exceptions that its own interface
 * declares. It runs no deserialization methods, and only constructors of JDK classes.
 */
public final class DeclaredExceptions {

    /**
     * The name of the entry that a caller sends along with a call if it wants to receive
     * declared exceptions as their own types.
     */
    public static final String CONTEXT_ENTRY = "declared-exceptions";

    /** The part that holds the {@link Violations}. */
    private static final String VIOLATIONS = "violations()";

    /** Replaces {@link #VIOLATIONS} if they do not concern the call's arguments. */
    private static final String DECLARED_VIOLATIONS = "declaredViolations()";

    private static final Logger log = EscapingLogger.of(DeclaredExceptions.class);

    /**
     * Exception types that are ignored in a {@code throws} clause, because they are too
     * general to describe a business outcome.
     */
    private static final Set<Class<?>> GENERAL = Set.of(Throwable.class, Exception.class, RuntimeException.class,
            Error.class, InterruptedException.class);

    /**
     * The getters that supply the constructor arguments of JDK exceptions, whose fields
     * are not accessible.
     */
    private static final Map<String, List<String>> JDK_GETTERS = Map.of("java.sql.SQLException",
            List.of("getMessage", "getSQLState", "getErrorCode"), "java.nio.file.FileSystemException",
            List.of("getFile", "getOtherFile", "getReason"), "java.nio.file.InvalidPathException",
            List.of("getInput", "getReason", "getIndex"), "java.net.URISyntaxException",
            List.of("getInput", "getReason", "getIndex"), "java.text.ParseException",
            List.of("getMessage", "getErrorOffset"), "java.time.format.DateTimeParseException",
            List.of("getMessage", "getParsedString", "getErrorIndex"), "java.util.MissingResourceException",
            List.of("getMessage", "getClassName", "getKey"), "java.util.regex.PatternSyntaxException",
            List.of("getDescription", "getPattern", "getIndex"));

    private DeclaredExceptions() {
    }

    /** Return the business exceptions in a method's {@code throws} clause. */
    public static List<Class<?>> of(Method method) {
        return Arrays.stream(method.getExceptionTypes()).filter((type) -> !GENERAL.contains(type)).toList();
    }

    /**
     * Return an exception as JSON, or null if it is not declared or cannot be copied.
     * @param invalidArguments whether it reports violated constraints of the called
     * method's parameters, which need no declaration
     */
    public static @Nullable String write(Throwable thrown, List<Class<?>> declared, boolean invalidArguments,
            ValueJson json) {
        boolean isDeclared = declared.stream().anyMatch((type) -> type.isInstance(thrown));
        if (!isDeclared && !invalidArguments) {
            return null;
        }
        try {
            List<@Nullable String> parts = new ArrayList<>();
            parts.add(thrown.getMessage());
            if (Violations.areReportedBy(thrown)) {
                parts.add(invalidArguments ? VIOLATIONS : DECLARED_VIOLATIONS);
                parts.add(Violations.write(thrown));
            }
            for (Field field : isDeclared ? fields(thrown.getClass()) : List.<Field>of()) {
                parts.add(field.getName());
                parts.add(ExceptionFields.write(field, field.get(thrown), json));
            }
            for (Method getter : jdkGetters(jdkType(thrown.getClass()))) {
                parts.add(getter.getName() + "()");
                parts.add(ValueJson.PLAIN.write(getter.invoke(thrown), getter.getReturnType()));
            }
            return json.sendable(ValueJson.PLAIN.write(parts.toArray(new String[0]), String[].class));
        }
        catch (ReflectiveOperationException | RuntimeException ex) {
            log.warn("{} cannot be sent as JSON, so the caller receives a ChildCallException instead. Mark the fields"
                    + " that cannot be sent as transient: {}", thrown.getClass().getName(), ex.toString());
            return null;
        }
    }

    /**
     * Recreate an exception, or return null if it is not declared or cannot be created.
     */
    public static @Nullable Throwable read(String className, String written, List<Class<?>> declared, ValueJson json) {
        try {
            Class<?> type = ExceptionClasses.find(className, declared);
            String[] parts = (String[]) Objects.requireNonNull(ValueJson.PLAIN.read(written, String[].class));
            Throwable copy = (type != null) ? create(type, parts, json) : null;
            if (Violations.IS_PRESENT && parts.length > 2
                    && (VIOLATIONS.equals(parts[1]) || copy != null && DECLARED_VIOLATIONS.equals(parts[1]))) {
                return Violations.read(parts[0], parts[2], copy, VIOLATIONS.equals(parts[1]));
            }
            if (copy != null) {
                // getMessage() throws here if it needs a field that was not copied.
                log.trace("Recreated {}: {}", className, copy.getMessage());
                return copy;
            }
        }
        catch (ReflectiveOperationException | RuntimeException | LinkageError ex) {
            log.debug("Failed to recreate {} as one of {}.", className, declared, ex);
        }
        return null;
    }

    private static Throwable create(Class<?> type, String[] parts, ValueJson json) throws ReflectiveOperationException {
        Map<String, String> values = new HashMap<>();
        for (int i = 1; i + 1 < parts.length; i += 2) {
            values.put(parts[i], parts[i + 1]);
        }
        Class<?> jdkType = jdkType(type);
        List<@Nullable Object> arguments = new ArrayList<>();
        List<Class<?>> parameters = new ArrayList<>();
        for (Method getter : jdkGetters(jdkType)) {
            String value = values.get(getter.getName() + "()");
            if (value != null) {
                arguments.add(ValueJson.PLAIN.read(value, getter.getReturnType()));
                parameters
                    .add(getter.getName().equals("getParsedString") ? CharSequence.class : getter.getReturnType());
            }
        }
        if (arguments.isEmpty()) {
            arguments.add(parts[0]);
            parameters.add(String.class);
        }
        // Call only the JDK superclass's constructor, because the application's own might
        // alter the message. ReflectionFactory is loaded by name to avoid a javac
        // warning.
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        Constructor<?> constructor = (Constructor<?>) factory
            .getMethod("newConstructorForSerialization", Class.class, Constructor.class)
            .invoke(factory.getMethod("getReflectionFactory").invoke(null), type,
                    jdkType.getConstructor(parameters.toArray(new Class<?>[0])));
        Throwable copy = (Throwable) constructor.newInstance(arguments.toArray());
        for (Field field : fields(type)) {
            String value = values.get(field.getName());
            if (value != null) {
                field.set(copy, ExceptionFields.read(field, value, json));
            }
        }
        return copy;
    }

    /** Return the JDK class whose constructor initializes a copy of the exception. */
    private static Class<?> jdkType(Class<?> type) {
        List<Class<?>> candidates = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
            .filter(DeclaredExceptions::isOfJdk)
            .toList();
        return Stream
            .concat(candidates.stream().filter((owner) -> JDK_GETTERS.containsKey(owner.getName())),
                    candidates.stream().filter((owner) -> ClassUtils.hasConstructor(owner, String.class)))
            .findFirst()
            .orElseThrow();
    }

    private static List<Method> jdkGetters(Class<?> jdkType) {
        return JDK_GETTERS.getOrDefault(jdkType.getName(), List.of())
            .stream()
            .map((name) -> ClassUtils.getMethod(jdkType, name))
            .toList();
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }

    private static List<Field> fields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> owner = type; !isOfJdk(owner); owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers())
                        && !field.isSynthetic()) {
                    field.setAccessible(true);
                    fields.add(field);
                }
            }
        }
        return fields;
    }

}
