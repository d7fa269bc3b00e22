package io.processhub.internal.core.distribution;

import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.distribution.StubDistributionContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("distribution")
class GuidedTest {

    private static final List<Member> MEMBERS = StubDistributionContext.members(4);

    private static final StubDistributionContext ONE_COPY = new StubDistributionContext(MEMBERS, 1);

    private static ChildSpec bound(String id, int... numbers) {
        return ChildSpec.of(id, "worker", null)
            .boundTo(java.util.Arrays.stream(numbers).mapToObj((number) -> "127.0.0.1:" + (5700 + number)).toList());
    }

    private static ChildSpec free(String id) {
        return ChildSpec.of(id, "worker", null);
    }

    private static String refusal(Guided guided, StubDistributionContext context, ChildSpec... specs) {
        return guided.refusals(List.of(specs), context).getOrDefault(specs[0].key(), "none");
    }

    @Test
    void aChildBelongsToTheMembersItIsBoundToAndJoinsMoveNothing() {
        Guided guided = new Guided(false);
        StubDistributionContext context = new StubDistributionContext(MEMBERS, 2);
        context.start(guided, List.of(bound("a", 3, 1), bound("b", 2, 4)));
        assertThat(context.owners()).isEqualTo(Map.of(ChildKey.of("a"), List.of(MEMBERS.get(0), MEMBERS.get(2)),
                ChildKey.of("b"), List.of(MEMBERS.get(1), MEMBERS.get(3))));
        assertThat(context.change(guided, StubDistributionContext.members(9))).isZero();
    }

    @Test
    void childHasNoOwnerWhileItsMemberIsAbsentUnlessFallbackIsEnabled() {
        List<Member> others = MEMBERS.subList(0, 2);
        ChildSpec spec = bound("a", 3);
        assertThat(new Guided(false).owners(List.of(spec), others, 1)).isEqualTo(Map.of(spec.key(), List.of()));
        assertThat(new Guided(true).owners(List.of(spec), others, 1).get(spec.key())).hasSize(1).isSubsetOf(others);
        assertThat(new Guided(true).owners(List.of(spec), MEMBERS, 1))
            .isEqualTo(Map.of(spec.key(), List.of(MEMBERS.get(2))));
    }

    @Test
    void mappingErrorsAreReportedInOrderOfPrecedence() {
        Guided guided = new Guided(false);
        assertThat(refusal(guided, ONE_COPY, free("a"), free("b"))).startsWith("the child is not mapped to any");
        assertThat(refusal(guided, ONE_COPY, free("a"), bound("b", 1)))
            .startsWith("the child is missing from the mapping");
        assertThat(refusal(guided, ONE_COPY, bound("a", 1, 9)))
            .isEqualTo("the child is mapped to [127.0.0.1:5701, 127.0.0.1:5709]"
                    + "; specify exactly one member per replica, 1 in total");
        assertThat(refusal(guided, ONE_COPY, bound("a", 9)))
            .startsWith("the child is mapped to [127.0.0.1:5709], which includes an unavailable member;"
                    + " choose from [127.0.0.1:5701,");
        assertThat(refusal(guided, ONE_COPY, bound("a", 2).requireLabel("zone", "a")))
            .isEqualTo("the child is mapped to [127.0.0.1:5702], which includes a member without the required"
                    + " labels {zone=a}");
        assertThat(guided.refusals(List.of(bound("a", 2)), ONE_COPY)).isEmpty();
    }

}
