package io.processhub.internal.feature.range;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("entities")
@Tag("handover")
class HostedRangeTest {

    private static final ChildKey ANN = EntityKeys.of("wallet", "ann");

    private static final ChildKey BOB = EntityKeys.of("wallet", "bob");

    private static final ChildKey RANGE = EntityRanges.of(ANN);

    private static final long EPOCH = 100;

    private static final CoordinatorInput ENDED = new CoordinatorInput.ChildExited(RANGE, EPOCH, 1,
            new ExitReason.Stopped());

    private final Map<ChildKey, Claim> started = new HashMap<>();

    private final List<ChildKey> stopped = new ArrayList<>();

    private final List<CoordinatorInput> reports = new ArrayList<>();

    private final HostedRange range = new HostedRange(
            new Effect.StartChild(EntityRanges.spec(ANN),
                    new Claim(new MemberId("a"), EPOCH, Role.ACTIVE, Claim.State.RUNNING, 1, null), 1),
            null, (effect) -> {
                if (effect instanceof Effect.StartChild start) {
                    this.started.put(start.spec().key(), start.claim());
                }
                if (effect instanceof Effect.StopChild stop) {
                    this.stopped.add(stop.key());
                }
            }, this.reports::add);

    private Instant now = Instant.EPOCH;

    private boolean activate(ChildKey key) {
        this.range.activate(key);
        return this.started.containsKey(key);
    }

    private long exit(ChildKey key) {
        Claim claim = this.started.remove(key);
        this.range.on(
                new CoordinatorInput.ChildExited(key, claim.epoch(), claim.incarnation(), new ExitReason.Stopped()),
                this.now);
        return claim.epoch();
    }

    private void advance(int millis, boolean entitled) {
        this.now = this.now.plusMillis(millis);
        this.range.tick(this.now, entitled, false);
    }

    private void freeze() {
        this.range.on(new Effect.FreezeChild(RANGE, EPOCH, 1, false), this.now);
    }

    @Test
    void rangeRenewsItsClaimEarlyAndWithoutStoppingAnEntity() {
        activate(BOB);
        long last = EPOCH;
        while (activate(ANN)) {
            assertThat(exit(ANN)).isEqualTo(++last);
            assertThat(this.reports.isEmpty()).isEqualTo(last <= EPOCH + EntityRanges.EPOCHS * 3 / 4);
        }
        assertThat(last).isEqualTo(EPOCH + EntityRanges.EPOCHS);
        assertThat(this.reports).containsExactly(new CoordinatorInput.EpochsRequested(RANGE, EPOCH, 1, EPOCH));

        this.range.on(new Effect.ChangeClaim(RANGE, EPOCH, 1,
                new Claim(new MemberId("a"), 50_000, Role.ACTIVE, Claim.State.RUNNING, 1, null)), this.now);

        assertThat(activate(ANN)).isTrue();
        assertThat(exit(ANN)).isEqualTo(50_001);
        assertThat(this.stopped).isEmpty();
    }

    @Test
    void rangeThatHasLostItsClaimStopsWaitingForAHungEntity() {
        activate(ANN);
        freeze();
        advance(500, true);

        this.range.tick(this.now, false, true);
        assertThat(this.stopped).containsExactly(ANN);
        assertThat(this.reports).isEmpty();
        advance(500, false);

        assertThat(this.reports).containsExactly(ENDED);
    }

    @Test
    void onlyAStoredEpochBeyondTheClaimInvolvesTheCoordinator() {
        activate(ANN);
        this.range.on(new CoordinatorInput.ClaimSuperseded(ANN, EPOCH + 1, 1, 500), this.now);
        exit(ANN);
        activate(ANN);
        assertThat(this.reports).isEmpty();
        this.range.on(new CoordinatorInput.ClaimSuperseded(ANN, 501, 1, 1_000_000), this.now);
        assertThat(exit(ANN)).isEqualTo(501);
        assertThat(this.reports).containsExactly(new CoordinatorInput.EpochsRequested(RANGE, EPOCH, 1, 1_000_000));
    }

    @Test
    void slowEntityLetsTheOthersRunAndTheNextAttemptWaitsLonger() {
        activate(ANN);
        freeze();
        assertThat(activate(BOB)).isFalse();
        advance(500, true);
        assertThat(activate(BOB)).isTrue();
        exit(ANN);
        advance(999, true);
        assertThat(activate(ANN)).isFalse();
        assertThat(this.reports).isEmpty();
        exit(BOB);
        assertThat(this.reports).containsExactly(ENDED);
    }

    @Test
    void reopenedRangeClosesWithoutItsClaimAndAnAbortedOneStaysClosed() {
        activate(ANN);
        freeze();
        advance(500, true);
        advance(1, false);
        assertThat(activate(BOB)).isFalse();
        this.range.on(new Effect.StopChild(RANGE, EPOCH, 1, false), this.now);
        advance(60_000, true);
        assertThat(activate(BOB)).isFalse();
    }

    @Test
    void entityThatDefersItsMoveKeepsTheRange() {
        activate(ANN);
        freeze();
        this.range.on(new CoordinatorInput.MoveRejected(ANN, EPOCH + 1, 1, true, "busy"), this.now);
        exit(ANN);
        assertThat(this.reports).containsExactly(new CoordinatorInput.MoveRejected(RANGE, EPOCH, 1, true, "busy"));
        assertThat(activate(BOB)).isTrue();
    }

}
