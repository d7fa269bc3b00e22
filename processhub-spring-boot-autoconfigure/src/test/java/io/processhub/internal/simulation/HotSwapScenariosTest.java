package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Injects a fault into each step of a hot swap with handover. Whichever member dies or
 * message is lost, exactly one instance must continue from the latest state.
 */
@Tag("handover")
@Tag("state")
class HotSwapScenariosTest {

    private static final int SEEDS = 2;

    /** A migration of a child between two of the three members. */
    private record Move(ScenarioCluster stage, ChildKey key, SimNode from, SimNode to) {

        void await(String what, Predicate<Move> condition) {
            if (!this.stage.advanceUntil(90_000, () -> condition.test(this))) {
                throw new IllegalStateException("Timed out waiting for: " + what);
            }
        }

        /** Drop matching messages for three seconds. */
        void lose(Predicate<Message> lost) {
            this.stage.dropMessages((from, way) -> lost.test(way.message()));
            this.stage.advance(3000);
            this.stage.simulation().network().delayRule(DelayRule.NONE);
        }

        boolean isClaimedByNew() {
            ChildRecord row = this.stage.c().view().get(this.key);
            return row != null && row.claimOf(this.to.id()) != null;
        }

        boolean isFreezing() {
            return this.from.children().isFreezing(this.key);
        }

        void killWhen(String what, Predicate<Move> condition, SimNode node) {
            await(what, condition);
            this.stage.simulation().kill(node);
        }

    }

    /** A fault that is injected during the migration. */
    enum MoveFault {

        OLD_DIES_BEFORE_EXPORT, OLD_DIES_AFTER_EXPORT, NEW_DIES_BEFORE_IT_IS_ACTIVE, NEW_DIES_WITH_THE_CLAIM,
        NEW_DIES_WHEN_IT_IS_ACTIVE, PREPARE_REQUEST_LOST, PREPARE_RESPONSE_LOST, UPDATES_LOST;

        void inject(Move move) {
            switch (this) {
                case OLD_DIES_BEFORE_EXPORT -> move.killWhen("frozen", Move::isFreezing, move.from());
                case OLD_DIES_AFTER_EXPORT ->
                    move.killWhen("ended", (it) -> !it.from().running().containsKey(it.key()), move.from());
                case NEW_DIES_BEFORE_IT_IS_ACTIVE -> move.killWhen("frozen", Move::isFreezing, move.to());
                case NEW_DIES_WITH_THE_CLAIM -> move.killWhen("claimed", Move::isClaimedByNew, move.to());
                case NEW_DIES_WHEN_IT_IS_ACTIVE ->
                    move.killWhen("active", (it) -> it.to().running().containsKey(it.key()), move.to());
                case PREPARE_REQUEST_LOST -> move.lose(Message.PrepareChildren.class::isInstance);
                case PREPARE_RESPONSE_LOST -> move.lose(Message.ChildrenPrepared.class::isInstance);
                case UPDATES_LOST ->
                    move.lose((message) -> message instanceof Message.Records || message instanceof Message.Arrived);
            }
        }

    }

