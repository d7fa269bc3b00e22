package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.MemberId;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a member that has promised a later ballot than that of the current voter set. It
 * cannot accept that set, and would stay excluded unless the oldest member proposes a
 * higher ballot.
 */
@Tag("quorum")
class HigherBallotTest {

    private static final Term LATER = new Term(Long.MAX_VALUE / 2, "z", 0);

    private static VoterSet voterSet(Term term) {
        LinkedHashMap<String, Term> voters = new LinkedHashMap<>();
        voters.put(B.id().address(), term);
        return new VoterSet(term, voters, Map.of(B.id().address(), B.id()), 1, 0, 0);
    }

    private static VotingMessage.Promise refusal(MemberId of) {
        return new VotingMessage.Promise(of, new Term(1, "b", 0), false, LATER, false, null);
    }

    @Test
    void memberThatCannotAcceptAVoterSetReportsItsPromisedBallot() {
        CoordinatorHarness one = CoordinatorHarness.under(new MajorityQuorum(1, true));
        one.join(B);
        one.receive(new VotingMessage.Prepare(B.node(), LATER, null));
        one.takeAll();
        one.receive(new VotingMessage.Propose(B.node(), voterSet(new Term(1, "b", 0)), false));
        assertThat(one.sent(B, VotingMessage.Promise.class)).singleElement().satisfies((promise) -> {
            assertThat(promise.given()).isFalse();
            assertThat(promise.promised()).isEqualTo(LATER);
        });
        assertThat(one.sent(B, VotingMessage.Accepted.class)).isEmpty();
    }

    @Test
    void memberWithANewerVoterSetIgnoresAnOlderProposal() {
        CoordinatorHarness one = CoordinatorHarness.under(new MajorityQuorum(1, true));
        one.join(B);
        one.receive(new VotingMessage.Propose(B.node(), voterSet(LATER), false));
        one.takeAll();
        one.receive(new VotingMessage.Propose(B.node(), voterSet(new Term(1, "b", 0)), false));
        assertThat(one.sent(B, VotingMessage.Promise.class)).isEmpty();
    }

    /**
     * This happens during a rolling deployment that enables or disables a quorum
     * strategy.
     */
    @Test
    void memberWithoutAQuorumStrategyDrainsDespiteReceivingAVoterSet() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.receive(new VotingMessage.Propose(B.node(), voterSet(LATER), false));
        one.takeAll();
        one.receive(new CoordinatorInput.Drain(false));
        assertThat(one.take(Effect.Drained.class)).hasSize(1);
    }

    /** The member is alone, so it creates the first voter set by itself. */
    @Test
    void oldestMemberPreparesAHigherBallotAfterARejection() {
        CoordinatorHarness one = CoordinatorHarness.under(new MajorityQuorum(1, true));
        for (int i = 0; i < 20; i++) {
            one.tickAfter(Duration.ofMillis(250));
            one.deliverOwn();
        }
        assertThat(one.isQuorumHeld()).isTrue();
        one.takeAll();
        one.receive(refusal(B.id()));
        one.tickAfter(Duration.ofMillis(300));
        List<VotingMessage.Prepare> prepared = one.sent(A, VotingMessage.Prepare.class);
        assertThat(prepared).singleElement().satisfies((prepare) -> {
            assertThat(prepare.ballot().isAfter(LATER)).isTrue();
            assertThat(prepare.latest()).isNotNull();
        });
    }

}
