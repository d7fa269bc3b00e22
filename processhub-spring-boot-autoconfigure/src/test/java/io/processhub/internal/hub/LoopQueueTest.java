package io.processhub.internal.hub;

import java.util.List;
import java.util.Map;

import io.processhub.MemberId;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.VotingMessage;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LoopQueueTest {

    private final LoopQueue queue = new LoopQueue();

    @Test
    void emptyQueueReturnsNothing() throws Exception {
        assertThat(this.queue.take(0)).isEmpty();
        assertThat(this.queue.take(1_000)).isEmpty();
    }

    @Test
    void votesOvertakeOthersAndBothKeepTheirOrder() throws Exception {
        List.of(row(1), vote(1), row(2), vote(2)).forEach(this.queue::post);
        assertThat(this.queue.take(0)).containsExactly(vote(1), vote(2));
        assertThat(this.queue.take(0)).containsExactly(row(1), row(2));
        assertThat(this.queue.take(0)).isEmpty();
    }

    @Test
    void continuousVotesDoNotStarveOtherInputs() throws Exception {
        List.of(vote(1), row(1)).forEach(this.queue::post);
        assertThat(this.queue.take(0)).containsExactly(vote(1));
        this.queue.post(vote(2));
        assertThat(this.queue.take(0)).containsExactly(row(1));
        assertThat(this.queue.take(0)).containsExactly(vote(2));
        this.queue.post(vote(3));
        assertThat(this.queue.take(0)).containsExactly(vote(3));
    }

    private static CoordinatorInput row(long request) {
        return new CoordinatorInput.Received(new Message.StartResponse(request, Map.of(), List.of()));
    }

    private static CoordinatorInput vote(long sequence) {
        return new CoordinatorInput.Received(
                new VotingMessage.GrantWithdrawal(new MemberId("member"), sequence, Map.of()));
    }

}
