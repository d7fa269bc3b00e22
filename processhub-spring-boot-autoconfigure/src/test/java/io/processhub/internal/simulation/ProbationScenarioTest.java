package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSource;
import io.processhub.Claim;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.internal.core.status.SourceStatus;
import io.processhub.internal.simulation.SimUpstream.Behavior;
import io.processhub.restart.ExitReason;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks which releases become ready. */
@Tag("supervision")
@Tag("upgrades")
@Tag("extended")
class ProbationScenarioTest {

    private final Simulation simulation = new Simulation(Seeds.one(), null,
            new LoneVoterArbiter(Duration.ofSeconds(30), Duration.ofSeconds(10)));

    ProbationScenarioTest() {
        this.simulation.useChildTable();
        this.simulation.setup().setClocks(Duration.ofMillis(1));
        this.simulation.setup().calmChildren();
        this.simulation.setup().allowReplicas(2);
        this.simulation.network().calm();
    }

    @ParameterizedTest
    @CsvSource({ "2, 30, 1", "2, 30, 2", "2, 1, 1", "3, 3, 1", "3, 1, 2" })
    void successorsThatJoinTogetherAllBecomeReady(int count, int children, int replicas) {
        startRelease(3, children, replicas);
        this.simulation.upstream().takeConnections();

        List<SimNode> successors = join("2", count);
        run(20 * count + 10);
        assertThat(successors).allMatch(SimNode::isProven);
        assertThat(this.simulation.upstream().takeConnections()).hasSizeBetween(1, 3 * count);
    }

