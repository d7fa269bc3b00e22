package io.processhub.internal.coordination;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildError;
import io.processhub.ChildSpec;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.VotingMessage;
import io.processhub.partition.MajorityQuorum;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a single member whose lease has expired, for example during a pause. */
class LapsedLeaseTest {

    private final OneMember one = OneMember.under(new MajorityQuorum(1, true));

    private void pass(int rounds) {
        for (int i = 0; i < rounds; i++) {
            this.one.tickAfter(Duration.ofMillis(50));
            this.one.deliverOwn();
            this.one.answerMap();
        }
    }

    /**
     * Otherwise a child that waits for the lease renewal would resume until it is
     * stopped, although another member may already run it.
     */
    @Test
    void childReleasedForANewerVoterSetIsFencedBeforeTheLeaseIsRenewed() {
        ChildSpec child = OneMember.spec(0);
        pass(200);
        this.one.hear(new CoordinatorInput.Start(1, List.of(child), List.of(), true, Duration.ofSeconds(5)));
        pass(20);
        assertThat(this.one.take(Effect.StartChild.class)).hasSize(1);
        this.one.hear(new CoordinatorInput.ResetClusterSize(1));
        this.one.tickAfter(Duration.ofMillis(1050));
        List<VotingMessage.Propose> reset = this.one.sent(OneMember.A, VotingMessage.Propose.class);
        this.one.all();
        reset.forEach(this.one::hear);
        this.one.deliverOwn();
        this.one.deliverOwn();
        List<Effect> effects = this.one.all()
            .stream()
            .filter((effect) -> effect instanceof Effect.Limit || effect instanceof Effect.Renewed)
            .toList();
        assertThat(effects).hasSizeGreaterThan(1);
        assertThat(effects.getFirst()).isInstanceOfSatisfying(Effect.Limit.class, (limit) -> {
            assertThat(limit.key()).isEqualTo(child.key());
            assertThat(limit.until()).isBefore(this.one.now());
        });
    }

    @Test
    void childrenRestartedAfterQuorumReturnsAreLoggedTogether() {
        pass(200);
        this.one.hear(new CoordinatorInput.Start(1, OneMember.specs(3), List.of(), true, Duration.ofSeconds(5)));
        pass(20);
        for (int i = 0; i < 100; i++) {
            // No voter confirms the lease.
            this.one.tickAfter(Duration.ofMillis(50));
        }
        assertThat(this.one.endStopped()).hasSize(3);
        pass(100);
        assertThat(this.one.take(Effect.Note.class)).extracting(Effect.Note::what)
            .anyMatch((line) -> line.startsWith("Children are running again on a#boot: 3 [child-"));
    }

    /**
     * The order must be deterministic, or a simulation seed would behave differently in
     * each JVM.
     */
    @Test
    void startsThatFailForLackOfQuorumAreRejectedInKeyOrder() {
        pass(200);
        this.one.hear(new CoordinatorInput.Start(1, OneMember.specs(20), List.of(), true, Duration.ofSeconds(30)));
        this.one.sent(OneMember.A, Message.StartChildren.class).forEach(this.one::hear);
        for (int i = 0; i < 100; i++) {
            // No voter confirms the lease.
            this.one.tickAfter(Duration.ofMillis(50));
        }
        assertThat(this.one.sent(OneMember.A, Message.StartAnswer.class)).flatExtracting(Message.StartAnswer::errors)
            .extracting(ChildError::key)
            .hasSize(20)
            .isSorted();
    }

    @Test
    void memberThatNeverHadQuorumWarnsOnce() {
        OneMember early = OneMember.under(new MajorityQuorum(3, true));
        early.tickAfter(Duration.ofSeconds(29));
        assertThat(early.take(Effect.Warning.class)).isEmpty();
        early.tickAfter(Duration.ofSeconds(1));
        assertThat(early.take(Effect.Warning.class)).singleElement()
            .satisfies((warning) -> assertThat(warning.what()).startsWith("No quorum has been reached since")
                .contains("1 of the 2 voting members"));
        early.tickAfter(Duration.ofHours(1));
        assertThat(early.take(Effect.Warning.class)).isEmpty();
    }

}
