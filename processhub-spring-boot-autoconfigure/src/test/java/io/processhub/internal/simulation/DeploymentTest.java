package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.Member;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Simulates a rolling deployment that replaces three members with a new version. */
@Tag("upgrades")
@Tag("distribution")
@Tag("handover")
class DeploymentTest {

    private static final int CHILDREN = 200;

    private static final Duration STEP = Duration.ofMillis(50);

    private final Simulation simulation = new Simulation(Seeds.one(), null, new Divergence());

    private final Map<ChildKey, String> places = new HashMap<>();

    private final Map<ChildKey, Integer> moves = new HashMap<>();

    @BeforeEach
    void membersWaitForTheirApplications() {
        this.simulation.setup().awaitApplications();
    }

    private void pass(Duration duration) {
        for (Duration passed = Duration.ZERO; passed.compareTo(duration) < 0; passed = passed.plus(STEP)) {
            this.simulation.run(STEP);
            for (SimNode node : this.simulation.alive()) {
                node.running().keySet().forEach((key) -> {
                    String before = this.places.put(key, node.name());
                    if (before != null && !before.equals(node.name())) {
                        this.moves.merge(key, 1, Integer::sum);
                    }
                });
            }
        }
    }

    /** Add a member, which accepts children once its application has started. */
    private SimNode join() {
        return up(this.simulation.join());
    }

    private SimNode up(SimNode node) {
        pass(Duration.ofSeconds(2));
        node.cordon(false);
        pass(Duration.ofSeconds(20));
        return node;
    }

    private List<SimNode> begin(String version) {
        this.simulation.network().calm();
        this.simulation.setup().deploy(version);
        List<SimNode> nodes = List.of(join(), join(), join());
        this.simulation.client()
            .start(nodes.getFirst(),
                    IntStream.range(0, CHILDREN).mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i))).toList());
        pass(Duration.ofSeconds(5));
        this.moves.clear();
        return nodes;
    }

    private void leave(SimNode node) {
        node.drain();
        for (int i = 0; i < 60 && node.isAlive(); i++) {
            pass(Duration.ofSeconds(1));
        }
        assertThat(node.isAlive()).isFalse();
    }

    private double movesOfEach() {
        assertThat(this.places).hasSize(CHILDREN);
        return this.moves.values().stream().mapToInt(Integer::intValue).sum() / (double) CHILDREN;
    }

    private double replaceAfterNewcomers(String from, String to, UnaryOperator<List<SimNode>> order) {
        List<SimNode> old = begin(from);
        this.simulation.setup().deploy(to);
        order.apply(old).forEach((node) -> {
            join();
            leave(node);
        });
        this.simulation.settling().settle(false);
        return movesOfEach();
    }

    private double replaceInPlace(String from, String to) {
        List<SimNode> old = begin(from);
        this.simulation.setup().deploy(to);
        old.forEach((node) -> {
            leave(node);
            up(this.simulation.restartInPlace(node));
        });
        this.simulation.settling().settle(false);
        return movesOfEach();
    }

    @Test
    void eachChildMovesOnceIfNewMembersJoinBeforeOldOnesLeave() {
        assertThat(replaceAfterNewcomers("1", "2", UnaryOperator.identity())).isEqualTo(1);
    }

    @Test
    void eachChildMovesOnceIfTheYoungestMembersAreReplacedFirst() {
        assertThat(replaceAfterNewcomers("1", "2", List::reversed)).isEqualTo(1);
    }

    @Test
    @Tag("variation")
    void childrenMoveMoreOftenWithoutVersions() {
        assertThat(replaceAfterNewcomers("", "", UnaryOperator.identity())).isGreaterThan(1.3);
    }

    @Test
    @Tag("variation")
    void manyChildrenMoveOnceIfMembersAreReplacedInPlace() {
        // The first member leaves before any new member exists, and the last new member
        // must still receive its share.
        assertThat(replaceInPlace("1", "2")).isLessThan(1.8);
        assertThat(this.moves.values().stream().filter((count) -> count == 1).count()).isGreaterThan(CHILDREN / 3);
    }

    @Test
    @Tag("variation")
    void childrenMoveTwiceIfMembersAreReplacedInPlaceWithoutVersions() {
        assertThat(replaceInPlace("", "")).isGreaterThan(1.9);
    }

    @Test
    void childOfANewTypeRunsOnlyOnMembersThatHaveTheType() {
        this.simulation.network().calm();
        this.simulation.setup().deploy("1", "worker");
        SimNode old = join();
        this.simulation.setup().deploy("2", "worker", "report");
        SimNode first = join();
        SimNode second = join();
        List<ChildSpec> reports = IntStream.range(0, 30)
            .mapToObj((i) -> ChildSpec.of("r" + i, "report", Json.NULL))
            .toList();
        this.simulation.client().start(old, reports);
        pass(Duration.ofSeconds(5));
        assertThat(first.running()).isNotEmpty();
        assertThat(first.running().size() + second.running().size()).isEqualTo(30);
        this.simulation.crash(first);
        pass(Duration.ofSeconds(20));
        assertThat(second.running()).hasSize(30);
        this.simulation.crash(second);
        pass(Duration.ofSeconds(20));
        assertThat(old.running()).isEmpty();
        assertThat(old.members()).extracting(Member::application)
            .extracting(Member.Application::types)
            .containsExactly(Set.of("worker"));
        SimNode third = join();
        assertThat(third.running()).hasSize(30);
    }

}
