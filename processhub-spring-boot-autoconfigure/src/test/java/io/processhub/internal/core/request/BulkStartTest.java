package io.processhub.internal.core.request;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildError;
import io.processhub.StartResult;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a start of many durable children is paced by their completions. */
@Tag("supervision")
class BulkStartTest {

    private static final int CHILDREN = 6 * PendingStart.DURABLE_WINDOW.get();

    private static final List<Integer> GROWING = List.of(64, 96, 144, 216, 250, 250, 250, 230);

    private final CoordinatorHarness one = CoordinatorHarness.alone();

    BulkStartTest() {
        this.one.receive(new CoordinatorInput.Start(1, CoordinatorHarness.specs(CHILDREN), List.of(), false,
                Duration.ofSeconds(10), false, false, true));
    }

    private List<Effect.StartChild> starting() {
        this.one.deliverOwn();
        this.one.deliverOwn();
        this.one.completeMapCalls();
        return this.one.take(Effect.StartChild.class);
    }

    private StartResult result() {
        this.one.deliverOwn();
        return this.one.take(Effect.CompleteStart.class).getFirst().result();
    }

    @Test
    void furtherChildrenStartWhenEarlierOnesRunEvenBeyondTheTimeout() {
        for (int part : GROWING) {
            List<Effect.StartChild> starts = starting();
            assertThat(starts).hasSize(part);
            this.one.tickAfter(Duration.ofSeconds(2));
            assertThat(starting()).isEmpty();
            this.one.receive(starts.stream()
                .map((start) -> new CoordinatorInput.ChildUp(start.spec().key(), start.claim().epoch(),
                        start.claim().incarnation()))
                .toArray(CoordinatorInput[]::new));
        }
        assertThat(result().started()).hasSize(CHILDREN);
    }

    @Test
    void childrenThatHangOnlyDelayTheOthers() {
        for (int part : GROWING) {
            assertThat(starting()).hasSize(part);
            this.one.tickAfter(Duration.ofSeconds(3));
        }
        assertThat(result().started()).hasSize(CHILDREN);
    }

    @Test
    void aSlowStoreReceivesFewerChildrenAtOnce() {
        for (int part : List.of(64, 32, 16, 16)) {
            this.one.deliverOwn();
            this.one.deliverOwn();
            this.one.tickAfter(Duration.ofSeconds(6));
            this.one.completeMapCalls();
            assertThat(this.one.take(Effect.StartChild.class)).hasSize(part);
        }
        assertThat(this.one.take(Effect.CompleteStart.class)).isEmpty();
    }

    @Test
    void repeatedTimeoutsOfTheMapDoNotExtendTheRequest() {
        timeOutInMap();
        timeOutInMap();
        this.one.tickAfter(Duration.ofSeconds(2));
        assertThat(this.one.take(Effect.CompleteStart.class)).singleElement()
            .satisfies((done) -> assertThat(done.result().errors()).hasSize(CHILDREN));
    }

    @Test
    void requestOutlastsOccasionalTimeoutsOfTheMap() {
        for (int i = 0; i < 3; i++) {
            timeOutInMap();
            assertThat(starting()).isNotEmpty();
            this.one.tickAfter(Duration.ofSeconds(3));
        }
        assertThat(this.one.take(Effect.CompleteStart.class)).isEmpty();
    }

    private void timeOutInMap() {
        this.one.deliverOwn();
        this.one.deliverOwn();
        List<Effect.CallMap> calls = this.one.take(Effect.CallMap.class);
        assertThat(calls).isNotEmpty();
        this.one.tickAfter(Duration.ofSeconds(8));
        calls.forEach((call) -> this.one.receive(new CoordinatorInput.MapFailed(call.call(), "timeout")));
        this.one.deliverOwn();
    }

    @Test
    void requestWithoutProgressTimesOutAsAWhole() {
        this.one.tickAfter(Duration.ofSeconds(10));
        assertThat(result().errors()).hasSize(CHILDREN).hasOnlyElementsOfType(ChildError.TimedOut.class);
    }

}
