package io.processhub.internal.core.placement;

import java.util.Collection;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.LoadSampling;
import io.processhub.Member;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/** A strategy that delegates each method that it does not override to another one. */
public interface DelegatingDistribution extends DistributionStrategy {

    /** Return the delegate. */
    DistributionStrategy strategy();

    @Override
    default Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        return strategy().owners(specs, members, copies);
    }

    @Override
    default Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        return strategy().owners(specs, context);
    }

    @Override
    default Map<ChildKey, String> refusals(Collection<ChildSpec> specs, DistributionContext context) {
        return strategy().refusals(specs, context);
    }

    @Override
    default Map<MemberId, Double> shares(List<Member> members) {
        return strategy().shares(members);
    }

    @Override
    default boolean trustsCaller() {
        return strategy().trustsCaller();
    }

    @Override
    default @Nullable LoadSampling loadSampling() {
        return strategy().loadSampling();
    }

}
