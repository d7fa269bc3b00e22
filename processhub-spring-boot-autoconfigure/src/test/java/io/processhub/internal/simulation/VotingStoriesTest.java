package io.processhub.internal.simulation;

import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.Seeds;
import io.processhub.coordination.LeaseSettings;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.VotingMessage;
import io.processhub.partition.DynamicQuorum;
import io.processhub.partition.MajorityQuorum;
import io.processhub.partition.StaticQuorum;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Stories of a few members, each told of the right protocol, of which it must be
 * harmless, and of one with a mistake, which it must show.
 */
class VotingStoriesTest {

    private static final int SEEDS = 2;

    private static final long SEEDS_WITH_MISTAKE = 10;

    @ParameterizedTest
    @EnumSource(Story.class)
    void theProtocolHolds(Story story) {
        Seeds.play(SEEDS, story::play);
    }

    /**
     * Whoever was cut off votes as soon as it is back: the next split may need its vote.
     */
    @ParameterizedTest
    @MethodSource("threeOfFive")
    void aSplitRightAfterAnotherOneHasASideWithAQuorum(PartitionToleranceStrategy tolerance) {
        Stage stage = new Stage(Seeds.one(), tolerance);
        SimNode d = stage.join();
        SimNode e = stage.join();
        ChildKey key = stage.child(stage.a(), stage.b());
        stage.run(key, stage.a());
        stage.simulation().sides().split(List.of(d, e), 5, 10);
        stage.pass(15_000);
        stage.simulation().sides().heal();
        stage.await("together again", () -> stage.c().members().size() == 5 && d.members().size() == 5);
        stage.pass(300);
        stage.simulation().sides().split(List.of(stage.a(), stage.b()), 5, 10);
        stage.await("taken over", () -> Stream.of(stage.c(), d, e).anyMatch((node) -> node.active().containsKey(key)));
    }

