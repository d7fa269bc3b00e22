package io.processhub.internal.simulation;

import java.util.Map;

import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.VotingMessage;

/**
 * Removes the rejections from a member's responses to itself, for {@link
 * Mutant#OWN_VOTE_UNCHECKED}.
 */
final class SelfConfidence {

    private SelfConfidence() {
    }

    static Message of(Message message) {
        return switch (message) {
            case VotingMessage.GrantAnswer answer -> new VotingMessage.GrantAnswer(answer.voter(), answer.sequence(),
                    answer.confirmed(), Map.of(), answer.stand());
            case VotingMessage.LeaseAnswer answer -> new VotingMessage.LeaseAnswer(answer.voter(), answer.sequence(),
                    answer.confirmed(), Map.of(), answer.stand(), answer.lease());
            default -> message;
        };
    }

}
