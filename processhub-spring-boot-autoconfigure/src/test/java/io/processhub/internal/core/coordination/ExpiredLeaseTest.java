package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildError;
import io.processhub.ChildSpec;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a single member whose lease has expired, for example during a pause. */
@Tag("quorum")
class ExpiredLeaseTest {

    private final CoordinatorHarness one = CoordinatorHarness.under(new MajorityQuorum(1, true));

    private void pass(int rounds) {
        for (int i = 0; i < rounds; i++) {
            this.one.tickAfter(Duration.ofMillis(50));
            this.one.deliverOwn();
            this.one.completeMapCalls();
        }
    }

    /**
     * Otherwise a child that waits for the lease renewal would resume until it is
     * stopped, although another member may already run it.
     */
    @Test
    void childReleasedForANewerVoterSetIsFencedBeforeTheLeaseIsRenewed() {
        ChildSpec child = CoordinatorHarness.spec(0);
        pass(200);
        this.one.receive(new CoordinatorInput.Start(1, List.of(child), List.of(), true, Duration.ofSeconds(5), false,
                false, false));
        pass(20);
        assertThat(this.one.take(Effect.StartChild.class)).hasSize(1);
        this.one.receive(new CoordinatorInput.ResetClusterSize(1));
        this.one.tickAfter(Duration.ofMillis(1050));
        List<VotingMessage.Propose> reset = this.one.sent(CoordinatorHarness.A, VotingMessage.Propose.class);
        this.one.takeAll();
        reset.forEach(this.one::receive);
        this.one.deliverOwn();
        this.one.deliverOwn();
        List<Effect> effects = this.one.takeAll()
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
    void manyChildrenAreGrantedAndStoppedInPartsThatDoNotDelayVotes() {
        pass(200);
        this.one.receive(new CoordinatorInput.Start(1, CoordinatorHarness.specs(6000), List.of(), true,
                Duration.ofSeconds(5), false, false, false));
        for (int i = 0; i < 40; i++) {
            pass(1);
            assertThat(this.one.sent(CoordinatorHarness.A, VotingMessage.GrantRequest.class)
                .stream()
                .mapToInt((request) -> request.grants().size())
                .sum()).isLessThanOrEqualTo(2500);
        }
        assertThat(this.one.take(Effect.StartChild.class)).hasSize(6000);
        while (this.one.isQuorumHeld()) {
            this.one.advance(Duration.ofMillis(50));
            this.one.step(0, new CoordinatorInput.Tick());
        }
        int stopped = 0;
        for (boolean more = true; more;) {
            more = this.one.step(50, new CoordinatorInput.Tick());
            List<Effect.StopChild> stops = this.one.take(Effect.StopChild.class);
            assertThat(stops).hasSizeLessThanOrEqualTo(50);
            stopped += stops.size();
        }
        assertThat(stopped).isEqualTo(6000);
    }

    @Test
    void childrenRestartedAfterQuorumReturnsAreLoggedTogether() {
        pass(200);
        this.one.receive(new CoordinatorInput.Start(1, CoordinatorHarness.specs(3), List.of(), true,
                Duration.ofSeconds(5), false, false, false));
        pass(20);
        for (int i = 0; i < 300; i++) {
            // No voter confirms the lease.
            this.one.tickAfter(Duration.ofMillis(50));
        }
        assertThat(this.one.endStopped()).hasSize(3);
        pass(100);
        assertThat(this.one.take(Effect.LogInfo.class)).extracting(Effect.LogInfo::what)
            .anyMatch((line) -> line.startsWith("Children are running again on a#boot: 3 [child-"));
    }

    /**
     * The order must be deterministic, or a simulation seed would behave differently in
     * each JVM.
     */
    @Test
    void startsThatFailForLackOfQuorumAreRejectedInKeyOrder() {
        pass(200);
        this.one.receive(new CoordinatorInput.Start(1, CoordinatorHarness.specs(20), List.of(), true,
                Duration.ofSeconds(30), false, false, false));
        this.one.sent(CoordinatorHarness.A, Message.StartChildren.class).forEach(this.one::receive);
        for (int i = 0; i < 300; i++) {
            // No voter confirms the lease.
            this.one.tickAfter(Duration.ofMillis(50));
        }
        assertThat(this.one.sent(CoordinatorHarness.A, Message.StartResponse.class))
            .flatExtracting(Message.StartResponse::errors)
            .extracting(ChildError::key)
            .hasSize(20)
            .isSorted();
    }

    @Test
    void memberThatNeverHadQuorumWarnsOnce() {
        CoordinatorHarness early = CoordinatorHarness.under(new MajorityQuorum(3, true));
        early.tickAfter(Duration.ofSeconds(29));
        assertThat(early.take(Effect.LogWarning.class)).isEmpty();
        early.tickAfter(Duration.ofSeconds(1));
        assertThat(early.take(Effect.LogWarning.class)).singleElement()
            .satisfies((warning) -> assertThat(warning.what()).startsWith("No quorum has been reached since")
                .contains("1 of the 2 voting members"));
        early.tickAfter(Duration.ofHours(1));
        assertThat(early.take(Effect.LogWarning.class)).isEmpty();
    }

}
