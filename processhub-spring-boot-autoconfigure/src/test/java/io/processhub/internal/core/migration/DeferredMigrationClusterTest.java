package io.processhub.internal.core.migration;

import java.time.Duration;
import java.util.stream.IntStream;

import io.processhub.MigrationStrategy;
import io.processhub.ProcessHubEvent.MigrationDeferred;
import io.processhub.support.Tally;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests children that defer their migration with {@code readyToMove()}. */
@Tag("handover")
@Tag("extended")
class DeferredMigrationClusterTest {

    private static final int CHILDREN = 24;

    private final Tally.Behavior behavior = new Tally.Behavior();

    /** A migration strategy with a short retry interval and a short deferral limit. */
    private record ShortDeferral() implements MigrationStrategy {

        @Override
        public int admit(int moving, int waiting) {
            return waiting;
        }

        @Override
        public boolean isHot() {
            return true;
        }

        @Override
        public boolean handsOver() {
            return true;
        }

        @Override
        public Duration retryInterval() {
            return Duration.ofMillis(100);
        }

        @Override
        public Duration maxDeferTime() {
            return Duration.ofSeconds(3);
        }

    }

    @Test
    void childThatIsNeverReadyMovesAfterMaxDeferTime() throws Exception {
        this.behavior.ready = false;
        try (TestHubs hubs = new TestHubs(new ShortDeferral())) {
            TestMember first = hubs.join(this.behavior);
            first.startAll("t", "tally", CHILDREN);
            IntStream.range(0, CHILDREN).forEach((i) -> first.tally(i).count());
            TestMember second = hubs.join(this.behavior);
            await().until(() -> second.workers.running().size() > 1);
            hubs.awaitRunning(CHILDREN);
            int moved = second.workers.running().size();
            assertThat(first.events(MigrationDeferred.class).stream().map(MigrationDeferred::key).distinct())
                .hasSizeGreaterThanOrEqualTo(moved);
            assertThat(this.behavior.readyToMoveCalls.get()).as("readyToMove() was called repeatedly")
                .isGreaterThan(moved);
            IntStream.range(0, CHILDREN).forEach((i) -> assertThat(first.tally(i).value()).isEqualTo(1));
        }
    }

}