    static Stream<Arguments> faults() {
        return Stream.of(MoveFault.values())
            .flatMap((fault) -> Stream.of(new Divergence(), new MajorityQuorum(1, true))
                .map((tolerance) -> Arguments.of(fault, tolerance)));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void oneInstanceContinuesFromTheLatestState(MoveFault fault, PartitionToleranceStrategy tolerance) {
        Seeds.run(SEEDS, (seed) -> play(seed, fault, tolerance));
    }

    /**
     * Request the move again, in case the child deferred it or failed to export its
     * state.
     */
    private static void again(Move move) {
        if (move.from().running().containsKey(move.key())) {
            move.from().signal(new CoordinatorInput.Move(2, move.key(), move.to().id()));
        }
    }

    private static void play(long seed, MoveFault fault, PartitionToleranceStrategy tolerance) {
        ScenarioCluster stage = new ScenarioCluster(seed, tolerance, new HotSwap(true));
        ChildKey key = stage.child(stage.a(), stage.b());
        stage.simulation().client().start(stage.a(), List.of(Simulation.spec(key)));
        stage.await("started", () -> stage.a().running().containsKey(key));
        stage.advance(2000);
        Move move = new Move(stage, key, stage.a(), stage.b());
        stage.a().signal(new CoordinatorInput.Move(1, key, stage.b().id()));
        stage.simulation().scheduler().after(Duration.ofSeconds(31), () -> again(move));
        stage.simulation().scheduler().after(Duration.ofSeconds(62), () -> again(move));
        fault.inject(move);
        stage.advance(45_000);
        // The child may be migrating at this moment.
        assertThat(stage.advanceUntil(5000, () -> copies(stage, key) == 1))
            .as("%s, seed %d: %d copies", fault, seed, copies(stage, key))
            .isTrue();
    }

    static Stream<PartitionToleranceStrategy> tolerances() {
        return Stream.of(new Divergence(), new MajorityQuorum(1, true));
    }

    @ParameterizedTest
    @MethodSource("tolerances")
    void withoutHandoverTheOldInstanceRunsUntilTheNewOneStarts(PartitionToleranceStrategy tolerance) {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, tolerance, new HotSwap(false));
            ChildKey key = stage.child(stage.a(), stage.b());
            stage.start(key, stage.a());
            stage.await("started", () -> stage.a().running().containsKey(key));
            stage.advance(2000);
            stage.a().signal(new CoordinatorInput.Move(1, key, stage.b().id()));
            int overlap = 0;
            AtomicBoolean overlapped = new AtomicBoolean();
            BooleanSupplier bothWork = () -> copies(stage, key) == 2 && stage.a().children().isWorking();
            // The time that the old instance takes to stop does not count as overlap.
            while (stage.a().running().containsKey(key) || copies(stage, key) != 1) {
                assertThat(copies(stage, key)).as("copies, seed %d", seed).isBetween(1L, 2L);
                overlap += bothWork.getAsBoolean() ? 1 : 0;
                // Check after every event, because the overlap can be under 1 ms.
                stage.simulation().scheduler().run(Duration.ofMillis(1), () -> {
                    stage.simulation().invariants().check();
                    overlapped.compareAndSet(false, bothWork.getAsBoolean());
                });
            }
            assertThat(stage.b().running()).containsKey(key);
            assertThat(overlap).as("overlap in milliseconds, seed %d", seed).isLessThanOrEqualTo(6000);
            assertThat(overlapped).as("overlap, seed %d", seed).isTrue();
        });
    }

    @ParameterizedTest
    @MethodSource("tolerances")
    void membershipChangeFailsAPendingMoveAndTheChildRunsOnItsOwner(PartitionToleranceStrategy tolerance) {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, tolerance, new HotSwap(true));
            ChildKey key = stage.child(stage.a(), stage.b());
            stage.start(key, stage.a());
            stage.await("started", () -> stage.a().running().containsKey(key));
            stage.advance(2000);
            stage.dropMessages((from, way) -> way.message() instanceof Message.PrepareChildren);
            stage.c().signal(new CoordinatorInput.Move(1, key, stage.b().id()));
            stage.advance(1000);
            assertThat(stage.c().moveResults()).isEmpty();
            SimNode fourth = stage.simulation().join();
            assertThat(stage.advanceUntil(10_000, () -> stage.c().moveResults().size() == 1)).isTrue();
            assertThat(stage.c().moveResults().getFirst()).startsWith("the membership changed");
            stage.simulation().network().delayRule(DelayRule.NONE);
            stage.advance(30_000);
            // A child that rejected a handover may be moving right now.
            stage.advanceUntil(1000, () -> copies(stage, key) > 0);
            assertThat(List.of(stage.a(), fourth)).filteredOn((node) -> node.running().containsKey(key)).hasSize(1);
            assertThat(copies(stage, key)).isEqualTo(1);
        });
    }

    @ParameterizedTest
    @MethodSource("tolerances")
    void moveRequestSurvivesTheTimeoutOfAnEarlierRequest(PartitionToleranceStrategy tolerance) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), tolerance, new HotSwap(true));
        // The child must not reject the requested move.
        stage.simulation().setup().calmChildren();
        ChildKey key = stage.child(stage.a(), stage.b());
        stage.start(key, stage.a());
        stage.await("started", () -> stage.a().running().containsKey(key));
        stage.advance(2000);
        stage.dropMessages((from, way) -> way.message() instanceof Message.PrepareChildren);
        stage.a().signal(new CoordinatorInput.Move(1, key, stage.b().id()));
        stage.advance(25_000);
        stage.a().signal(new CoordinatorInput.Move(2, key, stage.b().id()));
        stage.advance(6000);
        assertThat(stage.a().moveResults()).hasSize(1);
        stage.simulation().network().delayRule(DelayRule.NONE);
        assertThat(stage.advanceUntil(20_000, () -> stage.a().moveResults().contains("null"))).isTrue();
    }

    private static long copies(ScenarioCluster stage, ChildKey key) {
        return stage.simulation().alive().stream().filter((node) -> node.running().containsKey(key)).count();
    }

}
