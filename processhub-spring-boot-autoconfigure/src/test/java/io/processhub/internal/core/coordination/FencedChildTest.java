package io.processhub.internal.core.coordination;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests children that are fenced although no other member has claimed them. */
@Tag("supervision")
@Tag("quorum")
class FencedChildTest {

    private static final ChildKey KEY = CoordinatorHarness.spec(0).key();

    private final CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);

    @Test
    void fencedChildIsRestartedUnderTheSameClaim() {
        this.one.receive(new CoordinatorInput.ChildFenced(KEY, 10, 1));
        assertThat(this.one.take(Effect.StopChild.class)).containsExactly(new Effect.StopChild(KEY, 10, 1, false));
        assertThat(this.one.take(Effect.StartChild.class)).as("before the old incarnation has exited").isEmpty();
        this.one.receive(new CoordinatorInput.ChildExited(KEY, 10, 1, new ExitReason.Stopped()));
        assertThat(this.one.take(Effect.StartChild.class)).singleElement()
            .extracting(Effect.StartChild::claim)
            .returns(10L, Claim::epoch)
            .returns(2, Claim::incarnation);
    }

    @Test
    void fencedChildThatExitsByItselfIsRestartedOnlyOnce() {
        this.one.receive(new CoordinatorInput.ChildFenced(KEY, 10, 1),
                new CoordinatorInput.ChildExited(KEY, 10, 1, new ExitReason.Stopped()));
        assertThat(this.one.take(Effect.StartChild.class)).hasSize(1);
        this.one.receive(new CoordinatorInput.ChildFenced(KEY, 10, 1));
        assertThat(this.one.take(Effect.StopChild.class)).as("stops after a stale notification")
            .allSatisfy((stop) -> assertThat(stop.incarnation()).isEqualTo(1));
    }

}
