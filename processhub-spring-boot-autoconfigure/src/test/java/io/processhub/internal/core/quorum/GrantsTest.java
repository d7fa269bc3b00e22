package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.support.Footprint;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests how member a requests a grant from three voters, one of which is down. */
@Tag("quorum")
class GrantsTest {

    private static final ChildKey KEY = ChildKey.of("child");

    private static final Term TERM = new Term(1, "a", 0);

    private static final Member C = CoordinatorHarness.member("c");

    private final LocalMember member = new LocalMember(A, 0);

    private final QuorumProtocol quorum = new QuorumProtocol(this.member, LeaseSettings.DEFAULT.times(),
            new MajorityQuorum(3, false), this.member::freshEpoch, new NoChildren());

    GrantsTest() {
        this.member.setNow(Instant.parse("2026-01-01T00:00:00Z"));
        this.member.membership()
            .nodes(new CoordinatorInput.NodesChanged(A.node(), List.of(A.node(), B.node())), this.member.now());
        this.member.membership().introduce(B, this.member.now());
        LinkedHashMap<String, Term> voters = new LinkedHashMap<>();
        Map<String, MemberId> seats = new HashMap<>();
        for (Member member : List.of(A, B, C)) {
            voters.put(member.id().address(), TERM);
            seats.put(member.id().address(), member.id());
        }
        this.quorum.voting().adopt(new VoterSet(TERM, voters, seats, 2, 0, 0), false);
    }

    private List<VotingMessage.GrantRequest> ask() {
        this.quorum.grants().epochFor(KEY, 0, 5);
        this.quorum.grants().flush();
        return sent(VotingMessage.GrantRequest.class);
    }

    private <M extends Message> List<M> sent(Class<M> kind) {
        return this.member.outbox()
            .take((rows) -> List.of())
            .stream()
            .filter(Effect.Send.class::isInstance)
            .map((effect) -> ((Effect.Send) effect).message())
            .filter(kind::isInstance)
            .map(kind::cast)
            .toList();
    }

    private void answer(Member voter, long sequence, Map<ChildKey, VotingMessage.GrantRejection> refused) {
        this.quorum.grants()
            .receive(new VotingMessage.GrantResponse(voter.id(), sequence, true, refused,
                    new VotingMessage.VoterStatus(TERM, TERM, null, VotingMessage.Knowledge.ALL)));
    }

    /** The voters received the requests of two members in different orders. */
    @Test
    void splitVoteIsRetriedAsSoonAsAllLiveVotersHaveResponded() {
        long sequence = ask().getFirst().sequence();
        answer(A, sequence, Map.of());
        assertThat(sent(VotingMessage.GrantWithdrawal.class)).isEmpty();
        answer(B, sequence, Map.of(KEY, new VotingMessage.GrantRejection(5, 900)));
        assertThat(sent(VotingMessage.GrantWithdrawal.class)).hasSize(2);
        this.member.setNow(this.member.now().plus(Duration.ofMillis(50)));
        this.member.timers().runDue(this.member.now(), Runnable::run);
        VotingMessage.GrantRequest second = ask().getFirst();
        assertThat(second.grants().get(KEY)).isGreaterThan(5);
        answer(A, second.sequence(), Map.of());
        answer(B, second.sequence(), Map.of());
        assertThat(this.quorum.lease().epochOf(KEY)).isEqualTo(second.grants().get(KEY));
    }

