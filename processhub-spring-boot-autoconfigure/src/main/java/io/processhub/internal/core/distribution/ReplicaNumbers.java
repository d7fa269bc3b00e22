package io.processhub.internal.core.distribution;

import java.util.function.ToIntFunction;

import io.processhub.ChildSpec;
import io.processhub.DistributionContext;

/** A context whose children can have different numbers of replicas. */
public interface ReplicaNumbers extends DistributionContext {

    /** Return a function that returns the number of replicas of any child. */
    ToIntFunction<ChildSpec> numbers();

    static ToIntFunction<ChildSpec> in(DistributionContext context) {
        return (context instanceof ReplicaNumbers known) ? known.numbers() : (_) -> context.copies();
    }

}
