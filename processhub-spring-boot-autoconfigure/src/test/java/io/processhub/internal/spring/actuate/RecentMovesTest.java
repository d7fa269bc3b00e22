package io.processhub.internal.spring.actuate;

import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubEvent.ChildMoved;
import io.processhub.ProcessHubEvent.MoveReason;
import io.processhub.Role;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link RecentMoves}. */
@Tag("actuator")
@Tag("handover")
class RecentMovesTest {

    private static final MemberId A = new MemberId("a#1");

    private static final MemberId B = new MemberId("b#1");

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private final RecentMoves moves = new RecentMoves(() -> this.now);

    private void moved(String id, long epoch, MoveReason reason, boolean promoted) {
        this.moves.onEvent(new ChildMoved(ChildKey.of(id), A, B, epoch, reason, promoted, Role.ACTIVE));
    }

    private void started(String id, long epoch) {
        this.moves.onEvent(new ProcessHubEvent.ChildStarted(ChildKey.of(id), epoch, 1));
    }

    private void passMillis(long millis) {
        this.now = this.now.plusMillis(millis);
    }

    private List<MovePage.Move> list() {
        return this.moves.list((move) -> true, 10_000);
    }

    @Test
    void listsNewestFirstAndRetainsLastThousand() {
        LongStream.rangeClosed(1, 1500).forEach((epoch) -> moved("c", epoch, MoveReason.PLAN, false));
        assertThat(list()).extracting(MovePage.Move::epoch)
            .isEqualTo(LongStream.rangeClosed(501, 1500).boxed().toList().reversed());
        assertThat(this.moves.list((move) -> move.epoch() % 2 == 0, 2)).extracting(MovePage.Move::epoch)
            .containsExactly(1500L, 1498L);
    }

    @Test
    void lossIsRecentForFiveMinutesUnlessASuccessorHasLeftGracefully() {
        Member lost = new Member(A, "1", "a");
        this.moves.onEvent(new ProcessHubEvent.MemberLeft(lost));
        this.moves.onEvent(new ProcessHubEvent.MemberLeft(new Member(B, "2", "b")));
        passMillis(299_000);
        this.moves.onEvent(new ProcessHubEvent.MemberLeft(
                new Member(new MemberId("b#2"), "3", "b").withStatus(Member.Status.DRAINING)));
        assertThat(this.moves.recentLosses()).containsExactly(lost);

        passMillis(1000);

        assertThat(this.moves.recentLosses()).isEmpty();
    }

    @Test
    void durationIsKnownOnceChildRuns() {
        moved("c", 5, MoveReason.PLAN, false);
        passMillis(20);
        started("other", 5);
        started("c", 4);
        assertThat(list()).singleElement().extracting(MovePage.Move::tookMillis).isNull();
        started("c", 5);
        passMillis(500);
        started("c", 5);
        assertThat(list()).singleElement().extracting(MovePage.Move::tookMillis).isEqualTo(20L);
    }

    @Test
    void takeoverDurationStartsWhenPreviousMemberLeft() {
        this.moves.onEvent(new ProcessHubEvent.MemberLeft(new Member(A, "node-a", "a")));
        passMillis(300);
        moved("standby", 4, MoveReason.TAKEOVER, true);
        moved("c", 5, MoveReason.TAKEOVER, false);
        passMillis(40);
        started("c", 5);
        assertThat(list()).extracting(MovePage.Move::tookMillis).containsExactly(340L, 300L);
    }

    @Test
    void startCompletesOnlyTheLatestMove() {
        moved("c", 5, MoveReason.PLAN, false);
        moved("c", 6, MoveReason.PLAN, false);
        started("c", 6);
        assertThat(list()).extracting(MovePage.Move::tookMillis).containsExactly(0L, null);
    }

}