    /**
     * Whenever it begins to leave, and although nobody hears its goodbye: it was about to
     * vote, or did.
     */
    @Test
    void whoLeavesAsItIsLetInIsNotWaitedFor() {
        long seed = Seeds.one();
        IntStream.range(0, 100).parallel().forEach((step) -> {
            Stage stage = new Stage(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.child(stage.a(), stage.b());
            stage.run(key, stage.a());
            stage.c().drain();
            stage.await("two, step " + step, () -> !stage.c().isAlive());
            stage.pass(5000);
            SimNode late = stage.simulation().join();
            stage.pass(230 + step);
            stage.lose((from, way) -> from == late && way.message() instanceof Message.Goodbye);
            late.drain();
            stage.await("late gone, step " + step, () -> !late.isAlive());
            stage.b().drain();
            stage.await("b gone, step " + step, () -> !stage.b().isAlive());
            stage.pass(5000);
            assertThat(stage.a().active()).as("active, step %d", step).containsKey(key);
        });
    }

    /**
     * The voters have promised a child to its next member when the two are cut off from
     * each other, and its last one does not know: each of them would go on with it.
     */
    @Test
    void whoeverTakesBackAChildThatItWasAboutToHandOverAsksTheVotersAnew() {
        Seeds.play(SEEDS, (seed) -> {
            Stage stage = new Stage(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.child(stage.a(), stage.b());
            stage.run(key, stage.a());
            boolean[] asked = new boolean[1];
            stage.lose((from, way) -> {
                asked[0] |= way.message() instanceof VotingMessage.GrantRequest request
                        && request.holder().equals(stage.b().id());
                return way.to(stage.a()) && way.message() instanceof VotingMessage.GrantAnswer;
            });
            stage.simulation().move(stage.a(), key, stage.b());
            stage.await("asked for " + key, () -> asked[0]);
            stage.pass(25);
            stage.simulation().sides().split(List.of(stage.a()), 5, 10);
            stage.awaitActive(key, stage.b());
            stage.pass(3000);
        });
    }

    @Test
    void aStartThatIsOvertakenByTheLossOfTheQuorumIsRefusedSoon() {
        Seeds.play(SEEDS, (seed) -> {
            Stage stage = new Stage(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.child(stage.a(), stage.b());
            stage.simulation().sides().split(List.of(stage.a()), 5, 10);
            stage.pass(20);
            stage.start(key, stage.a());
            stage.pass(3000);
            assertThat(stage.simulation().client().errors()).as("errors, seed %d", seed)
                .singleElement()
                .isInstanceOf(ChildError.NoQuorum.class);
        });
    }

    /** Also one that comes when the lease is over, and the member has yet to say so. */
    @Test
    void whenTheQuorumIsAboutToGoEveryStartIsRefusedSoonToo() {
        Seeds.play(130, (seed) -> {
            int millis = 10 * Math.floorMod(seed, 130);
            Stage stage = new Stage(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.child(stage.c(), stage.b());
            Stream.of(stage.a(), stage.b())
                .forEach((other) -> stage.simulation().network().cut(other, stage.c(), Duration.ofSeconds(30)));
            stage.pass(millis);
            stage.start(key, stage.c());
            stage.pass(3000);
            assertThat(stage.simulation().client().errors()).as("errors, %d ms after the cut", millis)
                .singleElement()
                .isInstanceOf(ChildError.NoQuorum.class);
        });
    }

    /**
     * The others take the child over from the member that was cut off, and do not know of
     * the stop: it wins only if it is not said to have been done.
     */
    @Test
    void aStopThatTheOthersCannotHearOfIsNotAcknowledged() {
        Seeds.play(SEEDS, (seed) -> {
            Stage stage = new Stage(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.child(stage.a(), stage.b());
            stage.run(key, stage.a());
            stage.simulation().sides().split(List.of(stage.a()), 3000, 5000);
            stage.simulation().client().stop(stage.a(), List.of(key));
            stage.awaitActive(key, stage.b());
            stage.await("answered", () -> stage.simulation().client().lastStop() != null);
            assertThat(stage.simulation().client().lastStop()).as("answer, seed %d", seed)
                .satisfies((answer) -> assertThat(answer.errors()).hasSize(1));
        });
    }

    /** Although its lease is over, and its voters answer slowly as it wakes. */
    @Test
    void aPauseOfTwoSecondsMovesAndRestartsNothing() {
        Seeds.play(SEEDS, (seed) -> {
            Stage stage = new Stage(seed, new StaticQuorum(2, false));
            ChildKey key = stage.child(stage.a(), stage.b());
            stage.run(key, stage.a());
            long changes = stage.a().changes();
            stage.simulation()
                .network()
                .weather((from, to, message) -> Duration.ofMillis(message instanceof VotingMessage ? 180 : 0));
            stage.a().pause(Duration.ofSeconds(2));
            stage.pass(5000);
            assertThat(stage.a().changes()).as("starts and ends, seed %d", seed).isEqualTo(changes);
            assertThat(stage.a().active()).as("active, seed %d", seed).containsKey(key);
        });
    }

    /**
     * A setting is changed member by member: the first one with the longer lease is cut
     * off, and the others give away its children when their own, shorter ones would be
     * over.
     */
    @Test
    void whoHasALongerLeaseThanItsVotersActsNoLongerThanTheyWait() {
        Seeds.play(SEEDS, (seed) -> {
            Stage stage = new Stage(seed, new MajorityQuorum(1, true));
            stage.simulation().setup().leaseBy(new LeaseSettings(Duration.ofSeconds(5), false));
            SimNode d = stage.join();
            ChildKey key = stage.child(d, stage.a());
            stage.run(key, d);
            long changes = d.changes();
            for (int i = 0; i < 3000; i++) {
                stage.pass(1);
                assertThat(d.active()).as("active, seed %d", seed).containsKey(key);
            }
            assertThat(d.changes()).as("starts and ends, seed %d", seed).isEqualTo(changes);
            stage.simulation().sides().split(List.of(d), 5, 10);
            stage.awaitActive(key, stage.a());
            stage.pass(5000);
        });
    }

    static Stream<PartitionToleranceStrategy> threeOfFive() {
        return Stream.of(new StaticQuorum(3, false), new MajorityQuorum(1, true),
                new DynamicQuorum(60, Duration.ofSeconds(30)));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("mistakesInStories")
    void theStoryShowsTheMistake(Mutant mutant) throws ReflectiveOperationException {
        MutantLoader loader = new MutantLoader(mutant);
        long found = 0;
        // a share of a fixed sample: not every seed shows the mistake
        for (long seed = 0; seed < SEEDS_WITH_MISTAKE && found <= SEEDS_WITH_MISTAKE / 2; seed++) {
            found += isShown(loader, seed) ? 1 : 0;
        }
        assertThat(loader.changed()).as("methods changed").isEqualTo(mutant.methods().size());
        assertThat(found).as("seeds that show %s", mutant).isGreaterThan(SEEDS_WITH_MISTAKE / 2);
    }

    static Stream<Mutant> mistakesInStories() {
        return Arrays.stream(Mutant.values()).filter((mutant) -> mutant.story() != null);
    }

    @Test
    void everyStoryShowsAMistake() {
        assertThat(mistakesInStories().map(Mutant::story)).contains(Story.values());
    }

    /**
     * Not that the story ends otherwise, but that two are active, or one under an epoch
     * that is past.
     */
    private static boolean isShown(MutantLoader loader, long seed) throws ReflectiveOperationException {
        try {
            loader.run(seed);
            return false;
        }
        catch (InvocationTargetException ex) {
            assertThat(ex.getCause()).isInstanceOf(AssertionError.class)
                .message()
                .containsAnyOf(": two active ", " active under ");
            return true;
        }
    }

    /**
     * Who is cut off tells only its own side that a child is to stop. That is forgotten
     * when the sides meet, and the other one runs the child by then.
     */
    @Test
    void aStopIsAnsweredWhenTheMapStillKnowsItAfterTheSidesHaveMet() {
        LongAdder answered = new LongAdder();
        Seeds.play(20, (seed) -> {
            Stage stage = new Stage(seed, new MajorityQuorum(1, true));
            ChildKey key = stage.child(stage.c(), stage.b());
            stage.run(key, stage.c());
            stage.simulation().sides().split(List.of(stage.c()), 300, 2000);
            stage.simulation().client().stop(stage.c(), List.of(key));
            stage.await("taken over", () -> stage.b().running().containsKey(key));
            stage.simulation().sides().heal();
            stage.pass(30_000);
            if (stage.simulation().client().stopped().contains(key)) {
                answered.increment();
                assertThat(stage.simulation().alive()).as("seed %d", seed)
                    .noneMatch((node) -> node.running().containsKey(key));
            }
        });
        assertThat(answered.sum()).as("stops that were answered in time").isPositive();
    }

}
