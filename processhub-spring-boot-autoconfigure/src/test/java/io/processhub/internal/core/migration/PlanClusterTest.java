package io.processhub.internal.core.migration;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.Change;
import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Plan;
import io.processhub.RestartPolicy;
import io.processhub.distribution.LoadBalancer;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/** Tests that a plan predicts what happens to 1,000 children on real members. */
@Tag("distribution")
@Tag("handover")
class PlanClusterTest {

    private static final int CHILDREN = 1000;

    @AutoClose
    private final TestHubs hubs = new TestHubs();

    @Tag("extended")
    @Test
    void planPredictsMovesOfJoinDrainAndCrash() throws Exception {
        TestMember first = this.hubs.join();
        TestMember second = this.hubs.join();
        TestMember third = this.hubs.join();
        first.startAll("c", "idle", CHILDREN);
        Map<ChildKey, MemberId> start = this.hubs.awaitRunning(CHILDREN);

        HazelcastInstance instance = this.hubs.startHazelcast();
        String address = new HazelcastCluster(instance, "test").address();
        Plan join = second.template.plan(Change.join(address));
        TestMember newcomer = this.hubs.join(instance, new TestChildTypes());
        Map<ChildKey, MemberId> joined = awaitChange(this.hubs, start, join.moves().size());
        assertThat(names(moved(start, joined))).isEqualTo(names(join)).hasSizeGreaterThan(100);
        assertThat(moved(start, joined).values()).containsOnly(newcomer.id());

        Plan drain = first.template.plan(Change.leave(third.id()));
        this.hubs.leave(third);
        Map<ChildKey, MemberId> drained = awaitChange(this.hubs, joined, drain.moves().size());
        assertThat(moved(joined, drained)).isEqualTo(targets(drain)).hasSizeGreaterThan(100);

        Plan crash = first.template.plan(Change.leave(second.id()));
        this.hubs.kill(second);
        Map<ChildKey, MemberId> taken = awaitChange(this.hubs, drained, crash.moves().size());
        assertThat(moved(drained, taken)).isEqualTo(targets(crash)).hasSizeGreaterThan(100);
    }

    @Test
    void planPredictsMovesOfWeightChange() throws Exception {
        TestMember first = this.hubs.join();
        TestMember second = this.hubs.join();
        first.startAll("c", "idle", CHILDREN);
        Map<ChildKey, MemberId> start = this.hubs.awaitRunning(CHILDREN);
        Plan heavier = first.template.plan(Change.weight(second.id(), 3));
        assertThat(heavier.children()).isEqualTo(CHILDREN);
        assertThat(heavier.gains()).containsExactly(Map.entry(second.id(), heavier.moves().size()));
        assertThat(heavier.losses()).containsExactly(Map.entry(first.id(), heavier.moves().size()));
        assertThat(first.workers.running().size() - heavier.moves().size()).isBetween(100, 400);
        assertThat(this.hubs.running()).as("planning moves nothing").isEqualTo(start);
        second.template.changeWeight(3);
        Map<ChildKey, MemberId> after = awaitChange(this.hubs, start, heavier.moves().size());
        assertThat(moved(start, after)).isEqualTo(targets(heavier)).hasSizeGreaterThan(100);

        Plan lighter = first.template.plan(Change.weight(second.id(), 1));
        second.template.changeWeight(1);
        assertThat(moved(after, awaitChange(this.hubs, after, lighter.moves().size()))).isEqualTo(targets(lighter));
        assertThat(this.hubs.running()).isEqualTo(start);
        assertThatIllegalArgumentException().isThrownBy(() -> second.template.changeWeight(0))
            .withMessage("weight: 0.0 (expected: more than 0, at most 1000)");
    }

    @Test
    void planTakesCurrentHoldersIntoAccount() throws Exception {
        try (TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, new LoadBalancer())) {
            TestMember first = hubs.join();
            TestMember second = hubs.join();
            first.startAll("c", "idle", CHILDREN);
            hubs.awaitRunning(CHILDREN);
            int held = second.workers.running().size();

            assertThat(first.template.plan(Change.join("127.0.0.1:1")).moves())
                .as("running children stay on their members")
                .isEmpty();
            assertThat(first.template.plan(Change.leave(second.id())).moves()).hasSize(held)
                .hasSizeGreaterThan(50)
                .allSatisfy((move) -> assertThat(move)
                    .isEqualTo(new Plan.Move(move.key(), List.of(second.id()), List.of(first.id()))));
        }
    }

    @Test
    void planLeavesChildrenOnCordonedMemberAndAssignsItNoMore() throws Exception {
        TestMember first = this.hubs.join();
        TestMember cordoned = this.hubs.join();
        first.startAll("c", "idle", CHILDREN);
        this.hubs.awaitRunning(CHILDREN);
        int held = first.workers.running().size();
        cordoned.template.cordon();
        await().until(() -> first.template.members().stream().filter(Member::isUp).count() == 1);
        assertThat(first.template.plan(Change.weight(first.id(), 3)).moves()).isEmpty();
        assertThat(first.template.plan(Change.leave(first.id())).moves()).hasSize(held)
            .allSatisfy((move) -> assertThat(move.to()).isEmpty());
    }

    @Test
    void planHasNoTargetWhenLastMemberLeaves() throws Exception {
        TestMember alone = this.hubs.join();
        alone.start("only", "idle");
        Plan leave = alone.template.plan(Change.leave(alone.id()));
        assertThat(leave.moves()).containsExactly(new Plan.Move(ChildKey.of("only"), List.of(alone.id()), List.of()));
        assertThat(leave.gains()).isEmpty();
    }

    @Test
    void invalidChangeIsRejected() throws Exception {
        TestMember alone = this.hubs.join();
        assertThatIllegalArgumentException().isThrownBy(() -> alone.template.plan(Change.leave(new MemberId("other"))))
            .withMessage("leave: other (expected: one of [" + alone.id() + "])");
        assertThatIllegalArgumentException()
            .isThrownBy(() -> alone.template.plan(Change.join(alone.hub.localMember().name())))
            .withMessageEndingWith("is already the address of a member; specify an unused address");
        assertThatIllegalArgumentException().isThrownBy(() -> Change.weight(alone.id(), 0))
            .withMessage("weight: 0.0 (expected: more than 0, at most 1000)");
    }

    /** Wait until the given number of children have moved and all are running again. */
    private static Map<ChildKey, MemberId> awaitChange(TestHubs hubs, Map<ChildKey, MemberId> before, int moves) {
        await().until(() -> moved(before, hubs.running()).size() >= moves && hubs.running().size() == CHILDREN);
        return hubs.awaitRunning(CHILDREN);
    }

    private static Map<ChildKey, MemberId> moved(Map<ChildKey, MemberId> before, Map<ChildKey, MemberId> after) {
        Map<ChildKey, MemberId> moved = new HashMap<>(after);
        moved.entrySet().removeIf((entry) -> entry.getValue().equals(before.get(entry.getKey())));
        return moved;
    }

    private static Map<ChildKey, MemberId> targets(Plan plan) {
        Map<ChildKey, MemberId> targets = new HashMap<>();
        plan.moves().forEach((move) -> targets.put(move.key(), move.to().getFirst()));
        return targets;
    }

    /** Return the targets as addresses, because a planned member has no boot ID yet. */
    private static Map<ChildKey, String> names(Plan plan) {
        return names(targets(plan));
    }

    private static Map<ChildKey, String> names(Map<ChildKey, MemberId> targets) {
        Map<ChildKey, String> names = new HashMap<>();
        targets.forEach((key, member) -> names.put(key, member.address()));
        return names;
    }

}
