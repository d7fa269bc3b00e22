package io.processhub.internal.simulation;

import java.util.List;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which claims the oldest member frees while a takeover waits for the registry. */
@Tag("quorum")
class SlowTakeoverTest {

    static Stream<PartitionToleranceStrategy> strategies() {
        return Stream.of(new Divergence(), new MajorityQuorum(3, true));
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void noClaimIsFreedWhileItsOwnerIsTakingItOver(PartitionToleranceStrategy tolerance) {
        Seeds.run(2, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, tolerance);
            List<ChildKey> keys = stallTakeover(stage);
            keys.forEach((key) -> stage.awaitActive(key, stage.c()));
            assertThat(stage.a().freedClaims()).isZero();
        });
    }

    /** The new owner has never met the lost member, and would wait ten seconds for it. */
    @Test
    void claimsAreFreedForAnOwnerThatJoinsDuringTheTakeover() {
        Seeds.run(2, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new Divergence());
            List<ChildKey> keys = stallTakeover(stage);
            SimNode joined = stage.simulation().join();
            stage.advance(6_000);
            List<ChildKey> owned = keys.stream()
                .filter((key) -> ScenarioCluster.owner(key, stage.a().members()).equals(joined.id()))
                .toList();
            assertThat(owned).isNotEmpty();
            assertThat(joined.running().keySet()).containsAll(owned);
            assertThat(stage.a().freedClaims()).isEqualTo(owned.size());
        });
    }

    /** Kill member b, and lose the first call with which c takes over its children. */
    private static List<ChildKey> stallTakeover(ScenarioCluster stage) {
        List<ChildKey> keys = stage.children(stage.b(), stage.c(), 40);
        keys.forEach((key) -> stage.run(key, stage.b()));
        stage.simulation().network().loseCalls(1);
        stage.simulation().kill(stage.b());
        stage.await("a takeover attempt", () -> stage.c().lostMapCalls() > 0);
        stage.simulation().network().loseCalls(0);
        return keys;
    }

}
