package io.processhub.internal.json;

import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import org.springframework.core.ResolvableType;

/**
 * Caches one value for each generic type. The value is released when the class is
 * unloaded.
 *
 * @param <T> the type of the cached values
 */
public final class PerTypeCache<T> {

    private final Function<ResolvableType, T> loader;

    private final ClassValue<Map<Type, T>> known = new ClassValue<>() {

        @Override
        protected Map<Type, T> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }

    };

    public PerTypeCache(Function<ResolvableType, T> loader) {
        this.loader = loader;
    }

    public T get(ResolvableType type) {
        return this.known.get(type.toClass()).computeIfAbsent(type.getType(), (same) -> this.loader.apply(type));
    }

}
