package io.processhub.internal.support.json;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

import org.springframework.core.ResolvableType;

/**
 * Resolves generic types. A type variable of an interface is replaced by the type
 * argument that the implementing class or one of its superclasses supplies.
 */
public final class DeclaredTypes {

    /**
     * The maximum depth to which type arguments are resolved. Without a limit, a
     * recursive bound such as {@code E extends Enum<E>} would never end.
     */
    private static final int MAX_DEPTH = 10;

    private DeclaredTypes() {
    }

    /** Resolve a type and all of its type arguments, falling back to {@link Object}. */
    public static Type of(ResolvableType type) {
        return of(type, 0);
    }

    /**
     * Resolve the type of a field, parameter or return value, using the type arguments of
     * {@code owner}.
     */
    public static Type of(Type declared, ResolvableType owner) {
        return of(ResolvableType.forType(declared, owner));
    }

    /** Return all interfaces of a class, including their superinterfaces. */
    public static Set<Class<?>> interfaces(Class<?> type) {
        Set<Class<?>> found = new LinkedHashSet<>();
        for (Class<?> part = type; part != null; part = part.getSuperclass()) {
            if (part.isInterface()) {
                found.add(part);
            }
            for (Class<?> api : part.getInterfaces()) {
                found.addAll(interfaces(api));
            }
        }
        return found;
    }

    /** Return the superclasses and interfaces of a class, some of them repeatedly. */
    static Stream<Class<?>> supertypes(Class<?> type) {
        Class<?> parent = type.getSuperclass();
        return Stream.concat((parent != null) ? Stream.concat(Stream.of(parent), supertypes(parent)) : Stream.empty(),
                interfaces(type).stream());
    }

    private static Type of(ResolvableType type, int depth) {
        Class<?> raw = type.resolve(Object.class);
        if (raw.isArray()) {
            Type component = of(type.getComponentType(), depth + 1);
            return (component instanceof Class<?>) ? raw : new GenericArray(component);
        }
        ResolvableType[] generics = type.getGenerics();
        if (generics.length == 0 || generics.length != raw.getTypeParameters().length || depth >= MAX_DEPTH) {
            return raw;
        }
        return ResolvableType
            .forClassWithGenerics(raw,
                    Arrays.stream(generics)
                        .map((generic) -> ResolvableType.forType(of(generic, depth + 1)))
                        .toArray(ResolvableType[]::new))
            .getType();
    }

    /** Spring's own type for an array omits the type arguments of its elements. */
    private record GenericArray(Type getGenericComponentType) implements GenericArrayType {

        @Override
        public String toString() {
            return this.getGenericComponentType.getTypeName() + "[]";
        }

    }

}
