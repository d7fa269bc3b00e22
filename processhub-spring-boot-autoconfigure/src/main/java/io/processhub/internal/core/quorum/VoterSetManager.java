package io.processhub.internal.core.quorum;

import java.time.Instant;

import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VotingMessage;

/** Keeps the voter set in line with the members that are connected. */
interface VoterSetManager {

    /** Change the voter set if necessary. Must be called periodically. */
    void check();

    /** Reset the voter set to a cluster size that is known for certain. */
    void resize(int members);

    /** Handle a voter set that another member proposes or announces. */
    void receive(VotingMessage.Propose propose);

    /**
     * Return when this member must stop its children unless its lease is renewed, so that
     * they are interrupted before another member can start them.
     */
    Instant stopDeadline();

    /**
     * Return whether only the lease shows that this voter has not been replaced in a
     * database that it cannot see. That excludes an outage that affects all voters alike.
     */
    default boolean mayBeReplaced() {
        return false;
    }

    /** Return whether this member has a long wait for voters that it cannot find. */
    default boolean isAwaitingAbsentVoters() {
        return false;
    }

    /**
     * Return whether the cluster has lost a voter that has not been evicted yet, so that
     * this member may be the one that is evicted.
     */
    default boolean isContested() {
        return false;
    }

    /** Record a Paxos ballot that another member has started. */
    default void observeBallot(Term promised) {
        // An arbiter replaces Paxos, so there is nothing to record.
    }

    default void receive(VotingMessage.Prepare prepare) {
    }

    default void receive(VotingMessage.Promise promise) {
    }

    default void receive(VotingMessage.Accepted accepted) {
    }

}
