package io.processhub.internal.core.protocol;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * A message of the quorum protocol, which prevents a child from running twice. These
 * messages renew leases, request grants, and change the voter set.
 */
public sealed interface VotingMessage extends Message {

    /**
     * Return whether a message may overtake others, because leases depend on its prompt
     * delivery.
     */
    static boolean isUrgent(Message message) {
        return message instanceof VotingMessage && !(message instanceof TableResponse);
    }

    private static <K, V> Map<K, V> copy(Map<K, V> map) {
        return map.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(map));
    }

    /**
     * A request to renew the sender's lease by confirming that no other member holds its
     * children.
     *
     * @param holder the requesting member
     * @param replyTo the requesting node
     * @param sequence the number of the request, greater than all previous ones
     * @param term the term of the voter set in which the vote counts
     * @param voterSet that voter set, if the voter may not know it
     * @param version the version of the sender's set of held children
     * @param base the version on which the changes are based, or -1 if they list all held
     * children
     * @param changes the epochs of the held children, with 0 for released ones
     * @param lease the sender's lease duration, for which it waits after an eviction
     * @param extension the longer lease that the sender needs because it is slow, or zero
     * @param awaitsArbiter whether the sender could not vote yet if it became a voter,
     * because it has not read the arbiter's record
     */
    record LeaseRequest(MemberId holder, String replyTo, long sequence, Term term, @Nullable VoterSet voterSet,
            long version, long base, Map<ChildKey, Long> changes, Duration lease, Duration extension,
            boolean awaitsArbiter) implements VotingMessage {

        public LeaseRequest {
            changes = copy(changes);
        }
    }

    /**
     * The response to a {@link LeaseRequest}.
     *
     * @param confirmed whether the response counts as a vote; {@code false} if the voter
     * has a different voter set or lacks the base version of the changes
     * @param contested the children that another member holds, with the epoch that the
     * voter knows
     * @param status the voter's status
     * @param lease the voter's own lease duration, which may differ between members
     * during a rolling deployment. The voter reserves a silent member's children for this
     * long, plus a margin for clock drift.
     * @param provisional whether the voter has recorded the request although it is still
     * reading the grants of the others
     * @param extension the longer lease that the voter has promised, or zero
     */
    record LeaseResponse(MemberId voter, long sequence, boolean confirmed, Map<ChildKey, Long> contested,
            VoterStatus status, Duration lease, boolean provisional, Duration extension) implements VotingMessage {

        public LeaseResponse {
            contested = copy(contested);
        }
    }

    /**
     * The status that a voter includes in its responses.
     *
     * @param term the term of its voter set
     * @param promised the Paxos ballot that it has promised; it rejects proposals with a
     * lower ballot
     * @param voterSet its voter set, if that is newer than the requester's
     * @param knowledge how much it knows of the grants made before this voter set
     */
    record VoterStatus(Term term, Term promised, @Nullable VoterSet voterSet, Knowledge knowledge) {
    }

    /**
     * How much a voter knows of past grants. The constants are ordered from least to
     * most.
     */
    enum Knowledge {

        /** The voter was restarted and has lost its grants, so it cannot vote yet. */
        NONE,

        /**
         * The voter is new and cannot vote yet, but knows that it has granted nothing.
         */
        NEW,

        /**
         * The voter knows its own grants, but possibly not those of a voter that has
         * since been removed.
         */
        OWN,

        /** The voter knows every grant that a quorum has made. */
        ALL

    }

    /**
     * A request to reserve children exclusively for one member.
     *
     * @param holder the member for which to reserve them: the requester, or the target of
     * a handover
     * @param grants the requested epoch for each child
     */
    record GrantRequest(MemberId requester, String replyTo, long sequence, Term term, @Nullable VoterSet voterSet,
            MemberId holder, Map<ChildKey, Long> grants) implements VotingMessage {

        public GrantRequest {
            grants = copy(grants);
        }
    }

    /**
     * The response to a {@link GrantRequest}. If confirmed, it is a vote for all children
     * except the rejected ones.
     */
    record GrantResponse(MemberId voter, long sequence, boolean confirmed, Map<ChildKey, GrantRejection> rejected,
            VoterStatus status) implements VotingMessage {

        public GrantResponse {
            rejected = copy(rejected);
        }
    }

    /**
     * Describes why a voter rejected the grant of a child.
     *
     * @param epoch the highest epoch that the voter has granted for the child
     * @param waitMillis the time until the current holder's reservation expires, or 0 if
     * there is no holder
     */
    record GrantRejection(long epoch, long waitMillis) {
    }

    /**
     * Withdraws grants that did not receive enough votes in the request with the given
     * sequence number. The requester will not use them.
     */
    record GrantWithdrawal(MemberId requester, long sequence, Map<ChildKey, Long> grants) implements VotingMessage {

        public GrantWithdrawal {
            grants = copy(grants);
        }
    }

    /** A request for a voter's grants, from a voter that may not know all of them. */
    record TableRequest(MemberId reader, String replyTo, long number) implements VotingMessage {
    }

    /**
     * One part of the response to a {@link TableRequest}.
     *
     * @param status the voter's status
     * @param floor the epoch at or below which the voter grants and confirms nothing,
     * because the voters that knew those grants may have been lost; 0 if there is no such
     * limit
     * @param reservedMillis how long each slow or recently evicted member may still be
     * active
     */
    record TableResponse(MemberId voter, long number, VoterStatus status, long floor, int part, int parts,
            List<Grant> grants, Map<MemberId, Long> reservedMillis) implements VotingMessage {

        public TableResponse {
            grants = List.copyOf(grants);
            reservedMillis = copy(reservedMillis);
        }
    }

    /**
     * The member for which a child is reserved ({@code null} if the child was released)
     * and the highest epoch granted.
     *
     * @param releasedBy the last holder of a released range
     */
    record Grant(ChildKey key, long epoch, @Nullable MemberId holder, @Nullable MemberId releasedBy) {

    }

    /**
     * The Paxos prepare request: the receiver should promise to reject proposals with a
     * lower ballot than this one.
     *
     * @param latest the latest voter set that the sender knows and intends to replace, or
     * {@code null} if it knows none
     */
    record Prepare(String replyTo, Term ballot, @Nullable VoterSet latest) implements VotingMessage {
    }

    /**
     * The response to a {@link Prepare}. The promise is given unless the voter has
     * promised a later ballot. Also sent to reject a {@link Propose} that such a promise
     * forbids.
     *
     * @param remembers whether the voter remembers what it previously promised and
     * accepted
     */
    record Promise(MemberId voter, Term ballot, boolean given, Term promised, boolean remembers,
            @Nullable VoterSet voterSet) implements VotingMessage {
    }

    /**
     * The Paxos accept request: the receiver should accept this voter set.
     *
     * @param forced whether the voter set is being reset, for example by an operator,
     * which overrides all promises
     */
    record Propose(String replyTo, VoterSet voterSet, boolean forced) implements VotingMessage {
    }

    /**
     * A request to remove the sender from the cluster. The sender has no quorum although
     * the cluster has enough nodes, because too few voters can reach it.
     *
     * @param node the sender's node
     */
    record RemovalRequest(MemberId member, String node) implements VotingMessage {
    }

    /**
     * Announces that a leaving voter will never write to the arbiter again, so that
     * leases and grants no longer need its vote. The response is {@link Accepted}.
     *
     * @param voterSet the latest voter set that the sender knows
     */
    record Resignation(MemberId voter, String replyTo, VoterSet voterSet) implements VotingMessage {

    }

    /** Acknowledges that the sender has accepted the voter set with the given term. */
    record Accepted(MemberId voter, Term term) implements VotingMessage {
    }

}
