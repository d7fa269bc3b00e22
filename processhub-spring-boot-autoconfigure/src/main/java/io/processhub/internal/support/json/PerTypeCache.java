package io.processhub.internal.support.json;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

import io.processhub.internal.ClassCache;

import org.springframework.core.ResolvableType;

/**
 * Caches one value for each generic type. The value is released when the application's
 * classes in that type are unloaded.
 *
 * @param <T> the type of the cached values
 */
public final class PerTypeCache<T> {

    private final Function<ResolvableType, T> loader;

    private final ClassValue<Map<Type, T>> known = new ClassCache<>((_) -> new ConcurrentHashMap<>());

    public PerTypeCache(Function<ResolvableType, T> loader) {
        this.loader = loader;
    }

    public T get(ResolvableType type) {
        return this.known.get(ownerOf(type.toClass(), type.getType()))
            .computeIfAbsent(type.getType(), (same) -> this.loader.apply(type));
    }

    /**
     * Prefer a class that DevTools may unload. An entry for {@code List<Order>} that
     * belonged to {@code List} would retain the class loader of {@code Order}.
     */
    private static Class<?> ownerOf(Class<?> fallback, Type type) {
        return switch (type) {
            case Class<?> plain when plain.getClassLoader() != null
                    && plain.getClassLoader() != PerTypeCache.class.getClassLoader() ->
                plain;
            case ParameterizedType generic -> Stream.of(generic.getActualTypeArguments())
                .<Class<?>>reduce(ownerOf(fallback, generic.getRawType()), PerTypeCache::ownerOf, (_, last) -> last);
            case WildcardType wildcard -> ownerOf(fallback, wildcard.getUpperBounds()[0]);
            default -> fallback;
        };
    }

}
