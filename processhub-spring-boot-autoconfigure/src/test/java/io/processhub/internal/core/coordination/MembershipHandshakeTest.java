package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.List;

import io.processhub.Member;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the hello handshake, including several members that join at once. */
@Tag("cluster")
class MembershipHandshakeTest {

    private static final Member C = CoordinatorHarness.member("c");

    private static CoordinatorInput hello(Member member) {
        return new CoordinatorInput.Received(
                new Message.Hello(member, true, false, false, false, MemberProfile.NONE, false));
    }

    @Test
    void membersThatJoinTogetherCauseOneRedistribution() {
        CoordinatorHarness one = CoordinatorHarness.alone();
        one.nodes(A, B, C);
        one.takeAll();
        one.receive(hello(B), hello(C));
        assertThat(one.published(ProcessHubEvent.class)).containsSubsequence(new ProcessHubEvent.MemberJoined(B),
                new ProcessHubEvent.MemberJoined(C),
                new ProcessHubEvent.RedistributionStarted(List.of(B.id(), C.id()), List.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = { "returns", "stays silent", "leaves" })
    void claimsOfALostMemberWaitBrieflyForTheHelloOfANewNode(String node) {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.nodes(A);
        one.advance(Duration.ofSeconds(1));
        one.nodes(A, B);
        one.runsOn(B, 10);
        boolean returns = node.equals("returns");
        if (returns) {
            one.receive(hello(B));
        }
        assertThat(one.take(Effect.CallMap.class)).isEmpty();
        if (node.equals("leaves")) {
            one.nodes(A);
        }
        one.tickAfter(MembershipView.RETURN_TIME);
        assertThat(one.take(Effect.CallMap.class)).flatExtracting(Effect.CallMap::commands)
            .filteredOn(RegistryCommand.Take.class::isInstance)
            .hasSize(returns ? 0 : 10);
    }

    @Test
    void memberThatJoinsAndLeavesWithinOneBatchIsStillPublished() {
        CoordinatorHarness one = CoordinatorHarness.alone();
        one.nodes(A, B);
        one.takeAll();
        one.receive(hello(B), new CoordinatorInput.NodesChanged(A.node(), List.of(A.node())));
        assertThat(one.published(ProcessHubEvent.class)).containsSubsequence(new ProcessHubEvent.MemberJoined(B),
                new ProcessHubEvent.MemberLeft(B));
    }

    /**
     * A membership change cancels move requests, but only those that were made before it.
     */
    @Test
    void childCanBeMovedToAMemberThatHasJustJoined() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        one.nodes(A, B);
        one.takeAll();
        one.receive(hello(B), new CoordinatorInput.Move(1, CoordinatorHarness.spec(0).key(), B.id()));
        one.moveAll(B);
        assertThat(one.take(Effect.CompleteMove.class)).containsExactly(new Effect.CompleteMove(1, null));
    }

}
