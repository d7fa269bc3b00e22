package io.processhub.distribution;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

@Tag("distribution")
class BoundedLoadTest {

    private static final List<ChildSpec> SPECS = StubDistributionContext.specs(20_000);

    @ParameterizedTest
    @ValueSource(ints = { 1, 2, 3, 10, 100 })
    void noMemberOwnsMoreThanATenthAboveTheAverage(int count) {
        StubDistributionContext context = new StubDistributionContext(StubDistributionContext.members(count), 1)
            .start(new BoundedLoad(), SPECS);
        assertThat(context.shares().values())
            .allSatisfy((share) -> assertThat(share.doubleValue()).isLessThanOrEqualTo(1.1 * SPECS.size() / count));
        assertThat(context.owners()).hasSize(SPECS.size()).allSatisfy((key, owners) -> assertThat(owners).hasSize(1));
    }

    @ParameterizedTest
    @CsvSource({ "3, 10", "7, 5", "10, 11", "4, 1" })
    void withFewChildrenTheBoundIsTheNextWholeNumberAboveTheAverage(int count, int children) {
        StubDistributionContext context = new StubDistributionContext(StubDistributionContext.members(count), 1)
            .start(new BoundedLoad(), SPECS.subList(0, children));
        assertThat(Collections.max(context.shares().values()))
            .isLessThanOrEqualTo((long) Math.ceil((double) children / count));
    }

    @ParameterizedTest
    @ValueSource(ints = { 1, 2, 3, 9, 30 })
    @Tag("extended")
    void joinMovesAtMostFairShareAndOnlyToJoiningMember(int before) {
        BoundedLoad strategy = new BoundedLoad();
        StubDistributionContext context = new StubDistributionContext(StubDistributionContext.members(before), 1)
            .start(strategy, SPECS);
        Map<ChildKey, List<Member>> old = context.owners();
        List<Member> joined = StubDistributionContext.members(before + 1);
        long moved = context.change(strategy, joined);
        assertThat(moved).isBetween(1L, (long) (1.15 * SPECS.size() / (before + 1)));
        Map<Member, Long> shares = context.shares();
        assertThat(Collections.max(shares.values()))
            .isLessThanOrEqualTo((long) (1.1 * SPECS.size() / (before + 1)) + 1);
        assertThat(context.owners()).allSatisfy(
                (key, owners) -> assertThat(owners).isIn(old.getOrDefault(key, List.of()), List.of(joined.getLast())));
    }

    @ParameterizedTest
    @ValueSource(ints = { 2, 3, 10, 31 })
    @Tag("extended")
    void aLeaveMovesOnlyTheChildrenOfTheLeaver(int before) {
        BoundedLoad strategy = new BoundedLoad();
        StubDistributionContext context = new StubDistributionContext(StubDistributionContext.members(before), 1)
            .start(strategy, SPECS);
        long held = context.shares().getOrDefault(StubDistributionContext.members(before).getLast(), 0L);
        assertThat(context.change(strategy, StubDistributionContext.members(before - 1))).isEqualTo(held);
        assertThat(Collections.max(context.shares().values()))
            .isLessThanOrEqualTo((long) (1.1 * SPECS.size() / (before - 1)) + 1);
    }

    @Test
    @Tag("extended")
    void laterChildrenFillSpareCapacityAndMoveNoOthers() {
        BoundedLoad strategy = new BoundedLoad();
        StubDistributionContext context = new StubDistributionContext(StubDistributionContext.members(5), 1)
            .start(strategy, SPECS.subList(0, 5000));
        Map<ChildKey, List<Member>> old = context.owners();
        for (int i = 0; i < 50; i++) {
            context.start(strategy, SPECS.subList(5000 + 10 * i, 5010 + 10 * i));
        }
        assertThat(context.owners()).containsAllEntriesOf(old);
        assertThat(Collections.max(context.shares().values())).isLessThanOrEqualTo((long) (1.1 * 5500 / 5));
        assertThat(context.change(strategy, StubDistributionContext.members(5))).isZero();
    }

    @Test
    void weightsDetermineSharesAndBounds() {
        List<Member> members = List.of(StubDistributionContext.member(1, 1, Map.of()),
                StubDistributionContext.member(2, 2, Map.of()), StubDistributionContext.member(3, 1, Map.of()));
        Map<Member, Long> shares = new StubDistributionContext(members, 1).start(new BoundedLoad(), SPECS).shares();
        double quarter = SPECS.size() / 4.0;
        for (Member member : members) {
            assertThat(shares.getOrDefault(member, 0L) / (quarter * member.weight())).isBetween(0.9, 1.1);
        }
    }

    @Test
    @Tag("scaled")
    void ownersDoNotDependOnEarlierCallsOrInputOrder() {
        StubDistributionContext context = new StubDistributionContext(StubDistributionContext.members(7), 2);
        BoundedLoad reused = new BoundedLoad();
        reused.owners(SPECS.subList(0, 100), StubDistributionContext.members(3), 1);
        List<ChildSpec> some = new ArrayList<>(SPECS.subList(0, 5000));
        Map<ChildKey, List<Member>> owners = reused.owners(some, context);
        List<Member> members = new ArrayList<>(StubDistributionContext.members(7));
        Random random = new Random(Seeds.one());
        for (int i = 0; i < 3; i++) {
            Collections.shuffle(some, random);
            Collections.shuffle(members, random);
            assertThat(new BoundedLoad().owners(some, new StubDistributionContext(members, 2))).isEqualTo(owners);
        }
    }

    @Test
    void copiesAreOnDistinctMembersAndBoundedTogether() {
        StubDistributionContext context = new StubDistributionContext(StubDistributionContext.members(10), 3)
            .start(new BoundedLoad(), SPECS);
        assertThat(context.owners().values())
            .allSatisfy((owners) -> assertThat(new HashSet<>(owners)).hasSize(3).hasSameSizeAs(owners));
        assertThat(Collections.max(context.shares().values())).isLessThanOrEqualTo((long) (1.1 * 60_000 / 10));
    }

    @Test
    void everyMemberIsOwnerWhenThereAreFewerMembersThanCopies() {
        StubDistributionContext two = new StubDistributionContext(StubDistributionContext.members(2), 5)
            .start(new BoundedLoad(), SPECS.subList(0, 100));
        assertThat(two.owners().values()).allSatisfy(
                (owners) -> assertThat(owners).containsExactlyInAnyOrderElementsOf(StubDistributionContext.members(2)));
        assertThat(new BoundedLoad().owners(SPECS.subList(0, 3), List.of(), 1).values()).hasSize(3)
            .allSatisfy((owners) -> assertThat(owners).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(doubles = { 0, -0.1, 10.5, Double.NaN })
    void invalidEpsilonIsRejected(double epsilon) {
        assertThatIllegalArgumentException().isThrownBy(() -> new BoundedLoad(256, epsilon))
            .withMessage("epsilon: " + epsilon + " (expected: more than 0, at most 10)");
    }

}
