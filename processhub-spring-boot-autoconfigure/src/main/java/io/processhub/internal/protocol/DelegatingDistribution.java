package io.processhub.internal.protocol;

import java.util.List;
import java.util.Map;

import io.processhub.DistributionStrategy;
import io.processhub.LoadSampling;
import io.processhub.Member;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/** A strategy that adjusts which owners another strategy selects. */
interface DelegatingDistribution extends DistributionStrategy {

    /** Return the delegate. */
    DistributionStrategy strategy();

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
