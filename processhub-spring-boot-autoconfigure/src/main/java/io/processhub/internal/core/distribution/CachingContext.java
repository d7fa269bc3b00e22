package io.processhub.internal.core.distribution;

import java.util.function.Supplier;

import io.processhub.DistributionContext;

/** A context in which a strategy can reuse what it has computed from all children. */
public interface CachingContext extends DistributionContext {

    /**
     * Return a value that has been computed for an equal key, unless that was too long
     * ago or too many children have changed since. Otherwise, compute it.
     */
    Object cached(Object key, Supplier<Object> computation);

    static Object cachedIn(DistributionContext context, Object key, Supplier<Object> computation) {
        return (context instanceof CachingContext cache) ? cache.cached(key, computation) : computation.get();
    }

}
