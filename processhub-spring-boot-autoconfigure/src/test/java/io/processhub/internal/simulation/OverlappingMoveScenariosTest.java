package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.simulation.SimUpstream.Behavior;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication;
import io.processhub.support.Seeds;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Moves of children with heartbeats whose instances may overlap. A slow successor sends
 * its first heartbeat after 45 s, which is far beyond the retention of a hot swap.
 */
@Tag("handover")
@Tag("replicas")
@Tag("supervision")
class OverlappingMoveScenariosTest {

    private @Nullable Duration heartbeatTimeout = Duration.ofSeconds(60);

    private Simulation simulation;

    private SimNode first;

    private SimNode second;

    private SimNode third;

    static Stream<PartitionToleranceStrategy> tolerances() {
        return Stream.of(new Divergence(), new MajorityQuorum(1, true));
    }

    @ParameterizedTest
    @MethodSource("tolerances")
    void hotSwapStopsTheOldInstanceAtTheSuccessorsFirstHeartbeat(PartitionToleranceStrategy tolerance) {
        form(tolerance, new HotSwap(false), 1);
        ChildKey key = runOnFirst(1).getFirst();
        connectSlowly();
        moveToSecond(key);

        runUntil(50, () -> !this.first.running().containsKey(key), List.of(key));
        assertThat(serves(this.second, key)).isTrue();
    }

    @Test
    @Tag("variation")
    void waitsForHeartbeatsDoNotDelayOtherMoves() {
        form(new Divergence(), new HotSwap(false), 1);
        List<ChildKey> keys = runOnFirst(8);
        connectSlowly();
        keys.forEach(this::moveToSecond);
        runUntil(70, () -> this.first.running().isEmpty(), keys);
    }

