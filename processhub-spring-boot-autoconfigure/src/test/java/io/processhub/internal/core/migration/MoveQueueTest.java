package io.processhub.internal.core.migration;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.core.registry.RegistryView;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("handover")
class MoveQueueTest {

    private static final Instant NOW = Instant.EPOCH;

    private static final MemberId NEWCOMER = new MemberId("newcomer");

    private final MoveQueue moves = new MoveQueue(RegistryView::bucket);

    private void want(String prefix, int count, MemberId target) {
        IntStream.range(0, count).forEach((i) -> this.moves.enqueue(ChildKey.of(prefix + i), prefix, target, NOW));
    }

    /** Record that the child was transferred to the new member. */
    private void leave(ChildKey key) {
        this.moves.awaitArrival(key, NEWCOMER, NOW.plusSeconds(3));
        this.moves.end(key);
    }

    @Test
    void targetGetsOneChildFirstAndTwoMoreForEachArrival() {
        want("a", 100, NEWCOMER);
        List<ChildKey> first = this.moves.beginSlowly(64, Set.of(), (_, _) -> true);
        assertThat(first).hasSize(1);
        assertThat(this.moves.beginSlowly(64, Set.of(), (_, _) -> true)).isEmpty();
        first.forEach(this::leave);
        assertThat(this.moves.beginSlowly(64, Set.of(), (_, _) -> true)).as("before the child has arrived").isEmpty();
        first.forEach(this.moves::arrived);
        List<ChildKey> second = this.moves.beginSlowly(64, Set.of(), (_, _) -> true);
        assertThat(second).hasSize(3);
        second.forEach(this::leave);
        second.forEach(this.moves::arrived);
        assertThat(this.moves.beginSlowly(64, Set.of(), (_, _) -> true)).hasSize(9);
        assertThat(this.moves.beginSlowly(64, Set.of(), (_, _) -> true)).isEmpty();
    }

    @Test
    void unresponsiveTargetGetsMoreChildrenAfterATimeout() {
        want("a", 100, NEWCOMER);
        this.moves.beginSlowly(64, Set.of(), (_, _) -> true).forEach(this::leave);
        assertThat(this.moves.away(NOW.plusSeconds(2))).isEqualTo(1);
        assertThat(this.moves.beginSlowly(64, Set.of(), (_, _) -> true)).isEmpty();
        assertThat(this.moves.away(NOW.plusSeconds(3))).isZero();
        assertThat(this.moves.beginSlowly(64, Set.of(), (_, _) -> true)).hasSize(3);
    }

    @Test
    void oneMemberDoesNotWaitForAnother() {
        want("a", 10, NEWCOMER);
        want("b", 10, new MemberId("other"));
        assertThat(this.moves.beginSlowly(64, Set.of(), (_, _) -> true)).extracting((key) -> key.value().charAt(0))
            .containsExactlyInAnyOrder('a', 'b');
    }

    @Test
    void neverStartsMoreMovesThanTheStrategyAdmits() {
        want("a", 10, NEWCOMER);
        want("b", 10, new MemberId("other"));
        assertThat(this.moves.beginSlowly(1, Set.of(), (_, _) -> true)).hasSize(1);
        assertThat(this.moves.begin(5, (_, _) -> true)).hasSize(5);
    }

    @Test
    void arrivalsFromAnEarlierRedistributionDoNotCount() {
        want("a", 1, NEWCOMER);
        this.moves.beginSlowly(64, Set.of(), (_, _) -> true).forEach((key) -> {
            leave(key);
            this.moves.arrived(key);
        });
        assertThat(this.moves.beginSlowly(64, Set.of(), (_, _) -> true)).isEmpty();
        want("b", 10, NEWCOMER);
        assertThat(this.moves.beginSlowly(64, Set.of(), (_, _) -> true)).hasSize(1);
    }

    @Test
    void typeWithoutPermitsIsNotSearchedAndHidesNoOther() {
        want("limited", 10_000, NEWCOMER);
        want("free", 2, NEWCOMER);
        List<ChildKey> tested = new ArrayList<>();
        assertThat(this.moves.begin(8, (key, _) -> tested.add(key) && key.value().startsWith("free"))).hasSize(2);
        assertThat(tested).hasSize(10);
    }

    @Test
    void childrenMoveInTheOrderOfTheirBucketsToTheirLatestTargets() {
        MemberId other = new MemberId("other");
        want("a", 50, NEWCOMER);
        want("b", 50, NEWCOMER);
        want("a", 20, other);
        assertThat(this.moves.begin(200, (_, _) -> true).stream().map(RegistryView::bucket).toList()).hasSize(100)
            .isSorted();
        assertThat(this.moves.moving((_, move) -> other.equals(move.target()))).hasSize(20);
        assertThat(this.moves.waiting()).isZero();
    }

}
