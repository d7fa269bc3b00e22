package io.processhub.internal.simulation;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a child that is fenced while its member continues to renew its lease. */
@Tag("quorum")
@Tag("supervision")
class FencedChildScenarioTest {

    @Test
    void fencedChildIsRestartedLocallyWithoutTakeover() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(3, true));
        ChildKey key = stage.runChild(stage.b(), stage.c());
        long epoch = stage.b().active().getOrDefault(key, 0L);
        stage.b().signal(new CoordinatorInput.ChildFenced(key, epoch, 1));
        stage.await("the next incarnation", () -> incarnation(stage, key) == 2);
        stage.awaitActive(key, stage.b());
        assertThat(stage.b().active()).containsEntry(key, epoch);
    }

    private static int incarnation(ScenarioCluster stage, ChildKey key) {
        return stage.a().view().find(key).flatMap((row) -> row.active()).map(Claim::incarnation).orElse(0);
    }

}