    /** A member's messages to itself are lost when its node gets a new ID in a merge. */
    @Test
    void ownVoteIsWithdrawnWithoutAMessage() {
        this.quorum.table().grant(ask().getFirst(), this.member.now());
        assertThat(this.quorum.table().holderOf(KEY)).isEqualTo(A.id());
        settle(KEY);
        assertThat(this.quorum.table().holderOf(KEY)).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void oneContestingVoterEndsAChildAfterAPauseOnlyIfNoOtherResponds(boolean responds) {
        this.member.membership()
            .nodes(new CoordinatorInput.NodesChanged(A.node(), List.of(A.node(), B.node(), C.node())),
                    this.member.now());
        this.member.membership().introduce(C, this.member.now());
        this.quorum.lease().hold(KEY, 5);
        for (int round = 0; round < 2; round++) {
            this.member.setNow(this.member.now().plusMillis(250));
            this.quorum.lease().renewPeriodically();
            long sequence = sent(VotingMessage.LeaseRequest.class).getFirst().sequence();
            for (Member voter : responds ? List.of(A, B, C) : List.of(A, B)) {
                this.quorum.lease()
                    .receive(new VotingMessage.LeaseResponse(voter.id(), sequence, true,
                            voter.equals(B) ? Map.of(KEY, 9L) : Map.of(),
                            new VotingMessage.VoterStatus(TERM, TERM, null, VotingMessage.Knowledge.ALL),
                            Duration.ofSeconds(1), false, Duration.ZERO));
                this.quorum.lease().endLimited();
            }
        }
        assertThat(this.quorum.lease().isValid()).isTrue();
        assertThat(this.quorum.lease().covers(KEY)).isEqualTo(responds);
    }

    /** Measure the retained entries, excluding outgoing messages. */
    private Map<String, Integer> footprint() {
        this.member.outbox().take((rows) -> List.of());
        return Footprint.of(this.quorum);
    }

    private void settle(ChildKey key) {
        this.quorum.grants().releaseUnused(List.of());
        Instant end = this.member.now().plusSeconds(5);
        while (this.member.now().isBefore(end)) {
            this.member.setNow(this.member.now().plusMillis(50));
            this.member.timers().runDue(this.member.now(), Runnable::run);
        }
        this.quorum.grants().releaseUnused(List.of(key));
        this.member.work().take(Integer.MAX_VALUE);
    }

    @Test
    void unneededGrantsLeakNoMemory() {
        Map<String, Integer> before = footprint();
        for (int i = 0; i < 100; i++) {
            ChildKey refused = ChildKey.of("refused-" + i);
            this.quorum.grants().epochFor(refused, 0, 5);
            this.quorum.grants().flush();
            long sequence = sent(VotingMessage.GrantRequest.class).getFirst().sequence();
            for (Member voter : List.of(A, B)) {
                answer(voter, sequence, Map.of(refused, new VotingMessage.GrantRejection(5, 900)));
            }
            settle(refused);
            ChildKey handed = ChildKey.of("handed-" + i);
            this.quorum.grants().epochForHandover(handed, B.id(), 5);
            this.quorum.grants().flush();
            long next = sent(VotingMessage.GrantRequest.class).getFirst().sequence();
            List.of(A, B).forEach((voter) -> answer(voter, next, Map.of()));
            settle(handed);
        }
        assertThat(footprint()).isEqualTo(before);
    }

    @Test
    void departedVotersLeakNoMemory() {
        hearOnce(1);
        Map<String, Integer> before = footprint();
        hearOnce(100);
        assertThat(footprint()).isEqualTo(before);
    }

    private void hearOnce(int voters) {
        for (int i = 0; i < voters; i++) {
            this.quorum.lease()
                .receive(new VotingMessage.LeaseResponse(new MemberId("gone" + i), 0, true, Map.of(),
                        new VotingMessage.VoterStatus(TERM, TERM, null, VotingMessage.Knowledge.ALL),
                        Duration.ofSeconds(1), false, Duration.ZERO));
        }
        this.member.setNow(this.member.now().plus(Duration.ofSeconds(5)));
        this.quorum.lease().renewPeriodically();
    }

    private static final class NoChildren implements GrantConsumer {

        @Override
        public boolean needs(ChildKey key) {
            return false;
        }

        @Override
        public void offered(ChildKey key) {
            // This stub has no children.
        }

    }

}
