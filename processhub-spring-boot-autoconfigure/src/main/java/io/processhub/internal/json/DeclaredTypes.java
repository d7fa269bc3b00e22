package io.processhub.internal.json;

import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;

import org.springframework.core.ResolvableType;

/**
 * Types as a class means them: the {@code A} of an interface is what the class, or one
 * that it extends, puts in its place.
 */
public final class DeclaredTypes {

    /** A type may be declared by itself, as that of enums is. */
    private static final int DEEPEST = 10;

    private DeclaredTypes() {
    }

    /** What a type stands for, with all that it is made of; {@link Object} if unknown. */
    public static Type of(ResolvableType type) {
        return of(type, 0);
    }

    /** The same for what a member of a class or interface declares. */
    public static Type of(Type declared, ResolvableType owner) {
        return of(ResolvableType.forType(declared, owner));
    }

    /** All interfaces of a class, also those that others of them extend. */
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

    private static Type of(ResolvableType type, int depth) {
        Class<?> raw = type.resolve(Object.class);
        if (raw.isArray()) {
            Type component = of(type.getComponentType(), depth + 1);
            return (component instanceof Class<?>) ? raw
                    : ResolvableType.forArrayComponent(ResolvableType.forType(component)).getType();
        }
        ResolvableType[] generics = type.getGenerics();
        if (generics.length == 0 || generics.length != raw.getTypeParameters().length || depth >= DEEPEST) {
            return raw;
        }
        return ResolvableType
            .forClassWithGenerics(raw,
                    Arrays.stream(generics)
                        .map((generic) -> ResolvableType.forType(of(generic, depth + 1)))
                        .toArray(ResolvableType[]::new))
            .getType();
    }

}
