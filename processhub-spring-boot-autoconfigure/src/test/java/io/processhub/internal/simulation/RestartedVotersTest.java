package io.processhub.internal.simulation;

import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests five members with a quorum of three, of which so many restart that too few
 * remember the grants.
 */
@Tag("quorum")
class RestartedVotersTest {

    private static final ChildKey KEY = ChildKey.of("k");

    private final ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(5, true));

    private final SimNode d = this.stage.join();

    private final SimNode e = this.stage.join();

    private void run() {
        this.stage.start(KEY, this.stage.a());
        this.stage.await("child running", this::isRunning);
    }

    private boolean isRunning() {
        return this.stage.simulation().alive().stream().anyMatch((node) -> node.active().containsKey(KEY));
    }

    @Test
    void quorumReturnsAfterThreeMembersCrashAndRestart() {
        Seeds.run(10, Churn::crashOfThree);
    }

    /** The leaving member continues to vote until one of the restarted members can. */
    @Test
    void quorumSurvivesAMemberLeavingWhileRestartedVotersReadGrants() {
        run();
        Stream.of(this.stage.c(), this.d).forEach((node) -> {
            this.stage.simulation().kill(node);
            this.stage.simulation().restartInPlace(node);
        });
        this.stage.advance(200);
        this.e.drain();
        boolean lost = this.stage.advanceUntil(10_000, () -> !this.stage.a().quorum().held());
        assertThat(lost).as("quorum lost").isFalse();
        assertThat(this.e.isAlive()).as("leaving member is alive").isFalse();
        assertThat(this.stage.simulation().alive()).hasSize(4).allMatch((node) -> node.quorum().held());
    }

    /**
     * One member leaves gracefully, so four vote. Two of them are then lost. If they were
     * alive and partitioned together with a new member, their side would look exactly
     * like this one.
     */
    @Test
    void symmetricLossOfVotersRequiresAClusterSizeReset() {
        run();
        this.e.drain();
        this.stage.await("e has left", () -> !this.e.isAlive());
        this.stage.advance(5000);
        Stream.of(this.stage.c(), this.d).forEach(this.stage.simulation()::kill);
        this.stage.simulation().restartInPlace(this.e);
        this.stage.advance(60_000);
        assertThat(this.stage.simulation().alive()).hasSize(3).noneMatch((node) -> node.quorum().held());
        this.stage.a().signal(new CoordinatorInput.ResetClusterSize(3));
        this.stage.await("child running again", this::isRunning);
    }

}
