package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates the replacement of the only member. The simulation checks after every event
 * that no child is active twice.
 */
@Tag("quorum")
class LoneVoterTest {

    private static final LoneVoterArbiter ARBITER = new LoneVoterArbiter(Duration.ofMinutes(2), Duration.ofSeconds(8));

    private static ScenarioCluster alone(long seed) {
        ScenarioCluster stage = new ScenarioCluster(seed, ARBITER);
        List.of(stage.b(), stage.c()).forEach((seed % 2 == 0) ? SimNode::drain : stage.simulation()::kill);
        stage.advance(5000);
        return stage;
    }

    /**
     * Allows 8 s for the timeout and 3 s for the takeover. The successor counts only the
     * age that both its own clock and the database's show, so a database clock that is
     * ahead hides that much of the startup time.
     */
    @Test
    void theSuccessorsStartupTimeCountsTowardTheTimeout() {
        Seeds.run(6, (seed) -> {
            ScenarioCluster stage = alone(seed);
            stage.simulation().kill(stage.a());
            int startup = 1000 * Math.floorMod(seed, 6);
            int counted = Math.max(0, startup - stage.simulation().arbiter().clockLeadMillis());
            stage.advance(startup);
            SimNode successor = stage.simulation().join();
            assertThat(stage.advanceUntil(11_000 - counted, () -> successor.quorum().held())).isTrue();
        });
    }

    @Test
    void aSuccessorThatDiesBeforeItVotesIsReplacedAsQuickly() {
        ScenarioCluster stage = alone(Seeds.one());
        Simulation simulation = stage.simulation();
        simulation.kill(stage.a());
        long records = simulation.arbiter().replacements();
        SimNode first = simulation.join();
        stage.await("takeover", () -> simulation.arbiter().replacements() > records);
        simulation.kill(first);
        SimNode second = simulation.join();
        assertThat(stage.advanceUntil(11_000, () -> second.quorum().held())).isTrue();
    }

    @Test
    void oneMemberOutlastsOnlyAShortOutageAndTwoOutlastALongOne() {
        ScenarioCluster stage = alone(Seeds.one());
        assertThat(losesLease(stage, 5)).isFalse();
        assertThat(losesLease(stage, 15)).isTrue();
        stage.awaitRenewal(stage.a());
        stage.join();
        assertThat(losesLease(stage, 30)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = { 200, 3000 })
    void aNewMemberDoesNotReplaceTheVotersThatABackupLacks(int handshakeMillis) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), ARBITER);
        Simulation simulation = stage.simulation();
        simulation.arbiter().restoreEmptyBackup();
        // The voters cannot write their record again before the new member reads it.
        simulation.alive().forEach((voter) -> simulation.arbiter().cut(voter, Duration.ofSeconds(6)));
        long records = simulation.arbiter().replacements();
        stage.dropMessages((_, sent) -> Stream.of(stage.a(), stage.b(), stage.c()).noneMatch(sent::to));
        simulation.join();
        stage.advance(handshakeMillis);
        stage.dropMessages((_, _) -> false);
        stage.advance(5900 - handshakeMillis);
        assertThat(simulation.arbiter().replacements()).isEqualTo(records);
        stage.await("four voters", () -> stage.a().quorum().required() == 4);
    }

    @ParameterizedTest
    @CsvSource({ "3000, true", "0, false" })
    void theTimeSinceTheLastVoterHasLeftCountsTowardTheWaitForLeases(int millis, boolean quick) {
        ScenarioCluster stage = vacant();
        stage.advance(millis);

        SimNode successor = stage.simulation().join();

        assertThat(stage.advanceUntil(900, () -> successor.quorum().held())).isEqualTo(quick);
        stage.awaitQuorum(successor);
    }

    /** A restore that the arbiter does not notice shows what the proof prevents. */
    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void aRestoredVacancyDoesNotShortenTheWaitForLeases(boolean noticed) {
        ScenarioCluster stage = vacant();
        Simulation simulation = stage.simulation();
        Runnable restore = simulation.arbiter().backUp(noticed);
        SimNode hidden = simulation.join();
        SimNode other = simulation.join();
        stage.awaitQuorum(hidden, other);
        simulation.sides().split(List.of(other), 0, 100);
        simulation.kill(other);
        stage.advance(20_000);

        restore.run();
        // The new member reads the record before the hidden one can write it again.
        simulation.arbiter().cut(hidden, Duration.ofMillis(400));
        SimNode successor = simulation.joinApart();

        assertThat(stage.advanceUntil(900, () -> hidden.leaseLeft().isPositive() && successor.leaseLeft().isPositive()))
            .as("both have a lease")
            .isEqualTo(!noticed);
    }

    private static ScenarioCluster vacant() {
        ScenarioCluster stage = alone(2);
        stage.a().drain();
        stage.await("the last member to leave",
                () -> stage.simulation().alive().isEmpty() && !stage.simulation().arbiter().isVoter(stage.a()));
        return stage;
    }

    private static boolean losesLease(ScenarioCluster stage, int seconds) {
        stage.simulation().arbiter().outage(Duration.ofSeconds(seconds));
        return stage.advanceUntil(1000 * seconds + 3000, () -> stage.a().leaseLeft().isNegative());
    }

    @Tag("extended")
    @Test
    void noChildIsActiveTwiceUnderRandomFaults() {
        LoneVoterArbiter arbiter = new LoneVoterArbiter(Duration.ofSeconds(15), Duration.ofSeconds(5));
        assertThat(Seeds.sum(10, (seed) -> Chaos.fightWithArbiter(seed, arbiter))).isPositive();
        assertThat(Seeds.sum(2, (seed) -> Chaos.failingOver(seed, arbiter))).isPositive();
    }

    /**
     * Members that have just started are short of CPU time, and take long to read the
     * grants.
     */
    @Test
    @Tag("variation")
    void aSeriesOfSlowNewMembersDoesNotCostTheQuorum() {
        // The seeds are fixed, because a member that is slow enough is still evicted.
        LongStream.range(0, 12).forEach((seed) -> {
            ScenarioCluster stage = alone(seed);
            stage.simulation()
                .network()
                .delayRule((_, _, message) -> stage.simulation()
                    .scheduler()
                    .millis(0, (message instanceof VotingMessage) ? 350 : 1));
            for (int i = 0; i < 4; i++) {
                stage.simulation().join();
                assertThat(stage.advanceUntil(900, () -> !stage.a().quorum().held())).isFalse();
            }
            assertThat(stage.advanceUntil(8000, () -> !stage.a().quorum().held())).isFalse();
            stage.simulation().network().delayRule((_, _, _) -> Duration.ZERO);
            stage.await("five voters", () -> stage.a().quorum().required() == 5);
        });
    }

}
