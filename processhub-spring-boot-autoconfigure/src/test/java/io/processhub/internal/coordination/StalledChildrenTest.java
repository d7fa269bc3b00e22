package io.processhub.internal.coordination;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.StallStep;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VotingMessage;
import io.processhub.partition.MajorityQuorum;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Children that should run and do not are logged, counted and retried after 30 s. */
class StalledChildrenTest {

    private static void pass(OneMember one, int seconds, Runnable eachStep) {
        for (int i = 0; i < seconds * 10; i++) {
            one.tickAfter(Duration.ofMillis(100));
            eachStep.run();
            one.deliverOwn();
        }
    }

    private static List<String> stallWarnings(OneMember one) {
        return one.take(Effect.Warning.class)
            .stream()
            .map(Effect.Warning::what)
            .filter((line) -> line.startsWith("Stalled"))
            .toList();
    }

    @Test
    void aChildThatDoesNotFinishStartingIsReportedOnceAndCountedUntilItRuns() {
        OneMember one = OneMember.alone();
        one.runsOn(OneMember.A, 1);
        Effect.StartChild start = one.take(Effect.StartChild.class).getFirst();
        pass(one, 29, one::answerMap);
        assertThat(one.stalled()).isEmpty();

        pass(one, 60, one::answerMap);
        assertThat(stallWarnings(one)).singleElement().asString().contains("step 'start'", "1 [child-0]");
        assertThat(one.stalled()).isEqualTo(Map.of(StallStep.START, 1));
        assertThat(one.take(Effect.StopChild.class)).as("a slow constructor is not interrupted").isEmpty();

        one.hear(new CoordinatorInput.ChildUp(start.spec().key(), start.claim().epoch(), start.claim().incarnation()));
        pass(one, 5, one::answerMap);
        assertThat(one.stalled()).isEmpty();
    }

    @Test
    void aTakeoverWhoseCommandsKeepFailingIsReportedAndCompletesWhenTheMapResponds() {
        OneMember one = OneMember.withB();
        one.runsOn(OneMember.B, 1);
        one.nodes(OneMember.A);
        pass(one, 36, () -> {
        });
        assertThat(stallWarnings(one)).singleElement().asString().contains("step 'registry'", "child-0");

        one.take(Effect.CallMap.class)
            .forEach((call) -> one.hear(new CoordinatorInput.MapFailed(call.call(), "timeout")));
        pass(one, 2, one::answerMap);
        assertThat(one.take(Effect.StartChild.class)).hasSize(1);
    }

    @Test
    void aGrantThatTheVotersReserveForAnotherMemberIsNamedAndRequestedAgain() {
        OneMember one = OneMember.under(new MajorityQuorum(1, true));
        pass(one, 10, one::answerMap);
        long epoch = LocalMember.epochAt(one.now());
        one.tickAfter(Duration.ofMillis(300));
        Term term = one.sent(OneMember.A, VotingMessage.LeaseRequest.class).getFirst().term();
        long[] sequence = { 0 };
        Runnable renewOfB = () -> one.hear(new VotingMessage.LeaseRequest(OneMember.B.id(), OneMember.B.node(),
                ++sequence[0], term, null, 1, -1, Map.of(OneMember.spec(0).key(), epoch + 1)));
        renewOfB.run();
        one.learns(new ChildRecord(OneMember.spec(0), epoch, 1,
                List.of(new Claim(OneMember.A.id(), epoch, Role.ACTIVE, Claim.State.RUNNING, 1, null)), 7, 0));
        pass(one, 36, renewOfB);
        assertThat(stallWarnings(one)).singleElement()
            .asString()
            .contains("step 'grant'", "reserve child-0 for member b#boot");
        assertThat(one.take(Effect.StartChild.class)).isEmpty();

        pass(one, 3, one::answerMap);
        assertThat(one.take(Effect.StartChild.class)).hasSize(1);
    }

    @Test
    void childrenThatRunHereOrElsewhereOrAreParkedAreNotStalled() {
        OneMember one = OneMember.running(OneMember.alone(), 2);
        for (int incarnation = 1; incarnation <= 3; incarnation++) {
            one.fails(OneMember.spec(0), 10, incarnation);
            pass(one, 1, one::answerMap);
        }
        assertThat(one.claimInMap(OneMember.spec(0)).state()).isEqualTo(Claim.State.FAILED);
        pass(one, 60, one::answerMap);
        assertThat(stallWarnings(one)).isEmpty();

        OneMember bystander = OneMember.withB();
        bystander.runsOn(OneMember.B, 5);
        pass(bystander, 60, bystander::answerMap);
        assertThat(stallWarnings(bystander)).isEmpty();
    }

}
