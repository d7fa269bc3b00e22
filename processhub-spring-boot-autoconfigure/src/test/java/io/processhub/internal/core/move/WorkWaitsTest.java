package io.processhub.internal.core.move;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests how a move waits for the running work of its child. */
@Tag("handover")
class WorkWaitsTest {

    private static final int CHILDREN = 20;

    private final CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), CHILDREN);

    private final List<ChildKey> moving = CoordinatorHarness.keys(CoordinatorHarness.ownedBy(B, CHILDREN, A, B));

    private Effect.AwaitWork joinWhileAllAreBusy() {
        this.moving.forEach(this.one::keepBusy);
        this.one.join(B);
        return this.one.take(Effect.AwaitWork.class).getFirst();
    }

    @Test
    void aBusyChildDelaysNoOtherAndMovesWhenItsWorkEnds() {
        Effect.AwaitWork first = joinWhileAllAreBusy();
        this.one.tickAfter(Duration.ofMillis(500));
        assertThat(this.one.take(Effect.AwaitWork.class)).hasSize(3);
        this.one.tickAfter(Duration.ofSeconds(90));
        assertThat(this.one.take(Effect.StopChild.class)).isEmpty();

        this.one.receive(new CoordinatorInput.WorkEnded(first.key(), first.epoch(), first.incarnation()));

        assertThat(this.one.take(Effect.StopChild.class)).extracting(Effect.StopChild::key)
            .containsExactly(first.key());
    }

    @Test
    void aRebalanceWaitsUpToTheMaximumDeferTime() {
        ChildKey first = joinWhileAllAreBusy().key();
        this.one.tickAfter(Duration.ofMillis(500));
        this.one.tickAfter(Duration.ofMinutes(10).minusMillis(1));
        assertThat(this.one.take(Effect.StopChild.class)).isEmpty();

        this.one.tickAfter(Duration.ofMillis(1));

        assertThat(this.one.take(Effect.StopChild.class)).extracting(Effect.StopChild::key).containsExactly(first);
        assertThat(this.one.take(Effect.LogWarning.class)).anyMatch((it) -> it.what().contains("max-defer-time"));
    }

    @Test
    void aCanceledMoveReleasesTheWorkWithoutARestart() {
        Effect.AwaitWork first = joinWhileAllAreBusy();
        this.one.tickAfter(Duration.ofMillis(500));

        this.one.nodes(A);
        this.one.receive(new CoordinatorInput.WorkEnded(first.key(), first.epoch(), first.incarnation()));

        assertThat(this.one.take(Effect.ResumeWork.class)).hasSize(4).allMatch(Effect.ResumeWork::stays);
        assertThat(this.one.take(Effect.StopChild.class)).isEmpty();
    }

    @Test
    void aFencedChildIsStoppedWithoutWaiting() {
        Effect.AwaitWork first = joinWhileAllAreBusy();

        this.one.receive(new CoordinatorInput.ChildFenced(first.key(), first.epoch(), first.incarnation()));

        assertThat(this.one.take(Effect.StopChild.class)).singleElement().matches((stop) -> !stop.orderly());
    }

}