    @ParameterizedTest
    @EnumSource(names = { "THROWS", "HANGS" })
    @Tag("variation")
    void successorGetsTheOnlySessionOnceItHasFailed(Behavior secondSession) {
        form(new MajorityQuorum(1, true), new HotSwap(false), 1);
        this.simulation.upstream().admitOneSession(secondSession);
        ChildKey key = runOnFirst(1).getFirst();
        moveToSecond(key);

        if (secondSession == Behavior.HANGS) {
            this.simulation.run(Duration.ofSeconds(59));
            assertThat(serves(this.first, key)).isTrue();
        }
        runUntil(3, () -> !this.first.running().containsKey(key), List.of());
        // The next instance may also be too early for the session.
        runUntil(65, () -> serves(this.second, key), List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void activeReplicasStayConnectedThroughTwoDrainsInTurn(boolean hot) {
        form(new MajorityQuorum(1, true), hot ? new HotSwap(true) : new ColdSwap(), 2);
        SimNode fourth = this.simulation.join();
        List<ChildKey> keys = IntStream.range(0, 40).mapToObj((i) -> ChildKey.of("k" + i)).toList();
        this.simulation.run(Duration.ofSeconds(10));
        this.simulation.client().start(fourth, keys.stream().map(Simulation::spec).toList());
        this.simulation.run(Duration.ofSeconds(5));
        assertThat(keys).anyMatch((key) -> serves(this.first, key) && serves(this.second, key));
        this.simulation.upstream().setHandshakeTime(Duration.ofSeconds(8));

        for (SimNode leaving : List.of(this.first, this.second)) {
            leaving.drain();
            runUntil(15, () -> !leaving.isAlive(), keys);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void shutdownMeetsItsDeadlineWithoutAHeartbeat(boolean hot) {
        form(new MajorityQuorum(1, true), hot ? new HotSwap(false) : new ColdSwap(), hot ? 1 : 2);
        runOnFirst(3);
        connectSlowly();
        this.first.drain();
        this.first.signal(new CoordinatorInput.DrainTimeout(Duration.ofSeconds(4)));

        this.simulation.run(Duration.ofMillis(1900));
        assertThat(this.first.isAlive()).isTrue();
        runUntil(2, () -> !this.first.isAlive(), List.of());
    }

    @ParameterizedTest
    @MethodSource("tolerances")
    @Tag("variation")
    void waitEndsWithTheSuccessorsMember(PartitionToleranceStrategy tolerance) {
        form(tolerance, new HotSwap(false), 1);
        ChildKey key = runOnFirst(1).getFirst();
        connectSlowly();
        moveToSecond(key);
        this.simulation.run(Duration.ofSeconds(10));
        SimChild old = this.first.children().find(key);
        this.simulation.kill(this.second);

        runUntil(20, () -> !this.first.children().isCurrent(old) && serves(this.first, key), List.of());
    }

    @Test
    @Tag("variation")
    void waitEndsIfTheReportOfTheHeartbeatIsLost() {
        form(new Divergence(), new HotSwap(false), 1);
        ChildKey key = runOnFirst(1).getFirst();
        this.simulation.network()
            .delayRule((_, _, message) -> (message instanceof Message.Arrived) ? DelayRule.LOST : Duration.ZERO);
        moveToSecond(key);
        runUntil(75, () -> !this.first.running().containsKey(key), List.of(key));
    }

    /** The target stops accepting children at each moment of the move. */
    @Test
    @Tag("variation")
    void oldInstanceRunsUntilTheHeartbeatIfTheTargetChanges() {
        for (int delay = 0; delay < 200; delay += 20) {
            ChildKey key = drainAndCordonTheTargetAfter(delay);
            runUntil(15, () -> !this.first.isAlive(), List.of(key));
        }
    }

    @Test
    @Tag("variation")
    void oldInstanceRunsWhileAChangedTargetCreatesTheBeanOfAChildWithoutHeartbeats() {
        this.heartbeatTimeout = null;
        for (int delay = 0; delay < 200; delay += 20) {
            ChildKey key = drainAndCordonTheTargetAfter(delay);
            runUntil(5, () -> this.second.running().containsKey(key) || this.third.running().containsKey(key),
                    List.of(key));
            // Otherwise the claim has reached the first target, which begins a move of
            // its own.
            if (this.third.running().containsKey(key)) {
                runUntil(15, () -> !this.first.isAlive(), List.of(key));
            }
        }
    }

    @Test
    void beanIsPreparedAgainIfTheTargetsRejectionOvertakesItsNewStatus() {
        form(new MajorityQuorum(1, true), new HotSwap(false), 1);
        ChildKey key = runOnFirst(1).getFirst();
        List<String> asked = new ArrayList<>();
        this.simulation.network().delayRule((from, to, message) -> {
            if (message instanceof Message.PrepareChildren) {
                asked.add(to);
            }
            return Duration.ofMillis((from.equals(this.second) && message instanceof Message.Hello) ? 150 : 0);
        });
        this.second.cordon(true);
        this.first.drain();

        runUntil(15, () -> !this.first.isAlive(), List.of(key));
        assertThat(asked).endsWith(this.third.address());
    }

    private ChildKey drainAndCordonTheTargetAfter(int millis) {
        form(new MajorityQuorum(1, true), new HotSwap(false), 1);
        ChildKey key = runOnFirst(1).getFirst();
        this.simulation.upstream().setBuildTime(Duration.ofSeconds(1));
        this.simulation.network()
            .delayRule((_, _, message) -> Duration.ofMillis((message instanceof VotingMessage.GrantRequest) ? 100 : 0));
        this.first.drain();
        this.simulation.run(Duration.ofMillis(millis));
        this.second.cordon(true);
        return key;
    }

    private void form(PartitionToleranceStrategy tolerance, MigrationStrategy migration, int replicas) {
        this.simulation = new Simulation(Seeds.one(), null, tolerance);
        this.simulation.setup().useMigration(migration);
        this.simulation.setup().useHeartbeats(this.heartbeatTimeout);
        this.simulation.setup().calmChildren();
        this.simulation.setup().makeBeansReliable();
        this.simulation.setup().setClocks(Duration.ofMillis(1));
        if (replicas > 1) {
            this.simulation.setup()
                .useRedundancy(new Replication(new Replication.Factor(replicas), Replication.Model.ACTIVE_ACTIVE,
                        Replication.Signal.ALL));
        }
        this.simulation.network().calm();
        this.first = this.simulation.join();
        this.second = this.simulation.join();
        this.third = this.simulation.join();
        this.simulation.run(Duration.ofSeconds(10));
    }

    /** Start children that belong on the first member, and otherwise on the second. */
    private List<ChildKey> runOnFirst(int count) {
        List<ChildKey> keys = IntStream.range(0, 1000)
            .mapToObj((i) -> ChildKey.of("k" + i))
            .filter((key) -> ScenarioCluster.owner(key, this.first.members()).equals(this.first.id()))
            .filter((key) -> ScenarioCluster
                .owner(key,
                        this.first.members().stream().filter((member) -> !member.id().equals(this.first.id())).toList())
                .equals(this.second.id()))
            .limit(count)
            .toList();
        this.simulation.client().start(this.third, keys.stream().map(Simulation::spec).toList());
        this.simulation.run(Duration.ofSeconds(3));
        assertThat(keys).allMatch((key) -> serves(this.first, key));
        return keys;
    }

    private void connectSlowly() {
        this.simulation.upstream()
            .behave((node, _) -> node.equals(this.first) ? Behavior.WORKS : Behavior.STARTS_SLOWLY);
    }

    private void moveToSecond(ChildKey key) {
        this.simulation.move(this.first, key, this.second);
    }

    private boolean serves(SimNode node, ChildKey key) {
        SimChild child = node.children().find(key);
        return node.isAlive() && child != null && child.isUp() && !child.isStopping()
                && this.simulation.upstream().serves(node, child);
    }

    /**
     * Run until the condition holds, and require that some children are always served.
     */
    private void runUntil(int seconds, BooleanSupplier condition, List<ChildKey> served) {
        for (int millis = 0; millis < seconds * 1000 && !condition.getAsBoolean(); millis += 20) {
            this.simulation.run(Duration.ofMillis(20));
            assertThat(served).as("children with a connection after %d ms", millis)
                .allMatch((key) -> this.simulation.alive().stream().anyMatch((node) -> serves(node, key)));
        }
        assertThat(condition.getAsBoolean()).as("the move has ended within %d s", seconds).isTrue();
    }

}
