package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.Role;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests start requests that are delayed in the network. */
@Tag("supervision")
class LateStartScenarioTest {

    /** Exceeds the 10 s timeout of a start. */
    private static final Duration TOO_LATE = Duration.ofSeconds(25);

    @ParameterizedTest
    @MethodSource("tolerances")
    void lateStartDoesNotUndoTheRequestersStop(PartitionToleranceStrategy tolerance) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), tolerance);
        ChildKey key = stage.child(stage.b(), stage.c());
        stage.simulation()
            .network()
            .delayRule((from, to, message) -> (message instanceof Message.StartChildren && from == stage.a()) ? TOO_LATE
                    : Duration.ZERO);
        stage.start(key, stage.a());
        stage.await("the start result", () -> stage.simulation().client().completedCalls() == 1);
        assertThat(stage.simulation().client().errors()).hasOnlyElementsOfType(ChildError.TimedOut.class);
        stage.simulation().client().stop(stage.a(), List.of(key));
        stage.await("the start", () -> stage.a().view().get(key) != null);
        stage.await("the child's removal",
                () -> stage.simulation().alive().stream().allMatch((node) -> isGone(node, key)));
        stage.advance(10_000);
        assertThat(stage.simulation().alive()).allMatch((node) -> isGone(node, key));
    }

    @ParameterizedTest
    @MethodSource("tolerances")
    void configuredStartDoesNotUndoAStopThatOvertakesIt(PartitionToleranceStrategy tolerance) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), tolerance);
        ChildKey key = stage.child(stage.b(), stage.c());
        stage.start(key, stage.b());
        stage.await("the first start", () -> stage.c().view().get(key) != null);
        stage.simulation()
            .network()
            .delayRule((from, to, message) -> (message instanceof Message.StartChildren) ? Duration.ofSeconds(2)
                    : Duration.ZERO);
        SimClient client = stage.simulation().client();
        client.startUnlessStopped(stage.a(), List.of(Simulation.spec(key)));
        client.stop(stage.c(), List.of(key));
        stage.await("the child's removal",
                () -> stage.simulation().alive().stream().allMatch((node) -> isGone(node, key)));
        stage.advance(10_000);
        assertThat(stage.simulation().alive()).allMatch((node) -> isGone(node, key));
        assertThat(client.errors()).containsExactly(new ChildError.Refused(key,
                "it was stopped before its start was answered", ChildError.Refused.Cause.STOPPED));
    }

    /** The first recipient may still execute the request. */
    @Test
    void startThatCannotBeResentHasAnUnknownOutcomeAndIsCanceledByAStop() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new Divergence());
        Simulation simulation = stage.simulation();
        simulation.kill(stage.c());
        stage.a().cordon(true);
        stage.advance(1000);
        ChildKey key = ChildKey.of("k0");
        stage.start(key, stage.a());
        stage.dropMessages((_, way) -> way.to(stage.a()));
        stage.await("the start", () -> stage.b().running().containsKey(key));

        simulation.sides().split(List.of(stage.a()), 1, 2);
        stage.await("the start result", () -> simulation.client().completedCalls() == 1);
        assertThat(simulation.client().errors()).singleElement().isInstanceOf(ChildError.TimedOut.class);

        simulation.client().stop(stage.a(), List.of(key));
        stage.dropMessages((_, _) -> false);
        simulation.sides().heal();
        stage.advance(30_000);
        assertThat(simulation.alive()).allMatch((node) -> isGone(node, key));
    }

    /** The network delivers the request a second time, to the child's next holder. */
    @Test
    void repeatedStartDoesNotWithdrawAnAcknowledgedChildWhoseBeanFailsLater() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new Divergence());
        Simulation simulation = stage.simulation();
        ChildKey key = stage.child(stage.b(), stage.c());
        List<Message> requests = new ArrayList<>();
        stage.dropMessages((_, way) -> way.message() instanceof Message.StartChildren && !requests.add(way.message()));
        simulation.client().awaitBuilt();
        stage.run(key, stage.b());
        stage.await("the acknowledgment", () -> simulation.client().completedCalls() == 1);

        simulation.kill(stage.b());
        stage.awaitActive(key, stage.c());
        stage.c().signal(new CoordinatorInput.Received(requests.getFirst()));
        stage.c().children().fail(key);

        stage.advance(5000);
        assertThat(stage.c().running()).containsKey(key);
    }

    /** Stopping the child after the partition would delete its state. */
    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void childKeepsRunningWhenTheRequesterIsPartitionedBeforeTheResponse(boolean configured) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(3, true));
        Simulation simulation = stage.simulation();
        ChildKey key = stage.child(stage.b(), stage.a());
        if (configured) {
            simulation.client().startUnlessStopped(stage.c(), List.of(Simulation.spec(key)));
        }
        else {
            stage.start(key, stage.c());
        }
        stage.await("the start", () -> stage.b().view().get(key) != null);
        stage.dropMessages((from, way) -> way.to(stage.c()));
        simulation.sides().split(List.of(stage.c()), 4000, 5000);
        stage.advance(30_000);
        assertThat(simulation.client().errors()).singleElement().isInstanceOf(ChildError.TimedOut.class);
        stage.dropMessages((from, way) -> false);
        simulation.sides().heal();
        stage.await("the record in the requester's view", () -> stage.c().view().get(key) != null);
        stage.advance(10_000);
        assertThat(simulation.alive()).filteredOn((node) -> node.active().containsKey(key)).hasSize(1);
    }

    /**
     * A request is resent if its recipient seems to have left, so two members may execute
     * it. The first one's command can arrive after the child has been stopped.
     */
    @ParameterizedTest
    @MethodSource("tolerances")
    void secondExecutionOfAStartDoesNotUndoAStop(PartitionToleranceStrategy tolerance) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), tolerance);
        ChildKey key = stage.child(stage.b(), stage.c());
        stage.start(key, stage.b());
        stage.await("the start", () -> stage.b().running().containsKey(key));
        ChildRecord started = Objects.requireNonNull(stage.b().view().get(key));
        stage.simulation().client().stop(stage.a(), List.of(key));
        stage.await("the child's removal",
                () -> stage.simulation().alive().stream().allMatch((node) -> isGone(node, key)));
        stage.c()
            .side()
            .map()
            .apply(new RegistryCommand.Create(Simulation.spec(key), started.startId(), stage.c().id(), Role.ACTIVE,
                    started.epoch(), false), (row) -> {
                    });
        stage.advance(60_000);
        assertThat(stage.simulation().alive()).allMatch((node) -> isGone(node, key));
    }

    @ParameterizedTest
    @ValueSource(ints = { 1000, 9500 })
    void retriesEndWhenTheOwnerLosesItsQuorum(int splitAfterMillis) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(3, true));
        Simulation simulation = stage.simulation();
        ChildKey key = stage.child(stage.c(), stage.a());
        simulation.network().loseCalls(1);
        simulation.client().start(stage.c(), List.of(Simulation.spec(key)), Duration.ofHours(1));
        stage.advance(splitAfterMillis);
        simulation.sides().split(List.of(stage.c()), 4000, 5000);
        stage.advance(60_000);
        assertThat(simulation.client().errors()).singleElement().isInstanceOf(ChildError.NoQuorum.class);
    }

    static Stream<PartitionToleranceStrategy> tolerances() {
        return Stream.of(new Divergence(), new MajorityQuorum(3, true));
    }

    private static boolean isGone(SimNode node, ChildKey key) {
        ChildRecord row = node.view().get(key);
        return !node.running().containsKey(key) && row != null && row.isRemoved() && row.claims().isEmpty();
    }

}
