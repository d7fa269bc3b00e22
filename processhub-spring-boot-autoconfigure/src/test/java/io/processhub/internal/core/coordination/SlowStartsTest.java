package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.List;

import io.processhub.Claim;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.spec;
import static io.processhub.internal.core.coordination.CoordinatorHarness.specs;
import static org.assertj.core.api.Assertions.assertThat;

/** Checks which children the registry shows as starting, and what that costs. */
@Tag("supervision")
class SlowStartsTest {

    private static final int CHILDREN = 1000;

    private final CoordinatorHarness one = CoordinatorHarness.alone();

    @Test
    void childrenThatWaitForAProcessorCauseFewWrites() {
        List<Effect.StartChild> starts = start();
        int writes = passSecond() + passSecond();
        for (int i = 0; i < CHILDREN; i += CHILDREN / 4) {
            starts.subList(i, i + CHILDREN / 4).forEach(this::up);
            writes += passSecond();
        }
        assertThat(writes).isLessThan(CHILDREN / 10);
        assertThat(specs(CHILDREN)).allMatch((spec) -> this.one.claimInMap(spec).state() == Claim.State.RUNNING);
    }

    @Test
    void aSlowChildIsShownAsStartingWhileOthersWaitForAProcessor() {
        List<Effect.StartChild> starts = start();
        for (int i = 1; i < 300; i += 100) {
            starts.subList(i, i + 100).forEach(this::up);
            passSecond();
        }
        assertThat(this.one.claimInMap(starts.getFirst().spec()).state()).isEqualTo(Claim.State.STARTING);
        assertThat(this.one.claimInMap(starts.getLast().spec()).state()).isEqualTo(Claim.State.RUNNING);
    }

    @Test
    void allChildrenAreShownAsStartingIfNoneOfThemProgresses() {
        start();
        for (int i = 0; i < 10; i++) {
            passSecond();
        }
        assertThat(specs(CHILDREN)).allMatch((spec) -> this.one.claimInMap(spec).state() == Claim.State.STARTING);
    }

    private List<Effect.StartChild> start() {
        this.one.runsOn(A, CHILDREN);
        List<Effect.StartChild> starts = this.one.take(Effect.StartChild.class);
        assertThat(starts).hasSize(CHILDREN);
        return starts;
    }

    private void up(Effect.StartChild start) {
        this.one.receive(new CoordinatorInput.ChildUp(start.spec().key(), start.claim().epoch(), 1));
    }

    /** Return the number of registry writes. */
    private int passSecond() {
        this.one.tickAfter(Duration.ofSeconds(1));
        int writes = 0;
        for (List<Effect.CallMap> calls = this.one.completeMapCalls(); !calls.isEmpty(); calls = this.one
            .completeMapCalls()) {
            writes += calls.stream().mapToInt((call) -> call.commands().size()).sum();
        }
        return writes;
    }

}
