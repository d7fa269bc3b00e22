package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * Plans the next voter set. The connected members should become voters, and the quorums
 * of two consecutive sets must always share a voter. A planned change takes effect only
 * after the {@link Proposer} has proposed it and the voters have accepted it.
 */
final class VoterSetPlanner {

    /**
     * Number of lease durations that a new voter has to start voting before the next one
     * is added.
     */
    private static final int SETTLE_LEASES = 5;

    private final LocalMember member;

    private final LeaseTimes times;

    private final PartitionToleranceStrategy strategy;

    private final Voting voting;

    private final Lease lease;

    private final Map<String, Instant> lostAt = new HashMap<>();

    /** When this member first saw each member that is not a voter yet. */
    private final Map<MemberId, Instant> firstSeenAt = new HashMap<>();

    private Instant agreedAt = Instant.MIN;

    /** Since when a leaving voter has been waiting for the next member to be added. */
    private Instant keptSince = Instant.MIN;

    /** The voters at {@link #keptSince}. */
    private Map<String, Term> keptAmong = Map.of();

    private int warnedOf;

    VoterSetPlanner(LocalMember member, LeaseTimes times, PartitionToleranceStrategy strategy, Voting voting,
            Lease lease) {
        this.member = member;
        this.times = times;
        this.strategy = strategy;
        this.voting = voting;
        this.lease = lease;
    }

    /** Record that a majority has accepted the current voter set. */
    void recordAccepted() {
        this.agreedAt = this.member.now();
    }

    /** Track joining members and absent voters. Must be called periodically. */
    void trackMembers() {
        VoterSet present = this.voting.voterSet();
        if (present == null) {
            return;
        }
        List<MemberId> joining = joiningMembers(present);
        this.firstSeenAt.keySet().retainAll(joining);
        joining.forEach((newcomer) -> this.firstSeenAt.putIfAbsent(newcomer, this.member.now()));
        List<String> here = this.member.membership().members().stream().map((member) -> member.id().address()).toList();
        this.lostAt.keySet().removeIf((address) -> here.contains(address) || !present.voters().containsKey(address));
        present.voters()
            .keySet()
            .stream()
            .filter((address) -> !here.contains(address))
            .forEach((address) -> this.lostAt.putIfAbsent(address, this.member.now()));
    }

    /**
     * Return the voter set with the next change applied, or {@code null} if no change is
     * due.
     */
    @Nullable VoterSet next(VoterSet present) {
        String leaving = leaving(present);
        List<MemberId> joining = joiningMembers(present);
        if (leaving != null && !staysVoter(present)) {
            return joining.isEmpty() ? null : present.with(joining.getFirst(), this.strategy);
        }
        int size = present.voters().size();
        int best = present.bestSize(this.strategy, size + joining.size());
        if (leaving == null) {
            this.keptAmong = Map.of();
            warn(present, best);
            return towards(best, present, joining);
        }
        if (!joining.isEmpty() && best >= size && isKeptForSuccessor(present, leaving)) {
            // Add the joining member first, although there may briefly be one more voter
            // than the strategy allows. This is safe because a quorum is still a
            // majority.
            return towards(size + 1, present, joining);
        }
        return without(present, firstToRemove(present, leaving));
    }

    /**
     * Return the next step toward a voter set of the given size whose voters are all
     * connected, or {@code null} if no step is possible now.
     */
    private @Nullable VoterSet towards(int best, VoterSet present, List<MemberId> joining) {
        int size = present.voters().size();
        boolean replacing = (isReplacing() || best <= size) && !this.lostAt.isEmpty();
        if (!joining.isEmpty() && best > size && !replacing && isSettled(present) && isReady(joining)) {
            return present.with(joining.getFirst(), this.strategy);
        }
        if (!joining.isEmpty() && replacing) {
            return without(present, this.lostAt.keySet().iterator().next());
        }
        return (best < size) ? without(present, present.voters().lastEntry().getKey()) : null;
    }

    /**
     * Return whether a leaving voter must wait for a joining member to be added. Without
     * the leaving voter, a single crash would lose the quorum, possibly permanently. The
     * wait is short, because a member has limited time to shut down.
     */
    private boolean isKeptForSuccessor(VoterSet present, String leaving) {
        VoterSet rest = present.without(leaving, this.strategy);
        if (this.lostAt.containsKey(leaving) || countHere(rest) > rest.quorum()) {
            return false;
        }
        if (!present.voters().equals(this.keptAmong)) {
            this.keptAmong = present.voters();
            this.keptSince = this.member.now();
        }
        return this.member.now().isBefore(this.keptSince.plus(this.times.duration().multipliedBy(SETTLE_LEASES)));
    }