    @ParameterizedTest
    @ValueSource(ints = { 1, 5 })
    void permanentChildThatReturnsHasWorkedUnlessItReturnsAtOnce(int seconds) {
        startRelease(3, 30, 1);
        SimNode successor = join("2", 1).getFirst();

        for (int i = 0; i < 40 / seconds; i++) {
            run(seconds);
            List.copyOf(successor.active().keySet())
                .forEach(
                        (key) -> successor.children().exit(successor.children().find(key), new ExitReason.Completed()));
        }

        assertThat(successor.isProven()).isEqualTo(seconds > 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void childThatEndsDirectlyAfterAHeartbeatHasWorkedUnlessItFails(boolean fails) {
        this.simulation.setup().useHeartbeats();
        startRelease(3, 30, 2);
        SimNode successor = join("2", 1).getFirst();

        for (int i = 0; i < 50; i++) {
            // Each child sends a heartbeat at least every 400 ms.
            Set<ChildKey> started = Set.copyOf(successor.active().keySet());
            this.simulation.run(Duration.ofMillis(500));
            List.copyOf(successor.active().keySet())
                .stream()
                .filter(started::contains)
                .forEach((key) -> successor.children()
                    .exit(successor.children().find(key),
                            fails ? new ExitReason.Failed("second item") : new ExitReason.Completed()));
        }

        assertThat(successor.isProven()).isEqualTo(!fails);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "true, 60, true", "true, 60, false", "false, 300, true", "false, 300, false" })
    void childrenThatReconnectRegularlyDecideWhetherASuccessorIsReady(boolean heartbeats, int seconds, boolean broken) {
        List<SimNode> old = startReconnecting(heartbeats, seconds, 1);
        this.simulation.upstream().refuse(old, (node) -> broken && !old.contains(node));

        SimNode successor = join("2", 1).getFirst();
        run(25);

        assertThat(successor.isProven()).isEqualTo(!broken);
    }

    @Test
    void outageOfChildrenThatReconnectRegularlyDoesNotHaltTheRollout() {
        List<SimNode> old = startReconnecting(true, 60, 1);
        this.simulation.upstream().refuse(old, (_) -> true);
        run(30);

        SimNode successor = join("2", 1).getFirst();
        run(6);
        assertThat(successor.isProven()).isTrue();
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "true, 60", "false, 300" })
    void newMemberReceivesTheRolesOfChildrenThatReconnectRegularly(boolean heartbeats, int seconds) {
        startReconnecting(heartbeats, seconds, 2);

        SimNode next = this.simulation.join();
        run(seconds - 10);

        assertThat(next.active()).hasSizeGreaterThanOrEqualTo(10);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "2, 1", "2, 2", "'', 1", "'', 2" })
    void haltedMemberKeepsNoChildWhileChildrenAreAddedAndAMemberIsLost(String version, int replicas) {
        startRelease(version.isEmpty() ? "" : "1", 3, 30, replicas);
        SimNode lost = this.simulation.alive().getFirst();
        SimNode broken = joinBroken(version, Behavior.THROWS);
        run(20);
        start(30, 42, replicas);
        run(10);
        this.simulation.crash(lost);
        run(15);
        join(version.isEmpty() ? "" : "1", 1);

        assertThat(downSeconds(300, 42, broken)).isLessThanOrEqualTo(45);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "THROWS, 1, 1", "THROWS, 1, 2", "THROWS_AFTER_THREE_SECONDS, 1, 1",
            "THROWS_AFTER_THREE_SECONDS, 30, 1", "HANGS, 1, 1", "HANGS, 30, 2" })
    void childrenReturnFromABrokenMemberWithoutAFailure(Behavior defect, int children, int replicas) {
        this.simulation.setup().useHeartbeats();
        this.simulation.setup()
            .useRestartPolicy(new RestartPolicy(RestartPolicy.Mode.PERMANENT, 0, Duration.ofHours(1),
                    RestartPolicy.Backoff.DEFAULT));
        startRelease(3, children, replicas);
        SimNode broken = joinBroken("2", defect);

        assertThat(downSeconds(300, children, broken)).isLessThan(30);
        assertThat(this.simulation.sides().first().map().rows()).flatMap(ChildRecord::claims)
            .allMatch((claim) -> claim.condition() == Claim.Condition.HEALTHY);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "THROWS, 1, 1", "THROWS, 12, 2", "THROWS_AFTER_THREE_SECONDS, 1, 2",
            "THROWS_AFTER_THREE_SECONDS, 12, 1" })
    void childrenWorkForMostOfAHalt(Behavior defect, int children, int replicas) {
        this.simulation.setup().useHeartbeats();
        this.simulation.setup().useRestartPolicy(RestartPolicy.DEFAULT);
        startRelease(3, children, replicas);
        SimNode broken = joinBroken("2", defect);

        assertThat(downSeconds(300, children, broken)).isLessThanOrEqualTo(45);
        assertThat(this.simulation.sides().first().map().rows()).flatMap(ChildRecord::claims)
            .allMatch((claim) -> claim.condition() == Claim.Condition.HEALTHY);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void constructorThatHangsHaltsTheRelease(boolean hotSwap) {
        if (hotSwap) {
            this.simulation.setup().useMigration(new HotSwap(true));
        }
        startRelease(2, 6, 1);
        SimNode broken = joinBroken("2", Behavior.HANGS_IN_CONSTRUCTOR);

        downSeconds(70, 6, broken);

        assertThat(broken.objection()).contains("has failed its trial");
        assertThat(broken.running()).isEmpty();
    }

    @Test
    void memberThatHasFailedDoesNotShareTheResultOfAnother() {
        startRelease("", 1, 9, 1);
        SimNode broken = joinBroken("", Behavior.THROWS);
        SimNode healthy = join("", 1).getFirst();

        downSeconds(30, 9, broken);

        assertThat(healthy.isProven()).isTrue();
    }

    @Test
    void everyMemberKnowsWhyAnotherIsUnready() {
        startRelease(2, 9, 1);
        SimNode old = this.simulation.alive().getFirst();
        SimNode broken = joinBroken("2", Behavior.THROWS);
        SimNode cordoned = join("3", 1).getFirst();
        run(3);
        assertThat(old.probationOf(cordoned))
            .matches((status) -> !status.halted() && status.reason().contains("is trying"));

        cordoned.cordon(true);
        run(12);

        assertThat(old.probationOf(cordoned))
            .matches((status) -> status.halted() && status.reason().contains("cordoned"));
        assertThat(old.probationOf(broken)).matches((status) -> status.halted() && "refused".equals(status.error()));
        assertThat(broken.probationOf(old)).isNull();
    }

    @Tag("long")
    @Test
    void memberThatFailsForOneTrialChildNeverPassesWithOthers() {
        startRelease(3, 30, 1);
        List<ChildKey> first = new ArrayList<>();
        SimNode broken = join("2", 1).getFirst();
        this.simulation.upstream().behave((node, key) -> {
            if (node.equals(broken)) {
                first.add(key);
            }
            return (node.equals(broken) && key.equals(first.getFirst())) ? Behavior.THROWS : Behavior.WORKS;
        });

        downSeconds(900, 30, broken);

        assertThat(Set.copyOf(first)).as("tried children").hasSize(3);
    }

    @Test
    void memberPassesAfterATransientFailureOrIfTheChildFailsEverywhere() {
        startRelease(3, 30, 1);
        SimNode successor = join("2", 1).getFirst();
        run(5);
        List<ChildKey> loans = List.copyOf(successor.active().keySet());
        this.simulation.upstream().behave((_, key) -> key.equals(loans.getFirst()) ? Behavior.THROWS : Behavior.WORKS);
        loans.forEach(successor.children()::fail);

        run(30);

        assertThat(successor.objection()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void rolloutDirectlyAfterTheStartOfTheChildrenIsChecked(boolean heartbeats) {
        if (heartbeats) {
            this.simulation.setup().useHeartbeats();
        }
        this.simulation.setup().deploy("1");
        this.simulation.formCluster(3);
        start(0, 30, 1);

        downSeconds(60, 30, joinBroken("2", Behavior.THROWS));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "1, 1", "3, 2", "3, 300" })
    void fixBecomesReadyAlthoughTheOldChildrenDoNotStop(int members, int children) {
        startRelease(members, children, 1);
        List<SimNode> old = List.copyOf(this.simulation.alive());
        this.simulation.upstream().behave((node, _) -> old.contains(node) ? Behavior.IGNORES_STOP : Behavior.WORKS);
        SimNode fix = join("2", 1).getFirst();

        run(50);

        assertThat(fix.objection()).isNull();
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "CANNOT_EXPORT, 1", "CANNOT_EXPORT, 30", "DEFERS_MOVES, 1", "DEFERS_MOVES, 30" })
    void fixBecomesReadyAlthoughTheOldChildrenCannotHandOver(Behavior behavior, int children) {
        this.simulation.setup().useMigration(new ColdSwap(5, true, Duration.ofMinutes(10)));
        startRelease(3, children, 1);
        List<SimNode> old = List.copyOf(this.simulation.alive());
        this.simulation.upstream().behave((node, _) -> old.contains(node) ? behavior : Behavior.WORKS);
        SimNode fix = join("2", 1).getFirst();

        run(140);

        assertThat(fix.objection()).isNull();
        assertThat(fix.active()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = { 1, 30 })
    void childrenThatAreSlowToStopAreStillTried(int children) {
        startRelease(3, children, 1);
        SimNode broken = join("2", 1).getFirst();
        this.simulation.upstream().behave((node, _) -> node.equals(broken) ? Behavior.THROWS : Behavior.STOPS_SLOWLY);

        downSeconds(60, children, broken);

        assertThat(broken.objection()).contains("has failed its trial");
    }

    @Tag("long")
    @Test
    void brokenMemberStrandsOnlyTheChildrenOfOneTrial() {
        this.simulation.setup().useHeartbeats();
        startRelease(3, 30, 1);
        SimNode broken = joinBroken("2", Behavior.HANGS_AND_IGNORES_STOP);

        downSeconds(300, 30, broken);

        assertThat(broken.running()).hasSize(3);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "3, 25", "29, 25", "30, 65" })
    void idleChildrenDelayAHealthyReleaseOnlyIfAllAreIdle(int idle, int seconds) {
        this.simulation.setup().useHeartbeats();
        this.simulation.upstream()
            .behave((_, key) -> (Integer.parseInt(key.value().substring(1)) < idle) ? Behavior.IDLE : Behavior.WORKS);
        startRelease(3, 30, 1);
        SimNode successor = join("2", 1).getFirst();

        run(seconds);

        assertThat(successor.objection()).isNull();
    }

    @Test
    void secondBrokenReleaseDoesNotSkipTheChildThatTheFirstHasBorrowed() {
        this.simulation.setup().useHeartbeats();
        startRelease(3, 1, 1);
        List<SimNode> old = List.copyOf(this.simulation.alive());
        this.simulation.upstream().behave((node, _) -> old.contains(node) ? Behavior.WORKS : Behavior.HANGS);
        SimNode first = join("2", 1).getFirst();
        run(5);
        assertThat(first.active()).hasSize(1);

        downSeconds(300, 1, join("3", 1).getFirst());

        assertThat(first.isProven()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({ "THROWS, 1", "THROWS, 30", "HANGS, 1", "HANGS, 30" })
    void outageThatBeginsAtTheJoinDoesNotHaltTheRollout(Behavior outage, int children) {
        this.simulation.setup().useHeartbeats();
        startRelease(3, children, 1);
        SimNode successor = join("2", 1).getFirst();
        this.simulation.upstream().behave((_, _) -> outage);
        disconnect();

        run(45);

        assertThat(successor.objection()).isNull();
    }

    @Tag("long")
    @Test
    void outageDoesNotExcuseAMemberThatHasFailedTwoTrials() {
        startRelease(1, 9, 1);
        SimNode old = this.simulation.alive().getFirst();
        SimNode broken = joinBroken("2", Behavior.THROWS);
        run(150);

        this.simulation.upstream().refuse(List.of(old), (_) -> true);

        downSeconds(60, 9, broken);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void haltedMemberBecomesReadyOnceNoProvenMemberIsLeft(boolean cordoned) {
        this.simulation.setup().useSource("sites");
        startRelease(1, 9, 1);
        SimNode old = this.simulation.alive().getFirst();
        SimNode broken = joinBroken("2", Behavior.THROWS);
        downSeconds(15, 9, broken);
        broken.cordon(cordoned);

        this.simulation.crash(old);
        run(15);

        assertThat(broken.objection()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void loansReturnFromAMemberThatIsCordonedOrWhileMovesArePaused(boolean cordoned) {
        startRelease(3, 30, 1);
        SimNode broken = joinBroken("2", Behavior.THROWS_AFTER_THREE_SECONDS);
        for (int i = 0; i < 150 && (i < 25 || broken.active().isEmpty()); i++) {
            run(1);
        }
        assertThat(broken.active()).isNotEmpty();

        broken.signal(cordoned ? new CoordinatorInput.Cordon(true) : new CoordinatorInput.PauseMoves(true));

        assertThat(downSeconds(60, 30, broken)).isLessThan(5);
    }

    @Test
    void failingChildIsNotRelocatedToAnUnprovenMember() {
        this.simulation.setup()
            .useRestartPolicy(new RestartPolicy(RestartPolicy.Mode.PERMANENT, 0, Duration.ofHours(1),
                    RestartPolicy.Backoff.DEFAULT, RestartPolicy.Escalation.RELOCATE));
        startRelease(1, 30, 1);
        SimNode old = this.simulation.alive().getFirst();
        joinBroken("2", Behavior.THROWS);
        run(25);

        ChildKey key = old.active().keySet().iterator().next();
        old.children().fail(key);
        run(5);

        assertThat(old.view().get(key).claims()).map(Claim::member).containsExactly(old.id());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # returned here, or -1 | failed polls there | omitted there | ready
            30                     | 0                  | 0             | true
            15                     | 0                  | 0             | true
            14                     | 0                  | 0             | false
            0                      | 0                  | 30            | true
            0                      | 1                  | 0             | false
            -1                     | 0                  | 0             | false
            -1                     | 1                  | 0             | true
            """)
    void sourceIsComparedWithThatOfTheProvenMembers(int returned, int failedPolls, int missing, boolean ready) {
        this.simulation.setup().useSource("sites");
        this.simulation.setup().deploy("1");
        this.simulation.formCluster(2);
        SimNode poller = this.simulation.alive().getFirst();
        List<ChildKey> keys = IntStream.range(0, 30).mapToObj((i) -> ChildKey.of("k" + i)).toList();
        this.simulation.client()
            .start(poller,
                    keys.stream().map((key) -> Simulation.spec(key).metadata(ChildSource.METADATA, "sites")).toList());
        run(15);
        SimNode successor = join("2", 1).getFirst();
        run(20);
        assertThat(successor.objection()).contains("is polling source");

        poller.signal(new CoordinatorInput.SourceChanged("sites",
                new SourceStatus(null, failedPolls, 30 - missing, missing, 0, Duration.ZERO, 0, List.of())));
        successor.signal(new CoordinatorInput.SourceTried("sites", Set.copyOf(keys.subList(0, Math.max(0, returned))),
                (returned < 0) ? "No such column" : null, 0.5));
        run(3);

        assertThat(successor.isProven()).isEqualTo(ready);
    }

    /** The running hub would pause all children of so small a source at once. */
    @Test
    void smallSourceMayOmitAllOfItsChildren() {
        this.simulation.setup().useSource("sites");
        this.simulation.formCluster(1);
        this.simulation.client()
            .start(this.simulation.alive().getFirst(),
                    IntStream.range(0, 10)
                        .mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i)).metadata(ChildSource.METADATA, "sites"))
                        .toList());
        run(15);
        SimNode successor = join("2", 1).getFirst();

        successor.signal(new CoordinatorInput.SourceTried("sites", Set.of(), null, 0.5));
        run(15);

        assertThat(successor.objection()).isNull();
    }

    @Test
    void childrenThatLiveOnlyForSecondsDoNotHaltAHealthyRelease() {
        startRelease(3, 0, 1);
        start(0, 3, 1);
        SimNode old = this.simulation.alive().getFirst();
        SimNode successor = join("2", 1).getFirst();

        for (int from = 3; from < 45; from += 3) {
            start(from, from + 3, 1);
            this.simulation.client()
                .stop(old, IntStream.range(from - 3, from).mapToObj((i) -> ChildKey.of("k" + i)).toList());
            run(5);
        }

        assertThat(successor.objection()).isNull();
    }

    @Test
    void manualMoveEndsALoanWithoutAFailure() {
        startRelease(3, 30, 1);
        SimNode old = this.simulation.alive().getFirst();
        SimNode successor = join("2", 1).getFirst();
        run(5);
        ChildKey key = successor.active().keySet().iterator().next();

        old.signal(new CoordinatorInput.Move(1, key, old.id()));
        run(2);

        assertThat(old.active()).containsKey(key);
        run(8);
        assertThat(successor.objection()).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = { 0, 2 })
    void childrenThatHaveBecomeIdleDoNotDelayAHealthyRelease(int offerDelaySeconds) {
        ChildKey working = ChildKey.of("k7");
        this.simulation.setup().useHeartbeats();
        startRelease(3, 30, 1);
        this.simulation.upstream().behave((_, key) -> key.equals(working) ? Behavior.WORKS : Behavior.IDLE);
        run(15);
        this.simulation.network()
            .delayRule(
                    (from, _, message) -> (message instanceof Message.LoanOffer && from.active().containsKey(working))
                            ? Duration.ofSeconds(offerDelaySeconds) : Duration.ZERO);
        SimNode successor = join("2", 1).getFirst();

        run(15 + offerDelaySeconds);

        assertThat(successor.objection()).isNull();
    }

    @Test
    void brokenReleaseHaltsAlthoughOneOfferIsLateAndTheLenderCrashes() {
        startRelease(3, 1, 1);
        List<SimNode> old = List.copyOf(this.simulation.alive());
        SimNode lender = old.stream().filter((node) -> !node.active().isEmpty()).findFirst().orElseThrow();
        SimNode late = old.stream().filter((node) -> node != lender).findFirst().orElseThrow();
        this.simulation.network()
            .delayRule((from, _, message) -> (message instanceof Message.LoanOffer && from == late)
                    ? Duration.ofSeconds(8) : Duration.ZERO);
        SimNode broken = joinBroken("2", Behavior.THROWS);

        run(4);
        this.simulation.crash(lender);
        run(30);

        assertThat(broken.objection()).contains("has failed its trial");
    }

    @Test
    void takeoverOfAReturnedChildDoesNotProlongItsNextTrial() {
        this.simulation.upstream().setBuildTime(Duration.ofSeconds(2));
        startRelease(3, 1, 1);
        SimNode broken = joinBroken("2", Behavior.THROWS);
        run(70);
        List<SimNode> holders = this.simulation.alive().stream().filter((node) -> !node.active().isEmpty()).toList();

        this.simulation.crash(holders.getFirst());
        run(20);

        assertThat(downSeconds(200, 1, broken)).isBetween(1, 45);
    }

    @Tag("long")
    @Test
    void healthyReleaseWithASlowFirstHeartbeatBecomesReady() {
        this.simulation.setup().useHeartbeats();
        this.simulation.upstream().behave((_, _) -> Behavior.STARTS_SLOWLY);
        startRelease(3, 30, 1);
        run(60);
        SimNode successor = join("2", 1).getFirst();

        run(150);

        assertThat(successor.objection()).isNull();
    }

    @Test
    void haltedMemberReturnsWorkingChildrenForAnotherNewMember() {
        this.simulation.setup().useSource("sites");
        startRelease(3, 1, 1);
        SimNode halted = join("2", 1).getFirst();
        run(15);
        assertThat(halted.active()).hasSize(1);
        SimNode fix = join("3", 1).getFirst();
        fix.signal(new CoordinatorInput.SourceTried("sites", Set.of(), null, 0.5));

        run(35);

        assertThat(fix.objection()).isNull();
        assertThat(halted.isProven()).isFalse();
    }

    @Tag("long")
    @Test
    void releaseThatDamagesItsChildrenBorrowsNoOthers() {
        startRelease(3, 30, 1);
        SimNode broken = join("2", 1).getFirst();
        Set<ChildKey> damaged = new HashSet<>();
        this.simulation.upstream().behave((node, key) -> {
            if (node.equals(broken)) {
                damaged.add(key);
            }
            return damaged.contains(key) ? Behavior.THROWS : Behavior.WORKS;
        });

        downSeconds(600, 30, broken);

        assertThat(damaged).hasSize(3);
        assertThat(broken.objection()).contains("has failed its trial");
    }

    @Test
    void childThatFailsOnceAfterItsReturnDoesNotExcuseItsType() {
        startRelease(3, 1, 1);
        SimNode holder = this.simulation.alive()
            .stream()
            .filter((node) -> !node.active().isEmpty())
            .findFirst()
            .orElseThrow();
        SimNode broken = joinBroken("2", Behavior.THROWS);
        run(12);
        assertThat(broken.objection()).contains("has failed its trial");

        holder.children().fail(ChildKey.of("k0"));

        downSeconds(40, 1, broken);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void neitherPausedMovesNorACordonExcuseAFailure(boolean cordoned) {
        startRelease(1, 30, 1);
        SimNode old = this.simulation.alive().getFirst();
        SimNode broken = joinBroken("2", Behavior.THROWS);
        run(20);
        assertThat(broken.objection()).contains("has failed its trial");

        old.signal(cordoned ? new CoordinatorInput.Cordon(true) : new CoordinatorInput.PauseMoves(true));

        assertThat(downSeconds(40, 30, broken)).isZero();
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "22, 40", "45, 260" })
    void healthyReleaseWithASlowConstructorBecomesReady(int buildSeconds, int seconds) {
        this.simulation.upstream().setBuildTime(Duration.ofSeconds(buildSeconds));
        startRelease(3, 12, 1);
        run(60);
        SimNode successor = join("2", 1).getFirst();

        run(seconds);

        assertThat(successor.objection()).isNull();
    }

    @Test
    void membersThatStartTogetherDoNotWaitForEachOther() {
        List<SimNode> members = join("1", 3);
        run(5);
        start(0, 30, 1);
        run(1);

        assertThat(members).allMatch(SimNode::isProven).allMatch((member) -> !member.active().isEmpty());
    }

    @Test
    void healthyRolloutMovesEachChildOnce() {
        startRelease(3, 90, 1);
        List<SimNode> old = List.copyOf(this.simulation.alive());
        this.simulation.upstream().takeConnections();

        for (int index : List.of(1, 2, 0)) {
            SimNode successor = join("2", 1).getFirst();
            run(15);
            assertThat(successor.objection()).isNull();
            old.get(index).drain();
            run(10);
        }

        assertThat(this.simulation.upstream().takeConnections()).hasSizeBetween(90, 99);
    }

    private SimNode joinBroken(String version, Behavior defect) {
        SimNode broken = join(version, 1).getFirst();
        this.simulation.upstream().behave((node, _) -> node.equals(broken) ? defect : Behavior.WORKS);
        return broken;
    }

    /**
     * Check that a member stays unready, and return for how long the child that was down
     * the longest did not work on another member.
     */
    private int downSeconds(int seconds, int children, SimNode broken) {
        int[] down = new int[children];
        for (int i = 0; i < seconds; i++) {
            run(1);
            assertThat(broken.isProven()).as("ready after %d s", i).isFalse();
            for (int child = 0; child < children; child++) {
                ChildKey key = ChildKey.of("k" + child);
                down[child] += this.simulation.alive()
                    .stream()
                    .anyMatch((node) -> !node.equals(broken) && node.active().containsKey(key)) ? 0 : 1;
            }
        }
        return Arrays.stream(down).max().orElseThrow();
    }

    /** Start children whose error never clears, because each connection is closed. */
    private List<SimNode> startReconnecting(boolean heartbeats, int seconds, int replicas) {
        if (heartbeats) {
            this.simulation.setup().useHeartbeats();
        }
        startRelease(1, 30, replicas);
        for (int i = 0; i < 4; i++) {
            run(seconds);
            disconnect();
        }
        run(5);
        return List.copyOf(this.simulation.alive());
    }

    private void disconnect() {
        this.simulation.alive().forEach((node) -> List.copyOf(node.active().keySet()).forEach(node.children()::fail));
    }

    private void startRelease(int members, int children, int replicas) {
        startRelease("1", members, children, replicas);
    }

    private void startRelease(String version, int members, int children, int replicas) {
        this.simulation.setup().deploy(version);
        this.simulation.formCluster(members);
        start(0, children, replicas);
        run(25);
    }

    private void start(int from, int to, int replicas) {
        this.simulation.client()
            .start(this.simulation.alive().getLast(),
                    IntStream.range(from, to)
                        .mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i)).replicas(replicas))
                        .toList());
    }

    private List<SimNode> join(String version, int count) {
        this.simulation.setup().deploy(version);
        this.simulation.setup().awaitApplications();
        this.simulation.setup().useProbation();
        List<SimNode> joined = IntStream.range(0, count).mapToObj((_) -> this.simulation.join()).toList();
        run(2);
        for (SimNode node : joined) {
            node.cordon(false);
            // Long enough for the next one to choose another predecessor.
            this.simulation.run(Duration.ofMillis(50));
        }
        return joined;
    }

    private void run(int seconds) {
        this.simulation.run(Duration.ofSeconds(seconds));
    }

}
