package io.processhub.distribution;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.ChildSpec;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.internal.core.distribution.ConsistentHashing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the built-in strategies that select members respect required labels. */
@Tag("distribution")
class RequiredLabelsTest {

    private static final List<Member> MEMBERS = List.of(
            StubDistributionContext.member(1, 1, Map.of("zone", "a", "disk", "ssd")),
            StubDistributionContext.member(2, 1, Map.of("zone", "b")),
            StubDistributionContext.member(3, 1, Map.of("zone", "a")), StubDistributionContext.member(4, 1, Map.of()));

    static Stream<DistributionStrategy> strategies() {
        return Stream.of(new ConsistentHashing(), new BoundedLoad(), new LoadBalancer());
    }

    private static List<ChildSpec> specs(int count, Map<String, String> labels) {
        return StubDistributionContext.specs(count).stream().map((spec) -> {
            ChildSpec required = spec;
            for (Map.Entry<String, String> label : labels.entrySet()) {
                required = required.requireLabel(label.getKey(), label.getValue());
            }
            return required;
        }).toList();
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void childrenGoOnlyToMembersWithTheLabelsTheyRequire(DistributionStrategy strategy) {
        StubDistributionContext context = new StubDistributionContext(MEMBERS, 1).start(strategy,
                specs(1000, Map.of("zone", "a")));
        assertThat(context.share(MEMBERS.get(0))).isPositive();
        assertThat(context.share(MEMBERS.get(2))).isPositive();
        assertThat(context.share(MEMBERS.get(0)) + context.share(MEMBERS.get(2))).isEqualTo(1000);
        StubDistributionContext both = new StubDistributionContext(MEMBERS, 1).start(strategy,
                specs(100, Map.of("zone", "a", "disk", "ssd")));
        assertThat(both.share(MEMBERS.get(0))).isEqualTo(100);
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void startIsRejectedIfNoMemberHasRequiredLabels(DistributionStrategy strategy) {
        StubDistributionContext context = new StubDistributionContext(MEMBERS, 1);
        List<ChildSpec> nowhere = specs(1, Map.of("zone", "c"));
        assertThat(strategy.refusals(nowhere, context).values()).containsExactly("no member has the labels {zone=c}");
        assertThat(strategy.owners(nowhere, context).values()).containsExactly(List.of());
        assertThat(strategy.refusals(specs(1, Map.of("zone", "b")), context)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void boundChildIsRejectedRatherThanRunElsewhere(DistributionStrategy strategy) {
        ChildSpec bound = StubDistributionContext.specs(1).getFirst().boundTo(List.of("127.0.0.1:5701"));
        assertThat(strategy.refusals(List.of(bound), new StubDistributionContext(MEMBERS, 1)).values())
            .containsExactly("the child is bound to [127.0.0.1:5701], which the distribution strategy does not support"
                    + "; use the guided strategy");
    }

}
