package io.processhub.internal.coordination;

import java.util.List;

import io.processhub.Member;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.Message;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.coordination.OneMember.A;
import static io.processhub.internal.coordination.OneMember.B;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the hello handshake, including several members that join at once. */
class IntroductionsTest {

    private static final Member C = OneMember.member("c");

    private static CoordinatorInput hello(Member member) {
        return new CoordinatorInput.Received(new Message.Hello(member, true, false, false, false));
    }

    private static List<ProcessHubEvent> told(OneMember one) {
        return one.take(Effect.Tell.class).stream().map(Effect.Tell::event).toList();
    }

    @Test
    void membersThatJoinTogetherCauseOneRedistribution() {
        OneMember one = OneMember.alone();
        one.nodes(A, B, C);
        one.all();
        one.hear(hello(B), hello(C));
        assertThat(told(one)).containsSubsequence(new ProcessHubEvent.MemberJoined(B),
                new ProcessHubEvent.MemberJoined(C),
                new ProcessHubEvent.RedistributionStarted(List.of(B.id(), C.id()), List.of()));
    }

    @Test
    void memberThatJoinsAndLeavesWithinOneBatchIsStillPublished() {
        OneMember one = OneMember.alone();
        one.nodes(A, B);
        one.all();
        one.hear(hello(B), new CoordinatorInput.NodesChanged(A.node(), List.of(A.node())));
        assertThat(told(one)).containsSubsequence(new ProcessHubEvent.MemberJoined(B),
                new ProcessHubEvent.MemberLeft(B));
    }

    /**
     * A membership change cancels move requests, but only those that were made before it.
     */
    @Test
    void childCanBeMovedToAMemberThatHasJustJoined() {
        OneMember one = OneMember.running(OneMember.alone(), 1);
        one.nodes(A, B);
        one.all();
        one.hear(hello(B), new CoordinatorInput.Move(1, OneMember.spec(0).key(), B.id()));
        one.moveAll(B);
        assertThat(one.take(Effect.CompleteMove.class)).containsExactly(new Effect.CompleteMove(1, null));
    }

}
