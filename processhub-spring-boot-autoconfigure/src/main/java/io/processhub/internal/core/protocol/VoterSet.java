package io.processhub.internal.core.protocol;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import org.jspecify.annotations.Nullable;

/**
 * The members that vote, and the number of votes that form a quorum.
 *
 * @param term the version of this voter set
 * @param voters the addresses of the voters, each with the term in which it was added
 * @param admitted the member that was added at each address; a member that replaces it at
 * that address must first learn which voter sets it accepted
 * @param quorum the number of votes required, which is more than half of the voters
 * @param resizedTo the cluster size that an operator has set, or 0 if none was set
 * @param floor the lower limit for epochs, which every epoch granted from now on must
 * exceed; needed because all voters that knew the earlier epochs may have been lost
 */
public record VoterSet(Term term, SequencedMap<String, Term> voters, Map<String, MemberId> admitted, int quorum,
        int resizedTo, long floor) {

    public VoterSet {
        voters = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(voters));
        admitted = Map.copyOf(admitted);
    }

    /**
     * Create a voter set that is managed by an arbiter. Its quorum consists of all
     * voters.
     * @param number the number of the {@code ArbiterRecord}
     * @param voters the voters, each with the term in which it was added
     */
    public static VoterSet arbitrated(long number, SequencedMap<MemberId, Term> voters, long floor) {
        LinkedHashMap<String, Term> terms = new LinkedHashMap<>();
        Map<String, MemberId> letIn = new HashMap<>();
        voters.forEach((member, term) -> {
            terms.put(member.address(), term);
            letIn.put(member.address(), member);
        });
        return new VoterSet(new Term(number, "", 0), terms, letIn, Math.max(1, terms.size()), 0, floor);
    }

    /** Return whether this voter set is managed by an arbiter. */
    public boolean isArbitrated() {
        return this.term.leader().isEmpty();
    }

    public boolean hasVoter(MemberId member) {
        return admission(member) != null;
    }

    /**
     * Return the term in which a member was added, or {@code null} if it is not a voter.
     * A restarted member normally votes in place of the previous member at its address.
     * With an arbiter, only the exact member that was added is a voter.
     */
    public @Nullable Term admission(MemberId member) {
        return (isArbitrated() && !hasAdmitted(member)) ? null : this.voters.get(member.address());
    }

    /**
     * Return whether this exact member was added, rather than a previous member at its
     * address.
     */
    public boolean hasAdmitted(MemberId member) {
        return member.equals(this.admitted.get(member.address()));
    }

    /**
     * Return whether all voters of an earlier set are still voters, and none was removed
     * and added again.
     */
    public boolean keepsAll(VoterSet earlier) {
        return this.voters.entrySet().containsAll(earlier.voters.entrySet());
    }

    /** Return whether this set directly succeeds an earlier one. */
    public boolean follows(VoterSet earlier) {
        return this.term.equals(earlier.term.next());
    }

    /** Return a copy with the given term, for another proposer to confirm. */
    public VoterSet withTerm(Term term) {
        return new VoterSet(term, this.voters, this.admitted, this.quorum, this.resizedTo, this.floor);
    }

    public VoterSet with(MemberId member, PartitionToleranceStrategy strategy) {
        LinkedHashMap<String, Term> changed = new LinkedHashMap<>(this.voters);
        changed.put(member.address(), this.term.next());
        Map<String, MemberId> seats = new HashMap<>(this.admitted);
        seats.put(member.address(), member);
        return changed(changed, seats, strategy);
    }

    public VoterSet without(String address, PartitionToleranceStrategy strategy) {
        LinkedHashMap<String, Term> changed = new LinkedHashMap<>(this.voters);
        changed.remove(address);
        Map<String, MemberId> seats = new HashMap<>(this.admitted);
        seats.remove(address);
        return changed(changed, seats, strategy);
    }

    private VoterSet changed(LinkedHashMap<String, Term> voters, Map<String, MemberId> letIn,
            PartitionToleranceStrategy strategy) {
        int quorum = Math.max(quorum(strategy, voters.size(), this.resizedTo), voters.size() / 2 + 1);
        return new VoterSet(this.term.next(), voters, letIn, quorum, this.resizedTo, this.floor);
    }

    public static int quorum(PartitionToleranceStrategy strategy, int voters, int resizedTo) {
        return Math.max(1, ((resizedTo > 0) ? strategy.resized(resizedTo) : strategy).quorum(voters));
    }

    /**
     * Return the largest number of voters, up to {@code available}, for which any two
     * quorums share a voter, so that at most one side of a partition has a quorum.
     */
    public int bestSize(PartitionToleranceStrategy strategy, int available) {
        int size = available;
        while (size > 1 && 2 * quorum(strategy, size, this.resizedTo) <= size) {
            size--;
        }
        return size;
    }

    /**
     * Return the number of voters that must accept a change of the voter set. This may be
     * less than a quorum, so that voters can still be added when a quorum is out of
     * reach. Under an arbiter every voter knows all grants, so one is sufficient.
     */
    public int majority() {
        return isArbitrated() ? 1 : this.voters.size() / 2 + 1;
    }

    /**
     * Return the smallest number of voters that is guaranteed to overlap with every
     * majority.
     */
    public int blocking() {
        return this.voters.size() - majority() + 1;
    }

    /**
     * Return how many of the given votes, keyed by address, are from voters in this set.
     */
    public int count(Map<String, ?> votes) {
        int count = 0;
        for (String voter : this.voters.keySet()) {
            count += votes.containsKey(voter) ? 1 : 0;
        }
        return count;
    }

}
