package io.processhub.internal.simulation;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a member that returns from a long partition with outdated registry records. */
@Tag("quorum")
@Tag("supervision")
@Tag("extended")
class LongPartitionTest {

    private static final int SEEDS = 1;

    /** Three times the tombstone retention that applies while no member is missing. */
    private static final int MINUTES = 30;

    @Test
    void childStoppedDuringThePartitionStaysStopped() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(3, true));
            ChildKey key = stage.runChild(stage.c(), stage.b());
            stage.simulation().sides().split(List.of(stage.c()), 300, 6000);
            stage.await("taken over", () -> stage.b().running().containsKey(key));
            stage.simulation().client().stop(stage.a(), List.of(key));
            stage.await("stopped", () -> stage.simulation().client().stopped().contains(key));
            // This member has never seen the partitioned member.
            SimNode newcomer = stage.join();
            stage.advance(MINUTES * 60_000);
            stage.simulation().sides().heal();
            for (int i = 0; i < 30_000; i++) {
                stage.advance(1);
                assertThat(stage.b().running()).as("on b, seed %d", seed).doesNotContainKey(key);
                assertThat(newcomer.running()).as("on the new member, seed %d", seed).doesNotContainKey(key);
            }
            stage.simulation().alive().forEach((node) -> {
                ChildRecord row = node.view().get(key);
                assertThat(row == null || row.isRemoved()).as("%s, seed %d", row, seed).isTrue();
                assertThat(node.running()).as("on %s, seed %d", node.name(), seed).doesNotContainKey(key);
            });
        });
    }

}
