package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.LongRun;
import io.processhub.Seeds;
import io.processhub.SynchronizationStrategy;
import io.processhub.synchronization.Gossip;
import io.processhub.synchronization.PubSub;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * One cluster in which much happens: starts, stops, crashes, joins and more, while
 * messages get lost. {@code -Dprocesshub.life=10000} lets 10,000 things happen.
 */
class LongLifeTest {

    private static final int ACTIONS = Integer.getInteger("processhub.life", LongRun.size(300, 1000));

    static Stream<SynchronizationStrategy> strategies() {
        Duration syncInterval = Duration.ofSeconds(5);
        return Stream.of(new PubSub(syncInterval), new Gossip(1, false, Gossip.DEFAULT_INTERVAL, syncInterval));
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void inTheEndAllViewsAreEqualAndSayWhatRuns(SynchronizationStrategy strategy) {
        assertThat(Chaos.live(Seeds.one(), ACTIONS, strategy)).as("calls that were answered")
            .isGreaterThan(ACTIONS / 10);
    }

    @Test
    @SuppressWarnings("unchecked")
    void aMemberThatHasSeenManyChangesRemembersAndDoesNoMoreThanAfter1000() throws Exception {
        List<Map<String, Long>> found = (List<Map<String, Long>>) new WorkLoader()
            .method(Ageing.class, "live", int[].class)
            .invoke(null, new int[] { 1000, LongRun.size(6000, 100_000) });
        // bounded by itself: changes for voters that are behind
        found.forEach((what) -> what.remove("Holdings.log"));
        assertThat(found.getFirst().get("all steps")).isGreaterThan(10_000);
        assertThat(found.getLast()).allSatisfy((what, many) -> assertThat(many).as(what)
            .isLessThan(2 * found.getFirst().getOrDefault(what, 0L) + 100));
    }

}
