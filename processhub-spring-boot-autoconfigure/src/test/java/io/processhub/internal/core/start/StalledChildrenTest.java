package io.processhub.internal.core.start;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.core.status.StallStep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Children that should run and do not are logged, counted and retried after 30 s. */
@Tag("supervision")
@Tag("actuator")
class StalledChildrenTest {

    private static void pass(CoordinatorHarness one, int seconds, Runnable eachStep) {
        for (int i = 0; i < seconds * 10; i++) {
            one.tickAfter(Duration.ofMillis(100));
            eachStep.run();
            one.deliverOwn();
        }
    }

    private static List<String> stallWarnings(CoordinatorHarness one) {
        return one.take(Effect.LogWarning.class)
            .stream()
            .map(Effect.LogWarning::what)
            .filter((line) -> line.startsWith("Children have been stalled"))
            .toList();
    }

    @Test
    void aChildThatDoesNotFinishStartingIsReportedOnceAndCountedUntilItRuns() {
        CoordinatorHarness one = CoordinatorHarness.alone();
        one.runsOn(CoordinatorHarness.A, 1);
        Effect.StartChild start = one.take(Effect.StartChild.class).getFirst();
        pass(one, 29, one::completeMapCalls);
        assertThat(one.stalled()).isEmpty();

        pass(one, 60, one::completeMapCalls);
        assertThat(stallWarnings(one)).singleElement().asString().contains("step 'start'", "1 [child-0]");
        assertThat(one.stalled()).isEqualTo(Map.of(StallStep.START, 1));
        assertThat(one.take(Effect.StopChild.class)).as("a slow constructor is not interrupted").isEmpty();

        one.receive(
                new CoordinatorInput.ChildUp(start.spec().key(), start.claim().epoch(), start.claim().incarnation()));
        pass(one, 5, one::completeMapCalls);
        assertThat(one.stalled()).isEmpty();
    }

    @Test
    void aTakeoverWhoseCommandsKeepFailingIsReportedAndCompletesWhenTheMapResponds() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.runsOn(CoordinatorHarness.B, 1);
        one.nodes(CoordinatorHarness.A);
        pass(one, 36, () -> {
        });
        assertThat(stallWarnings(one)).singleElement().asString().contains("step 'registry'", "child-0");

        one.take(Effect.CallMap.class)
            .forEach((call) -> one.receive(new CoordinatorInput.MapFailed(call.call(), "timeout")));
        pass(one, 2, one::completeMapCalls);
        assertThat(one.take(Effect.StartChild.class)).hasSize(1);
    }

    @Test
    void aGrantThatTheVotersReserveForAnotherMemberIsNamedAndRequestedAgain() {
        CoordinatorHarness one = CoordinatorHarness.under(new MajorityQuorum(1, true));
        pass(one, 10, one::completeMapCalls);
        long epoch = LocalMember.epochAt(one.now());
        one.tickAfter(Duration.ofMillis(300));
        Term term = one.sent(CoordinatorHarness.A, VotingMessage.LeaseRequest.class).getFirst().term();
        long[] sequence = { 0 };
        Runnable renewOfB = () -> one.receive(new VotingMessage.LeaseRequest(CoordinatorHarness.B.id(),
                CoordinatorHarness.B.node(), ++sequence[0], term, null, 1, -1,
                Map.of(CoordinatorHarness.spec(0).key(), epoch + 1), Duration.ofSeconds(1), Duration.ZERO, false));
        renewOfB.run();
        one.receiveRecord(new ChildRecord(CoordinatorHarness.spec(0), epoch, 1,
                List.of(new Claim(CoordinatorHarness.A.id(), epoch, Role.ACTIVE, Claim.State.RUNNING, 1, null)), 7, 0));
        pass(one, 36, renewOfB);
        assertThat(stallWarnings(one)).singleElement()
            .asString()
            .contains("step 'grant'", "reserve child-0 for member b#boot");
        assertThat(one.take(Effect.StartChild.class)).isEmpty();

        pass(one, 3, one::completeMapCalls);
        assertThat(one.take(Effect.StartChild.class)).hasSize(1);
    }

    @Test
    void childrenThatRunHereOrElsewhereOrAreParkedAreNotStalled() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 2);
        for (int incarnation = 1; incarnation <= 3; incarnation++) {
            one.fails(CoordinatorHarness.spec(0), 10, incarnation);
            pass(one, 1, one::completeMapCalls);
        }
        assertThat(one.claimInMap(CoordinatorHarness.spec(0)).state()).isEqualTo(Claim.State.FAILED);
        pass(one, 60, one::completeMapCalls);
        assertThat(stallWarnings(one)).isEmpty();

        CoordinatorHarness bystander = CoordinatorHarness.withB();
        bystander.runsOn(CoordinatorHarness.B, 5);
        pass(bystander, 60, bystander::completeMapCalls);
        assertThat(stallWarnings(bystander)).isEmpty();
    }

}
