package io.processhub.internal.core.takeover;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests children whose state has been opened under a higher epoch than that of their
 * claim.
 */
@Tag("supervision")
@Tag("quorum")
class SupersededClaimTest {

    private static final ChildSpec CHILD = CoordinatorHarness.spec(0);

    private static final ChildKey KEY = CHILD.key();

    private final CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);

    private void supersededAndEnded(long by) {
        this.one.receive(new CoordinatorInput.ClaimSuperseded(KEY, 10, 1, by));
        assertThat(this.one.take(Effect.StopChild.class)).containsExactly(new Effect.StopChild(KEY, 10, 1, false));
        this.one.receive(new CoordinatorInput.ChildExited(KEY, 10, 1, new ExitReason.Stopped()));
    }

    @Test
    void childRestartsUnderAHigherEpochIfItStillBelongsHere() {
        supersededAndEnded(4711);
        assertThat(this.one.take(Effect.StartChild.class)).as("no restart under the old epoch").isEmpty();
        this.one.completeMapCalls();
        assertThat(this.one.take(Effect.StartChild.class)).singleElement()
            .satisfies((start) -> assertThat(start.claim().epoch()).isEqualTo(4712));
    }

    @Test
    void childStaysStoppedIfAnotherMemberHoldsTheClaim() {
        Claim theirs = new Claim(B.id(), 4711, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        supersededAndEnded(4711);
        this.one.receiveRecord(new ChildRecord(CHILD, 4711, 2, List.of(theirs), 7, 0));
        this.one.completeMapCalls();
        assertThat(this.one.take(Effect.StartChild.class)).isEmpty();
        assertThat(this.one.localChildren()).isZero();
    }

    @Test
    void notificationsForOtherIncarnationsAreIgnored() {
        this.one.receive(new CoordinatorInput.ClaimSuperseded(KEY, 9, 1, 4711),
                new CoordinatorInput.ClaimSuperseded(KEY, 10, 2, 4711));
        assertThat(this.one.take(Effect.StopChild.class)).isEmpty();
    }

}
