package io.processhub.internal.type;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

import io.processhub.internal.json.ValueJson;
import io.processhub.internal.runtime.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Copies a business exception from a child to its caller. The copy consists of the
 * message and the fields that the application's classes declare, as JSON. The cause and
 * the stack trace are not copied.
 * <p>
 * The caller instantiates only subtypes of the exceptions that its own interface
 * declares. It runs none of their constructors or deserialization methods.
 */
public final class DeclaredExceptions {

    /**
     * The name of the entry that a caller sends along with a call if it wants to receive
     * declared exceptions as their own types.
     */
    public static final String CONTEXT_ENTRY = "declared-exceptions";

    private static final Logger log = EscapingLogger.of(DeclaredExceptions.class);

    /**
     * Exception types that are ignored in a {@code throws} clause, because they are too
     * general to describe a business outcome.
     */
    private static final Set<Class<?>> GENERAL = Set.of(Throwable.class, Exception.class, RuntimeException.class,
            Error.class, InterruptedException.class);

    private DeclaredExceptions() {
    }

    /** Return the business exceptions in a method's {@code throws} clause. */
    public static List<Class<?>> of(Method method) {
        return Arrays.stream(method.getExceptionTypes()).filter((type) -> !GENERAL.contains(type)).toList();
    }

    /** Return an exception as JSON, or null if it is not declared or cannot be copied. */
    public static @Nullable String write(Throwable thrown, List<Class<?>> declared, ValueJson json) {
        if (declared.stream().noneMatch((type) -> type.isInstance(thrown))) {
            return null;
        }
        try {
            List<@Nullable String> parts = new ArrayList<>();
            parts.add(thrown.getMessage());
            for (Field field : fields(thrown.getClass())) {
                parts.add(field.getName());
                parts.add(json.write(field.get(thrown), field.getGenericType()));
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
        for (Class<?> base : declared) {
            try {
                Class<?> type = Class.forName(className, false, base.getClassLoader());
                if (base.isAssignableFrom(type)
                        && ValueJson.PLAIN.read(written, String[].class) instanceof String[] parts) {
                    return create(type, parts, json);
                }
            }
            catch (ReflectiveOperationException | RuntimeException | LinkageError ex) {
                log.debug("Failed to recreate {} as a subtype of {}.", className, base.getName(), ex);
            }
        }
        return null;
    }

    private static Throwable create(Class<?> type, String[] parts, ValueJson json) throws ReflectiveOperationException {
        Class<?> jdkType = type;
        while (!isOfJdk(jdkType)) {
            jdkType = jdkType.getSuperclass();
        }
        // Call only the JDK superclass's constructor, because the application's own might
        // alter the message. ReflectionFactory is loaded by name to avoid a javac
        // warning.
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        Constructor<?> constructor = (Constructor<?>) factory
            .getMethod("newConstructorForSerialization", Class.class, Constructor.class)
            .invoke(factory.getMethod("getReflectionFactory").invoke(null), type, jdkType.getConstructor(String.class));
        Throwable copy = (Throwable) constructor.newInstance(parts[0]);
        for (Field field : fields(type)) {
            for (int i = 1; i + 1 < parts.length; i += 2) {
                if (field.getName().equals(parts[i])) {
                    field.set(copy, json.read(parts[i + 1], field.getGenericType()));
                }
            }
        }
        return copy;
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
