package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;

import io.processhub.internal.simulation.SimUpstream.Refusal;
import io.processhub.support.LongRun;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks that members with the same code as the running ones become ready. */
@Tag("supervision")
@Tag("upgrades")
class HealthyReleaseSimulationTest {

    /** The {@code progressDeadlineSeconds} of the Kubernetes manifest. */
    private static final int PROGRESS_DEADLINE = 600;

    private static final int SEEDS = Integer.getInteger("processhub.release-seeds", LongRun.size(12, 400));

    @Test
    void generatedReleasesAreReadyWithinTheProgressDeadline() {
        LongSummaryStatistics seconds = new LongSummaryStatistics();

        List<String> failures = Seeds.failures(SEEDS, (seed) -> {
            int needed = HealthyRollout.generated(seed).secondsUntilReady(PROGRESS_DEADLINE);
            synchronized (seconds) {
                seconds.accept(needed);
            }
        });

        System.out.printf("Healthy releases: %d ready after %.0f s on average and %d s at most, %d failures%n",
                seconds.getCount(), seconds.getAverage(), seconds.getMax(), failures.size());
        assertThat(failures).isEmpty();
    }

    @Test
    void upstreamFreesASessionTwoSecondsAfterItsClose() {
        HealthyRollout rollout = new HealthyRollout(Seeds.one());
        rollout.simulation().upstream().setRefusal(Refusal.AFTER_A_CLOSE, Duration.ofSeconds(2));
        rollout.startOldRelease(2, 9, 1);
        rollout.join(1);

        assertThat(rollout.secondsUntilReady(90)).isGreaterThan(10);
    }

    @Test
    void childWithAStandbyRecoversAlthoughEachMoveOfItsRoleIsRefusedAtFirst() {
        HealthyRollout rollout = new HealthyRollout(Seeds.one());
        rollout.startOldRelease(2, 1, 2);
        SimUpstream upstream = rollout.simulation().upstream();
        upstream.setRefusal(Refusal.AFTER_A_MOVE, Duration.ofSeconds(20));
        upstream.refuse(List.of(), (_) -> true);
        rollout.dropConnections();
        rollout.run(120);

        upstream.acceptAll();
        rollout.run(180);
        upstream.takeConnections();
        rollout.run(100);

        assertThat(upstream.takeConnections()).as("further attempts").isEmpty();
    }

    @Test
    void childrenPollEveryHundredSeconds() {
        HealthyRollout rollout = new HealthyRollout(Seeds.one());
        rollout.simulation().setup().useHeartbeats(Duration.ofMinutes(5));
        rollout.simulation().upstream().setPollInterval(Duration.ofSeconds(100));
        rollout.startOldRelease(2, 9, 1);
        rollout.run(100);
        rollout.join(1);

        assertThat(rollout.secondsUntilReady(90)).isGreaterThan(55);
    }

    @Test
    void twoMembersHaveEachFailedATrialWhenTheOldOneStops() {
        HealthyRollout rollout = new HealthyRollout(Seeds.one());
        rollout.startOldRelease(1, 30, 1);
        SimNode old = rollout.simulation().alive().getFirst();
        rollout.simulation().upstream().refuse(List.of(), (node) -> !node.equals(old));
        List<SimNode> joined = rollout.join(2);
        rollout.run(15);
        assertThat(joined).allSatisfy((node) -> assertThat(node.objection()).contains("refused"));

        rollout.simulation().upstream().acceptAll();
        old.drain();

        rollout.secondsUntilReady(90 - 15);
    }

    @ParameterizedTest
    @ValueSource(strings = { "2", "" })
    void threeMembersJoinAtOnce(String version) {
        HealthyRollout alone = new HealthyRollout(Seeds.one());
        alone.startOldRelease(3, 1, 1);
        alone.join(version, 1);
        HealthyRollout together = new HealthyRollout(Seeds.one());
        together.startOldRelease(3, 1, 1);
        together.simulation().upstream().takeConnections();
        together.join(version, 3);

        together.secondsUntilReady(2 * alone.secondsUntilReady(15));
        together.run(30);

        assertThat(together.simulation().upstream().takeConnections()).as("moves of the leader").hasSizeBetween(1, 3);
    }

    /** The drops are a minute apart, and one of them meets the trial. */
    @ParameterizedTest
    @ValueSource(ints = { 2, 9, 11 })
    void connectionsDropAboutOnceAMinute(int firstDrop) {
        HealthyRollout rollout = new HealthyRollout(Seeds.one());
        rollout.simulation().setup().useHeartbeats();
        rollout.startOldRelease(2, 9, 1);
        rollout.dropConnections();
        rollout.run(60 - firstDrop);
        rollout.join(1);
        rollout.run(firstDrop);

        rollout.dropConnections();

        rollout.secondsUntilReady(30 - firstDrop);
    }

}