    /**
     * Return the voter to remove first, which is normally the leaving one. An unreachable
     * voter comes first if the connected voters would otherwise be too few to accept any
     * further change.
     */
    private String firstToRemove(VoterSet present, String leaving) {
        VoterSet rest = present.without(leaving, this.strategy);
        return (this.lostAt.containsKey(leaving) || countHere(rest) >= rest.majority()) ? leaving
                : this.lostAt.keySet().iterator().next();
    }

    private int countHere(VoterSet voterSet) {
        return voterSet.voters().size() - voterSet.count(this.lostAt);
    }

    /**
     * Warn if some members cannot become voters. The fewer voters there are, the sooner a
     * majority of them is lost.
     */
    private void warn(VoterSet present, int best) {
        int available = this.member.membership().staying().size();
        if (best < available && best != this.warnedOf) {
            this.warnedOf = best;
            this.member.warn("Only " + best + " of " + available + " members are voters, because with more voters both"
                    + " sides of a network partition could reach the configured quorum of " + present.quorum()
                    + ". If a majority of these " + best + " voters is lost, all children stop."
                    + " Increase the quorum-size of the strategy under processhub.partition-tolerance.");
        }
    }

    /**
     * Return whether the most recently added voter is voting, or has had enough time to
     * start. Until it votes, it enlarges the quorum without helping to reach it.
     */
    private boolean isSettled(VoterSet present) {
        Instant given = this.voting.adoptedAt().plus(this.times.duration().multipliedBy(SETTLE_LEASES));
        return this.lease.isConfirmedByAll(present) || !this.member.now().isBefore(given);
    }

    /**
     * Return whether the next joining member could vote as soon as it is added. It must
     * first wait for the expiry of all leases that a previous member at its address may
     * have confirmed. If it were added sooner, a lease that needed its vote would expire
     * during that wait.
     */
    private boolean isReady(List<MemberId> joining) {
        Instant firstSeen = this.firstSeenAt.getOrDefault(joining.getFirst(), this.member.now());
        return !this.member.now().isBefore(firstSeen.plus(this.times.reservationTimeout()));
    }

    private @Nullable VoterSet without(VoterSet present, String address) {
        VoterSet next = present.without(address, this.strategy);
        return (isTimeToShrink() && this.lease.isInformed(present) && this.lease.isInformedWithout(present, next))
                ? next : null;
    }

    /**
     * Return whether unreachable voters stay in the voter set until other members replace
     * them, rather than being removed after a timeout.
     */
    private boolean isReplacing() {
        return this.strategy.memory().isEmpty();
    }

    /**
     * Return whether all leases that the previous voter set confirmed have expired. That
     * set could still confirm leases until a majority had accepted the current one.
     */
    private boolean isTimeToShrink() {
        return !this.member.now().isBefore(this.agreedAt.plus(this.times.reservationTimeout()));
    }

    private List<MemberId> joiningMembers(VoterSet present) {
        return this.member.membership()
            .staying()
            .stream()
            .filter((member) -> !present.hasVoter(member.id()))
            .map(Member::id)
            .toList();
    }

    private boolean staysVoter(VoterSet present) {
        return this.member.membership().staying().stream().anyMatch((member) -> present.hasVoter(member.id()));
    }

    /**
     * Return the address of the next voter to remove, or {@code null}. Voters that have
     * left or have been lost for long enough come first. Voters that are about to leave
     * come last, because their votes help to remove the others.
     */
    private @Nullable String leaving(VoterSet present) {
        List<String> leaving = present.voters()
            .keySet()
            .stream()
            .filter((address) -> isLostTooLong(address) || this.member.membership().hasLeft(address))
            .toList();
        return leaving.stream()
            .filter(this.lostAt::containsKey)
            .findFirst()
            .orElse(leaving.isEmpty() ? null : leaving.getFirst());
    }

    private boolean isLostTooLong(String address) {
        Instant lost = this.lostAt.get(address);
        Duration memory = this.strategy.memory().orElse(null);
        return lost != null && memory != null && !this.member.now().isBefore(lost.plus(memory));
    }

}
