package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * Says which electorate is to follow the present one, so that those vote who are here and
 * any two quorums in a row have a voter in common. Whether it does follow is up to the
 * voters, whom the {@link Proposer} asks.
 */
final class NextElectorate {

    /** Leases that a voter is given to begin to vote before the next one is let in. */
    private static final int PATIENCE = 5;

    private final LocalMember member;

    private final LeaseTimes times;

    private final PartitionToleranceStrategy strategy;

    private final Voting voting;

    private final Lease lease;

    private final Map<String, Instant> lostAt = new HashMap<>();

    /** When this member has heard first of those who do not vote yet. */
    private final Map<MemberId, Instant> heardAt = new HashMap<>();

    private Instant agreedAt = Instant.MIN;

    /** Since when a voter that leaves waits for the next newcomer to be let in. */
    private Instant keptSince = Instant.MIN;

    /** Who has voted since then. */
    private Map<String, Term> keptAmong = Map.of();

    private int warnedOf;

    NextElectorate(LocalMember member, LeaseTimes times, PartitionToleranceStrategy strategy, Voting voting,
            Lease lease) {
        this.member = member;
        this.times = times;
        this.strategy = strategy;
        this.voting = voting;
        this.lease = lease;
    }

    /** Takes note that most voters have agreed to the present electorate. */
    void agreed() {
        this.agreedAt = this.member.now();
    }

    /**
     * Takes note of newcomers, and of voters that are not here any more; to be called
     * again and again.
     */
    void noteMembers() {
        VoterSet present = this.voting.electorate();
        if (present == null) {
            return;
        }
        List<MemberId> newcomers = newcomers(present);
        this.heardAt.keySet().retainAll(newcomers);
        newcomers.forEach((newcomer) -> this.heardAt.putIfAbsent(newcomer, this.member.now()));
        List<String> here = this.member.directory().members().stream().map((member) -> member.id().address()).toList();
        this.lostAt.keySet().removeIf((address) -> here.contains(address) || !present.voters().containsKey(address));
        present.voters()
            .keySet()
            .stream()
            .filter((address) -> !here.contains(address))
            .forEach((address) -> this.lostAt.putIfAbsent(address, this.member.now()));
    }

    /** The electorate with the next change there is to make; null if there is none. */
    @Nullable VoterSet next(VoterSet present) {
        String leaving = leaving(present);
        List<MemberId> newcomers = newcomers(present);
        if (leaving != null && !staysVoter(present)) {
            return newcomers.isEmpty() ? null : present.with(newcomers.getFirst(), this.strategy);
        }
        int size = present.voters().size();
        int best = present.bestSize(this.strategy, size + newcomers.size());
        if (leaving == null) {
            this.keptAmong = Map.of();
            warn(present, best);
            return towards(best, present, newcomers);
        }
        if (!newcomers.isEmpty() && best >= size && isKeptForSuccessor(present, leaving)) {
            // for a moment one more may vote than the strategy wants: a quorum stays a
            // majority
            return towards(size + 1, present, newcomers);
        }
        return without(present, firstToGo(present, leaving));
    }

    /**
     * The next step to so many voters, all of them here; null if none is to be made now.
     */
    private @Nullable VoterSet towards(int best, VoterSet present, List<MemberId> newcomers) {
        int size = present.voters().size();
        boolean replacing = (isReplacing() || best <= size) && !this.lostAt.isEmpty();
        if (!newcomers.isEmpty() && best > size && !replacing && isSettled(present) && isReady(newcomers)) {
            return present.with(newcomers.getFirst(), this.strategy);
        }
        if (!newcomers.isEmpty() && replacing) {
            return without(present, this.lostAt.keySet().iterator().next());
        }
        return (best < size) ? without(present, present.voters().lastEntry().getKey()) : null;
    }

    /**
     * Whether a voter that leaves has to wait for a newcomer: without it one crash would
     * cost the quorum, perhaps for good. Not for long, as it has little time to leave.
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
        return this.member.now().isBefore(this.keptSince.plus(this.times.duration().multipliedBy(PATIENCE)));
    }

    /**
     * A lost voter goes before one that leaves, if those that stay would be too few ever
     * to agree to another change.
     */
    private String firstToGo(VoterSet present, String leaving) {
        VoterSet rest = present.without(leaving, this.strategy);
        return (this.lostAt.containsKey(leaving) || countHere(rest) >= rest.majority()) ? leaving
                : this.lostAt.keySet().iterator().next();
    }

    private int countHere(VoterSet electorate) {
        return electorate.voters().size() - electorate.count(this.lostAt);
    }

    /** The fewer vote, the sooner most of them are lost. */
    private void warn(VoterSet present, int best) {
        int available = this.member.directory().staying().size();
        if (best < available && best != this.warnedOf) {
            this.warnedOf = best;
            this.member.warn("only " + best + " of " + available
                    + " members vote: more would let two sides of a split have the quorum of " + present.quorum()
                    + " that is set, which is no more than half of them. If most of these " + best
                    + " are lost, nothing runs; set a larger quorum-size");
        }
    }

    /**
     * Whether the last one that was let in votes by now: until then it makes a quorum
     * larger and does not help to reach it.
     */
    private boolean isSettled(VoterSet present) {
        Instant given = this.voting.adoptedAt().plus(this.times.duration().multipliedBy(PATIENCE));
        return this.lease.isConfirmedByAll(present) || !this.member.now().isBefore(given);
    }

    /**
     * Whether the next one votes as soon as it is let in. It does not before all leases
     * are over that somebody at its address may have confirmed before it came; a lease
     * that needs its vote would end meanwhile.
     */
    private boolean isReady(List<MemberId> newcomers) {
        Instant heard = this.heardAt.getOrDefault(newcomers.getFirst(), this.member.now());
        return !this.member.now().isBefore(heard.plus(this.times.patience()));
    }

    private @Nullable VoterSet without(VoterSet present, String address) {
        VoterSet next = present.without(address, this.strategy);
        return (isTimeToShrink() && this.lease.isInformed(present) && this.lease.isInformedWithout(present, next))
                ? next : null;
    }

    /** Whether lost voters count until others take their places, however long that is. */
    private boolean isReplacing() {
        return this.strategy.memory().isEmpty();
    }

    /**
     * Whether every lease is over that was confirmed by the electorate before the present
     * one: until most agreed to that, the others could go on to confirm some.
     */
    private boolean isTimeToShrink() {
        return !this.member.now().isBefore(this.agreedAt.plus(this.times.patience()));
    }

    private List<MemberId> newcomers(VoterSet present) {
        return this.member.directory()
            .staying()
            .stream()
            .filter((member) -> !present.hasVoter(member.id()))
            .map(Member::id)
            .toList();
    }

    private boolean staysVoter(VoterSet present) {
        return this.member.directory().staying().stream().anyMatch((member) -> present.hasVoter(member.id()));
    }

    /**
     * A voter that has left, or has been lost for long enough; or one that is about to
     * leave, whose vote helps to let go of the others.
     */
    private @Nullable String leaving(VoterSet present) {
        List<String> leaving = present.voters()
            .keySet()
            .stream()
            .filter((address) -> isForgotten(address) || this.member.directory().hasLeft(address))
            .toList();
        return leaving.stream()
            .filter(this.lostAt::containsKey)
            .findFirst()
            .orElse(leaving.isEmpty() ? null : leaving.getFirst());
    }

    private boolean isForgotten(String address) {
        Instant lost = this.lostAt.get(address);
        Duration memory = this.strategy.memory().orElse(null);
        return lost != null && memory != null && !this.member.now().isBefore(lost.plus(memory));
    }

}
