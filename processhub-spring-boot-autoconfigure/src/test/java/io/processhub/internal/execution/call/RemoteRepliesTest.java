package io.processhub.internal.execution.call;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import io.processhub.ChildKey;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.support.json.ValueJson;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests when a remote caller receives an acknowledgement of its calls. */
@Tag("calls")
class RemoteRepliesTest {

    private static final ChildKey KEY = ChildKey.of("k");

    private static final CallMessage RECEIPT = new CallMessage.Taken(KEY, 7);

    private static final CallMessage ANSWER = new CallMessage.CallResponse(KEY, 1, "\"done\"", null);

    private final List<CallMessage> sent = new ArrayList<>();

    private final Queue<RemoteReplies> owing = new ArrayDeque<>();

    private final RemoteReplies replies = new RemoteReplies(this.sent::add, this.owing::add, ValueJson.PLAIN);

    private void answer() {
        this.replies.completed(KEY, 1, new CallResult.Serialized("\"done\""));
    }

    @Test
    void responseServesAsAcknowledgement() {
        this.replies.accepted(KEY, 7, true);
        answer();
        this.owing.forEach(RemoteReplies::acknowledge);
        assertThat(this.sent).containsExactly(ANSWER);
    }

    @Test
    void responseMayPrecedeAcceptance() {
        answer();
        this.replies.accepted(KEY, 7, true);
        assertThat(this.owing).isEmpty();
        assertThat(this.sent).containsExactly(ANSWER);
    }

    @Test
    void pendingCallIsAcknowledgedOnce() {
        this.replies.accepted(KEY, 7, true);
        assertThat(this.sent).isEmpty();
        this.owing.forEach(RemoteReplies::acknowledge);
        this.owing.forEach(RemoteReplies::acknowledge);
        assertThat(this.sent).containsExactly(RECEIPT);
    }

    @Test
    void callsToConcurrentChildAreAcknowledgedImmediately() {
        this.replies.accepted(KEY, 7, false);
        assertThat(this.sent).containsExactly(RECEIPT);
    }

}
