package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.Seeds;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.partition.MajorityQuorum;
import io.processhub.partition.StaticQuorum;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Members that were started again on the other side of a split, and must not take the
 * rest for harmless there.
 */
class BackOnTheOtherSideTest {

    /**
     * One of three is cut off and replaced by somebody new. Then a single voter crashes,
     * and comes back beside the one that is cut off.
     */
    private static void oneBackBesideTheOutdated(PartitionToleranceStrategy tolerance) {
        Stage stage = new Stage(Seeds.one(), tolerance);
        ChildKey key = stage.child(stage.a(), stage.b());
        stage.run(key, stage.a());
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.join();
        stage.simulation().kill(stage.c());
        stage.simulation().succeed(stage.c(), stage.b());
        stage.pass(15_000);
    }

    @Test
    void oneOfThreeByMajority() {
        oneBackBesideTheOutdated(new MajorityQuorum(3, true));
    }

    @Test
    void oneOfThreeByFixedQuorum() {
        oneBackBesideTheOutdated(new StaticQuorum(2, false));
    }

    /** Two of five are cut off, and the others let two newcomers vote instead. */
    @ParameterizedTest
    @ValueSource(ints = { 1, 2 })
    void someOfFive(int back) {
        Stage stage = new Stage(Seeds.one(), new MajorityQuorum(5, true));
        SimNode d = stage.join();
        stage.join();
        ChildKey key = stage.child(stage.a(), stage.b());
        stage.run(key, stage.a());
        stage.simulation().sides().split(List.of(stage.a(), stage.b()), 5, 10);
        stage.join();
        stage.join();
        stage.pass(3000);
        Stream.of(stage.c(), d).limit(back).forEach((node) -> {
            stage.simulation().kill(node);
            stage.simulation().succeed(node, stage.b());
        });
        stage.pass(15_000);
    }

    /**
     * Two of five have crashed, one is cut off, and somebody says truly that three are
     * left. The two that have crashed come back beside the one that has not heard that.
     */
    @Test
    void twoBackBesideTheOneThatHasNotHeardOfTheNewSize() {
        Stage stage = new Stage(Seeds.one(), new MajorityQuorum(5, true));
        SimNode d = stage.join();
        SimNode e = stage.join();
        ChildKey key = stage.child(stage.a(), stage.b());
        stage.run(key, stage.a());
        List.of(d, e).forEach(stage.simulation()::kill);
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.pass(3000);
        stage.a().signal(new CoordinatorInput.ResetClusterSize(3));
        stage.awaitActive(key, stage.a());
        List.of(d, e).forEach((node) -> stage.simulation().succeed(node, stage.b()));
        stage.pass(15_000);
    }

    /**
     * Three of five have crashed; the other two are told that they are two, but one of
     * them is cut off. One comes back beside the first, two beside the second.
     */
    @Test
    void threeBackOnBothSidesOfTwoThatAreLeft() {
        Stage stage = new Stage(Seeds.one(), new MajorityQuorum(5, true));
        SimNode d = stage.join();
        SimNode e = stage.join();
        ChildKey key = stage.child(stage.a(), stage.b());
        stage.run(key, stage.a());
        List.of(stage.c(), d, e).forEach(stage.simulation()::kill);
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.pass(3000);
        stage.a().signal(new CoordinatorInput.ResetClusterSize(2));
        stage.pass(1000);
        stage.simulation().succeed(stage.c());
        List.of(d, e).forEach((node) -> stage.simulation().succeed(node, stage.b()));
        stage.pass(15_000);
    }

    /**
     * One of three is cut off, and loses its child to the others. One of these crashes,
     * and comes back beside it, with a clock that is slow.
     */
    @Test
    void epochsOfOneThatComesBackWithASlowClock() {
        Seeds.play(8, (seed) -> {
            Stage stage = new Stage(seed, new MajorityQuorum(3, true));
            ChildKey key = stage.child(stage.b(), stage.a());
            stage.run(key, stage.b());
            stage.simulation().sides().split(List.of(stage.a(), stage.c()), 5, 10);
            stage.awaitActive(key, stage.a());
            stage.simulation().kill(stage.c());
            stage.simulation().setup().setClocks(Duration.ofMinutes(2));
            stage.simulation().succeed(stage.c(), stage.b());
            stage.pass(10_000);
        });
    }

}
