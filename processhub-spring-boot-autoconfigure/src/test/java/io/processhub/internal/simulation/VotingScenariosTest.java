package io.processhub.internal.simulation;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.support.Seeds;
import io.processhub.support.SmallSizes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs scripted voting scenarios. Each {@link ScriptedScenario} must be safe with the
 * correct protocol and must expose its {@link Mutant}.
 */
@Tag("quorum")
@Tag("extended")
class VotingScenariosTest {

    /** The mutants that are safe, but cause needless waits or evictions. */
    private static final Set<Mutant> DELAYING = Set.of(Mutant.RESIGNS_LATE, Mutant.RETURN_NOT_AWAITED,
            Mutant.COMMIT_RENEWS_NOTHING, Mutant.SLOW_COMMIT_NOT_AWAITED, Mutant.LOST_ADDRESS_IGNORED,
            Mutant.OWN_PAUSE_COUNTED, Mutant.LEASE_NEVER_EXTENDED, Mutant.MINORITY_EVICTS_AT_ONCE,
            Mutant.MAJORITY_SHOWS_NO_PRESENCE, Mutant.MOVE_IGNORES_SILENCE, Mutant.REMOVAL_IGNORES_SILENCE);

    private static final int SEEDS = 2;

    private static final long SEEDS_PER_MUTANT = 10;

    @ParameterizedTest
    @EnumSource(ScriptedScenario.class)
    void theProtocolHolds(ScriptedScenario story) {
        Seeds.run(SEEDS, story::play);
    }

