package io.processhub.internal.simulation;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A member obtains the voters' grant for a takeover, but its command never reaches the
 * registry, and the previous holder returns with its claim intact.
 */
@Tag("quorum")
class AbandonedTakeoverTest {

    @Test
    void theGrantIsReleasedEvenIfTheCommandFailsWhileTheQuorumIsLost() {
        Seeds.run(3, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(3, true));
            Simulation simulation = stage.simulation();
            SimNode holder = stage.b();
            SimNode successor = stage.c();
            ChildKey key = stage.runChild(holder, successor);

            simulation.network().loseCalls(1);
            simulation.sides().split(List.of(holder), 5, 200);
            stage.await("a takeover attempt", () -> successor.lostMapCalls() > 0);
            assertThat(successor.grants()).contains(key);
            simulation.sides().merge();
            stage.advance(6_800);

            // The voters still receive its lease requests, so its grant does not expire.
            stage
                .dropMessages((from, way) -> way.to(successor) && way.message() instanceof VotingMessage.LeaseResponse);
            simulation.network().loseCalls(0);
            stage.await("loss of the quorum", () -> !successor.quorum().held());
            assertThat(holder.active()).doesNotContainKey(key);

            stage.dropMessages((from, way) -> false);
            stage.awaitActive(key, holder);
            simulation.settling().settleWithoutReset();
        });
    }

}
