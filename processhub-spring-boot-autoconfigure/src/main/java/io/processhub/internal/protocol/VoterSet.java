package io.processhub.internal.protocol;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import org.jspecify.annotations.Nullable;

/**
 * Who votes, and how many votes make a quorum.
 *
 * @param term number of this electorate
 * @param voters addresses of those who vote, each with the term in which it was let in
 * @param letIn who was let in, by address: another member there has yet to learn what
 * that one agreed to
 * @param quorum votes needed; more than half of the voters
 * @param resizedTo size of the cluster that someone has set by hand, 0 if nobody has
 * @param floor every epoch granted from now on is greater: those who knew of the epochs
 * granted before may all have been lost
 */
public record VoterSet(Term term, SequencedMap<String, Term> voters, Map<String, MemberId> letIn, int quorum,
        int resizedTo, long floor) {

    public VoterSet {
        voters = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(voters));
        letIn = Map.copyOf(letIn);
    }

    /**
     * One that an arbiter outside the cluster decides.
     * @param number grows with every ruling
     * @param voters who votes, each with the term in which it was let in; all of them are
     * a quorum
     */
    public static VoterSet ruled(long number, SequencedMap<MemberId, Term> voters, long floor) {
        LinkedHashMap<String, Term> terms = new LinkedHashMap<>();
        Map<String, MemberId> letIn = new HashMap<>();
        voters.forEach((member, term) -> {
            terms.put(member.address(), term);
            letIn.put(member.address(), member);
        });
        return new VoterSet(new Term(number, "", 0), terms, letIn, Math.max(1, terms.size()), 0, floor);
    }

    /** Whether an arbiter outside the cluster has decided who votes. */
    public boolean isRuled() {
        return this.term.leader().isEmpty();
    }

    public boolean hasVoter(MemberId member) {
        return admission(member) != null;
    }

    /**
     * Term in which a member was let in; null if it does not vote. One that was restarted
     * votes in place of the one before, unless an arbiter has named that very one.
     */
    public @Nullable Term admission(MemberId member) {
        return (isRuled() && !hasLetIn(member)) ? null : this.voters.get(member.address());
    }

    /**
     * Whether it is this member that was let in, and not an earlier one at its address.
     */
    public boolean hasLetIn(MemberId member) {
        return member.equals(this.letIn.get(member.address()));
    }

    /** Whether all who vote in an earlier one still do, and none was let in anew. */
    public boolean keepsAll(VoterSet earlier) {
        return this.voters.entrySet().containsAll(earlier.voters.entrySet());
    }

    /** Whether it is the next one after an earlier one, with none in between. */
    public boolean follows(VoterSet earlier) {
        return this.term.equals(earlier.term.next());
    }

    /** The same one, confirmed by another leader. */
    public VoterSet in(Term term) {
        return new VoterSet(term, this.voters, this.letIn, this.quorum, this.resizedTo, this.floor);
    }

    public VoterSet with(MemberId member, PartitionToleranceStrategy strategy) {
        LinkedHashMap<String, Term> changed = new LinkedHashMap<>(this.voters);
        changed.put(member.address(), this.term.next());
        Map<String, MemberId> seats = new HashMap<>(this.letIn);
        seats.put(member.address(), member);
        return changed(changed, seats, strategy);
    }

    public VoterSet without(String address, PartitionToleranceStrategy strategy) {
        LinkedHashMap<String, Term> changed = new LinkedHashMap<>(this.voters);
        changed.remove(address);
        Map<String, MemberId> seats = new HashMap<>(this.letIn);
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
     * The most voters, up to {@code available}, of which any two quorums have one in
     * common, so that no two sides of a split have a quorum.
     */
    public int bestSize(PartitionToleranceStrategy strategy, int available) {
        int size = available;
        while (size > 1 && 2 * quorum(strategy, size, this.resizedTo) <= size) {
            size--;
        }
        return size;
    }

    /**
     * How many have to agree to a change of the electorate. Fewer than a quorum may be
     * enough: where a quorum is out of reach, others can still be let in to make one. If
     * an arbiter decides, each of them knows of all that was granted, so one is enough.
     */
    public int majority() {
        return isRuled() ? 1 : this.voters.size() / 2 + 1;
    }

    /** The fewest voters of which one is in any majority. */
    public int blocking() {
        return this.voters.size() - majority() + 1;
    }

    /** How many of some votes count. */
    public int count(Map<String, ?> votes) {
        int count = 0;
        for (String voter : this.voters.keySet()) {
            count += votes.containsKey(voter) ? 1 : 0;
        }
        return count;
    }

}
