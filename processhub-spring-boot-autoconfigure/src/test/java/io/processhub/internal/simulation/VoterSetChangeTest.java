package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests voter set changes that are interrupted or that some members miss. */
@Tag("quorum")
class VoterSetChangeTest {

    private static final ChildKey KEY = ChildKey.of("k");

    private static final int SEEDS = 3;

    /**
     * Only one other member has received the change, and it is not the second oldest. The
     * second oldest promises a later ballot before it receives the change, and so can
     * never accept it.
     */
    @Test
    void othersKeepQuorumWhenTheOldestDiesWhileAddingAVoter() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
            SimNode d = stage.simulation().join();
            boolean[] heard = new boolean[1];
            stage.dropMessages((from, way) -> {
                boolean named = VoterSetTracker.includesVoter(way.message(), d)
                        && !(way.message() instanceof VotingMessage.Promise);
                heard[0] |= named && way.to(stage.c());
                return named && way.to(stage.b());
            });
            stage.await("proposal received, seed " + seed, () -> heard[0]);
            stage.advance(20);
            stage.simulation().kill(stage.a());
            stage.advance(3000);
            stage.simulation().network().delayRule(DelayRule.NONE);
            stage.awaitQuorum(stage.b(), stage.c(), d);
        });
    }

    /**
     * A joining member is partitioned together with another one before it learns the
     * voter set. The two must not create a second voter set.
     */
    @Test
    void memberThatHasMetUnknownVotersDoesNotCreateAVoterSet() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = alone(seed);
            SimNode d = stage.simulation().join();
            stage.dropMessages(
                    (from, way) -> from == stage.a() && way.to(d) && VoterSetTracker.in(way.message()) != null);
            stage.await("met, seed " + seed, () -> d.members().size() == 2);
            stage.simulation().sides().split(List.of(d), 5, 10);
            SimNode e = stage.simulation().restartInPlace(stage.b(), d);
            stage.await("met e, seed " + seed,
                    () -> d.members().size() == 2 && d.members().getLast().id().equals(e.id()));
            stage.advance(10_000);
            assertThat(Stream.of(d, e)).as("with a quorum, seed %d", seed).noneMatch((node) -> node.quorum().held());
            assertThat(stage.a().active()).as("active, seed %d", seed).containsKey(KEY);
        });
    }

    /**
     * Both members must confirm leases from then on, and the new voter has to read the
     * existing grants first.
     */
    @Test
    void singleMemberKeepsQuorumWhenASecondJoins() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = alone(seed, new MajorityQuorum(1, true));
            stage.simulation().join();
            for (int i = 0; i < 500; i++) {
                stage.advance(10);
                assertThat(stage.a().quorum().held()).as("quorum after %d ms, seed %d", 10 * i, seed).isTrue();
            }
            assertThat(stage.a().quorum().required()).isEqualTo(2);
        });
    }

    /**
     * The older member is paused when the new one joins, and is partitioned before it
     * resumes. It never announces that it votes, and continues alone.
     */
    @Test
    void memberThatLostASilentOlderMemberDoesNotCreateAVoterSet() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = alone(seed);
            stage.a().pause(Duration.ofMillis(300));
            SimNode d = stage.simulation().join();
            stage.simulation().sides().split(List.of(stage.a()), 5, 10);
            SimNode e = stage.simulation().join();
            stage.advance(10_000);
            assertThat(Stream.of(d, e)).as("with a quorum, seed %d", seed).noneMatch((node) -> node.quorum().held());
            assertThat(stage.a().active()).as("active, seed %d", seed).containsKey(KEY);
            stage.simulation().sides().merge();
            stage.awaitQuorum(stage.a(), d, e);
        });
    }

    /**
     * As in the previous test, but the member that lost the older one is replaced twice.
     * None of its successors has ever seen the older member.
     */
    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void successorsOfAMemberThatLostASilentOlderMemberDoNotCreateAVoterSet(boolean gracefully) {
        for (PartitionToleranceStrategy tolerance : List.of(new DynamicQuorum(51, Duration.ofSeconds(30)),
                new MajorityQuorum(1, false))) {
            Seeds.run(SEEDS, (seed) -> {
                ScenarioCluster stage = alone(seed, tolerance);
                SimNode last = joinAndLoseTheOldest(stage);
                for (int i = 0; i < 2; i++) {
                    SimNode former = last;
                    last = joinBeside(stage, former);
                    if (gracefully) {
                        leave(stage, former);
                    }
                    else {
                        stage.simulation().kill(former);
                    }
                    stage.advance(10_000);
                }
                SimNode second = joinBeside(stage, last);
                stage.advance(10_000);
                assertThat(Stream.of(last, second)).as("with a quorum, seed %d", seed)
                    .noneMatch((node) -> node.quorum().held());
                assertThat(stage.a().active()).as("active, seed %d", seed).containsKey(KEY);
                stage.simulation().sides().merge();
                stage.awaitQuorum(stage.a(), last, second);
            });
        }
    }

    /** The silent member was not partitioned but dead, which the others cannot know. */
    @Test
    void resetEndsTheWaitForASilentOlderMember() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = alone(seed);
            SimNode d = joinAndLoseTheOldest(stage);
            stage.simulation().kill(stage.a());
            SimNode e = joinBeside(stage, d);
            SimNode f = joinBeside(stage, d);
            leave(stage, d);
            assertThat(Stream.of(e, f)).as("with a quorum, seed %d", seed).noneMatch((node) -> node.quorum().held());
            stage.advance(60_000);
            assertThat(stage.simulation().trace())
                .anyMatch((line) -> line.contains(e.name()) && line.contains("reset-cluster-size"));
            e.signal(new CoordinatorInput.ResetClusterSize(2));
            stage.awaitQuorum(e, f);
        });
    }

    /**
     * The hello of a member that crashed during a cold start arrives after the news of
     * its crash, and after its receiver has told a newer member of its suspicion. The
     * receiver then crashes too, so the newer member must already know of the hello.
     */
    @Test
    void lateHelloEndsTheSuspicionOfEveryMember() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new StaticQuorum(3, false));
            List.of(stage.a(), stage.b(), stage.c()).forEach(stage.simulation()::kill);
            stage.advance(15_000);
            SimNode d = stage.simulation().join();
            SimNode e = stage.simulation().join();
            boolean[] suspected = new boolean[1];
            stage.simulation().network().delayRule((from, _, message) -> {
                suspected[0] |= message instanceof Message.Hello hello && hello.suspectsVoters();
                return (from == d) ? Duration.ofSeconds(3) : Duration.ZERO;
            });
            stage.advance(20);
            stage.simulation().kill(d);
            stage.advance(1000);
            SimNode f = joinBeside(stage, e);
            assertThat(suspected[0]).as("suspected, seed %d", seed).isTrue();
            stage.advance(2000);
            stage.simulation().kill(e);
            stage.advance(1000);
            stage.awaitQuorum(f, joinBeside(stage, f), joinBeside(stage, f));
        });
    }

    /** The newest member cannot reach the one that lost the older member. */
    @Test
    void inheritedSuspicionIsAnnouncedAtOnce() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = alone(seed);
            SimNode d = joinAndLoseTheOldest(stage);
            SimNode e = joinBeside(stage, d);
            SimNode f = stage.simulation().join();
            stage.simulation().network().cut(d, f, Duration.ofSeconds(60));
            stage.advance(12_000);
            for (SimNode node : List.of(d, e)) {
                stage.simulation().kill(node);
                stage.advance(1000);
            }
            SimNode g = joinBeside(stage, f);
            stage.advance(10_000);
            assertThat(Stream.of(f, g)).as("with a quorum, seed %d", seed).noneMatch((node) -> node.quorum().held());
        });
    }

    private static SimNode joinAndLoseTheOldest(ScenarioCluster stage) {
        stage.a().pause(Duration.ofMillis(300));
        SimNode node = stage.simulation().join();
        stage.simulation().sides().split(List.of(stage.a()), 5, 10);
        stage.advance(10_000);
        return node;
    }

    private static SimNode joinBeside(ScenarioCluster stage, SimNode other) {
        SimNode node = stage.simulation().join();
        assertThat(node.side()).isSameAs(other.side());
        stage.advance(1000);
        return node;
    }

    /**
     * Members that started in isolation begin to create a voter set, then merge with a
     * member that already has one. Their oldest member has promised not to accept an
     * older ballot.
     */
    @Test
    void oldestMemberAdoptsTheExistingVoterSetDespiteItsLaterPromise() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = alone(seed);
            List<SimNode> founders = foundersApart(stage, 2, (from) -> true);
            stage.simulation().sides().merge();
            stage.advance(300);
            stage.simulation().network().delayRule(DelayRule.NONE);
            founders.forEach((node) -> stage.awaitQuorum(node));
        });
    }

    /**
     * As in the previous test, but the sides are partitioned again while one member is
     * still waiting for promises.
     */
    @Test
    void memberAbandonsCreatingAVoterSetAfterMeetingExistingVoters() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = alone(seed);
            List<SimNode> founders = foundersApart(stage, 4, (from) -> from.members().getLast().id().equals(from.id()));
            stage.simulation().sides().merge();
            stage.await("met, seed " + seed, () -> founders.stream().allMatch((node) -> hasMet(node, stage.a())));
            stage.simulation().sides().split(List.of(stage.a()), 5, 10);
            stage.advance(10_000);
            assertThat(founders).as("with a quorum, seed %d", seed).noneMatch((node) -> node.quorum().held());
            assertThat(stage.a().active()).as("active, seed %d", seed).containsKey(KEY);
        });
    }

    private static boolean hasMet(SimNode node, SimNode other) {
        return node.members().stream().anyMatch((member) -> member.id().equals(other.id()));
    }

    /**
     * Start members while the only voter is partitioned, and wait until they exchange
     * promises.
     * @param silent selects the members whose promises are lost
     */
    private static List<SimNode> foundersApart(ScenarioCluster stage, int count, Predicate<SimNode> silent) {
        stage.simulation().joinWithoutHub();
        stage.simulation().sides().split(List.of(stage.a()), 5, 10);
        stage.advance(100);
        List<SimNode> founders = Stream.generate(stage.simulation()::join).limit(count).toList();
        boolean[] asked = new boolean[1];
        stage.dropMessages((from, way) -> {
            boolean promise = way.message() instanceof VotingMessage.Promise;
            asked[0] |= promise;
            return promise && silent.test(from);
        });
        stage.await("first promise", () -> asked[0]);
        return founders;
    }

    /**
     * Two voters leave together. The second is slow to accept the removal of the first,
     * and until then confirms the lease of a member that the others cannot reach.
     */
    @Test
    void nextVoterIsRemovedOnlyAfterLeasesFromThePreviousVoterSetExpire() {
        LongAdder told = new LongAdder();
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
            SimNode d = stage.join();
            SimNode e = stage.join();
            ChildKey key = stage.runChild(stage.c(), stage.b());
            boolean[] proposed = new boolean[1];
            boolean[] heard = new boolean[1];
            stage.simulation().network().delayRule((from, to, message) -> {
                if (from == stage.c()
                        && !List.of(stage.c(), d, e).stream().anyMatch((node) -> node.address().equals(to))) {
                    return DelayRule.LOST;
                }
                VoterSet electorate = VoterSetTracker.in(message);
                if (electorate == null || electorate.voters().containsKey(d.id().address())
                        || heard[0] && to.equals(e.address()) || to.equals(stage.a().address())
                        || to.equals(stage.b().address())) {
                    return Duration.ZERO;
                }
                boolean first = message instanceof VotingMessage.Propose && to.equals(e.address()) && !proposed[0];
                proposed[0] |= first;
                return first ? Duration.ofMillis(850) : DelayRule.LOST;
            });
            stage.advance(1500);
            List.of(d, e).forEach(SimNode::drain);
            if (!stage.advanceUntil(10_000, () -> proposed[0])) {
                // With this seed, the dropped messages prevented the scenario from
                // starting.
                return;
            }
            told.increment();
            stage.advance(870);
            heard[0] = true;
            stage.await("removal of e, seed " + seed, () -> stage.b().quorum().required() == 2);
            stage.c().side().remove(stage.c());
            stage.awaitActive(key, stage.b());
            assertThat(stage.c().active()).as("active, seed %d", seed).isEmpty();
        });
        assertThat(told.sum()).as("seeds that reached the scenario").isGreaterThan(Seeds.count(SEEDS) / 2);
    }

    @Test
    void warnsWhenNotAllMembersCanVote() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new StaticQuorum(2, false));
        assertThat(stage.simulation().trace()).noneMatch((line) -> line.contains("members are voters"));
        stage.join();
        assertThat(stage.simulation().trace()).filteredOn((line) -> line.contains("Only 3 of 4 members are voters"))
            .hasSize(1);
    }

    @Test
    void doesNotWarnWhenAMemberReplacesALostVoter() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new StaticQuorum(2, false));
        stage.simulation().kill(stage.c());
        stage.join();
        assertThat(stage.simulation().trace()).noneMatch((line) -> line.contains("members are voters"));
    }

    /** Create a cluster with a single voter that runs one child. */
    private static ScenarioCluster alone(long seed) {
        return alone(seed, new DynamicQuorum(50, Duration.ofSeconds(30)));
    }

    private static ScenarioCluster alone(long seed, PartitionToleranceStrategy tolerance) {
        ScenarioCluster stage = new ScenarioCluster(seed, tolerance);
        Stream.of(stage.c(), stage.b()).forEach((node) -> leave(stage, node));
        stage.start(KEY, stage.a());
        stage.awaitActive(KEY, stage.a());
        return stage;
    }

    private static void leave(ScenarioCluster stage, SimNode node) {
        node.drain();
        stage.await(node.name() + " gone", () -> !node.isAlive());
        stage.advance(5000);
    }

}
