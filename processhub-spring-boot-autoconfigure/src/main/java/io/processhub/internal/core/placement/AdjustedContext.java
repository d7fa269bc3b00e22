package io.processhub.internal.core.placement;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.distribution.CachingContext;
import io.processhub.internal.core.distribution.ReplicaNumbers;

/**
 * A {@link DistributionContext} with other members, another number of replicas or fewer
 * children than its delegate.
 *
 * @param ranking whether it gives every child a replica on each member, so that its
 * results must be cached separately
 */
record AdjustedContext(DistributionContext context, List<Member> members, int copies, ToIntFunction<ChildSpec> numbers,
        Predicate<ChildSpec> included, boolean ranking) implements ReplicaNumbers, CachingContext {

    @Override
    public Object cached(Object key, Supplier<Object> computation) {
        return CachingContext.cachedIn(this.context, List.of(key, this.ranking), computation);
    }

    @Override
    public List<MemberId> holders(ChildKey key) {
        return this.context.holders(key);
    }

    @Override
    public Collection<ChildSpec> children() {
        return this.context.children().stream().filter(this.included).toList();
    }

    @Override
    public double load(MemberId member) {
        return this.context.load(member);
    }

}
