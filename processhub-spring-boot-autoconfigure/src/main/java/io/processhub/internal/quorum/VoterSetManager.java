package io.processhub.internal.quorum;

import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VotingMessage;

/** Sees to it that those vote who are here. */
interface VoterSetManager {

    /** Whether something is to be changed; to be called again and again. */
    void look();

    /**
     * A newcomer must know whose votes count, or it might found an electorate of its own.
     */
    void tell(String node);

    /** Someone knows for sure how many members there are. */
    void resize(int members);

    /** Somebody has told who votes. */
    void receive(VotingMessage.Propose propose);

    /** A ballot was begun by another member. */
    default void heardOf(Term promised) {
        // where an arbiter decides, nobody asks the others
    }

    default void receive(VotingMessage.Prepare prepare) {
    }

    default void receive(VotingMessage.Promise promise) {
    }

    default void receive(VotingMessage.Accepted accepted) {
    }

}
