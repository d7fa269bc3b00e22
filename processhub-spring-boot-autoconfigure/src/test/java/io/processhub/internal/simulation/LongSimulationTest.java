package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.support.LongRun;
import io.processhub.support.Seeds;
import io.processhub.synchronization.Gossip;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs one cluster through many starts, stops, crashes, joins and lost messages. Set the
 * number of actions with, for example, {@code -Dprocesshub.life=10000}.
 */
@Tag("cluster")
@Tag("supervision")
@Tag("extended")
class LongSimulationTest {

    private static final int ACTIONS = Integer.getInteger("processhub.life", LongRun.size(300, 1000));

    static Stream<SynchronizationStrategy> strategies() {
        Duration syncInterval = Duration.ofSeconds(5);
        return Stream.of(new PubSub(syncInterval), new Gossip(1, false, Gossip.DEFAULT_INTERVAL, syncInterval));
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void allViewsConvergeAndMatchTheRunningChildren(SynchronizationStrategy strategy) {
        assertThat(Chaos.longRun(Seeds.one(), ACTIONS, strategy)).as("completed client calls")
            .isGreaterThan(ACTIONS / 10);
    }

    @Test
    @SuppressWarnings("unchecked")
    void memoryAndWorkDoNotGrowWithTheNumberOfChanges() throws Exception {
        List<Map<String, Long>> found = (List<Map<String, Long>>) new WorkCountingLoader()
            .method(LongRunMeasurement.class, "measure", int[].class)
            .invoke(null, new int[] { 1000, LongRun.size(6000, 100_000) });
        // This log of changes for lagging voters has its own size limit.
        found.forEach((what) -> what.remove("Holdings.log"));
        assertThat(found.getFirst().get("all steps")).isGreaterThan(10_000);
        assertThat(found.getLast()).allSatisfy((what, many) -> assertThat(many).as(what)
            .isLessThan(2 * found.getFirst().getOrDefault(what, 0L) + 100));
    }

}
