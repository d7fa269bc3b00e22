package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.Map;

import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;

/**
 * Removes the rejections from a member's responses to itself, for
 * {@link Mutant#OWN_VOTE_UNCHECKED}.
 */
final class UncheckedOwnVote {

    private UncheckedOwnVote() {
    }

    static Message of(Message message) {
        return switch (message) {
            case VotingMessage.GrantResponse answer -> new VotingMessage.GrantResponse(answer.voter(),
                    answer.sequence(), answer.confirmed(), Map.of(), answer.status());
            case VotingMessage.LeaseResponse answer ->
                new VotingMessage.LeaseResponse(answer.voter(), answer.sequence(), answer.confirmed(), Map.of(),
                        answer.status(), answer.lease(), false, Duration.ZERO);
            default -> message;
        };
    }

}
