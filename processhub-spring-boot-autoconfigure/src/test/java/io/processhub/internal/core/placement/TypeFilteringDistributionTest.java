package io.processhub.internal.core.placement;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.MemberId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a custom distribution strategy sees only the members that have the child's
 * type.
 */
@Tag("distribution")
class TypeFilteringDistributionTest {

    private static final Member OLD = member("old", Set.of("feed"));

    private static final Member NEW = member("new", Set.of("feed", "report"));

    private static final ChildSpec FEED = ChildSpec.of("f", "feed", null);

    private static final ChildSpec REPORT = ChildSpec.of("r", "report", null);

    private static final ChildSpec UNKNOWN = ChildSpec.of("u", "unknown", null);

    /** Assigns every child to the first members, and fails if there are none. */
    private final DistributionStrategy strategy = new TypeFilteringDistribution(
            (Collection<ChildSpec> specs, List<Member> members, int copies) -> specs.stream()
                .collect(Collectors.toMap(ChildSpec::key,
                        (spec) -> members.subList(0, Math.clamp(copies, 1, members.size())))));

    private static Member member(String name, Set<String> types) {
        return new Member(new MemberId(name), name, name)
            .withApplication(new Member.Application("shop", "", types, Set.of(), "", 0));
    }

    private record Two(List<Member> members) implements DistributionContext {

        @Override
        public int copies() {
            return 1;
        }

        @Override
        public List<MemberId> holders(ChildKey key) {
            return List.of();
        }

        @Override
        public Collection<ChildSpec> children() {
            return List.of(FEED, REPORT, UNKNOWN);
        }

        @Override
        public double load(MemberId member) {
            return 0;
        }

    }

    @Test
    void eachChildGoesToAMemberThatHasItsType() {
        assertThat(this.strategy.owners(List.of(FEED, REPORT, UNKNOWN), new Two(List.of(OLD, NEW))))
            .isEqualTo(Map.of(FEED.key(), List.of(OLD), REPORT.key(), List.of(NEW), UNKNOWN.key(), List.of()));
        assertThat(this.strategy.owners(List.of(FEED, REPORT), List.of(OLD, NEW), 2))
            .isEqualTo(Map.of(FEED.key(), List.of(OLD, NEW), REPORT.key(), List.of(NEW)));
    }

    @Test
    void childIsRejectedIfNoMemberHasItsType() {
        assertThat(this.strategy.refusals(List.of(FEED, REPORT, UNKNOWN), new Two(List.of(OLD, NEW))))
            .isEqualTo(Map.of(UNKNOWN.key(), "no member that accepts children has its type 'unknown'"));
    }

    @Test
    void memberThatReportsNoTypesIsAssumedToHaveAll() {
        Member silent = new Member(new MemberId("silent"), "silent", "silent");
        assertThat(this.strategy.owners(List.of(UNKNOWN), new Two(List.of(OLD, silent))))
            .isEqualTo(Map.of(UNKNOWN.key(), List.of(silent)));
    }

}
