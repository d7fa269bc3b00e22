package io.processhub.internal;

import java.util.function.Function;

/**
 * A {@link ClassValue} that computes its values with a function.
 *
 * @param <T> the type of the cached values
 */
public final class ClassCache<T> extends ClassValue<T> {

    private final Function<Class<?>, T> loader;

    public ClassCache(Function<Class<?>, T> loader) {
        this.loader = loader;
    }

    @Override
    protected T computeValue(Class<?> type) {
        return this.loader.apply(type);
    }

}
