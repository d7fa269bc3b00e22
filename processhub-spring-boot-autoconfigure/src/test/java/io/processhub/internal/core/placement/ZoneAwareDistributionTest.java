package io.processhub.internal.core.placement;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.distribution.BoundedLoad;
import io.processhub.distribution.LoadBalancer;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.distribution.Guided;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the placement of replicas in zones. */
@Tag("distribution")
@Tag("replicas")
class ZoneAwareDistributionTest {

    private static final String LABEL = ZoneAwareDistribution.LABEL;

    private static final List<ChildSpec> SPECS = IntStream.range(0, 200)
        .mapToObj((i) -> ChildSpec.of("child-" + i, "type", null))
        .toList();

    @Tag("extended")
    @Test
    void everyStrategySettlesWithReplicasInDifferentZones() {
        for (DistributionStrategy strategy : List.of(new ConsistentHashing(), new BoundedLoad(), new LoadBalancer(),
                new Guided(true))) {
            for (String zones : List.of("aab", "aabb", "aaaab", "aabbcc", "aaaabc", "aaabb")) {
                assertSettles(strategy, zones, 2);
                assertSettles(strategy, zones, 3);
            }
        }
    }

    private static void assertSettles(DistributionStrategy strategy, String zones, int copies) {
        List<Member> members = members(LABEL, zones);
        Map<ChildKey, List<Member>> owners = strategy.owners(SPECS, members, copies);
        Map<ChildKey, List<Member>> previous = Map.of();
        for (int round = 0; round < 10; round++) {
            previous = owners;
            owners = new ZoneAwareDistribution(strategy).owners(SPECS, new Context(members, copies, SPECS, previous));
        }
        for (ChildSpec spec : SPECS) {
            List<Member> selected = owners.get(spec.key());
            assertThat(selected).as("%s in %s", strategy, zones)
                .hasSize(copies)
                .doesNotHaveDuplicates()
                .hasSameElementsAs(previous.get(spec.key()));
            assertThat(selected.stream().map(Member::labels).distinct().count())
                .isEqualTo(Math.min(copies, zones.chars().distinct().count()));
        }
    }

    @Test
    void bindingsAndRequiredLabelsTakePrecedence() {
        List<Member> members = members(LABEL, "aab");
        List<ChildSpec> specs = List.of(SPECS.get(0).boundTo(List.of("m0", "m1")),
                SPECS.get(1).requireLabel(LABEL, "a"));
        assertThat(new ZoneAwareDistribution(new Guided(true)).owners(specs, members, 2).values()).hasSize(2)
            .allSatisfy((owners) -> assertThat(owners).hasSameElementsAs(members.subList(0, 2)));
    }

    @Test
    void placementIsUnchangedUnlessAllMembersHaveTheSetting() {
        DistributionStrategy strategy = new ConsistentHashing();
        for (List<Member> members : List.of(members("zone", "aabb"), members(LABEL, "aab-"))) {
            assertThat(new ZoneAwareDistribution(strategy).owners(SPECS, members, 2))
                .isEqualTo(strategy.owners(SPECS, members, 2));
        }
    }

    /** Create a member for each character, which is its zone, or a hyphen for none. */
    private static List<Member> members(String label, String zones) {
        return IntStream.range(0, zones.length())
            .mapToObj((i) -> new Member(new MemberId("m" + i), "", "m" + i, 1,
                    (zones.charAt(i) == '-') ? Map.of() : Map.of(label, zones.substring(i, i + 1)), Member.Status.UP,
                    Member.Application.UNKNOWN, "m" + i))
            .toList();
    }

    private record Context(List<Member> members, int copies, List<ChildSpec> children,
            Map<ChildKey, List<Member>> owners) implements DistributionContext {

        @Override
        public List<MemberId> holders(ChildKey key) {
            return this.owners.get(key).stream().map(Member::id).toList();
        }

        @Override
        public double load(MemberId member) {
            return 0;
        }

    }

}
