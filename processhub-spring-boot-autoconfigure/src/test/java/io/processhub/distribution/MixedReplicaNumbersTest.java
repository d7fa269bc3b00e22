package io.processhub.distribution;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.internal.core.placement.ReplicaCounts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the placement of children that have different numbers of replicas. */
@Tag("distribution")
@Tag("replicas")
@Tag("variation")
class MixedReplicaNumbersTest {

    private static final List<ChildSpec> SPECS = StubDistributionContext.specs(300);

    private final StubDistributionContext context = new StubDistributionContext(StubDistributionContext.members(3), 1);

    private final DistributionStrategy boundedLoad = ReplicaCounts.applyTo(new BoundedLoad());

    @Test
    void standbysForSomeChildrenMoveNoOthers() {
        this.context.start(this.boundedLoad, SPECS);
        Map<ChildKey, List<Member>> before = this.context.owners();
        Member fullest = Collections.max(this.context.members(), Comparator.comparingLong(this.context::share));
        List<ChildSpec> premium = SPECS.stream()
            .filter((spec) -> before.get(spec.key()).contains(fullest))
            .limit(50)
            .map((spec) -> spec.replicas(2))
            .toList();
        premium.forEach((spec) -> this.context.start(this.boundedLoad, List.of(spec)));

        assertThat(this.context.change(this.boundedLoad, this.context.members())).as("moves").isZero();
        assertThat(this.context.owners()).allSatisfy((key, owners) -> assertThat(owners).containsAll(before.get(key)));
        assertThat(premium).allSatisfy((spec) -> assertThat(this.context.owners().get(spec.key())).hasSize(2));
    }

    @ParameterizedTest
    @ValueSource(ints = { 4, 8, 16 })
    void boundAppliesToAllReplicasTogether(int members) {
        this.context.change(this.boundedLoad, StubDistributionContext.members(members));
        for (int i = 0; i < 12; i++) {
            this.context.start(this.boundedLoad, List.of(SPECS.get(i).replicas(1 + i % 3)));
        }
        double share = 24.0 / members;
        assertThat(this.context.shares().values()).allMatch((owned) -> owned <= Math.ceil(share));
    }

    @Test
    void ownersThatAStrategyReturnsForOtherChildrenAreIgnored() {
        List<ChildSpec> specs = List.of(SPECS.get(0).replicas(2), SPECS.get(1).replicas(3), SPECS.get(2));
        DistributionStrategy placingAll = (_, members, copies) -> new BoundedLoad().owners(specs, members, copies);
        Map<ChildKey, List<Member>> owners = ReplicaCounts.applyTo(placingAll).owners(specs, this.context);
        assertThat(specs).map((spec) -> owners.get(spec.key()).size()).containsExactly(2, 3, 1);
    }

    @Test
    void customStrategySeesTheChildrenOfEveryNumber() {
        List<ChildSpec> seen = new ArrayList<>();
        DistributionStrategy custom = new DistributionStrategy() {

            @Override
            public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
                return Map.of();
            }

            @Override
            public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
                seen.addAll(context.children());
                return Map.of();
            }

        };
        this.context.start(this.boundedLoad, SPECS.subList(1, 4));
        ReplicaCounts.applyTo(custom).owners(List.of(SPECS.getFirst().replicas(2)), this.context);
        assertThat(seen).isEqualTo(SPECS.subList(1, 4));
    }

}
