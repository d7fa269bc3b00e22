package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** One child crashes every member that runs it, among 30 healthy ones. */
@Tag("supervision")
@Tag("replicas")
class QuarantineSimulationTest {

    private static final ChildSpec CULPRIT = ChildSpec.of("culprit", "leaking", Json.NULL);

    private static final RestartPolicy TEMPORARY = RestartPolicy.DEFAULT.withMode(RestartPolicy.Mode.TEMPORARY);

    private static final List<ChildSpec> HEALTHY = IntStream.range(0, 30)
        .mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i)))
        .toList();

    @ParameterizedTest(name = "{0} ms after its start")
    @ValueSource(ints = { 0, 8_000 })
    void theLastOfThreeMembersSurvivesAndRunsTheHealthyChildren(int delay) {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new Divergence()).join(3).start(HEALTHY).start(List.of(CULPRIT));
            cluster.runCulprit(delay, 40, false);
            cluster.assertContained(2);
        });
    }

    @Test
    void aCulpritOfTheHealthyTypeIsRecognizedAsTheNewestChild() {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new Divergence()).join(3).start(HEALTHY);
            cluster.start(List.of(Simulation.spec(CULPRIT.key()))).runCulprit(500, 20, false);
            cluster.assertContained(2);
        });
    }

    @Test
    void aCulpritThatResemblesTheHealthyChildrenIsFoundByScreenings() {
        Seeds.run(2, (seed) -> {
            List<ChildSpec> all = new ArrayList<>(HEALTHY);
            all.add(Simulation.spec(CULPRIT.key()));
            Cluster cluster = new Cluster(seed, new Divergence()).join(5).start(all);
            cluster.runCulprit(1_000, 50, false);
            cluster.assertContained(4);
        });
    }

    @ParameterizedTest(name = "quorum: {0}")
    @ValueSource(booleans = { false, true })
    @Tag("extended")
    void theCrashesEndWhenMembersAreRestarted(boolean quorum) {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, quorum ? new MajorityQuorum(3, true) : new Divergence()).join(3);
            cluster.start(HEALTHY).start(List.of(CULPRIT)).runCulprit(4_000, 90, true);
            cluster.assertContained(3);
            assertThat(cluster.claim(CULPRIT.key()).error()).startsWith("Quarantined: ");
        });
    }

    @Test
    void aMemberThatJoinsBetweenTwoCrashesCountsBoth() {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new Divergence()).join(2).start(HEALTHY).start(List.of(CULPRIT));
            cluster.simulation.kill(cluster.holder(CULPRIT.key()));
            SimNode taker = cluster.pass(1).holder(CULPRIT.key());
            // Join cordoned, or the culprit might move there before the second crash.
            cluster.simulation.setup().awaitApplications();
            SimNode joining = cluster.simulation.join();
            cluster.pass(5).simulation.kill(taker);
            joining.cordon(false);
            cluster.pass(1).runCulprit(2_000, 10, false);
            cluster.assertContained(0);
        });
    }

    @Test
    @Tag("extended")
    void theCrashesEndWhenOneOfTwoMembersIsRestarted() {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new Divergence()).join(2).start(HEALTHY).start(List.of(CULPRIT));
            cluster.runCulprit(8_000, 90, true);
            cluster.assertContained(3);
        });
    }

    @Test
    void claimOfALostMemberIsFreedWhileAnotherReplicaOfTheSuspectIsActive() {
        Cluster cluster = new Cluster(Seeds.one(), new Divergence());
        cluster.simulation.setup()
            .useRedundancy(new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_ACTIVE,
                    Replication.Signal.NONE));
        cluster.join(2).start(List.of(CULPRIT.restart(TEMPORARY)));
        cluster.simulation.kill(cluster.holder(CULPRIT.key()));
        SimNode survivor = cluster.pass(20).simulation.alive().getFirst();
        assertThat(survivor.view().find(CULPRIT.key()).orElseThrow().claims()).extracting(Claim::member)
            .containsExactly(survivor.id());
    }

    @Test
    void aStandbyOfTheCulpritIsNotActivated() {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new Divergence());
            cluster.simulation.setup()
                .useRedundancy(new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE,
                        Replication.Signal.NONE));
            cluster.join(3).start(HEALTHY).start(List.of(CULPRIT)).runCulprit(1_000, 20, false);
            cluster.assertContained(2);
        });
    }

    @Test
    void aTemporaryCulpritCrashesOneMemberAndOtherTemporaryChildrenAreTakenOver() {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new Divergence()).join(3);
            cluster.start(HEALTHY.stream().map((spec) -> spec.restart(TEMPORARY)).toList());
            cluster.start(List.of(CULPRIT.restart(TEMPORARY))).runCulprit(1_000, 10, false);
            cluster.assertContained(1);
        });
    }

    @Test
    void aQuarantineOutlastsMovesAndCrashesUntilTheChildIsRestarted() {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new Divergence()).join(4).start(HEALTHY);
            cluster.start(List.of(CULPRIT.restart(TEMPORARY))).runCulprit(0, 5, false);
            cluster.holder(CULPRIT.key()).drain();
            cluster.runCulprit(0, 15, false);
            cluster.simulation.crash(cluster.holder(CULPRIT.key()));
            cluster.runCulprit(0, 5, false);
            cluster.assertContained(1);

            Claim claim = cluster.claim(CULPRIT.key());
            cluster.holder(CULPRIT.key())
                .signal(new CoordinatorInput.Restart(CULPRIT.key(), claim.member(), claim.epoch()));
            cluster.pass(1);
            assertThat(cluster.active()).contains(CULPRIT.key());
            assertThat(cluster.claim(CULPRIT.key()).error()).isNull();
        });
    }

    @Test
    void aTemporaryChildIsReleasedWhenItsMemberWasOnlyDisconnected() {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new MajorityQuorum(3, true)).join(3);
            cluster.start(List.of(CULPRIT.restart(TEMPORARY)));
            cluster.simulation.sides().split(List.of(cluster.holder(CULPRIT.key())), 5, 200);
            cluster.pass(10);
            assertThat(cluster.active()).isEmpty();
            cluster.simulation.sides().merge();
            cluster.pass(20);
            assertThat(cluster.active()).containsExactly(CULPRIT.key());
        });
    }

    @ParameterizedTest(name = "the same member: {0}")
    @ValueSource(booleans = { true, false })
    @Tag("extended")
    void membersThatAreDisconnectedAndReturnDoNotCountAsCrashes(boolean same) {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new MajorityQuorum(3, true)).join(3)
                .start(HEALTHY)
                .start(List.of(CULPRIT));
            SimNode first = cluster.holder(CULPRIT.key());
            for (int i = 0; i < 6; i++) {
                SimNode away = same ? first : cluster.simulation.alive().get(i % 3);
                cluster.simulation.sides().split(List.of(away), 5, 200);
                assertThat(cluster.pass(4).active()).hasSize(HEALTHY.size() + 1);
                cluster.simulation.sides().merge();
                cluster.pass(12);
            }
        });
    }

    @Test
    void twoUnrelatedCrashesInARowDelayNoChild() {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new Divergence()).join(3).start(HEALTHY);
            for (int i = 0; i < 2; i++) {
                cluster.simulation.kill(cluster.holder(HEALTHY.getFirst().key()));
                cluster.pass(1);
                assertThat(cluster.active()).hasSameSizeAs(HEALTHY);
            }
        });
    }

    @Test
    void aMemberThatIsKilledAgainAndAgainDelaysNoChild() {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new Divergence()).join(3).start(HEALTHY);
            SimNode unlucky = cluster.simulation.alive().getLast();
            for (int i = 0; i < 4; i++) {
                cluster.simulation.kill(unlucky);
                assertThat(cluster.pass(1).active()).hasSameSizeAs(HEALTHY);
                unlucky = cluster.simulation.restartInPlace(unlucky);
                cluster.pass(10);
            }
        });
    }

    @Test
    void anInnocentSuspectRunsAgainWhenAMemberJoins() {
        Seeds.run(2, (seed) -> {
            Cluster cluster = new Cluster(seed, new Divergence()).join(3).start(HEALTHY).start(List.of(CULPRIT));
            for (int i = 0; i < 2; i++) {
                cluster.simulation.kill(cluster.holder(CULPRIT.key()));
                cluster.pass(1);
            }
            cluster.assertContained(0);
            cluster.join(1).pass(30);
            assertThat(cluster.active()).contains(CULPRIT.key());
            assertThat(cluster.claim(CULPRIT.key()).error()).isNull();
        });
    }

    private static final class Cluster {

        private final Simulation simulation;

        private int crashes;

        Cluster(long seed, PartitionToleranceStrategy tolerance) {
            this.simulation = new Simulation(seed, null, tolerance);
            this.simulation.setup().setClocks(Duration.ofMillis(1));
            this.simulation.setup().calmChildren();
            this.simulation.network().calm();
        }

        Cluster join(int members) {
            IntStream.range(0, members).forEach((_) -> this.simulation.join());
            return pass(6);
        }

        Cluster start(List<ChildSpec> specs) {
            this.simulation.client().start(this.simulation.alive().getFirst(), specs);
            return pass(1);
        }

        Cluster pass(int seconds) {
            this.simulation.run(Duration.ofSeconds(seconds));
            return this;
        }

        /** Crash each member on which the culprit has been active for the delay. */
        void runCulprit(int delayMillis, int seconds, boolean restartMembers) {
            Map<SimNode, Integer> since = new HashMap<>();
            int step = (delayMillis == 0) ? 1 : 20;
            for (int now = 0; now < seconds * 1000; now += step) {
                for (SimNode node : this.simulation.alive()) {
                    SimChild child = node.children().find(CULPRIT.key());
                    if (child == null || !child.isActive()) {
                        since.remove(node);
                    }
                    else if (now - requireNonNull(since.merge(node, now, Math::min)) >= delayMillis) {
                        this.crashes++;
                        if (restartMembers) {
                            this.simulation.restart(node);
                        }
                        else {
                            this.simulation.crash(node);
                        }
                    }
                }
                this.simulation.run(Duration.ofMillis(step));
            }
        }

        List<ChildKey> active() {
            List<ChildKey> active = new ArrayList<>();
            this.simulation.alive()
                .forEach((node) -> node.children().forEachActive((_) -> true, (key, _) -> active.add(key)));
            return active;
        }

        Claim claim(ChildKey key) {
            return this.simulation.alive().getFirst().view().find(key).orElseThrow().active().orElseThrow();
        }

        SimNode holder(ChildKey key) {
            Claim claim = claim(key);
            return this.simulation.alive()
                .stream()
                .filter((node) -> node.id().equals(claim.member()))
                .findFirst()
                .orElseThrow();
        }

        void assertContained(int expectedCrashes) {
            assertThat(this.crashes)
                .as(() -> "members crashed by the culprit:\n" + String.join("\n", this.simulation.trace()))
                .isEqualTo(expectedCrashes);
            assertThat(active()).containsExactlyInAnyOrderElementsOf(HEALTHY.stream().map(ChildSpec::key).toList());
            assertThat(claim(CULPRIT.key())).matches(Claim::isQuarantined);
        }

    }

}
