package io.processhub.internal.member.loop;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VotingMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("cluster")
@Tag("quorum")
class LoopQueueTest {

    private final LoopQueue queue = new LoopQueue();

    @Test
    void emptyQueueReturnsNothing() throws Exception {
        assertThat(this.queue.take(0, 100)).isEmpty();
        assertThat(this.queue.take(1_000, 100)).isEmpty();
    }

    @Test
    void votesOvertakeOthersAndBothKeepTheirOrder() throws Exception {
        List.of(row(1), vote(1), row(2), vote(2)).forEach(this.queue::post);
        assertThat(this.queue.take(0, 100)).containsExactly(vote(1), vote(2));
        assertThat(this.queue.take(0, 100)).containsExactly(row(1), row(2));
        assertThat(this.queue.take(0, 100)).isEmpty();
    }

    @Test
    void continuousVotesDoNotStarveOtherInputs() throws Exception {
        List.of(vote(1), row(1)).forEach(this.queue::post);
        assertThat(this.queue.take(0, 100)).containsExactly(vote(1));
        this.queue.post(vote(2));
        assertThat(this.queue.take(0, 100)).containsExactly(row(1));
        assertThat(this.queue.take(0, 100)).containsExactly(vote(2));
        this.queue.post(vote(3));
        assertThat(this.queue.take(0, 100)).containsExactly(vote(3));
    }

    @Test
    void voteWaitsForOnlyOnePartOfALargeTable() throws Exception {
        CoordinatorInput part = new CoordinatorInput.Received(new VotingMessage.TableResponse(new MemberId("member"), 1,
                new VotingMessage.VoterStatus(Term.NONE, Term.NONE, null, VotingMessage.Knowledge.ALL), 0, 0, 2,
                Collections.nCopies(100, new VotingMessage.Grant(ChildKey.of("child"), 1, null, null)), Map.of()));
        List.of(part, part).forEach(this.queue::post);
        assertThat(this.queue.take(0, 100)).containsExactly(part);
        this.queue.post(vote(1));
        assertThat(this.queue.take(0, 100)).containsExactly(vote(1));
    }

    @Test
    void batchesShrinkWhenIterationsAreSlowUnlessThereIsNoLease() {
        BatchLimit leased = new BatchLimit(Duration.ofSeconds(1));
        BatchLimit free = new BatchLimit(null);
        IntStream.range(0, 100).forEach((_) -> leased.record(1, true));
        assertThat(leased.get()).isEqualTo(BatchLimit.MAX_WITH_LEASE.get());
        List.of(leased, free).forEach((limit) -> limit.record(Duration.ofSeconds(1).toNanos(), true));
        leased.record(1, false);
        assertThat(leased.get()).isEqualTo(BatchLimit.MIN.get());
        assertThat(free.get()).isEqualTo(Outbox.BATCH.get());
    }

    private static CoordinatorInput row(long request) {
        return new CoordinatorInput.Received(new Message.StartResponse(request, Map.of(), List.of()));
    }

    private static CoordinatorInput vote(long sequence) {
        return new CoordinatorInput.Received(
                new VotingMessage.GrantWithdrawal(new MemberId("member"), sequence, Map.of()));
    }

}