    /**
     * Returning members must vote again immediately, because the next partition may need
     * their votes.
     */
    @ParameterizedTest
    @MethodSource("threeOfFive")
    void oneSideHasQuorumInAPartitionRightAfterAnother(PartitionToleranceStrategy tolerance) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), tolerance);
        SimNode d = stage.join();
        SimNode e = stage.join();
        ChildKey key = stage.runChild(stage.a(), stage.b());
        stage.simulation().sides().split(List.of(d, e), 5, 10);
        stage.advance(15_000);
        stage.simulation().sides().heal();
        stage.await("sides merged", () -> stage.c().members().size() == 5 && d.members().size() == 5);
        stage.advance(300);
        stage.simulation().sides().split(List.of(stage.a(), stage.b()), 5, 10);
        stage.await("taken over", () -> Stream.of(stage.c(), d, e).anyMatch((node) -> node.active().containsKey(key)));
    }

    /**
     * Varies when the member starts to leave, so that it is about to vote or already
     * votes. Its goodbye is lost.
     */
    @Test
    void memberThatLeavesWhileBeingAddedAsVoterIsNotAwaited() {
        long seed = Seeds.one();
        IntStream.range(0, 100).parallel().forEach((step) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.runChild(stage.a(), stage.b());
            stage.c().drain();
            stage.await("c gone, step " + step, () -> !stage.c().isAlive());
            stage.advance(5000);
            SimNode late = stage.simulation().join();
            stage.advance(230 + step);
            stage.dropMessages((from, way) -> from == late && way.message() instanceof Message.Goodbye);
            late.drain();
            stage.await("late gone, step " + step, () -> !late.isAlive());
            stage.b().drain();
            stage.await("b gone, step " + step, () -> !stage.b().isAlive());
            stage.advance(5000);
            assertThat(stage.a().active()).as("active, step %d", step).containsKey(key);
        });
    }

    /**
     * The voters have granted a child to the target of a move when a partition separates
     * the two members. The previous holder does not know of the grant, so both could run
     * the child.
     */
    @Test
    void holderRequestsANewGrantAfterAnAbortedHandover() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.runChild(stage.a(), stage.b());
            boolean[] asked = new boolean[1];
            stage.dropMessages((from, way) -> {
                asked[0] |= way.message() instanceof VotingMessage.GrantRequest request
                        && request.holder().equals(stage.b().id());
                return way.to(stage.a()) && way.message() instanceof VotingMessage.GrantResponse;
            });
            stage.simulation().move(stage.a(), key, stage.b());
            stage.await("grant request for " + key, () -> asked[0]);
            stage.advance(25);
            stage.simulation().sides().split(List.of(stage.a()), 5, 10);
            stage.awaitActive(key, stage.b());
            stage.advance(3000);
        });
    }

    @Test
    void startFailsPromptlyWhenQuorumIsLostBeforeItCompletes() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.child(stage.a(), stage.b());
            stage.simulation().sides().split(List.of(stage.a()), 5, 10);
            stage.advance(20);
            stage.start(key, stage.a());
            stage.advance(3000);
            assertThat(stage.simulation().client().errors()).as("errors, seed %d", seed)
                .singleElement()
                .isInstanceOf(ChildError.NoQuorum.class);
        });
    }

    /**
     * Includes a start that arrives after the lease has expired but before the member
     * reports the loss of quorum.
     */
    @Tag("long")
    @Test
    void startFailsPromptlyAtAnyTimeDuringLossOfQuorum() {
        Seeds.run(130, (seed) -> {
            int millis = 10 * Math.floorMod(seed, 130);
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.child(stage.c(), stage.b());
            Stream.of(stage.a(), stage.b())
                .forEach((other) -> stage.simulation().network().cut(other, stage.c(), Duration.ofSeconds(30)));
            stage.advance(12_000 + millis);
            stage.start(key, stage.c());
            stage.advance(3000);
            assertThat(stage.simulation().client().errors()).as("errors, %d ms after the cut", millis)
                .singleElement()
                .isInstanceOf(ChildError.NoQuorum.class);
        });
    }

    /**
     * The majority takes over the child without knowing of the stop. That is correct only
     * if the stop is not reported as successful.
     */
    @Test
    void stopOnThePartitionedSideIsNotAcknowledged() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.runChild(stage.a(), stage.b());
            stage.simulation().sides().split(List.of(stage.a()), 3000, 5000);
            stage.simulation().client().stop(stage.a(), List.of(key));
            stage.awaitActive(key, stage.b());
            stage.await("the stop result", () -> stage.simulation().client().lastStop() != null);
            assertThat(stage.simulation().client().lastStop()).as("stop result, seed %d", seed)
                .satisfies((answer) -> assertThat(answer.errors()).hasSize(1));
        });
    }

    /** The lease expires during the pause, and the voters respond slowly afterwards. */
    @Test
    void aPauseOfTwoSecondsMovesAndRestartsNothing() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new StaticQuorum(2, false));
            ChildKey key = stage.runChild(stage.a(), stage.b());
            long changes = stage.a().changes();
            stage.simulation()
                .network()
                .delayRule((from, to, message) -> Duration.ofMillis(message instanceof VotingMessage ? 180 : 0));
            stage.a().pause(Duration.ofSeconds(2));
            stage.advance(5000);
            assertThat(stage.a().changes()).as("child starts and claim changes, seed %d", seed).isEqualTo(changes);
            assertThat(stage.a().active()).as("active, seed %d", seed).containsKey(key);
        });
    }

    /**
     * During a rolling configuration change, the first member with a longer lease is
     * partitioned. The voters reassign its children after their own, shorter lease
     * duration.
     */
    @Test
    void memberWithALongerLeaseRequestsTheShortestOneUnderAnArbiter() {
        ScenarioCluster cluster = new ScenarioCluster(Seeds.one(), new DatabaseArbiter(Duration.ofMinutes(1)));
        cluster.simulation().setup().useLease(new LeaseSettings(Duration.ofSeconds(5), false));
        SimNode longer = cluster.join();
        Map<SimNode, Duration> requested = new HashMap<>();
        cluster.simulation().network().delayRule((from, _, message) -> {
            if (message instanceof VotingMessage.LeaseRequest request) {
                requested.put(from, request.extension());
            }
            return Duration.ZERO;
        });

        cluster.advance(5000);

        assertThat(requested.get(longer)).isPositive().isEqualTo(requested.get(cluster.a()));
    }

    @Test
    void memberWithALongerLeaseStopsWithinTheVotersLeaseDuration() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
            stage.simulation().setup().useLease(new LeaseSettings(Duration.ofSeconds(5), false));
            SimNode d = stage.join();
            ChildKey key = stage.runChild(d, stage.a());
            long changes = d.changes();
            for (int i = 0; i < 3000; i++) {
                stage.advance(1);
                assertThat(d.active()).as("active, seed %d", seed).containsKey(key);
            }
            assertThat(d.changes()).as("child starts and claim changes, seed %d", seed).isEqualTo(changes);
            stage.simulation().sides().split(List.of(d), 5, 10);
            stage.awaitActive(key, stage.a());
            stage.advance(5000);
        });
    }

    static Stream<PartitionToleranceStrategy> threeOfFive() {
        return Stream.of(new StaticQuorum(3, false), new MajorityQuorum(1, true),
                new DynamicQuorum(60, Duration.ofSeconds(30)));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("mutantsForScenarios")
    void scenarioExposesItsMutant(Mutant mutant) throws ReflectiveOperationException {
        MutantLoader loader = new MutantLoader(mutant);
        long found = 0;
        // Require a majority of a fixed sample, because not every seed exposes the
        // mutant.
        for (long seed = 0; seed < SEEDS_PER_MUTANT && found <= SEEDS_PER_MUTANT / 2; seed++) {
            found += isShown(loader, seed, DELAYING.contains(mutant) ? "\\[(waited|evictions)]"
                    : ": two active | active under |\\[members that run ") ? 1 : 0;
        }
        assertThat(loader.changed()).as("methods changed").isEqualTo(mutant.methods().size());
        assertThat(found).as("seeds that expose %s", mutant).isGreaterThan(SEEDS_PER_MUTANT / 2);
    }

    static Stream<Mutant> mutantsForScenarios() {
        return Arrays.stream(Mutant.values()).filter((mutant) -> mutant.scenario() != null);
    }

    /** A refactoring may remove a method that only a long test mutates. */
    @Test
    void everyMutantFindsItsMethods() throws IOException {
        Resource[] classes = new PathMatchingResourcePatternResolver()
            .getResources("classpath*:io/processhub/internal/**/*.class");
        assertThat(Mutant.values()).allSatisfy((mutant) -> {
            MutantLoader loader = new MutantLoader(mutant);
            for (Resource type : classes) {
                if ((mutant.type() + ".class").equals(type.getFilename())) {
                    loader.change("." + mutant.type(), type.getContentAsByteArray());
                }
            }
            assertThat(loader.changed()).as("methods changed by %s", mutant)
                .isGreaterThanOrEqualTo(mutant.methods().size());
        });
    }

    @Test
    void everyScenarioHasAMutant() {
        assertThat(mutantsForScenarios().map(Mutant::scenario)).contains(ScriptedScenario.values());
    }

    /**
     * Return whether the scenario fails. The failure must be the expected symptom, not
     * merely a different outcome.
     */
    private static boolean isShown(MutantLoader loader, long seed, String symptom) throws ReflectiveOperationException {
        Optional<Throwable> failure = loader.failure(seed);
        failure.ifPresent((ex) -> assertThat(ex).isInstanceOf(AssertionError.class).message().containsPattern(symptom));
        return failure.isPresent();
    }

    /**
     * A partitioned member records a stop only on its own side. That record loses when
     * the sides merge, because the other side has taken over the child by then.
     */
    @Test
    void stopIsAcknowledgedOnlyIfItSurvivesTheMerge() {
        LongAdder answered = new LongAdder();
        Seeds.run(20, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.runChild(stage.c(), stage.b());
            stage.simulation().sides().split(List.of(stage.c()), 300, 2000);
            stage.simulation().client().stop(stage.c(), List.of(key));
            stage.await("taken over", () -> stage.b().running().containsKey(key));
            stage.simulation().sides().heal();
            stage.advance(30_000);
            if (stage.simulation().client().stopped().contains(key)) {
                answered.increment();
                assertThat(stage.simulation().alive()).as("seed %d", seed)
                    .noneMatch((node) -> node.running().containsKey(key));
            }
        });
        assertThat(answered.sum()).as("stops acknowledged in time").isPositive();
    }

    @Test
    void stopWinsOverTheStatusUpdatesOfADisconnectedHolder() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.runChild(stage.c(), stage.b());
            stage.awaitRenewal(stage.c());
            stage.simulation().sides().split(List.of(stage.c()), 5, 10);
            stage.simulation().client().stop(stage.a(), List.of(key));
            for (int i = 0; i < 4; i++) {
                stage.advance(150);
                stage.c().children().fail(key);
            }
            stage.await("the stop", () -> stage.simulation().client().lastStop() != null);
            assertThat(Objects.requireNonNull(stage.simulation().client().lastStop()).errors()).isEmpty();
            stage.simulation().sides().heal();
            stage.advance(30_000);
            assertThat(stage.simulation().alive()).noneMatch((node) -> node.running().containsKey(key));
        });
    }

    @Test
    void childrenStartPromptlyIfTheLogOfGrantsIsShorterThanTheirNumber() {
        try (SmallSizes _ = SmallSizes.inJvm(Map.of("Holdings.MAX_CHANGES", 1))) {
            ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(3, true));
            Simulation simulation = stage.simulation();
            simulation.setup().calmChildren();
            simulation.client().start(stage.a(), RandomFaults.KEYS.stream().map(Simulation::spec).toList());
            assertThat(stage.advanceUntil(2000,
                    () -> simulation.alive()
                        .stream()
                        .mapToInt((node) -> node.active().size())
                        .sum() == RandomFaults.KEYS.size()))
                .isTrue();
        }
    }

}
